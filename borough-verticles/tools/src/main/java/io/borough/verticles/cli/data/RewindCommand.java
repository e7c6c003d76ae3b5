package io.borough.verticles.cli.data;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.log.Escapes;
import io.borough.impl.topology.OwnPartitions;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.cli.http.GatewayClient;
import io.borough.verticles.cli.http.PartitionCommand;
import io.borough.verticles.cli.offline.BackupChoice;
import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.EnvironmentDefaults;
import io.borough.verticles.cli.shell.ExitCodes;
import io.borough.verticles.cli.shell.ProgressLines;
import io.borough.verticles.cli.shell.ScratchFlag;
import io.borough.verticles.cli.shell.TimeFlag;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.offline.PartitionReplay;
import io.borough.verticles.offline.ScratchFolder;
import io.borough.verticles.offline.history.RewindPlan;
import io.borough.verticles.offline.history.TaskLines;
import io.borough.verticles.offline.history.UnplannedWrites;
import io.borough.verticles.storage.stopped.AppliedWrite;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Puts one partition of a serving cluster back to a time. The present state is exported before the log is read to its
 * end, and the import replaces only that export, so the plan and the undo file cover what the import removes.
 */
@Command(name = "rewind", description = {
  "Restores one partition's entries, blobs and timers to a point in time.",
  "It first shows the changes, and exports the present state. It undoes nothing outside the partition,",
  "so it needs --force if there were messages or tasks since that time, or a timer would be overdue.",
  "Give one of --at, --before and --backup. --timeout-ms is 60000 by default."
})
public final class RewindCommand extends PartitionCommand {
  private static final String NAME = "borough rewind";
  private static final int MAX_LIMIT = 10_000;

  @Option(names = "--from", required = true, paramLabel = "FOLDER|URI",
      description = "The cluster's backup target, as the nodes' --backup-to names it.")
  private String from;

  @Option(names = "--at", paramLabel = "TIME", converter = TimeFlag.class,
      description = "The state at this time, " + TimeFlag.FORMS + ".")
  private Long atMs;

  @Option(names = "--before", paramLabel = "TIME", converter = TimeFlag.class,
      description = "The state before the write that 'borough history' lists with this time.")
  private Long beforeMs;

  @Option(names = "--backup", paramLabel = "ID", description = "The state in this backup, which needs no log.")
  private String backup;

  @Option(names = "--undo", paramLabel = "FILE",
      description = "A new file for the export of the present state; undo-TIME.jsonl by default.")
  private Path undo;

  @Option(names = "--dry-run", description = "Only shows what would change, and what cannot be undone.")
  private boolean dryRun;

  @Option(names = "--force", description = "Rewinds although something cannot be undone.")
  private boolean force;

  @Option(names = "--no-timers", description = "Leaves the partition without any timer, so that no overdue one runs.")
  private boolean noTimers;

  @Option(names = "--keep-tasks",
      description = "Keeps the open tasks that began since that time, which are otherwise cancelled.")
  private boolean keepTasks;

  @Option(names = "--limit", paramLabel = "N", description = "Shows this many lines of each kind; 20 by default.")
  private int limit = 20;

  @Mixin
  private ScratchFlag scratch;

  private PartitionGateway gateway;
  private ServingCluster cluster;
  private String unread; // why the log was not read up to the present; null while it was

  @Override
  protected long defaultTimeoutMs() {
    return HttpPartitionGateway.TIMEOUT_MS;
  }

  @Override
  protected boolean runWithoutNode() throws CommandException {
    requireTyped("--dry-run", dryRun);
    requireTyped("--no-timers", noTimers);
    requireTyped("--keep-tasks", keepTasks);
    checkFlags();
    return false;
  }

  /** Such a flag has no variable, and the usual warning would not stop what its user wants to prevent. */
  private void requireTyped(String flag, boolean typed) throws CommandException {
    String variable = EnvironmentDefaults.variableOf(flag);
    if (!typed && new EnvironmentDefaults(console().environment()).valueOf(variable) != null) {
      throw failure(variable + " has no effect, so nothing was changed: give " + flag + ", or unset the variable");
    }
  }

  @Override
  protected int run(GatewayClient client) throws IOException, CommandException {
    rewindThrough(new HttpPartitionGateway(this, client));
    return ExitCodes.DONE;
  }

