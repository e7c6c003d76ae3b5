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
      description = "Any backup of the cluster that is meant, if the target has several and --url is not given.")
  private String backup;

  @Mixin
  private ScratchFlag scratch;

  private long listed;

  @Override
  protected long defaultTimeoutMs() {
    return ServingCluster.TIMEOUT_MS;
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
    list(new ServingCluster(this, gateway));
    return ExitCodes.DONE;
  }

  /** Lists the writes; the cluster may be null. */
  private void list(ServingCluster cluster) throws IOException, CommandException {
    BackupChoice choice = new BackupChoice(from, backup);
    try (BackupTarget target = choice.open()) {
      BackupId any = cluster == null ? choice.in(target) : cluster.backupIn(target, choice);
      if (cluster != null) {
        cluster.makeMoment(NAME);
      }
      long erasedAt = cluster == null ? 0 : cluster.erasedAt();
      long startMs = start(target.log().chain(any));
      try (Replay replay = open(target, any, startMs); OutputStream out = stdout()) {
        replay.advance(untilMs, write -> {
          if (write.revision() >= erasedAt) {
            print(write, out);
          }
        });
        out.flush();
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

  /** Returns the time after which the list begins. Fails unless the log is unbroken from there to the list's end. */
  private long start(Chain chain) throws CommandException {
    long startMs = sinceMs != null ? sinceMs : chain.spans().stream().mapToLong(BackupSpan::fromMs)
        .filter(fromMs -> fromMs <= untilMs).max().orElse(Math.min(untilMs, System.currentTimeMillis()));
    Chain.Route route = chain.through(startMs);
    String gap = untilMs > route.timeMs() ? chain.gapAfter(route) : null;
    if (gap != null) {
      throw new CommandException(ExitCodes.FAILED, gap + ". Give that time as --until, or a --since after the gap");
    } else if (untilMs != Replay.END) {
      chain.through(untilMs); // fails for a time after the log
    }
    return startMs;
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
