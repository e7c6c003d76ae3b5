package io.borough.verticles.storage.task;

import io.borough.impl.message.task.TaskMessages;
import io.borough.impl.message.task.TaskMessages.DueTask;
import io.borough.impl.message.task.TaskMessages.DueTasks;
import io.borough.impl.message.task.TaskMessages.DueTasksRequest;
import io.borough.impl.message.task.TaskMessages.FindTask;
import io.borough.impl.message.task.TaskMessages.FoundTask;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.message.task.TaskMessages.StoredTasks;
import io.borough.impl.message.task.TaskMessages.StoredTasksRequest;
import io.borough.impl.message.task.TaskMessages.TaskPosition;
import io.borough.impl.message.task.TaskMessages.TasksRequest;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.query.QueryTable;
import io.borough.verticles.storage.query.QueryTable.Effort;
import io.borough.verticles.storage.query.ReadableStore;
import io.borough.verticles.storage.rocks.RangeIterator;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.RocksIterator;

/** Reads the tasks of a store: by their queues those that are due, by their keys those of a partition. Any thread. */
public final class TaskQueries {
  private static final int PAGE_BYTES = 1 << 20;

  private TaskQueries() {}

  /** Adds the queries of tasks. */
  public static void addTo(QueryTable<?> table) {
    table.add(DueTasksRequest.class, DueTasksRequest::shard, Effort.LOOKUP, TaskQueries::due);
    table.add(FindTask.class, FindTask::shard, Effort.LOOKUP, TaskQueries::find);
    table.add(StoredTasksRequest.class, asked -> asked.request().shard(), Effort.WALK,
        (store, asked) -> list(store, asked.request()));
  }

  /** Returns a page of a queue's due tasks. A task that changes meanwhile is left out: its new position is reported. */
  public static DueTasks due(ReadableStore store, DueTasksRequest request) {
    store.settle(JournalLayout.TASKS);
    byte[] first = TaskLayout.pointer(request.queue(), request.from());
    byte[] end = KeyLayout.afterAll(TaskLayout.queue(request.queue()));
    boolean hasInputs = !request.queue().equals(TaskMessages.OUTCOMES);
    return store.onCurrent(current -> current.use("read due tasks", db -> {
      List<DueTask> due = new ArrayList<>();
      long bytes = 0;
      try (RangeIterator range = new RangeIterator(db, first, end, null)) {
        RocksIterator pointers = range.first();
        for (; pointers.isValid(); pointers.next()) {
          TaskPosition position = TaskLayout.positionOf(pointers.key());
          if (position.atMs() > request.upToMs() || due.size() >= request.limit() || bytes >= PAGE_BYTES) {
            return new DueTasks(due, position);
          }
          byte[] key = pointers.value();
          byte[] input = hasInputs ? db.get(TaskLayout.content(key)) : null; // first, so that the check below covers it
          StoredTask task = TaskLayout.taskOf(key, db.get(key));
          if (task != null && task.position().equals(position)) {
            due.add(new DueTask(task, input == null ? null : KeyLayout.userValue(input)));
            bytes += task.heapBytes() + (input == null ? 0 : input.length);
          }
        }
        pointers.status(); // throws after a failure, which looks like the end
      }
      return new DueTasks(due, TaskPosition.END);
    }));
  }

  /** Returns a task for a turn, during which nobody can remove it or change its outcome. */
  public static FoundTask find(ReadableStore store, FindTask request) {
    store.settle(JournalLayout.TASKS);
    byte[] key = TaskLayout.task(KeyLayout.prefix(request.partition()), request.key());
    FoundTask found = store.onCurrent(current -> current.use("read a task", db -> {
      StoredTask task = TaskLayout.taskOf(key, db.get(key));
      byte[] outcome = task != null && task.ended() ? db.get(TaskLayout.content(key)) : null;
      return new FoundTask(task, outcome == null ? null : KeyLayout.userValue(outcome));
    }));
    store.ensureHeld(key);
    return found;
  }

  /** Returns the next tasks of a partition, as many as fit into a page. */
  static StoredTasks list(ReadableStore store, TasksRequest request) {
    return list(store, request.partition(), request.after(), request.limit());
  }

  public static StoredTasks list(ReadableStore store, String partition, String after, int limit) {
    store.settle(JournalLayout.TASKS);
    byte[] prefix = KeyLayout.prefix(partition);
    byte[] first = KeyLayout.after(TaskLayout.task(prefix, after == null ? "" : after));
    byte[] end = KeyLayout.afterAll(TaskLayout.count(prefix));
    StoredTasks page = store.onCurrent(current -> current.use("read tasks", db -> {
      List<StoredTask> found = new ArrayList<>();
      long bytes = 0;
      try (RangeIterator range = new RangeIterator(db, first, end, null)) {
        RocksIterator tasks = range.first();
        for (; tasks.isValid() && found.size() < limit && bytes < PAGE_BYTES; tasks.next()) {
          byte[] value = tasks.value();
          found.add(TaskLayout.taskOf(tasks.key(), value));
          bytes += first.length + value.length;
        }
        tasks.status();
        return new StoredTasks(found, tasks.isValid());
      }
    }));
    store.ensureHeld(prefix);
    return page;
  }
}
