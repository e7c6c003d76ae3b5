package io.borough.verticles.cli;

import io.borough.verticles.bench.Operation;
import io.borough.verticles.cli.operator.BenchCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Finds the flags of a command line that have no effect. They get a warning and no refusal, so that a script which has
 * them keeps working. Variables do not count, since one environment serves all commands.
 */
final class UnusedFlags {
  /** The headers of a request that reach its handler, or that HTTP or the gateway heeds. */
  private static final Pattern USED_HEADER = Pattern.compile("(?i)(content|borough|x|if|accept)-.*|accept|expect|host"
      + "|origin|(repr-)?digest|idempotency-key|traceparent|tracestate|(proxy-)?authorization");

  private final ParseResult typed;
  private final List<String> warnings = new ArrayList<>();

  private UnusedFlags(ParseResult typed) {
    this.typed = typed;
  }

  /** Returns the warnings for a command and its subcommands. */
  static List<String> of(ParseResult typed) {
    UnusedFlags unused = new UnusedFlags(typed);
    if (typed.hasSubcommand()) {
      unused.add("the flags of " + typed.subcommand().commandSpec().name() + " follow its name",
          typed.matchedOptions().stream().filter(flag -> !flag.usageHelp() && !flag.versionHelp())
              .map(OptionSpec::longestName).toArray(String[]::new));
      unused.warnings.addAll(of(typed.subcommand()));
    } else {
      unused.check();
    }
    return unused.warnings;
  }

  private void check() {
    if (typed.matchedOptionValue("--url", "").startsWith("http://")) {
      add("--url is not https", "--ca", "--cert", "--key");
    }
    if (typed.hasMatchedOption("--retry") || typed.hasMatchedOption("--drop")) {
      add("--retry and --drop list nothing", "--limit");
    }
    checkOverridden("--gte", "--gt");
    checkOverridden("--lte", "--lt");
    checkOverridden("--after", "--snapshot");
    if (Stream.of("--snapshot", "--start-over", "--after").noneMatch(typed::hasMatchedOption)) {
      add("the feed has no snapshot", "--interleaved");
    }
    if (typed.hasMatchedOption("--dry-run")) {
      add("--dry-run changes nothing", "--undo", "--force");
    }
    typed.matchedOptionValue("--header", List.<String>of()).stream().filter(header -> header.indexOf(':') > 0)
        .map(header -> header.split(":", 2)[0].strip()).filter(name -> !USED_HEADER.matcher(name).matches())
        .forEach(name -> warnings.add("--header " + name + ": not used, because a handler gets only Content-Type,"
            + " Borough-* and X-*"));
    if (typed.commandSpec().userObject() instanceof BenchCommand) {
      checkBench();
    }
    typed.matchedOptionsSet().stream().filter(flag -> flag.typeInfo().isMap()).forEach(this::checkRepeatedKeys);
  }

  /** The overriding flag may also come from its variable. */
  private void checkOverridden(String overriding, String flag) {
    OptionSpec other = typed.commandSpec().findOption(overriding);
    if (other != null && other.getValue() != null) {
      add(overriding + " overrides it", flag);
    }
  }

  private void checkBench() {
    if (typed.hasMatchedOption("--beside-vertx")) {
      return; // the command refuses the flags that do not apply to it
    } else if (typed.hasMatchedOption("--url")) {
      add("--url measures a cluster that runs", "--data", "--config", "--shards", "--transport");
    } else if (typed.hasMatchedOption("--embedded")) {
      add("--embedded asks no gateway", "--ca", "--cert", "--key", "--token-file");
    }
    checkOperation(Operation.BATCH, "--batch");
    checkOperation(Operation.STREAM, "--stream-bytes");
    checkOperation(Operation.WATCH, "--rate");
  }

  private void checkOperation(Operation needed, String flag) {
    if (!typed.commandSpec().findOption("--op").<List<Operation>>getValue().contains(needed)) {
      add("--op has no " + needed.name().toLowerCase(Locale.ROOT), flag);
    }
  }

  private void checkRepeatedKeys(OptionSpec flag) {
    Map<String, String> byKey = new HashMap<>();
    for (String pair : flag.originalStringValues()) {
      String previous = byKey.put(pair.split("=", 2)[0], pair);
      if (previous != null && !previous.equals(pair)) {
        warnings.add(flag.longestName() + " " + previous + ": not used, because " + pair + " replaces it");
      }
    }
  }

  private void add(String reason, String... flags) {
    List<String> given = Stream.of(flags).filter(typed::hasMatchedOption).toList();
    if (!given.isEmpty()) {
      warnings.add(String.join(", ", given) + ": not used, because " + reason);
    }
  }
}
