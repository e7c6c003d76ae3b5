package io.borough.verticles.cli.data;

import io.borough.error.BoroughException;
import io.borough.info.BackupSpan;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.PartitionCommand;
import io.borough.verticles.cli.offline.BackupChoice;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.ProgressLines;
import io.borough.verticles.cli.shell.TimeFlag;
import io.borough.verticles.io.SystemErrors;
import io.borough.verticles.offline.Replay;
import io.borough.verticles.offline.history.WriteEvents;
import io.borough.verticles.storage.AppliedWrite;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists a partition's writes from the log in a target. */
@Command(name = "history", description = {
  "Lists the writes of a partition from the log in a target: their times, values, timers, tasks and messages.",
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
  private long untilMs = Replay.END;

  @Option(names = "--backup", paramLabel = "ID",
      description = "As --of-cluster, by any backup of that cluster.")
  private String backup;

  @Option(names = "--of-cluster", paramLabel = "ID", description = BackupChoice.OF_CLUSTER)
  private String ofCluster;

  @Mixin
  private ScratchFlag scratch;

  private long listed;

  @Override
  protected long defaultTimeoutMs() {
    return HttpPartitionGateway.TIMEOUT_MS;
  }

  @Override
  protected boolean runWithoutNode() throws IOException, CommandException {
    if (sinceMs != null && untilMs < sinceMs) {
      throw new CommandException(ExitCodes.FAILED, "--until is before --since");
    } else if (!hasUrl()) {
      list(null);
    }
    return !hasUrl();
  }

  @Override
  protected int run(GatewayClient gateway) throws IOException, CommandException {
    list(new HttpPartitionGateway(this, gateway));
    return ExitCodes.DONE;
  }

  /** Lists the writes; the gateway may be null. */
  private void list(PartitionGateway gateway) throws IOException, CommandException {
    ServingCluster cluster = gateway == null ? null : new ServingCluster(gateway, console());
    BackupChoice choice = new BackupChoice(from, backup, ofCluster);
    try (BackupTarget target = choice.open()) {
      BackupId any = cluster == null ? choice.in(target) : cluster.backupIn(target, choice);
      boolean hasMoment = cluster != null && cluster.makeMoment(NAME);
      long erasedAt = gateway == null ? 0 : gateway.erasedAt();
      Chain chain = target.log().chain(any);
      long startMs = start(chain);
      requireUnbrokenFrom(startMs, chain);
      try (Replay replay = open(target, any, startMs); OutputStream out = stdout()) {
        if (replay.isErasedLater() || replay.revision() < erasedAt) {
          console().warn(NAME, "the partition was erased, and its writes from before the erasure are left out");
        }
        replay.advance(untilMs, write -> {
          if (write.revision() >= erasedAt) {
            print(write, out);
          }
        });
        out.flush();
        requireNoPattern(partitionName(), replay);
        String behind = hasMoment && replay.timeMs() < untilMs ? cluster.whyBehind(chain) : null;
        if (behind != null) {
          console().warn(NAME, behind);
        }
        console().err().println("writes after " + TimeFlag.text(startMs) + " and up to "
            + TimeFlag.text(replay.timeMs()) + ": " + listed);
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
  static void requireNoPattern(String name, Replay replay) throws CommandException {
    if (name.contains("*") && !replay.knowsPartition()) {
      throw new CommandException(ExitCodes.FAILED, "this command takes no pattern, and no partition has the name "
          + name + "; 'borough partitions --prefix' lists names");
    }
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
    boolean followsGap = starts.stream().anyMatch(fromMs -> fromMs < startMs);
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
    } else if (untilMs != Replay.END && !chain.hasMomentFrom(untilMs)) {
      console().warn(NAME, "the log ends at " + TimeFlag.text(route.timeMs()) + ", so later writes are left out");
    }
  }

  private Replay open(BackupTarget target, BackupId any, long startMs) throws CommandException {
    try {
      return Replay.open(target, any, partitionName(), startMs, scratch.folder(),
          new ProgressLines(console()).adding("reading the partition's shard"));
    } catch (IOException e) {
      throw scratch.unusable(e);
    }
  }

  private void print(AppliedWrite write, OutputStream out) {
    String time = TimeFlag.text(write.timeMs());
    StringJoiner lines = !json() ? new StringJoiner("\n", "", "\n") : new StringJoiner(",",
        "{\"time\":\"" + time + "\",\"revision\":" + write.revision() + ",\"events\":[", "]}\n");
    WriteEvents.of(write,
        event -> lines.add(json() ? event.toJson().encode() : time + "  " + write.revision() + "  " + event));
    listed += lines.setEmptyValue("").length() == 0 ? 0 : 1;
    try {
      out.write(lines.toString().getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
