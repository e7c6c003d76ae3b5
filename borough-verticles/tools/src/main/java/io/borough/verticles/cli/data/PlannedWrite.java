package io.borough.verticles.cli.data;

import io.borough.verticles.cli.shell.CommandException;
import io.borough.verticles.cli.shell.Console;
import io.borough.verticles.offline.history.PartitionState;
import io.borough.verticles.offline.history.PlanFolder;
import io.borough.verticles.offline.history.PlanFolder.Item;
import io.borough.verticles.offline.history.PlanFolder.Step;
import io.borough.verticles.offline.history.RewindPlan;
import io.borough.verticles.offline.history.TaskLines;
import io.borough.verticles.offline.history.WritesSincePlan.Writes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Rewinds one partition of a plan, or undoes that. The plan notes the step before the write and after it. If a command
 * is stopped between the two notes, then the next one learns from the export and the log whether the write was made.
 */
final class PlannedWrite {
  private final PlanFolder plan;
  private final Item item;
  private final boolean undo;
  private final PartitionGateway gateway;
  private final ServingCluster cluster;
  private final Path scratch;
  private final List<String> warnings = new ArrayList<>();
  private String sha256; // of the last export
  private boolean hasWritten;

  /**
   * Why a partition needs its operator.
   *
   * @param reason a word for scripts
   */
  record Problem(String reason, String text) {}

  PlannedWrite(PlanFolder plan, Item item, boolean undo, PartitionGateway gateway, Console console, Path scratch) {
    this.plan = plan;
    this.item = item;
    this.undo = undo;
    this.gateway = gateway;
    this.cluster = new ServingCluster(gateway, console);
    this.scratch = scratch;
  }

  /**
   * Returns null when the partition has arrived, and otherwise why it was left alone.
   *
   * @param log has no writes if the log was not read
   */
  Problem run(Writes log, boolean hasLog, long nowMs) throws IOException, CommandException {
    Step step = plan.step(item);
    boolean inDoubt = step == Step.REWINDING || step == Step.UNDOING;
    Path file = undo ? plan.present(item) : plan.past(item);
    PartitionState wanted = state(file, "wanted", nowMs);
    PartitionState found = export(nowMs);
    if (log.isErased() || isErased()) { // asked after the export, so that a later erasure changes a full export
      return inDoubt ? takeBack(found, log, hasLog, nowMs) : erased();
    } else if (inDoubt && !found.isPartial() && (found.isSameAs(wanted) || hasArrived(log))) {
      return arrive();
    }
    boolean continues = inDoubt && found.isPartial();
    if (log.hasOthers() || log.imports() > (undo ? 1 : 0)
        || !continues && !found.isSameAs(state(undo ? plan.past(item) : plan.present(item), "expected", nowMs))) {
      return !continues ? written() : new Problem("partial", "has a part of the interrupted write, and was written"
          + " since; an import of " + file + " completes it, and discards those writes");
    } else if (continues && !hasLog) {
      return new Problem("partial", "has a part of the interrupted write, and only the log can tell that it was not"
          + " written since; an import of " + file + " completes it, and discards any such writes");
    } else if (found.isEmpty() && !hasLog) {
      return new Problem("empty", "was left alone: it is empty, and only the log can tell that it was not erased");
    }
    List<String> obstacles = undo || continues ? List.of()
        : wanted.obstacles(found, nowMs).stream().filter(kind -> !item.reasons().contains(kind)).toList();
    if (!obstacles.isEmpty()) {
      return new Problem("outdated", "was left alone: its plan lacks " + String.join(", ", obstacles));
    }
    OptionalLong known = hasLog ? OptionalLong.empty() : knownRevision();
    if (known.isPresent() && gateway.newestRevision() > known.getAsLong()) {
      return written(); // with the values that it had
    }
    plan.note(item, undo ? Step.UNDOING : Step.REWINDING);
    hasWritten = true;
    if (!gateway.replace(sha256, wanted.file())) {
      plan.note(item, step);
      if (isErased()) {
        return inDoubt && !found.hasEntries() ? takeBack(export(nowMs), log, hasLog, nowMs) : erased();
      }
      return inDoubt && export(nowMs).isSameAs(wanted) ? arrive() : written(); // the stopped command's write came late
    } else if (!found.hasEntries() && isErased()) { // the import misses an erasure that is complete already
      return takeBack(export(nowMs), log, hasLog, nowMs);
    } else if (!undo) {
      plan.noteRewound(item, gateway.newestRevision());
    }
    RewindPlan made = wanted.compare(found, nowMs);
    if (!hasLog && (known.isEmpty() || made.changesWhatHasNoRevision())) {
      warnings.add("may have lost a write that left its export as it was, which only the log can tell");
    }
    if (undo && made.lacksTasks()) {
      warnings.add("may wait for tasks that its rewind has cancelled, since no undo starts a task");
    }
    return arrive();
  }

  /** Returns the revision above which an entry was written by others. */
  private OptionalLong knownRevision() throws IOException {
    return undo ? plan.rewoundRevision(item) : OptionalLong.of(item.change().revision());
  }

  /** Returns what the operator should know of a partition that has arrived. */
  List<String> warnings() {
    return warnings;
  }

  /** Returns whether a write was sent. */
  boolean hasWritten() {
    return hasWritten;
  }

  /** An undo has also arrived where others have written a partition that the interrupted rewind had not reached. */
  private boolean hasArrived(Writes log) {
    return !undo ? log.imports() > 0 : log.imports() > 1
        || log.imports() == 0 && log.hasOthers() && plan.step(item) == Step.REWINDING;
  }

  private Problem arrive() throws IOException {
    plan.note(item, undo ? Step.UNDONE : Step.REWOUND);
    return null;
  }

  private boolean isErased() throws IOException, CommandException {
    return gateway.erasedAt() > item.change().pastRevision();
  }

  /**
   * Empties an erased partition if it has nothing but the write that is in doubt. That write may be a rewind even
   * though this command is an undo.
   */
  private Problem takeBack(PartitionState found, Writes log, boolean hasLog, long nowMs)
      throws IOException, CommandException {
    if (found.isEmpty() && !log.importFollowsErasure()) {
      return erased();
    }
    Path sent = plan.step(item) == Step.REWINDING ? plan.past(item) : plan.present(item);
    boolean isEmptied = found.isEmpty()
        || !log.othersFollowErasure() && (hasLog && found.isPartial() || found.isSameAs(state(sent, "sent", nowMs)))
        && gateway.replace(sha256, PartitionState.empty(item.partition(), scratch.resolve("empty")));
    return new Problem("erase-again", isEmptied
        ? "was erased just before its write, which was taken back; erase it again"
        : "was erased, and its write may have brought data back; if 'borough export' shows any, erase it again");
  }

  private static Problem erased() {
    return new Problem("erased", "was left alone: it was erased");
  }

  private Problem written() {
    return new Problem("written", "was left alone: it was written after " + (undo ? "its rewind" : "the plan"));
  }

  private PartitionState export(long nowMs) throws IOException, CommandException {
    Path file = scratch.resolve("export");
    Files.deleteIfExists(file);
    sha256 = cluster.exportTo(file, true);
    TaskLines.addTo(file, gateway::tasks);
    return state(file, "found", nowMs);
  }

  private PartitionState state(Path export, String name, long nowMs) throws IOException {
    return PartitionState.of(export, scratch.resolve(name), true, nowMs);
  }
}
