package io.borough.verticles.storage;

import io.borough.impl.message.TaskMessages.StoredTask;
import io.borough.impl.wire.WireFormatException;
import io.borough.verticles.statemachine.TaskTotals;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.OutboxLayout;
import io.borough.verticles.storage.format.TaskLayout;
import io.borough.verticles.storage.rocks.RangeIterator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Checks that the records of a stopped store's tasks can be read, and agree with one another. One thread. */
final class TaskVerifier {
  private final RocksDB db;
  private final Map<String, TaskTotals> totals = new HashMap<>();
  private final List<String> problems = new ArrayList<>();
  private long tasks;
  private long counted; // the sum of the partitions' counts

  private TaskVerifier(RocksDB db) {
    this.db = db;
  }

  /** Returns the first problem, or null. */
  static String problemOf(RocksDB db) throws RocksDBException {
    try {
      return new TaskVerifier(db).verify();
    } catch (WireFormatException | IndexOutOfBoundsException e) {
      return "a record of a task cannot be read: " + e.getMessage();
    }
  }

  /** Receives each record of a space. */
  private interface Visitor {
    void visit(byte[] key, byte[] value) throws RocksDBException;
  }

  private String verify() throws RocksDBException {
    Map<String, TaskTotals> stored = new HashMap<>();
    forEach(TaskLayout.TASK, this::verifyTask);
    forEach(TaskLayout.TOTALS, (key, value) -> stored.put(TaskLayout.queueOf(key), TaskLayout.totalsOf(value)));
    long contents = forEach(TaskLayout.CONTENT, (key, value) -> KeyLayout.revision(value));
    long pointers = forEach(TaskLayout.POINTER, (key, value) -> { });
    if (!problems.isEmpty()) {
      return problems.get(0);
    } else if (contents != tasks || pointers != tasks || counted != tasks) {
      return "there are " + tasks + " tasks, " + contents + " inputs and outcomes, " + pointers
          + " pointers, and the partitions count " + counted;
    }
    return stored.equals(totals) ? null : "the totals of tasks are " + stored + ", and should be " + totals;
  }

  private void verifyTask(byte[] key, byte[] value) throws RocksDBException {
    if (KeyLayout.userKey(key).length() == 0) {
      counted += OutboxLayout.numberOf(value);
      return;
    }
    StoredTask task = TaskLayout.taskOf(key, value);
    tasks++;
    totals.merge(task.queue(), TaskLayout.totalsOf(task, 1), TaskTotals::plus);
    if (db.get(TaskLayout.content(key)) == null
        || !Arrays.equals(key, db.get(TaskLayout.pointer(task.queue(), task.position())))) {
      problems.add("the task " + task.key() + " of partition " + task.partition() + " lacks its input or its pointer");
    }
  }

  /** Visits a space until there is a problem, and returns the number of its records. */
  private long forEach(byte space, Visitor visitor) throws RocksDBException {
    long records = 0;
    try (RangeIterator range = RangeIterator.toEndOfSpace(db, new byte[] {space})) {
      RocksIterator each = range.first();
      for (; each.isValid() && problems.isEmpty(); each.next()) {
        visitor.visit(each.key(), each.value());
        records++;
      }
      each.status(); // throws after a failure, which looks like the end
    }
    return records;
  }
}
