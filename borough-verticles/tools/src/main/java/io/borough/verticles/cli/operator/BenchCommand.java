package io.borough.verticles.cli.operator;

import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.verticles.bench.Bench;
import io.borough.verticles.bench.BenchCounter;
import io.borough.verticles.bench.Operation;
import io.borough.verticles.bench.Workload;
import io.borough.verticles.bench.comparison.ComparedWork;
import io.borough.verticles.bench.comparison.Comparison;
import io.borough.verticles.cli.http.GatewayAccess;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.node.NodeFlags;
import io.borough.verticles.cli.node.TrialCertificate;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.FlagValues;
import io.borough.verticles.cli.shell.Output;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Measures a running cluster, or a cluster that it starts. */
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    description = {
      "Measures a cluster with a closed loop: a fixed number of operations is in flight, and each completed one is",
      "followed by another. With --embedded it starts nodes, uses them as a client node does, and removes them.",
      "With --url it uses a running cluster over HTTP and leaves entries in the partitions bench-0, bench-1 and so on.",
      "With --beside-vertx it starts --copies nodes, and measures Borough and plain Vert.x in alternating rounds."
    })
public final class BenchCommand implements Callable<Integer> {
  private static final int MAX_NODES = 16;
  private static final int MAX_COPIES = BoroughOptions.DEFAULT_REDUNDANCY + 1;
  private static final int MAX_IN_FLIGHT = 10_000;
  private static final int MAX_KEYS = 100_000_000;
  private static final int MAX_VALUE_BYTES = 1024 * 1024;
  private static final int MAX_BATCH = 10_000;
  private static final int MAX_RATE = 1_000_000;
  private static final double MAX_SECONDS = 3_600;
  private static final int PROGRESS_WIDTH = 78;
  private static final int MAX_ROUNDS = 1_000;
  private static final Set<String> COMPARISON_FLAGS = Set.of("--beside-vertx", "--transport", "--stream-bytes",
      "--inflight", "--warmup", "--seconds", "--rounds", "--data", "--output", "--copies", "--tls", "--profiler",
      "--profiles");

  private final Console console;

  @Spec
  private CommandSpec spec;

  @ArgGroup(multiplicity = "1")
  private Where where;

  @Mixin
  private GatewayAccess access;

  @Option(names = "--op", split = FlagValues.COMMA, splitSynopsisLabel = ",", paramLabel = "OPERATION", description = {
    "put, putttl (with a time to live), get, mixed (randomly put or get), batch, request (an echo), turn (a counter), "
        + "viewturn (a turn while a view follows the counters), totalturn (that view has totals), "
        + "total (reads the total of all entries), "
        + "readturn (reads the counter), cas (a counter by compare-and-put), timer (set and run), send (a transfer by "
        + "a message), fanin (transfers to one account), task (started, and ended by its result), stream, scan, "
        + "localget (in the handler), catchup (a feed reads a put of each entry), watch (feeds of one partition "
        + "each, as many as --inflight, and puts at --rate) or idle (nothing, measured last). These call services: "
        + "cart (adds to ten products in JSON), loopcart (the same on an event loop), "
        + "readcart, row (a table's get and put), count (a counter), countid "
        + "(with a request id), httpcount and httpcountid (both through HTTP), million (counts in partitions without "
        + "an actor), transfer (by a typed message) and workflow (three steps, until the result). A list is "
        + "separated by commas. put by default."
  })
  private List<Operation> operations = List.of(Operation.PUT);

  @Option(names = "--inflight", split = FlagValues.COMMA, splitSynopsisLabel = ",", paramLabel = "COUNT",
      description = "Operations in flight; the values of a list are measured one after the other. 64 by default.")
  private List<Integer> inFlight = List.of(64);

  @Option(names = "--value-bytes", paramLabel = "BYTES", converter = FlagValues.Bytes.class,
      description = "The size of a value; 100 by default.")
  private long valueBytes = 100;

  @Option(names = "--keys", paramLabel = "COUNT",
      description = "The number of entries in all partitions together; 100000 by default.")
  private int keys = 100_000;

