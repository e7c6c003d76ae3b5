package io.borough.workflows.impl.engine;

import io.borough.Listing;
import io.borough.OutboxMessage;
import io.borough.Partition;
import io.borough.ReadTurn;
import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.StepRow;
import io.borough.workflows.impl.StepRow.Kind;
import io.borough.workflows.impl.StepRow.State;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds the open steps whose work is gone. No turn tells an actor when an operator, an import, a rewind or its own code
 * removes a task, a message or a timer. So the timer of the run's version has the actor look.
 *
 * <p>Thread: the actor's context.
 */
public final class Checkup {
  private static final Duration AFTER_TIMER = Duration.ofSeconds(1);
  private static final Duration EARLY = AFTER_TIMER; // by less than this, so that it still follows a step's timer
  private static final Duration OVERDUE = Duration.ofMinutes(1);
  private static final Duration YEAR = Duration.ofDays(365);
  private static final long FIRST_PAUSE_MS = 10_000; // most steps end sooner, and cost no checkup
  private static final long LONGEST_PAUSE_MS = 3_600_000;
  private static final int PAGE = 1_000;

  private Checkup() {}

  /**
   * Returns whether the timer that a named run has set at its start serves for a checkup after a delay. That timer's
   * time is known if the run has had nothing but work. It must be new, because an event also brings back a timer that
   * somebody has cancelled.
   */
  public static boolean keepsFirstTimer(Run<?, ?> run, Instant now, Duration delay) {
    Instant started = run.row.started;
    return run.row.named && isJustBefore(started, now)
        && isJustBefore(started.plusMillis(FIRST_PAUSE_MS), now.plus(delay))
        && run.steps.stream().anyMatch(step -> step.began.equals(started))
        && run.steps.stream().allMatch(StepRow::hasEffect);
  }

  private static boolean isJustBefore(Instant time, Instant other) {
    return !time.isAfter(other) && time.plus(EARLY).isAfter(other);
  }

  /**
   * Returns the time until the next checkup. Its moment follows from the steps, so events do not postpone it.
   *
   * @param hasLooked whether a checkup ends in this turn, which may have come early
   */
  public static Duration delay(Run<?, ?> run, Instant now, boolean hasLooked) {
    if (run.isBetweenRounds()) {
      return Duration.ZERO;
    }
    Instant latest = now.plus(YEAR);
    Instant due = nextTimer(run).map(time -> earlier(time.plus(AFTER_TIMER), latest)).orElse(latest);
    Instant lookedUntil = hasLooked && run.row.named ? now.plus(EARLY) : now;
    boolean hasChild = false; // children live long, and each checkup reads them all, so only the oldest causes checkups
    for (StepRow step : run.open()) {
      if (isWorking(step) && !(hasChild && step.kind == Kind.CHILD)) {
        due = earlier(due, nextLook(step.began, lookedUntil));
        hasChild |= step.kind == Kind.CHILD;
      }
    }
    return Duration.ofMillis(Math.max(1, Duration.between(now, due).toMillis()));
  }

  private static Optional<Instant> nextTimer(Run<?, ?> run) {
    if (run.isBetweenRounds()) {
      return Optional.of(run.row.started);
    }
    Instant next = run.row.deadline;
    for (StepRow step : run.open()) {
      next = earlier(next, step.until);
    }
    return Optional.ofNullable(next);
  }

  /** Takes null for never. */
  private static Instant earlier(Instant time, Instant other) {
    return time == null || other != null && other.isBefore(time) ? other : time;
  }