  /** Does the command's work, once its flags are parsed and checked. */
  public void rewindThrough(PartitionGateway node) throws IOException, CommandException {
    gateway = node;
    cluster = new ServingCluster(node, console());
    BackupChoice choice = new BackupChoice(from, backup, null);
    try (BackupTarget target = choice.open(ServingCluster.RELATIVES); ScratchFolder folder = scratch.newFolder();
        PartitionReplay replay = open(target, cluster.backupIn(target, choice))) {
      rewind(target, replay, folder.path());
    } catch (BoroughException e) {
      throw CommandException.of(e);
    }
  }

  private void checkFlags() throws CommandException {
    if (undo == null) {
      undo = Path.of("undo-" + TimeFlag.text(System.currentTimeMillis()).replace(":", "") + ".jsonl");
    }
    if (Stream.of(atMs, beforeMs, backup).filter(Objects::nonNull).count() != 1) {
      throw failure("give exactly one of --at, --before and --backup");
    } else if (limit < 1 || limit > MAX_LIMIT) {
      throw failure("--limit: " + limit + " is not within 1 to " + MAX_LIMIT);
    } else if (OwnPartitions.VIEWS.covers(partitionName())) {
      throw failure("a view follows its partitions, so rewind those");
    } else if (Files.exists(undo, LinkOption.NOFOLLOW_LINKS) || undo.toString().equals("-")) {
      throw failure("--undo: " + undo + " is not a new file, and no file is overwritten");
    } else if (!dryRun && !Files.isWritable(undo.toAbsolutePath().getParent())) {
      throw failure("--undo: the folder of " + undo + " is missing, or cannot be written");
    }
  }

  private PartitionReplay open(BackupTarget target, BackupId id) throws IOException {
    cluster.makeMoment(NAME);
    LongConsumer progress = new ProgressLines(console()).adding("reading the partition's shard");
    return backup != null ? PartitionReplay.of(target, target.manifest(id), partitionName(), scratch.folder(), progress)
        : PartitionReplay.open(target, id, partitionName(), atMs != null ? atMs : beforeMs - 1, scratch.folder(),
            progress);
  }

  private void rewind(BackupTarget target, PartitionReplay replay, Path folder) throws IOException, CommandException {
    Path past = folder.resolve("past");
    Path selected = folder.resolve("selected");
    Path present = folder.resolve("present");
    String time = TimeFlag.text(replay.timeMs());
    long revision = replay.revision();
    String notExact = gateway.whyNotExact();
    boolean namesTasks = namesTasks(notExact);
    RewindPlan plan = new RewindPlan(limit, notExact == null);
    plan.save(replay, past);
    if (namesTasks) {
      TaskLines.addTo(past, replay::tasks);
    }
    readLog(target, replay, plan::add); // the long part, during which the partition may still change
    plan.select(past, selected, !noTimers, cluster.nowMs());

    String sha256 = cluster.exportTo(present, notExact == null);
    if (namesTasks) {
      TaskLines.addTo(present, gateway::tasks);
    }
    readNewLog(target, replay, plan::add);
    if (unread != null) {
      plan.addUnknown(replay.timeMs(), unread);
    }
    plan.compare(selected, present, cluster.nowMs());
    requireNotErased(revision);
    if (!plan.hasChanges()) {
      HistoryCommand.requireNoPattern(partitionName(), replay);
      if (unread == null && !replay.knowsPartition()) {
        throw ErrorCode.NOT_FOUND.failure("partition " + partitionName() + " has been empty all along; check its name");
      }
    } else if (notExact != null) {
      console().warn(NAME, notExact + " a rewind also writes what its plan does not list: feeds see a drop, all entries"
          + " get new revisions, and all timers lose their principals and failures, which the undo file lacks too");
    }
    if (show(plan, time, notExact)) {
      saveUndo(present, revision);
      replace(sha256, selected);
      print(JsonObject.of("rewound", true, "undo", undo.toString()),
          Escapes.line("rewound; " + undo + " has the former state"));
      reportUnplannedWrites(target, replay);
    }
  }