  @Option(names = "--partitions", paramLabel = "COUNT",
      description = "The number of partitions; 1 by default.")
  private int partitions = 1;

  @Option(names = "--batch", paramLabel = "COUNT", description = "The number of entries in a batch; 100 by default.")
  private int batch = 100;

  @Option(names = "--stream-bytes", paramLabel = "BYTES", converter = FlagValues.Bytes.class,
      description = "The length of a stream or a blob; 64MiB by default.")
  private long streamBytes = 64 * 1024 * 1024;

  @Option(names = "--rate", paramLabel = "COUNT", description = "The puts per second for --op watch; 2000 by default.")
  private int rate = 2_000;

  @Option(names = "--arrivals", paramLabel = "COUNT",
      description = "Starts this many operations a second, as far as --inflight allows, except for localget and watch;"
          + " 0, the default, starts each at once.")
  private int arrivals;

  @Option(names = "--counts",
      description = "Also reports what the nodes of --embedded use for an operation and for an idle second: CPU time,"
          + " wake-ups and allocated bytes by kind of thread, log entries and records.")
  private boolean counts;

  @Option(names = "--profiler", paramLabel = "FILE", description = "The library of async-profiler, which then "
      + "profiles the first node during each measurement; needs a JDK, and --counts with --embedded. With "
      + "--beside-vertx it profiles the caller and the partition's leader in each round of each side.")
  private Path profiler;

  @Option(names = "--profiles", paramLabel = "FOLDER",
      description = "The directory for the flame graphs and the collapsed stacks of --profiler; the working"
          + " directory by default.")
  private Path profiles = Path.of("");

  @Option(names = "--seconds", paramLabel = "SECONDS", converter = FlagValues.Seconds.class,
      description = "The length of a measurement; 10 by default.")
  private double seconds = 10;

  @Option(names = "--min-operations", paramLabel = "COUNT",
      description = "Extends a measurement until this many operations have ended in it; 0 by default.")
  private int minOperations;

  @Option(names = "--warmup", paramLabel = "SECONDS", converter = FlagValues.Seconds.class,
      description = "The warm-up before a measurement; 5 by default.")
  private double warmUp = 5;

  @Option(names = "--rounds", paramLabel = "COUNT",
      description = "The rounds of --beside-vertx; 3 by default. With --embedded, warms up with each operation once,"
          + " then measures this many rounds in alternating order, and adds their medians.")
  private int rounds = 3;

  @Option(names = "--copies", paramLabel = "COUNT",
      description = "The data nodes of --beside-vertx, each with a copy of the data: 1 to 3, and 1 by default.")
  private int copies = 1;

  @Option(names = "--tls", description = "Gives Borough and HTTP/2 of --beside-vertx TLS, with a temporary certificate;"
      + " the plain event bus has none. Needs --transport sockets.")
  private boolean tls;

  @Option(names = "--data", paramLabel = "FOLDER",
      description = "The parent of the directory for the nodes that are started; the working directory by default.")
  private Path data = Path.of("");

  @Option(names = "--config", paramLabel = "FILE", description = "BoroughOptions as JSON, for the nodes of --embedded.")
  private Path config;

  @Option(names = "--shards", paramLabel = "COUNT",
      description = "The number of shards of the cluster of --embedded; 3 by default.")
  private Integer shards;

  @Option(names = "--versioned", description = "Gives the actors of --op turn a version, in the nodes of --embedded.")
  private boolean versioned;

  @Option(names = "--virtual-threads", description = "Runs the actors of --embedded on virtual threads.")
  private boolean virtualThreads;

  @Option(names = "--transport", paramLabel = "auto|bus|sockets",
      description = "The transport between the nodes that are started, and to them; auto by default.")
  private Transport transport;

  @Option(names = {"-o", "--output"}, paramLabel = "json|text", description = "The output format; text by default.")
  private Output output = Output.TEXT;

  /** The cluster to measure. */
  private static final class Where {
    @Option(names = "--url", paramLabel = "http[s]://HOST:PORT", description = "The gateway of any node of a cluster.")
    private String url;

