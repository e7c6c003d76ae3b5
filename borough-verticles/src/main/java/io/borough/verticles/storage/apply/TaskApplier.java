package io.borough.verticles.storage.apply;

import io.borough.impl.command.CommandResult;
import io.borough.impl.command.TaskChange;
import io.borough.impl.command.TaskCondition;
import io.borough.impl.message.TaskMessages.StoredTask;
import io.borough.impl.message.TaskMessages.TaskPosition;
import io.borough.verticles.statemachine.TaskTotals;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.format.OutboxLayout;
import io.borough.verticles.storage.format.TaskLayout;
import io.borough.verticles.storage.rocks.RangeIterator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Applies the {@link TaskChange}s of one log entry, and checks its {@link TaskCondition}s. Each sees the changes before
 * it. One thread.
 */
final class TaskApplier {
  private final RocksDB db;
  private final RawWriteBatch batch;
  private final long timersMs;
  private final NavigableMap<byte[], byte[]> changed = new TreeMap<>(Arrays::compareUnsigned); // null for removed
  private final Map<String, TaskTotals> totals;
  private final Set<String> counted = new HashSet<>(); // the queues whose totals have changed
  private final Map<String, TaskPosition> added = new HashMap<>();
  private byte[] prefix; // of the current command
  private long revision;
  private int place; // of the command's next numbered change

  /**
   * Begins an entry.
   *
   * @param totals by queue, before the entry
   * @param timersMs the time by which timers run
   */
  TaskApplier(RocksDB db, RawWriteBatch batch, Map<String, TaskTotals> totals, long timersMs) {
    this.db = db;
    this.batch = batch;
    this.totals = new HashMap<>(totals);
    this.timersMs = timersMs;
  }

  /** Reads the totals of the queues that have tasks. */
  static Map<String, TaskTotals> readTotals(RocksDB db) throws RocksDBException {
    Map<String, TaskTotals> read = new HashMap<>();
    RangeIterator.forEach(db, KeySpace.TASK_TOTALS.prefix(),
        each -> read.put(TaskLayout.queueOf(each.key()), TaskLayout.totalsOf(each.value())));
    return Collections.unmodifiableMap(read);
  }

  /** Returns the status of a command of a partition whose condition does not hold, or null when it holds. */
  CommandResult.Status refusal(byte[] partition, TaskCondition condition) throws RocksDBException {
    if (condition instanceof TaskCondition.IsStarted started) {
      StoredTask task = find(TaskLayout.task(partition, started.key()));
      return task != null && task.started() == started.started() ? null : CommandResult.Status.REFUSED;
    }
    TaskCondition.Fit fit = (TaskCondition.Fit) condition;
    long others = OutboxLayout.numberOf(get(TaskLayout.count(partition)));
    for (int i = 0; i < fit.changed().size() && others > fit.others(); i++) {
      others -= get(TaskLayout.task(partition, fit.changed().get(i))) == null ? 0 : 1;
    }
    return others <= fit.others() ? null : CommandResult.Status.TASKS_FULL;
  }

  /** Applies a change of the command that has this partition's prefix and this revision. */
  void apply(byte[] partition, long ofCommand, TaskChange change) throws RocksDBException {
    begin(partition, ofCommand);
    byte[] key = TaskLayout.task(prefix, change.key());
    StoredTask task = find(key);
    if (change instanceof TaskChange.Start start) {
      TaskPosition position = nextPosition(0);
      replace(key, task, new StoredTask(KeyLayout.partition(prefix), start.key(), start.name(), position.number(),
          timersMs, false, 0, null, position, start.cause()));
      batch.put(TaskLayout.content(key), TaskLayout.contentValue(revision, start.input()));
    } else if (task != null) {
      change(key, task, change);
    }
  }

  private void change(byte[] key, StoredTask task, TaskChange change) throws RocksDBException {
    if (change instanceof TaskChange.Cancel) {
      replace(key, task, null);
    } else if (change instanceof TaskChange.StoreOutcome stored && stored.started() == task.started()
        && !task.ended()) {
      replace(key, task, moved(task, true, 0, null, 0));
      batch.put(TaskLayout.content(key), TaskLayout.contentValue(revision, stored.outcome()));
    } else if (change instanceof TaskChange.NoteFailure failure && failure.started() == task.started()
        && failure.ended() == task.ended() && failure.failures() > task.failures()) {
      replace(key, task, moved(task, task.ended(), failure.failures(), failure.text(), failure.pauseMs()));
    }
  }

  /** Removes the tasks of a partition that the command with this revision drops. */
  void drop(byte[] partition, long ofCommand) throws RocksDBException {
    begin(partition, ofCommand);
    byte[] count = TaskLayout.count(prefix);
    if (get(count) == null) {
      return;
    }
    byte[] first = KeyLayout.after(count);
    byte[] end = KeyLayout.afterAll(count);
    List<byte[]> keys = new ArrayList<>(changed.subMap(first, end).keySet());
    RangeIterator.forEach(db, first, end, each -> keys.add(each.key()));
    for (byte[] key : keys) {
      StoredTask task = find(key);
      if (task != null) {
        replace(key, task, null);
      }
    }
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
    return new TaskPosition(timersMs + Math.max(0, Math.min(pauseMs, CommandApplier.MAX_TTL_MS)),
        revision * TaskChange.MAX_NUMBERED + place++);
  }

  /** Replaces a task with its pointer, and counts the change. Either task may be null. */
  private void replace(byte[] key, StoredTask former, StoredTask next) throws RocksDBException {
    if (former != null) {
      batch.delete(TaskLayout.pointer(former.queue(), former.position()));
      addToTotals(former, -1);
    }
    if (next != null) {
      batch.put(TaskLayout.pointer(next.queue(), next.position()), key);
      addToTotals(next, 1);
      added.merge(next.queue(), next.position(), TaskPosition::min);
    } else {
      batch.delete(TaskLayout.content(key));
    }
    changed.put(key, next == null ? null : TaskLayout.taskValue(revision, next));
    if (former == null || next == null) {
      byte[] ofCount = TaskLayout.count(prefix);
      long count = OutboxLayout.numberOf(get(ofCount)) + (next == null ? -1 : 1);
      changed.put(ofCount, count == 0 ? null : OutboxLayout.numberValue(revision, count));
    }
  }

  private void addToTotals(StoredTask task, int change) {
    totals.merge(task.queue(), TaskLayout.totalsOf(task, change), TaskTotals::plus);
    counted.add(task.queue());
  }

  private StoredTask find(byte[] key) throws RocksDBException {
    return TaskLayout.taskOf(key, get(key));
  }

  private byte[] get(byte[] key) throws RocksDBException {
    return changed.containsKey(key) ? changed.get(key) : db.get(key);
  }

  /** Adds the changed records and totals to the batch. */
  void finish() {
    totals.values().removeIf(each -> each.tasks() == 0);
    for (String queue : counted) {
      changed.put(TaskLayout.totals(queue),
          totals.containsKey(queue) ? TaskLayout.totalsValue(totals.get(queue)) : null);
    }
    changed.forEach((key, value) -> {
      if (value == null) {
        batch.delete(key);
      } else {
        batch.put(key, value);
      }
    });
  }

  /** Returns the totals by queue, after {@link #finish}. */
  Map<String, TaskTotals> totals() {
    return Collections.unmodifiableMap(totals);
  }

  /** Returns for each queue that has grown the first position that the entry has added. */
  Map<String, TaskPosition> added() {
    return added;
  }
}