  /** Returns whether both states name their open tasks, so that the import of either cancels those that it lacks. */
  private boolean namesTasks(String notExact) throws CommandException {
    if (keepTasks && notExact != null) {
      throw failure("--keep-tasks: " + notExact + " a rewind cancels all tasks, so nothing was changed");
    }
    return !keepTasks && notExact == null;
  }

  private void readLog(BackupTarget target, PartitionReplay replay, Consumer<AppliedWrite> writes) {
    try {
      Chain chain = target.log().chain(replay.backup().id());
      Chain.Route route = replay.extend(chain);
      replay.advance(PartitionReplay.END, writes);
      String gap = chain.gapAfter(route);
      unread = gap != null ? gap : cluster.whyBehind(chain);
    } catch (BoroughException e) { // the past state is intact, so --force may still use it
      unread = e.getMessage();
    }
  }

  private void readNewLog(BackupTarget target, PartitionReplay replay,
      Consumer<AppliedWrite> writes) throws IOException {
    if (unread == null) {
      cluster.makeMoment(NAME);
      readLog(target, replay, writes);
    }
  }

  private void requireNotErased(long revision) throws IOException, CommandException {
    if (gateway.erasedAt() > revision) {
      throw failure("partition " + partitionName() + " was erased after that time, so it cannot be rewound");
    }
  }

  /** Prints the plan, and returns whether it is to be carried out. */
  private boolean show(RewindPlan plan, String time, String notExact) throws IOException, CommandException {
    print(JsonObject.of("partition", partitionName(), "time", time).mergeIn(plan.toJson()),
        (Escapes.line("a rewind of " + partitionName() + " to " + time)
            + (plan.hasChanges() ? "\n" : " changes nothing\n") + plan.toText()).stripTrailing());
    if (dryRun || !plan.hasChanges()) {
      return false;
    } else if (notExact != null && !force) {
      throw failure("nothing was changed, since " + notExact + " a rewind cancels all tasks for good, and timers lose"
          + " their principals. Use credentials with that role, or give --force");
    } else if (plan.needsForce() && !force) {
      throw failure("nothing was changed, since " + (unread != null ? unread : "a rewind cannot undo all of this")
          + ". Correct the partition by a turn, or give --force");
    }
    return true;
  }

  /** Asks for erasures once more, since the export of an empty partition does not show one. */
  private void saveUndo(Path present, long revision) throws IOException, CommandException {
    Path folder = undo.toAbsolutePath().getParent();
    try (ScratchFolder beside = new ScratchFolder(folder)) {
      Path part = Files.createTempFile(beside.path(), null, null); // for its owner alone
      try (OutputStream out = Files.newOutputStream(part)) {
        Files.copy(present, out);
      }
      DurableFiles.sync(part);
      requireNotErased(revision);
      Files.move(part, undo); // fails if the file has come to exist
      DurableFiles.sync(folder);
    } catch (IOException e) {
      throw failure("--undo: cannot write " + undo + ", so nothing was changed: " + e);
    }
  }

  private void replace(String sha256, Path selected) throws IOException, CommandException {
    boolean replaced;
    try {
      replaced = gateway.replace(sha256, selected);
    } catch (CommandException | IOException e) {
      throw failure(e.getMessage() + ". " + undo + " has the former state; a repeated rewind needs another --undo");
    }
    if (!replaced) {
      throw failure("partition " + partitionName() + " was written meanwhile, so it was not rewound. Stop its"
          + " requests, and run the command again with another --undo than " + undo);
    }
  }

  /** The import's own check misses a write that leaves the export as it was, or that comes between its batches. */
  private void reportUnplannedWrites(BackupTarget target, PartitionReplay replay) throws IOException, CommandException {
    String since = TimeFlag.text(replay.timeMs() - 1);
    UnplannedWrites late = new UnplannedWrites();
    readNewLog(target, replay, late);
    if (late.count() > 0) {
      throw failure("the partition was rewound, but other writes (" + late.count() + ") came meanwhile, which the plan"
          + " and the undo file lack; 'borough history --since " + since + "' lists them");
    } else if (unread != null) {
      console().warn(NAME, "the log was not checked for writes that came during the rewind, since " + unread);
    }
  }

  private static CommandException failure(String message) {
    return new CommandException(ExitCodes.FAILED, message);
  }
}