    @Option(names = "--embedded", paramLabel = "NODES", description = "Starts this number of nodes as processes.")
    private Integer nodes;

    @Option(names = "--beside-vertx", split = FlagValues.COMMA, splitSynopsisLabel = ",", paramLabel = "WORK",
        description = "stream or items (of 100 bytes), compared with HTTP/2; request (one at a time), requests (as many"
            + " as --inflight) or busyrequest (one at a time during a stream), compared with the event bus; getblob or"
            + " putblob, compared with a local file; busyput (the rate of a yielding upload, and the latency of a small"
            + " put to its partition every 10 ms), compared with each alone;"
            + " exchange (items of 100 bytes, each answered), compared with a"
            + " duplex stream that is written by hand on Borough; log (an exchange whose items are stored in batches)"
            + " or logs (100 of them in 100 partitions), compared with a handler that stores one item at a time. A list"
            + " is separated by commas.")
    private List<ComparedWork> works;
  }

  public BenchCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, CommandException {
    check();
    if (where.works != null) {
      return compare();
    }
    Bench.Settings settings = new Bench.Settings(operations, inFlight,
        new Workload(partitions, keys, (int) valueBytes, batch, (int) streamBytes), warmUp, seconds, minOperations,
        rate, arrivals, counts, isGiven("--rounds") ? rounds : 0);
    JsonObject report;
    try (Bench bench = open(settings, this::progress)) {
      report = bench.run();
    } finally {
      progress("");
    }
    String text = output == Output.JSON ? report.encode() : BenchTables.of(report);
    console.print(text + "\n");
    return ExitCodes.DONE;
  }

  private int compare() throws IOException {
    Comparison.Settings settings = new Comparison.Settings(where.works,
        transport == Transport.SOCKETS ? transport : Transport.BUS, copies, tls ? TrialCertificate::issue : null,
        (int) streamBytes, inFlight.get(0), warmUp, seconds, rounds, profiling());
    JsonObject report;
    try (Comparison comparison = new Comparison(settings, data)) {
      report = comparison.run(this::progress);
    } finally {
      progress("");
    }
    console.print((output == Output.JSON ? report.encode() : BenchTables.ofComparison(report)) + "\n");
    return ExitCodes.DONE;
  }

  private void checkComparison() throws CommandException {
    if (inFlight.size() > 1) {
      throw failed("--inflight: --beside-vertx takes one count");
    }
    for (OptionSpec given : spec.commandLine().getParseResult().matchedOptions()) {
      if (!COMPARISON_FLAGS.contains(given.longestName())) {
        throw failed(given.longestName() + " does not apply to --beside-vertx");
      }
    }
    within("--copies", copies, 1, MAX_COPIES);
    if (tls && transport != Transport.SOCKETS) {
      throw failed("--tls needs --transport sockets");
    } else if (isGiven("--inflight") && !where.works.contains(ComparedWork.REQUESTS)
        && where.works.stream().anyMatch(work -> work == ComparedWork.EXCHANGE || work.isLog())) {
      throw failed("--inflight does not apply to exchange, which has its own bound on unanswered items");
    }
    checkProfiler();
  }

