package io.borough.verticles.cli.data;

import io.borough.error.BoroughException;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.OwnPartitions;
import io.borough.info.BackupSpan;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.GatewayRequest;
import io.borough.verticles.cli.http.PartitionCommand;
import io.borough.verticles.cli.http.RequestUri;
import io.borough.verticles.cli.offline.BackupChoice;
import io.borough.verticles.cli.offline.RelativesFlag;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.ProgressLines;
import io.borough.verticles.cli.shell.ScratchFlag;
import io.borough.verticles.cli.shell.TextTable;
import io.borough.verticles.cli.shell.TimeFlag;
import io.borough.verticles.io.SystemErrors;
import io.borough.verticles.offline.PartitionReplay;
import io.borough.verticles.offline.WriteSearch;
import io.borough.verticles.offline.history.Event;
import io.borough.verticles.offline.history.FormerValues;
import io.borough.verticles.offline.history.WriteEvents;
import io.borough.verticles.offline.history.WriteFilter;
import io.borough.verticles.storage.stopped.AppliedWrite;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists a partition's writes, or the written partitions of a pattern, from the log in a target. */
@Command(name = "history", description = {
  "Lists the writes of a partition from the log in a target: their times, values, timers, tasks and messages.",
  "For a pattern, such as 'order/*', it lists the written partitions.",
  "It needs no cluster. With --url the cluster first backs up its log, so that the last seconds are listed too.",
  "With -o json a line is a write with its whole values. --timeout-ms is 60000 by default."
})
public final class HistoryCommand extends PartitionCommand {
  private static final String NAME = "borough history";

  @Option(names = "--from", required = true, paramLabel = "FOLDER|URI",
      description = "The target that has the log, as the nodes' --backup-to names it.")
  private String from;

  @Option(names = "--since", paramLabel = "TIME", converter = TimeFlag.class, description = {
    "Only writes after this time, " + TimeFlag.FORMS + ".", "By default all since the log's last gap."
  })
  private Long sinceMs;

  @Option(names = "--until", paramLabel = "TIME", converter = TimeFlag.class,
      description = "Only writes up to this time.")
  private long untilMs = PartitionReplay.END;

  @Option(names = "--backup", paramLabel = "ID",
      description = "Selects the cluster that has made this backup, in place of --of-cluster.")
  private String backup;

  @Option(names = "--of-cluster", paramLabel = "ID", description = BackupChoice.OF_CLUSTER)
  private String ofCluster;

  @Option(names = "--of-key", paramLabel = "KEY", description = "Only writes of this key, which may end with a star.")
  private String key;

  @Option(names = "--contains", paramLabel = "TEXT", description = "Only writes that put a value with this text.")
  private String text;

  @Option(names = "--names",
      description = "Lists the written partitions, even if a partition's name equals the pattern.")
  private boolean names;

  @Option(names = "--fields", description = "Prints changed fields and former values, as on a terminal.")
  private boolean fields;

  @Option(names = "--whole", description = "Prints whole values, with the former ones.")
  private boolean whole;

  @Mixin
  private RelativesFlag relatives;

  @Mixin
  private ScratchFlag scratch;

  private long listed;
  private long reachedMs;

  @Override
  protected long defaultTimeoutMs() {
    return HttpPartitionGateway.TIMEOUT_MS;
  }

  @Override
  protected boolean runWithoutNode() throws IOException, CommandException {
    if (sinceMs != null && untilMs < sinceMs) {
      throw new CommandException(ExitCodes.FAILED, "--until is before --since");
    } else if (asksForNames()) {
      requirePattern();
    }
    if (!hasUrl()) {
      list(null);
    }
    return !hasUrl();
  }

  @Override
  protected int run(GatewayClient gateway) throws IOException, CommandException {
    list(gateway);
    return ExitCodes.DONE;
  }

  /** Returns whether the flags rule out that the argument is one partition's name. */
  private boolean asksForNames() {
    return names || partitionName().contains("*") && (key != null || text != null);
  }

