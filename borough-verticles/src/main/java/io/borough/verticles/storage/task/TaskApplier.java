package io.borough.verticles.storage.task;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.command.TaskChange;
import io.borough.impl.command.TaskCondition;
import io.borough.impl.message.task.TaskMessages.DueTask;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.message.task.TaskMessages.TaskPosition;
import io.borough.impl.probe.Probes;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.statemachine.task.QueueChanges;
import io.borough.verticles.statemachine.task.TaskTotals;
import io.borough.verticles.storage.batch.Journal;
import io.borough.verticles.storage.batch.RawWriteBatch;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.outbox.OutboxLayout;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.rocksdb.RocksDBException;

/**
 * Applies the {@link TaskChange}s of one log entry, and checks its {@link TaskCondition}s. Each sees the changes before
 * it. One thread.
 */
public final class TaskApplier {
  private static final int MAX_STARTED_BYTES = 128 << 10; // of the new tasks that an entry reports with their inputs

  private final ReadableDb db;
  private final RawWriteBatch batch;
  private final long timersMs;
  private final Journal records;
  private final Map<String, TaskTotals> totals;
  private final Set<String> counted = new HashSet<>(); // the queues whose totals have changed
  private final Map<String, TaskPosition> added = new HashMap<>();
  private final List<StoredTask> removed = new ArrayList<>();
  private final Map<TaskPosition, DueTask> started = new LinkedHashMap<>();
  private long startedBytes; // also of those beyond the bound
  private byte[] prefix; // of the current command
  private long revision;
  private int place; // of the command's next numbered change
  private long countedChange; // by how much the entry has changed the partitions' counts; only assertions keep it

  /**
   * Begins an entry.
   *
   * @param totals by queue, before the entry
   * @param timersMs the time by which timers run
   */
  public TaskApplier(ReadableDb db, RawWriteBatch batch, Journal records, Map<String, TaskTotals> totals,
      long timersMs) {
    this.db = db;
    this.batch = batch;
    this.records = records;
    this.totals = new HashMap<>(totals);
    this.timersMs = timersMs;
  }

  /** Reads the totals of the queues that have tasks. */
  public static Map<String, TaskTotals> readTotals(ReadableDb db, Journal records) throws RocksDBException {
    Map<String, TaskTotals> read = new HashMap<>();
    byte[] first = KeySpace.TASK_TOTALS.prefix();
    for (byte[] key : records.keys(db, first, KeyLayout.afterAll(first))) {
      read.put(TaskLayout.queueOf(key), TaskLayout.totalsOf(records.get(db, key)));
    }
    return Collections.unmodifiableMap(read);
  }

  /** Returns the status of a command of a partition whose condition does not hold, or null when it holds. */
  public CommandResult.Status refusal(byte[] partition, TaskCondition condition) throws RocksDBException {
    return switch (condition) {
      case TaskCondition.IsStarted started -> {
        StoredTask task = find(TaskLayout.task(partition, started.key()));
        yield task != null && task.started() == started.started() ? null : CommandResult.Status.REFUSED;
      }
      case TaskCondition.Fit fit -> fits(partition, fit) ? null : CommandResult.Status.TASKS_FULL;
    };
  }

  private boolean fits(byte[] partition, TaskCondition.Fit fit) throws RocksDBException {
    long others = OutboxLayout.numberOf(get(TaskLayout.count(partition)));
    for (int i = 0; i < fit.changed().size() && others > fit.others(); i++) {
      others -= get(TaskLayout.task(partition, fit.changed().get(i))) == null ? 0 : 1;
    }
    return others <= fit.others();
  }

  /** Applies a change of the command that has this partition's prefix and this revision. */
  public void apply(byte[] partition, long ofCommand, TaskChange change) throws RocksDBException {
    begin(partition, ofCommand);
    byte[] key = TaskLayout.task(prefix, change.key());
    StoredTask task = find(key);
    switch (change) {
      case TaskChange.Start start -> start(key, task, start);
      case TaskChange.Cancel _ -> {
        if (task != null) {
          replace(key, task, null);
        }
      }
      case TaskChange.StoreOutcome stored -> {
        if (task != null && stored.started() == task.started() && !task.ended()) {
          replace(key, task, moved(task, true, 0, null, 0));
          records.set(TaskLayout.content(key), TaskLayout.contentValue(revision, stored.outcome()));
        }
      }
      case TaskChange.NoteFailure failure -> {
        if (task != null && failure.started() == task.started() && failure.ended() == task.ended()
            && failure.failures() > task.failures()) {
          replace(key, task, moved(task, task.ended(), failure.failures(), failure.text(), failure.pauseMs()));
        }
      }
    }
  }

  private void start(byte[] key, StoredTask task, TaskChange.Start start) throws RocksDBException {
    TaskPosition position = nextPosition(0);
    StoredTask next = new StoredTask(KeyLayout.partition(prefix), start.key(), start.name(), position.number(),
        timersMs, false, 0, null, position, start.cause());
    startedBytes += next.heapBytes() + start.input().length();
    if (startedBytes <= Probes.limit("the bytes of an entry's reported tasks", MAX_STARTED_BYTES, 1_000)) {
      started.put(position, new DueTask(next, start.input()));
    }
    replace(key, task, next);
    write(TaskLayout.content(key), TaskLayout.contentValue(revision, start.input()), task == null);
  }