  private static Instant nextLook(Instant began, Instant now) {
    long ageMs = Math.max(0, Duration.between(began, now).toMillis());
    long pauseMs =
        Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS * Math.max(1, Long.highestOneBit(ageMs / FIRST_PAUSE_MS)));
    return now.plusMillis(pauseMs - ageMs % pauseMs);
  }

  /** Returns the steps that should have a task, a message or a child. */
  public static List<StepRow> working(Run<?, ?> run) {
    return run.open().stream().filter(Checkup::isWorking).toList();
  }

  private static boolean isWorking(StepRow step) {
    return step.hasEffect() && step.state == State.OPEN;
  }

  /**
   * Returns the steps that have no task, message or child. What cannot be read is left to the next checkup.
   *
   * @param turn keeps the steps from ending meanwhile
   * @param written the run's value in that turn. The lists lack the work of earlier turns until the store has it too
   */
  public static Future<List<StepRow>> lostSteps(Run<?, ?> run, ReadTurn turn, Buffer written) {
    List<StepRow> lost = new ArrayList<>(working(run));
    if (lost.isEmpty()) {
      return Future.succeededFuture(lost);
    }
    Partition own = turn.otherPartition(turn.partition());
    return own.get(Buffer.buffer(RunRow.KEY)).<List<StepRow>>compose(applied -> !written.equals(applied)
        ? Future.succeededFuture(List.of())
        : removeWithTask(lost, own, null).compose(removed -> removeWithMessage(lost, turn)).map(lost))
        .otherwise(List.of());
  }

  /** A task of another method is the actor's own, and has replaced that of the step. */
  private static Future<Void> removeWithTask(List<StepRow> steps, Partition own, String after) {
    if (steps.stream().noneMatch(step -> step.kind == Kind.TASK)) {
      return Future.succeededFuture();
    }
    return own.tasks(after, PAGE).compose(tasks -> {
      tasks.forEach(task -> steps.removeIf(step -> step.kind == Kind.TASK && step.name.equals(task.key())
          && task.name().endsWith(step.method.substring(step.method.lastIndexOf('.')))));
      return Listing.isCut(tasks) ? removeWithTask(steps, own, tasks.get(tasks.size() - 1).key())
          : Future.succeededFuture();
    });
  }

  /**
   * A message leaves its outbox only after it has started its child, or after its answer has entered the receiver's
   * outbox, as a child's outcome does too. So this order of reads misses none of them.
   */
  private static Future<?> removeWithMessage(List<StepRow> steps, ReadTurn turn) {
    List<String> receivers = steps.stream().map(step -> step.partition).filter(Objects::nonNull).distinct().toList();
    return Future.all(receivers.stream().map(receiver -> hasMessage(turn, turn.partition(), receiver)
        .compose(asks -> asks ? Future.succeededFuture(true) : hasChild(steps, turn, receiver))
        .compose(found -> found ? Future.succeededFuture(true) : hasMessage(turn, receiver, turn.partition()))
        .otherwise(true).map(found -> found && steps.removeIf(step -> receiver.equals(step.partition)))).toList());
  }

  private static Future<Boolean> hasChild(List<StepRow> steps, ReadTurn turn, String receiver) {
    List<RunRow.Parent> awaiting =
        steps.stream().filter(step -> step.kind == Kind.CHILD && step.partition.equals(receiver))
            .map(step -> new RunRow.Parent(turn.partition(), step.number, step.revision)).toList();
    return awaiting.isEmpty() ? Future.succeededFuture(false)
        : turn.otherPartition(receiver).get(Buffer.buffer(RunRow.KEY)).map(stored -> Optional.ofNullable(stored)
            .map(RunRow::read).filter(child -> !child.reported).map(child -> child.parent).filter(awaiting::contains)
            .isPresent());
  }

  private static Future<Boolean> hasMessage(ReadTurn turn, String sender, String receiver) {
    String beforeFirst = new OutboxMessage(0, receiver, null, null, null, Duration.ZERO, 0, null, null).cursor();
    return turn.otherPartition(sender).outbox(beforeFirst, 1)
        .map(next -> next.stream().anyMatch(message -> message.due() == null && message.receiver().equals(receiver)));
  }

  /** Returns whether a run is overdue although no timer is due, so that not even a checkup comes. */
  public static Future<Boolean> hasLostTimers(Run<?, ?> run, ReadTurn read) {
    if (nextTimer(run).filter(time -> time.plus(OVERDUE).isBefore(read.now())).isEmpty()) {
      return Future.succeededFuture(false);
    }
    Instant soon = read.now().plus(OVERDUE);
    return read.otherPartition(read.partition()).timers(null, PAGE)
        .map(timers -> !Listing.isCut(timers) && timers.stream().allMatch(timer -> timer.due().isAfter(soon)))
        .otherwise(false);
  }
}
