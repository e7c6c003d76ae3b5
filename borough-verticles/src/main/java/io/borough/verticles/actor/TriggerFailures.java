package io.borough.verticles.actor;

import io.borough.Invocation.Kind;
import io.borough.Timer;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.verticles.logging.EscapingLogger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Reports the failed turns of timers, messages and tasks, which have no caller to tell. It logs each failure. One that
 * only other code can heal is also kept for the status, until the trigger has failed often enough to count as stuck.
 *
 * <p>A trigger that is cancelled, or whose shard gets another leader, is forgotten when its next attempt is overdue.
 * Thread: any. Bound: about {@link #MAX_KEPT_BYTES}.
 */
public final class TriggerFailures {
  private static final Logger LOG = EscapingLogger.of(TriggerFailures.class);
  private static final int MAX_KEPT_BYTES = 2 << 20; // some 10,000 triggers with short names
  private static final long GRACE_MS = 30_000;
  private static final Set<String> UNCALLABLE = Set.of("UNKNOWN_METHOD", "UNREADABLE_ARGUMENTS");

  private final LogLimiter lines = new LogLimiter(1, Duration.ofSeconds(1), 20);
  private final Map<Id, Long> lasting = new ConcurrentHashMap<>(); // until when each is kept
  private final AtomicLong keptBytes = new AtomicLong();
  private final Ticker ticker;

  /**
   * Names a trigger.
   *
   * @param partition the one that stores it, which is the sender of a message
   * @param name a timer's id, a task's key, or a message's receiver
   */
  record Id(Kind kind, String partition, String name) {
    int heapBytes() {
      return 150 + Character.BYTES * (partition.length() + name.length());
    }

    @Override
    public String toString() {
      return (kind == Kind.TIMER ? "timer " : kind == Kind.MESSAGE ? "a message to " : "the result of task ") + name
          + " of partition " + partition;
    }
  }

  TriggerFailures(Ticker ticker) {
    this.ticker = ticker;
  }

  /**
   * Notes a failure that counts against a trigger.
   *
   * @param failures in a row, with this one
   */
  void failed(Id id, int failures, BoroughException failure, boolean calledActor) {
    note(id, failures, failure, needsOtherCode(failure, calledActor));
  }

  /** Notes the refusal of a named timer, by which an actor says that it needs other code or an operator. */
  void blocked(Id id, int failures, HandlerException refusal) {
    note(id, failures, refusal, true);
  }

  private void note(Id id, int failures, BoroughException failure, boolean lasts) {
    if (warn("The turn of " + id + " has failed (failure " + failures + ")", failure)) {
      forgetOverdue(); // as rarely as a line is written, and also when nobody asks for the status
    }
    forget(id);
    if (failures < Timer.STUCK_FAILURES && lasts && keptBytes.get() < MAX_KEPT_BYTES) {
      // This pause is longer than the one which begins now.
      long keptMs = StoredTimer.pauseMs(failures, ticker.environment().random()) + GRACE_MS;
      if (lasting.put(id, ticker.nanos() + TimeUnit.MILLISECONDS.toNanos(keptMs)) == null) {
        keptBytes.addAndGet(id.heapBytes());
      }
    }
  }

  private void forget(Id id) {
    if (lasting.remove(id) != null) {
      keptBytes.addAndGet(-id.heapBytes());
    }
  }

  /** Logs the refusal of a message that no method has seen, which its sender may take for the receiver's decision. */
  void refused(Id id, HandlerException refusal) {
    if (isUncallable(refusal)) {
      warn("No method takes " + id + ", so it is refused", refusal);
    }
  }

  /** Returns whether a service has refused a call for which it has no method. */
  static boolean isUncallable(HandlerException refusal) {
    return UNCALLABLE.contains(refusal.reason());
  }

  /** Notes that a trigger has had its effect. */
  void ended(Supplier<Id> id) {
    if (!lasting.isEmpty()) {
      forget(id.get());
    }
  }

  /** Returns the stuck triggers of a kind together with those that will be stuck. */
  public Affected addedTo(Affected stuck, Kind kind) {
    forgetOverdue();
    List<String> partitions = lasting.keySet().stream().filter(id -> id.kind() == kind).map(Id::partition)
        .filter(name -> kind != Kind.MESSAGE || !stuck.partitions().contains(name)) // a queue is also stuck by its age
        .toList();
    return Affected.of(stuck.count() + partitions.size(),
        Stream.concat(stuck.partitions().stream(), partitions.stream()));
  }

  private void forgetOverdue() {
    long now = ticker.nanos();
    lasting.forEach((id, until) -> {
      if (now - until > 0 && lasting.remove(id, until)) {
        keptBytes.addAndGet(-id.heapBytes());
      }
    });
  }

  private static boolean needsOtherCode(BoroughException failure, boolean calledActor) {
    if (failure instanceof HandlerException refusal) {
      return isUncallable(refusal);
    }
    return failure.code() == ErrorCode.TURN_FAILED && !calledActor // the payload cannot be read
        || failure.getCause() instanceof LinkageError
        || failure.getCause() instanceof BoroughException cause && cause.code() == ErrorCode.NO_HANDLER;
  }

  /** Returns whether the line was written. */
  private boolean warn(String what, BoroughException why) {
    return lines.write(more -> LOG.warn("{}: {}{}", what, why.getMessage(), more));
  }
}