  private void check() throws CommandException {
    for (int each : inFlight) {
      within("--inflight", each, 1, MAX_IN_FLIGHT);
    }
    within("--keys", keys, 1, MAX_KEYS);
    within("--partitions", partitions, 1, keys);
    within("--value-bytes", valueBytes, 0, MAX_VALUE_BYTES);
    within("--batch", batch, 1, MAX_BATCH);
    within("--stream-bytes", streamBytes, 1, Integer.MAX_VALUE);
    within("--rate", rate, 1, MAX_RATE);
    within("--arrivals", arrivals, 0, MAX_RATE);
    within("--seconds", seconds, 0.1, MAX_SECONDS);
    within("--min-operations", minOperations, 0, Integer.MAX_VALUE);
    within("--warmup", warmUp, 0, MAX_SECONDS);
    if (where.works != null || isGiven("--rounds")) {
      within("--rounds", rounds, 1, MAX_ROUNDS);
    }
    if (where.works != null) {
      checkComparison();
      return;
    } else if (isGiven("--copies") || isGiven("--tls")) {
      throw failed((isGiven("--tls") ? "--tls" : "--copies") + " needs --beside-vertx");
    }
    checkProfiler();
    if (where.nodes != null) {
      within("--embedded", where.nodes, 1, MAX_NODES);
      if (operations.contains(Operation.WORKFLOW)
          && BenchCommand.class.getResource("/io/borough/workflows/Workflow.class") == null) {
        throw failed("--op: workflow needs borough-workflows on the class path");
      }
      return;
    } else if (isGiven("--rounds")) {
      throw failed("--rounds needs --embedded or --beside-vertx");
    } else if (versioned || counts || virtualThreads) {
      throw failed((versioned ? "--versioned" : counts ? "--counts" : "--virtual-threads") + " needs --embedded");
    }
    for (Operation operation : operations) {
      if (!operation.overHttp()) {
        throw failed("--op: " + operation.name().toLowerCase(Locale.ROOT) + " is measured with --embedded only");
      }
    }
  }

  private void checkProfiler() throws CommandException {
    if (profiler == null) {
      if (isGiven("--profiles")) {
        throw failed("--profiles needs --profiler");
      }
    } else if (!counts && where.works == null) {
      throw failed("--profiler needs --counts");
    } else if (!Files.isRegularFile(profiler)) {
      throw failed("--profiler: " + profiler + " is not a file");
    } else if (profiles.toAbsolutePath().toString().contains(",")) {
      throw failed("--profiles: the profiler cannot write to a path with a comma: " + profiles.toAbsolutePath());
    } else if (ModuleLayer.boot().findModule("jdk.attach").isEmpty()) {
      throw failed("--profiler needs a JDK, and this Java lacks the module jdk.attach");
    }
  }

  private boolean isGiven(String flag) {
    return spec.commandLine().getParseResult().hasMatchedOption(flag);
  }

  private static void within(String flag, double value, double least, double most) throws CommandException {
    if (!(value >= least && value <= most)) {
      throw failed(String.format(Locale.ROOT, "%s: %s is not within %s to %s", flag, plain(value), plain(least),
          plain(most)));
    }
  }

  private static String plain(double value) {
    return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
  }

  private static CommandException failed(String why) {
    return new CommandException(ExitCodes.FAILED, why);
  }

  private Bench open(Bench.Settings settings, Consumer<String> progress) throws IOException, CommandException {
    if (where.url != null) {
      GatewayClient.Address address = GatewayClient.Address.parse(where.url);
      if (!address.prefix().isEmpty()) {
        throw new CommandException(ExitCodes.FAILED, "--url: bench takes no path; give a node's own address");
      }
      return Bench.ofUrl(URI.create(address.toString()), access.clientOptions(address), access.token(console),
          settings, progress);
    }
    List<String> flags = new ArrayList<>();
    BoroughOptions common = new BoroughOptions();
    if (config != null) {
      flags.addAll(List.of("--config", config.toAbsolutePath().toString()));
      common = NodeFlags.read(config);
    }
    if (transport != null) {
      flags.addAll(List.of("--transport", transport.name()));
      common.setTransport(transport);
    }
    if (versioned) {
      flags.addAll(List.of("--actor-version", BenchCounter.PATTERN + "=1"));
    }
    if (virtualThreads) {
      flags.add("--virtual-threads");
    }
    if (shards != null) {
      flags.addAll(List.of("--shards", shards.toString()));
    }
    return Bench.ofNodes(where.nodes, data, flags, common, settings, profiling(), progress);
  }

  private Bench.Profiling profiling() {
    return profiler == null ? null : new Bench.Profiling(profiler.toAbsolutePath(), profiles.toAbsolutePath());
  }

  /** Replaces the progress line on stderr, if the command runs on a terminal: a file would keep every version of it. */
  private void progress(String text) {
    if (console.terminal()) {
      console.err().print("\r" + text + " ".repeat(Math.max(0, PROGRESS_WIDTH - text.length())) + "\r");
      console.err().flush();
    }
  }
}
