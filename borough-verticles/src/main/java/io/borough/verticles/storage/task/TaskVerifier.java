package io.borough.verticles.storage.task;

import static io.borough.verticles.storage.rocks.RocksFailures.require;

import io.borough.error.ErrorCode;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.wire.WireFormatException;
import io.borough.verticles.statemachine.task.TaskTotals;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.outbox.OutboxLayout;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.rocksdb.RocksDBException;

/** Checks that the records of a stopped store's tasks can be read, and agree with one another. One thread. */
public final class TaskVerifier {
  private final ReadableDb db;
  private final Map<String, TaskTotals> totals = new HashMap<>();
  private long tasks;
  private long counted; // the sum of the partitions' counts

  public TaskVerifier(ReadableDb db) {
    this.db = db;
  }

  /** Throws {@code CORRUPT_DATA} with the first problem. */
  public void verify() throws RocksDBException {
    Map<String, TaskTotals> stored = new HashMap<>();
    try {
      RangeIterator.forEach(db, KeySpace.TASK.prefix(), each -> verifyTask(each.key(), each.value()));
      RangeIterator.forEach(db, KeySpace.TASK_TOTALS.prefix(),
          each -> stored.put(TaskLayout.queueOf(each.key()), TaskLayout.totalsOf(each.value())));
    } catch (WireFormatException | IndexOutOfBoundsException e) {
      throw ErrorCode.CORRUPT_DATA.failure("a record of a task cannot be read: " + e.getMessage(), e);
    }
    long contents = RangeIterator.forEach(db, KeySpace.TASK_CONTENT.prefix(), each -> { });
    long pointers = RangeIterator.forEach(db, KeySpace.TASK_POINTER.prefix(), each -> { });
    require(contents == tasks && pointers == tasks && counted == tasks, "there are " + tasks + " tasks, " + contents
        + " inputs and outcomes, " + pointers + " pointers, and the partitions count " + counted);
    require(stored.equals(totals), "the totals of tasks are " + stored + ", and should be " + totals);
  }

  private void verifyTask(byte[] key, byte[] value) throws RocksDBException {
    if (KeyLayout.userKey(key).length() == 0) {
      counted += OutboxLayout.numberOf(value);
      return;
    }
    StoredTask task = TaskLayout.taskOf(key, value);
    tasks++;
    totals.merge(task.queue(), TaskLayout.totalsOf(task, 1), TaskTotals::plus);
    require(db.get(TaskLayout.content(key)) != null
        && Arrays.equals(key, db.get(TaskLayout.pointer(task.queue(), task.position()))),
        "the task " + task.key() + " of partition " + task.partition() + " lacks its input or its pointer");
  }
}