  private void requirePattern() throws CommandException {
    if (!NamePattern.isValid(partitionName())) {
      throw new CommandException(ExitCodes.FAILED, "a pattern is a name with one star at its end, unlike "
          + partitionName());
    } else if (OwnPartitions.VIEWS.covers(partitionName())) {
      throw new CommandException(ExitCodes.FAILED, "a view follows its partitions, so search those");
    }
  }

  /** Lists the writes or the names; the client may be null. */
  private void list(GatewayClient client) throws IOException, CommandException {
    PartitionGateway gateway = client == null ? null : new HttpPartitionGateway(this, client);
    ServingCluster cluster = gateway == null ? null : new ServingCluster(gateway, console());
    BackupChoice choice = new BackupChoice(from, backup, ofCluster);
    try (BackupTarget target = choice.open(relatives.choice())) {
      BackupId any = cluster == null ? choice.in(target) : cluster.backupIn(target, choice);
      boolean hasMoment = cluster != null && cluster.makeMoment(NAME);
      long erasedAt = gateway == null || asksForNames() ? 0 : gateway.erasedAt();
      Chain chain = target.log().chain(any);
      long startMs = start(chain);
      requireUnbrokenFrom(startMs, chain);
      boolean isPattern = asksForNames() || !listWrites(target, any, startMs, erasedAt);
      if (isPattern) {
        listNames(target, chain.through(startMs), startMs, client);
      }
      String behind = hasMoment && reachedMs < untilMs ? cluster.whyBehind(chain) : null;
      if (behind != null) {
        console().warn(NAME, behind);
      }
      console().err().println((isPattern ? "partitions written" : "writes") + " after " + TimeFlag.text(startMs)
          + " and up to " + TimeFlag.text(reachedMs) + ": " + listed);
      if (isPattern && sinceMs != null && startMs > sinceMs && followsGap(startMs, chain)) {
        throw new CommandException(ExitCodes.FAILED,
            "the list is incomplete, because the log has a gap from --since to " + TimeFlag.text(startMs));
      }
    } catch (BoroughException e) {
      throw CommandException.of(e);
    } catch (IOException | UncheckedIOException e) {
      if (!SystemErrors.isBrokenPipe(e instanceof UncheckedIOException ? e.getCause() : e)) { // as after head
        throw e;
      }
    }
  }

  /** Refuses a name with a star unless the replay has met a partition of that name. */
  static void requireNoPattern(String name, PartitionReplay replay) throws CommandException {
    if (name.contains("*") && !replay.knowsPartition()) {
      throw new CommandException(ExitCodes.FAILED, "this command takes no pattern, and no partition has the name "
          + name + "; 'borough partitions --prefix' lists names");
    }
  }

  /** Lists a partition's writes. Returns false, and prints nothing, if no partition has this name with a star. */
  private boolean listWrites(BackupTarget target, BackupId any, long startMs, long erasedAt)
      throws IOException, CommandException {
    try (PartitionReplay replay = open(target, any, startMs); OutputStream out = stdout()) {
      if (replay.isErasedLater() || replay.revision() < erasedAt) {
        console().warn(NAME, "the partition was erased, and its writes from before the erasure are left out");
      }
      FormerValues former = new FormerValues(partitionName(), replay::get);
      boolean showsFormer = json() || fields || whole || console().terminal(); // scripts read "put KEY = VALUE"
      WriteFilter filter = new WriteFilter(key, text);
      replay.advance(untilMs, showsFormer ? former::readAhead : entry -> { }, write -> {
        List<Event> events = new ArrayList<>();
        WriteEvents.of(write, showsFormer ? former : null, events::add);
        if (write.revision() >= erasedAt && filter.test(write)) {
          print(write, events, out);
        }
      });
      reachedMs = replay.timeMs();
      if (!partitionName().contains("*")) {
        return true;
      }
      boolean isName = replay.knowsPartition();
      if (isName) {
        console().warn(NAME, partitionName() + " is taken as one partition's name; --names takes it as a pattern");
      }
      return isName;
    }
  }

