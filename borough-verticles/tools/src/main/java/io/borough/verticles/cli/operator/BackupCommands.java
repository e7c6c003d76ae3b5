package io.borough.verticles.cli.operator;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.client.admin.BackupClient;
import io.borough.verticles.backup.store.AvailableRoute;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.cli.http.ClientCommand;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.GatewayRequest;
import io.borough.verticles.cli.http.RequestUri;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.ProgressLines;
import io.borough.verticles.cli.shell.TextTable;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** The commands that ask a cluster for a backup, list backups, and resume a restored cluster. */
public final class BackupCommands {
  private static final String CLEANUP_FAILED = "the cleanup has failed: ";

  private BackupCommands() {}

  /** Returns a line on the last backup, from the gateway's status of backups. */
  static String summary(JsonObject status) {
    JsonObject complete = status.getJsonObject("complete");
    JsonObject running = status.getJsonObject("running");
    JsonObject failure = status.getJsonObject("failure");
    String cleanup = status.getString("cleanupFailure");
    return (complete == null ? "none is complete"
        : complete.getValue("number") + " is complete, of " + TextTable.cell(complete.getValue("time")))
        + (failure == null ? "" : "; " + failure.getValue("number") + " has failed: "
            + TextTable.cell(failure.getValue("message")))
        + (running == null ? "" : "; " + running.getValue("number") + " is running, at "
            + ProgressLines.mebibytes(running.getLong("doneBytes")) + " of "
            + ProgressLines.mebibytes(running.getLong("totalBytes")))
        + (status.containsKey("log") ? summaryOfLog(status.getJsonObject("log")) : "")
        + (cleanup == null ? "" : "; " + CLEANUP_FAILED + TextTable.cell(cleanup));
  }

  /** Returns a paragraph on the times that the log reaches, to follow a table; empty without a log. */
  public static String reach(JsonArray spans) {
    TextTable table = new TextTable("LOG AFTER", "REACHES FROM", "TO", "MOMENTS");
    TextTable.objects(spans).forEach(each -> table.row(each.getValue("backup"), each.getValue("from"),
        each.getValue("to"), each.getValue("moments")));
    return spans.isEmpty() ? "" : "\n\n" + table;
  }

  private static String summaryOfLog(JsonObject log) {
    JsonObject failure = log.getJsonObject("failure");
    return (log.getValue("time") == null ? "; the log waits for a full backup"
        : "; the log is backed up until " + TextTable.cell(log.getValue("time")))
        + (failure == null ? "" : "; its last upload has failed: " + TextTable.cell(failure.getValue("message")));
  }

  /** Makes a backup and shows the progress. */
  @Command(name = "backup", synopsisSubcommandLabel = "[verify]", description = {
    "Makes a backup into the nodes' --backup-to, and waits for it. It has every write acknowledged before the command.",
    "If the command is interrupted, the backup continues."
  })
  public static final class Backup extends ClientCommand {
    private static final long PATIENCE_MS = 60_000; // for the cluster to elect, while the backup is awaited
    private static final Backoff POLLS = new Backoff(20, 500);

    @Option(names = "--no-wait", description = "Only asks for the backup; 'borough backups' shows its progress.")
    private boolean noWait;

    @Override
    protected int run(GatewayClient gateway) throws IOException, CommandException {
      JsonObject status = send(gateway, GatewayRequest.post(withTimeout(RequestUri.of("/backups")))).orFail().object();
      long wanted = status.getLong("wanted");
      if (noWait) {
        print(status, "backup " + wanted + " was asked for");
        return ExitCodes.DONE;
      }
      ProgressLines progress = new ProgressLines(console());
      for (int polls = 0; numberOf(status, "complete") < wanted; polls++) {
        if (numberOf(status, "failure") >= wanted) {
          JsonObject failure = status.getJsonObject("failure");
          throw new CommandException(ExitCodes.FAILED, failure.getValue("code") + ": " + failure.getValue("message"));
        }
        JsonObject running = status.getJsonObject("running");
        if (running != null) { // a new leader of the system shard may not have the latest ring yet
          progress.at("backup " + running.getLong("number"), running.getLong("doneBytes"),
              running.getLong("totalBytes"));
        }
        LockSupport.parkNanos(POLLS.delayNanos(polls));
        status = ask(gateway, "/backups/status");
      }
      long complete = numberOf(status, "complete"); // the wanted number may be one that a recovered ring has forgotten
      JsonObject all = ask(gateway, "/backups");
      if (all.getString("cleanupFailure") != null) {
        console().warn("borough backup", CLEANUP_FAILED + all.getString("cleanupFailure"));
      }
      JsonObject made = TextTable.objects(all.getJsonArray("backups")).stream()
          .filter(each -> each.getLong("number") >= complete).findFirst().orElseThrow(() ->
              new CommandException(ExitCodes.FAILED, "the backup was completed, and is missing from the target"));
      print(made, "backup " + TextTable.cell(made.getValue("id")) + " is complete: "
          + ProgressLines.mebibytes(made.getLong("bytes")) + ", " + ProgressLines.mebibytes(made.getLong("addedBytes"))
          + " of them new");
      return ExitCodes.DONE;
    }