  /** Removes the tasks of a partition that the command with this revision drops. */
  public void drop(byte[] partition, long ofCommand) throws RocksDBException {
    begin(partition, ofCommand);
    byte[] count = TaskLayout.count(prefix);
    if (get(count) == null) {
      return;
    }
    for (byte[] key : records.keys(db, KeyLayout.after(count), KeyLayout.afterAll(count))) {
      replace(key, find(key), null);
    }
    assert records.agreesWith(count, null) || broken("a dropped partition still counts tasks");
  }

  private void begin(byte[] partition, long ofCommand) {
    place = ofCommand == revision ? place : 0;
    prefix = partition;
    revision = ofCommand;
  }

  private StoredTask moved(StoredTask task, boolean ended, int failures, String lastFailure, long pauseMs) {
    return new StoredTask(task.partition(), task.key(), task.name(), task.started(), task.startedMs(), ended, failures,
        lastFailure, nextPosition(pauseMs), task.cause());
  }

  private TaskPosition nextPosition(long pauseMs) {
    assert place < TaskChange.MAX_NUMBERED || broken("a task takes a number of the revision after " + revision);
    return new TaskPosition(timersMs + Math.max(0, Math.min(pauseMs, KeyLayout.MAX_TTL_MS)),
        revision * TaskChange.MAX_NUMBERED + place++);
  }

  /** Replaces a task with its pointer, and counts the change. Either task may be null. */
  private void replace(byte[] key, StoredTask former, StoredTask next) throws RocksDBException {
    assert former == null || next == null || advances(former, next)
        || broken("the task that was started as number " + former.started() + " goes back or stands still");
    if (former != null) {
      records.set(TaskLayout.pointer(former.queue(), former.position()), null);
      addToTotals(former, -1);
      started.remove(former.position());
      if (!former.ended() && (next == null || next.started() != former.started())) {
        removed.add(former);
      }
    }
    if (next != null) {
      records.add(TaskLayout.pointer(next.queue(), next.position()), key);
      addToTotals(next, 1);
      if (!started.containsKey(next.position())) {
        added.merge(next.queue(), next.position(), TaskPosition::min);
      }
    } else {
      records.set(TaskLayout.content(key), null);
    }
    write(key, next == null ? null : TaskLayout.taskValue(revision, next), former == null);
    if (former == null || next == null) {
      byte[] ofCount = TaskLayout.count(prefix);
      byte[] before = get(ofCount);
      long count = OutboxLayout.numberOf(before) + (next == null ? -1 : 1);
      assert checkCount(OutboxLayout.numberOf(before), count);
      write(ofCount, count == 0 ? null : OutboxLayout.numberValue(revision, count), before == null);
    }
  }

  private void write(byte[] key, byte[] value, boolean wasAbsent) {
    if (wasAbsent) {
      records.add(key, value);
    } else {
      records.set(key, value);
    }
  }

  private void addToTotals(StoredTask task, int change) {
    totals.merge(task.queue(), TaskLayout.totalsOf(task, change), TaskTotals::plus);
    counted.add(task.queue());
    assert isPossible(totals.get(task.queue())) || broken("a queue has " + totals.get(task.queue()));
  }

  private StoredTask find(byte[] key) throws RocksDBException {
    return TaskLayout.taskOf(key, get(key));
  }

  private byte[] get(byte[] key) throws RocksDBException {
    return records.get(db, key);
  }

  /** Adds the changed records and totals to the batch. See {@link Journal#finish}. */
  public void finish(boolean mayDefer) {
    totals.values().removeIf(each -> each.tasks() == 0);
    assert counted.isEmpty() == (records.changesOfEntry() == 0) || broken("tasks change without their totals");
    for (String queue : counted) {
      records.set(TaskLayout.totals(queue),
          totals.containsKey(queue) ? TaskLayout.totalsValue(totals.get(queue)) : null);
    }
    records.finish(batch, mayDefer);
  }

  /** Returns the totals by queue, after {@link #finish}. */
  public Map<String, TaskTotals> totals() {
    return Collections.unmodifiableMap(totals);
  }

  public QueueChanges changes() {
    return new QueueChanges(List.copyOf(started.values()), added, removed);
  }

  /** Returns whether a task is started anew, ends, or fails once more. Nothing else replaces a task. */
  private static boolean advances(StoredTask former, StoredTask next) {
    if (next.started() != former.started()) {
      return next.started() > former.started();
    }
    return next.ended() == former.ended() ? next.failures() > former.failures() : next.ended();
  }

  private static boolean isPossible(TaskTotals queue) {
    return queue.stuck() >= 0 && queue.stuck() <= queue.tasks();
  }

  /** Notes a change of a partition's count, and asserts that the new count is a part of the shard's. */
  private boolean checkCount(long former, long count) {
    countedChange += count - former;
    return count >= 0 && count <= sum(totals) || broken("a partition has " + count + " tasks of " + sum(totals));
  }

  /** Asserts that the queues' totals have changed by as much as the partitions' own counts. */
  public boolean checkBalance(Map<String, TaskTotals> former) {
    return sum(totals) - sum(former) == countedChange
        || broken("the queues gain " + (sum(totals) - sum(former)) + " tasks, but the partitions " + countedChange);
  }

  private static long sum(Map<String, TaskTotals> byQueue) {
    return byQueue.values().stream().mapToLong(TaskTotals::tasks).sum();
  }
}
