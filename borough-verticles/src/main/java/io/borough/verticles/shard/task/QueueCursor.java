package io.borough.verticles.shard.task;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.message.task.TaskMessages.DueTask;
import io.borough.impl.message.task.TaskMessages.DueTasks;
import io.borough.impl.message.task.TaskMessages.DueTasksRequest;
import io.borough.impl.message.task.TaskMessages.TaskPosition;
import io.borough.verticles.shard.term.LedTerm;
import io.borough.verticles.shard.time.DueAlarm;
import java.util.List;
import java.util.function.Consumer;

/**
 * Passes each task of one queue once. It knows the position of the first task that it has not read: each page tells
 * the next one, and the store reports those that are added before it. So an idle queue costs no reads.
 *
 * <p>Thread: the event loop. Bound: one read.
 */
final class QueueCursor {
  private final LedTerm led;
  private final String queue;
  private final DueAlarm<String> alarm;
  private final Runnable onDue;
  private TaskPosition next = TaskPosition.FIRST;
  private TaskPosition readFrom = TaskPosition.END; // where the open read has begun
  private boolean reading;

  /**
   * Creates a cursor before the first task.
   *
   * @param onDue called when a task becomes due before the next poll
   */
  QueueCursor(LedTerm led, String queue, Runnable onDue) {
    this.led = led;
    this.queue = queue;
    this.alarm = led.newAlarm();
    this.onDue = onDue;
  }

  /** Has the queue read from a position on, if the cursor has passed it. */
  void include(TaskPosition position) {
    assert led.checkThread();
    next = next.min(position);
  }

  boolean isReading() {
    return reading;
  }

  /** Returns whether no read has told the first position yet. */
  boolean isUnread() {
    return next.equals(TaskPosition.FIRST);
  }

  /** Returns for how long the first unread task has been due, up to a bound; 0 if that is unknown or it is not. */
  long lateMs(long longestWaitMs) {
    TaskPosition first = next.min(readFrom);
    return first.equals(TaskPosition.FIRST) ? 0 : Math.max(0, Math.min(longestWaitMs, led.tasksMs() - first.atMs()));
  }

  /** Returns whether a new task may begin now, and comes before all that the cursor has not passed. */
  boolean isNext(TaskPosition position) {
    return !reading && !next.min(position).equals(next) && position.atMs() <= led.tasksMs() && led.mayBegin();
  }

  /** Returns whether a page should be read now. */
  boolean isDue() {
    return !reading && !next.equals(TaskPosition.END) && led.mayBegin()
        && alarm.isDue(queue, next.atMs(), led.tasksMs(), onDue);
  }

  /**
   * Reads the next due tasks.
   *
   * @param page called once: with the tasks, which may begin now; or with null, and then they are read again
   */
  void read(int limit, Consumer<List<DueTask>> page) {
    assert !reading || broken("two reads of a queue of tasks overlap");
    TaskPosition from = next;
    next = TaskPosition.END;
    readFrom = from;
    reading = true;
    led.<DueTasks>ask(new DueTasksRequest(led.shard(), queue, from, led.tasksMs(), limit)).onComplete(read -> {
      boolean usable = read.succeeded() && led.mayBegin();
      readFrom = TaskPosition.END;
      reading = false;
      include(usable ? read.result().next() : from);
      assert usable || next.min(from).equals(next) || broken("a cursor passes tasks that it has not handed over");
      page.accept(usable ? read.result().tasks() : null);
    });
  }
}