    private JsonObject ask(GatewayClient gateway, String path) throws IOException, CommandException {
      long timeoutMs = Math.max(PATIENCE_MS, timeoutMs());
      return gateway.send(GatewayRequest.get(RequestUri.of(path).parameter("timeoutMs", timeoutMs)), timeoutMs)
          .orFail().object();
    }

    private static long numberOf(JsonObject status, String part) {
      return status.getJsonObject(part) == null ? 0 : status.getJsonObject(part).getLong("number");
    }
  }

  /** Lists the backups of a cluster, or all that a target has. */
  @Command(name = "backups", description = {
    "Lists a cluster's complete backups and the periods that log backups cover, and shows a backup's progress.",
    "With --from it needs no cluster, and lists those of all clusters in that target. --timeout-ms is 60000 by default."
  })
  public static final class Backups extends ClientCommand {
    @Option(names = "--from", paramLabel = "FOLDER|URI", description = "A target to read, in place of --url.")
    private String from;

    @Spec
    private CommandSpec command;

    @Override
    protected long defaultTimeoutMs() {
      return BackupClient.PATIENCE_MS;
    }

    @Override
    protected boolean runWithoutNode() throws IOException, CommandException {
      ParseResult typed = command.commandLine().getParseResult(); // a typed flag outranks a variable
      if (from == null || typed.hasMatchedOption("--url") && !typed.hasMatchedOption("--from")) {
        return false;
      }
      for (OptionSpec flag : typed.matchedOptions()) {
        if (!Set.of("--from", "--output").contains(flag.longestName())) {
          throw new CommandException(ExitCodes.FAILED, flag.longestName() + ": has no use with --from, which asks no"
              + " node");
        }
      }
      List<Manifest> manifests = new ArrayList<>();
      JsonArray spans = new JsonArray();
      Set<String> clusters = new HashSet<>();
      try (BackupTarget target = new BackupTarget(BackupStores.open("--from", from))) {
        for (BackupId id : target.ids()) {
          addOrWarn(manifests, target, id);
          if (clusters.add(id.cluster())) {
            target.log().chain(id).spans().forEach(span -> spans.add(span.toJson()));
          }
        }
        // The log's files are not compared, because that would take a request for each of its many manifests.
        AvailableRoute.incompleteOf(target, manifests).forEach(clause -> console().warn("borough backups", clause));
      } catch (BoroughException e) {
        throw CommandException.of(e);
      }
      JsonArray backups = new JsonArray(manifests.stream().map(each -> each.info().toJson()).toList());
      print(JsonObject.of("backups", backups, "spans", spans), table(backups) + reach(spans));
      return true;
    }

    private void addOrWarn(List<Manifest> manifests, BackupTarget target, BackupId id) {
      try {
        manifests.add(target.manifest(id));
      } catch (BoroughException e) {
        if (e.code() == ErrorCode.BACKUP_FAILED) {
          throw e;
        } else if (e.code() != ErrorCode.NOT_FOUND) { // such a backup was deleted since it was listed
          console().warn("borough backups", e.getMessage());
        }
      }
    }

    @Override
    protected int run(GatewayClient gateway) throws IOException, CommandException {
      RequestUri uri = RequestUri.of("/backups").parameter("timeoutMs", timeoutMs());
      JsonObject all = send(gateway, GatewayRequest.get(uri)).orFail().object();
      print(all, table(all.getJsonArray("backups")) + reach(all.getJsonArray("spans", new JsonArray()))
          + "\n\nbackup  " + summary(all));
      return ExitCodes.DONE;
    }

    private static TextTable table(JsonArray backups) {
      TextTable table = new TextTable("ID", "CLUSTER", "TIME", "SHARDS", "BYTES", "ADDED");
      TextTable.objects(backups).forEach(each -> table.row(each.getValue("id"), each.getValue("clusterName"),
          each.getValue("time"), each.getValue("shards"), each.getValue("bytes"), each.getValue("addedBytes")));
      return table;
    }
  }

  /** Ends the rest of a restored cluster. */
  @Command(name = "resume", description = "Lets the timers, messages and tasks of a restored cluster run.")
  public static final class Resume extends ClientCommand {
    @Override
    protected int run(GatewayClient gateway) throws IOException, CommandException {
      print(send(gateway, GatewayRequest.post(withTimeout(RequestUri.of("/resume")))).orFail().object(),
          "timers, messages and tasks run");
      return ExitCodes.DONE;
    }
  }
}
