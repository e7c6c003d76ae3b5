package io.borough.verticles.shard.task;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.TaskResult;
import io.borough.error.RetryLater;
import io.borough.impl.async.Backoff;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.TaskChange;
import io.borough.impl.error.Failures;
import io.borough.impl.message.task.TaskMessages.DueTask;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.message.task.TaskMessages.TaskPosition;
import io.borough.impl.probe.Probes;
import io.borough.options.TaskOptions;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.shard.term.LedTerm;
import io.borough.verticles.statemachine.task.TaskAttempt;
import io.borough.verticles.statemachine.task.TaskOutcome;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Makes the attempts of one shard's tasks of one name, in the order in which they are due. An attempt keeps its slot
 * until what has come of it is in the log, and a blocking function has returned.
 *
 * <p>Thread: the event loop. Bounds: the slots of the name, and one read.
 */
final class TaskAttempts implements TaskSlots.Taker {
  private static final Logger LOG = EscapingLogger.of(TaskAttempts.class);

  private final LedTerm led;
  private final TaskOptions options;
  private final TaskFunctions functions;
  private final TaskSlots slots;
  private final OutcomeTurns outcomes;
  private final TaskMetrics metrics;
  private final QueueCursor cursor;
  // Their tasks stay in the queue, where the cursor may pass again.
  private final Map<TaskPosition, TaskAttempt> open = new LinkedHashMap<>();
  private final Set<TaskPosition> endedWhileReading = new HashSet<>(); // the page may still have them

  TaskAttempts(LedTerm led, String name, TaskFunctions functions, TaskSlots slots, OutcomeTurns outcomes,
      TaskMetrics metrics) {
    this.led = led;
    this.options = functions.options().apply(name);
    this.functions = functions;
    this.slots = slots;
    this.outcomes = outcomes;
    this.metrics = metrics;
    this.cursor = new QueueCursor(led, name, this::proceed);
  }

  QueueCursor cursor() {
    return cursor;
  }

  boolean isRunning(StoredTask task) {
    return open.containsKey(task.position());
  }

  int running() {
    return open.size();
  }

  boolean isPaused() {
    return slots.restraint() == TaskLoad.Restraint.PAUSED;
  }

  /** Asks for slots if tasks are due. */
  void proceed() {
    if (cursor.isDue()) {
      slots.await(this);
    }
  }

  /**
   * Begins the attempt of a new task without a read, unless the task has to wait for a slot or for earlier tasks. A
   * read may have found the task already, but its attempt is still open then: it ends by a later entry.
   */
  void started(DueTask due) {
    if (isRunning(due.task())) {
      return;
    }
    if (cursor.isNext(due.task().position()) && slots.beginUnoffered()) {
      Probes.reached("a new task begins without a read");
      attempt(due);
    } else {
      cursor.include(due.task().position());
      proceed();
    }
  }

  /** A queue that gets no slots, as during a pause, reads an empty page, which tells how late its first task is. */
  void poll() {
    proceed();
    if (cursor.isUnread() && slots.restraint() != TaskLoad.Restraint.UNKNOWN_SETTING) {
      take(0);
    }
  }

  void end() {
    slots.forget(this);
    List.copyOf(open.values()).forEach(each -> each.interrupt().run());
  }

  /** Interrupts the attempt of a task that the store has removed, or keeps one from beginning. */
  void removed(StoredTask task) {
    TaskAttempt attempt = open.get(task.position());
    if (attempt != null) {
      attempt.interrupt().run();
    } else if (cursor.isReading()) {
      endedWhileReading.add(task.position());
    }
  }

  @Override
  public boolean take(int count) {
    if (!cursor.isDue()) {
      return false;
    }
    cursor.read(count, page -> {
      List<DueTask> due = page == null ? List.of() : page.stream()
          .filter(each -> !isRunning(each.task()) && !endedWhileReading.contains(each.task().position())).toList();
      endedWhileReading.clear();
      for (DueTask each : due) {
        if (slots.begin()) {
          attempt(each);
        } else { // the name was paused, held back or limited during the read
          cursor.include(each.task().position());
        }
      }
      slots.giveBack(count);
      if (page != null) { // otherwise at the next poll
        proceed();
      }
    });
    return true;
  }

  private void attempt(DueTask due) {
    StoredTask task = due.task();
    assert led.isCurrent() || broken("an attempt begins after its term");
    assert !isRunning(task) || broken("a task has two attempts at once");
    assert open.size() < slots.running() || broken("an attempt begins without a slot");
    metrics.attemptBegun();
    TaskAttempt attempt = functions.caller().apply(due, led::isCurrent);
    open.put(task.position(), attempt);
    attempt.outcome().transform(done -> {
      attempt.threadFree().onComplete(free -> metrics.attemptEnded());
      if (done.failed()) { // the hold is the node's, and so outlasts the term
        slots.hold(Math.min(askedPauseMs(done.cause()), TaskOptions.MAX_PAUSE_MS));
      }
      boolean interrupted = done.succeeded() && done.result() == null;
      return interrupted || !led.isCurrent() ? Future.succeededFuture()
          : done.succeeded() ? outcomes.add(task, done.result()) : failed(due, done.cause());
    }).onComplete(stored -> {
      assert led.checkThread();
      assert open.size() <= slots.running() || broken("a slot was released before its attempt's outcome was safe");
      open.remove(task.position());
      if (cursor.isReading()) {
        endedWhileReading.add(task.position());
      }
      attempt.threadFree().onComplete(free -> slots.release());
    });
  }

  private Future<Void> failed(DueTask due, Throwable cause) {
    StoredTask task = due.task();
    int failures = task.failures() + 1;
    metrics.note(task, failures);
    String text = StoredTimer.shortened(Failures.messageOf(cause));
    LOG.atLevel(metrics.attemptFailed() ? Level.WARN : Level.DEBUG).setCause(cause)
        .log("attempt {} of task {} ({}) of partition {} failed", failures, task.key(), task.name(), task.partition());
    if (failures >= options.getMaxAttempts()) {
      return outcomes.add(task,
          TaskOutcome.ofFailure(failures, TaskResult.TOO_MANY_FAILURES, text).inheriting(due.input()).toBuffer());
    }
    long askedMs = askedPauseMs(cause);
    int asked = AskedPauses.of(task) + (askedMs > 0 ? 1 : 0);
    long pauseMs = askedMs > 0 ? askedMs : StoredTimer.pauseMs(
        new Backoff(options.getFirstPauseMs(), TaskOptions.MAX_PAUSE_MS), task.failures() - asked, led.random());
    return led.writeUntilApplied(task.partition(), List.of(new TaskChange.NoteFailure(task.key(), task.started(),
        false, failures, AskedPauses.noted(text, asked), pauseMs)));
  }

  /** Returns the delay of a {@link RetryLater}, or 0 for another failure. */
  private static long askedPauseMs(Throwable failure) {
    return failure instanceof RetryLater later ? later.delay().plusNanos(999_999).toMillis() : 0;
  }
}