  private void listNames(BackupTarget target, Chain.Route route, long startMs, GatewayClient client)
      throws IOException, CommandException {
    requirePattern();
    JsonArray erasures = client == null ? JsonArray.of() // first, since the target learns of an erasure later
        : send(client, GatewayRequest.get(RequestUri.of("/erasures").parameter("timeoutMs", timeoutMs()))).orFail()
            .array();
    WriteSearch search = new WriteSearch(target, route,
        new WriteSearch.Query(partitionName(), startMs, untilMs, new WriteFilter(key, text)));
    TextTable.objects(erasures)
        .forEach(each -> search.addErasure(each.getString("nameHash"), each.getLong("revision")));
    listed = new WrittenNames(console(), json()).print(search, route.base().shards(), scratch);
    reachedMs = search.timeMs();
  }

  private static boolean followsGap(long startMs, Chain chain) {
    return chain.spans().stream().anyMatch(span -> span.fromMs() < startMs);
  }

  /** Returns the time after which the list begins, and warns if the log lacks a part of what was asked before it. */
  private long start(Chain chain) {
    if (sinceMs != null && chain.reaches(sinceMs)) {
      return sinceMs;
    }
    List<Long> starts = chain.spans().stream().map(BackupSpan::fromMs).filter(fromMs -> fromMs <= untilMs).toList();
    long startMs = sinceMs == null
        ? starts.stream().max(Long::compare).orElse(Math.min(untilMs, System.currentTimeMillis()))
        : starts.stream().filter(fromMs -> fromMs > sinceMs).min(Long::compare).orElse(sinceMs);
    boolean followsGap = followsGap(startMs, chain);
    if (sinceMs == null ? followsGap : startMs > sinceMs) {
      console().warn(NAME, (followsGap ? "the log has a gap before " : "the log begins at ") + TimeFlag.text(startMs)
          + ", so earlier writes are left out; 'borough backups' lists the times that it reaches");
    }
    return startMs;
  }

  /** Fails if the log has a gap between the list's beginning and its end, and warns if the log ends earlier. */
  private void requireUnbrokenFrom(long startMs, Chain chain) throws CommandException {
    Chain.Route route = chain.through(startMs);
    String gap = untilMs > route.timeMs() ? chain.gapAfter(route) : null;
    if (gap != null) {
      throw new CommandException(ExitCodes.FAILED, gap + ". Give that time as --until, or a --since after the gap");
    } else if (untilMs != PartitionReplay.END && !chain.hasMomentFrom(untilMs)) {
      console().warn(NAME, "the log ends at " + TimeFlag.text(route.timeMs()) + ", so later writes are left out");
    }
  }

  private PartitionReplay open(BackupTarget target, BackupId any, long startMs) throws CommandException {
    boolean isQuiet = partitionName().contains("*") && !console().errTerminal(); // as the search that may follow
    try {
      return PartitionReplay.open(target, any, partitionName(), startMs, scratch.folder(),
          isQuiet ? bytes -> { } : new ProgressLines(console()).adding("reading the partition's shard"));
    } catch (IOException e) {
      throw scratch.unusable(e);
    }
  }

  private void print(AppliedWrite write, List<Event> events, OutputStream out) {
    String time = TimeFlag.text(write.timeMs());
    StringJoiner lines = !json() ? new StringJoiner("\n", "", "\n") : new StringJoiner(",",
        "{\"time\":\"" + time + "\",\"revision\":" + write.revision() + ",\"events\":[", "]}\n");
    for (Event event : events) {
      if (json()) {
        lines.add(event.toJson().encode());
      } else {
        event.lines(whole).forEach(line -> lines.add(time + "  " + write.revision() + "  " + line));
      }
    }
    listed++;
    try {
      out.write(lines.toString().getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
