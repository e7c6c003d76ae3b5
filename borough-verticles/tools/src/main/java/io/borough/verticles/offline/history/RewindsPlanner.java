package io.borough.verticles.offline.history;

import io.borough.error.ErrorCode;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.OwnPartitions;
import io.borough.verticles.backup.store.ErasureRecord;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.offline.ReplayOfMany;
import io.borough.verticles.offline.history.Event.Kind;
import io.borough.verticles.offline.history.PlanFolder.Change;
import io.borough.verticles.offline.history.PlanFolder.Item;
import io.borough.verticles.offline.history.PlanFolder.Verdict;
import io.borough.verticles.storage.stopped.AppliedWrite;
import io.borough.verticles.storage.stopped.SeedTasks;
import io.borough.verticles.storage.stopped.StoreSeed;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Judges many partitions by the rules of {@link RewindPlan}, and writes their {@link PlanFolder}. Both states of a
 * partition come from the replay, so no write lies between its plan and the log that the plan has read.
 */
public final class RewindsPlanner implements ReplayOfMany.Reader {
  /** The reason of a named partition that was empty at the time, and has not been written since. */
  public static final String EMPTY = "empty";

  private final Request request;
  private final Path folder;
  private final Path scratch;
  private final Map<String, Set<Kind>> open = new TreeMap<>(); // what was done to those that are not judged yet
  private final Map<String, Long> erasedAt = new HashMap<>(); // by the hash of the name
  private Writer lines;
  private int judged;
  private int changes;

  /**
   * What is to be planned.
   *
   * @param pattern chooses the partitions that were written since the time; null when they are named
   * @param timers whether the partitions get their timers back
   * @param cancelsTasks whether the tasks that began since the time are cancelled
   */
  public record Request(String pattern, Set<String> names, boolean timers, boolean cancelsTasks, boolean force,
      long nowMs) {}

  /** Prepares a plan in an empty folder, with the erasures that the target knows. */
  public RewindsPlanner(Request request, List<ErasureRecord> erasures, Path folder, Path scratch) {
    this.request = request;
    this.folder = folder;
    this.scratch = scratch;
    request.names().forEach(name -> open.put(name, EnumSet.noneOf(Kind.class)));
    erasures.forEach(erasure -> erasedAt.merge(erasure.nameHash(), erasure.revision(), Math::max));
  }

  public void write(PlanFolder.Header header, ReplayOfMany replay) throws IOException {
    try (Writer out = Files.newBufferedWriter(folder.resolve(PlanFolder.PLAN))) {
      lines = out.append(header.toJson().encode()).append('\n');
      replay.read(header.timeMs(), this);
    }
    PlanFolder.complete(folder, changes);
  }

  @Override
  public boolean needs(Arc arc) {
    return request.pattern() != null || open.keySet().stream().anyMatch(arc::contains);
  }

  @Override
  public boolean isChosen(String partition) {
    String pattern = request.pattern();
    return pattern == null ? request.names().contains(partition)
        : NamePattern.longest(List.of(pattern), partition) != null && OwnPartitions.isSwept(pattern, partition);
  }

  @Override
  public void add(String partition, AppliedWrite write, long atMs) {
    WriteEvents.of(write,
        event -> open.computeIfAbsent(partition, name -> EnumSet.noneOf(Kind.class)).add(event.kind()));
    if (judged + open.size() > PlanFolder.MAX_PARTITIONS) {
      throw ErrorCode.INVALID_ARGUMENT.failure("more than " + PlanFolder.MAX_PARTITIONS + " partitions of "
          + request.pattern() + " were written since then; give a longer pattern, or a part of them as --list");
    }
  }

  @Override
  public boolean readsPast() {
    return true;
  }

  @Override
  public void end(Arc arc, StoreSeed past, StoreSeed present) throws IOException {
    for (String partition : open.keySet().stream().filter(arc::contains).toList()) {
      lines.append(judge(partition, open.remove(partition), past, present).toJson().encode()).append('\n');
      judged++;
    }
  }

  private Item judge(String partition, Set<Kind> done, StoreSeed past, StoreSeed present) throws IOException {
    if (done.contains(Kind.ERASE) || erasedAt.getOrDefault(ErasureRecord.hashOf(partition), 0L) > past.revision()) {
      return new Item(partition, Verdict.ERASED, List.of(), null);
    }
    PartitionState wanted = stateOf(partition, past, "past", request.timers() || done.isEmpty());
    if (done.isEmpty()) {
      return new Item(partition, Verdict.UNCHANGED, List.of(wanted.isEmpty() ? EMPTY : "not-written"), null);
    }
    PartitionState found = stateOf(partition, present, "present", true);
    if (wanted.isPartial() || found.isPartial()) {
      return new Item(partition, Verdict.COMPENSATE, List.of("partial-import"), null);
    }
    RewindPlan plan = new RewindPlan(0, true);
    plan.compare(wanted.file(), found.file(), request.nowMs());
    done.removeIf(kind -> !kind.reachesOutside());
    if (plan.hasChanges()) {
      done.addAll(plan.kindsNotUndone());
    }
    List<String> reasons = done.stream().map(Kind::word).toList();
    if (!reasons.isEmpty() && !(request.force() && plan.hasChanges())) {
      return new Item(partition, Verdict.COMPENSATE, reasons, null);
    } else if (!plan.hasChanges()) {
      return new Item(partition, Verdict.UNCHANGED, List.of("same-state"), null);
    }
    int number = changes++;
    return new Item(partition, reasons.isEmpty() ? Verdict.SAFE : Verdict.FORCED, reasons,
        new Change(number, past.revision(), present.revision(), keep(wanted, PlanFolder.past(folder, number)),
            keep(found, PlanFolder.present(folder, number))));
  }

  private PartitionState stateOf(String partition, StoreSeed store, String name, boolean timers) throws IOException {
    Path export = scratch.resolve(name);
    new RewindPlan(0, true).save(each -> store.export(partition, each), export);
    if (request.cancelsTasks()) {
      TaskLines.addTo(export, after -> SeedTasks.list(store, partition, after));
    }
    return PartitionState.of(export, scratch.resolve(name + ".live"), timers, request.nowMs());
  }

  /** Copies a state into the plan, and returns its SHA-256. */
  private static String keep(PartitionState state, Path file) throws IOException {
    DurableFiles.sync(Files.copy(state.file(), file));
    return PlanFolder.sha256(file);
  }
}
