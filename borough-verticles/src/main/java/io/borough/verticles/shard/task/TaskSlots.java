package io.borough.verticles.shard.task;

import io.borough.impl.async.NodeClock;
import io.borough.options.TaskOptions;
import io.borough.verticles.shard.task.TaskLoad.Restraint;
import io.borough.verticles.shard.time.DueAlarm;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Decides when the attempts of one name begin on this node, whose shards take turns. A queue is read only for slots
 * that it has been offered, so the tasks that wait stay on the disk.
 *
 * <p>The node's share of the cluster's limits is the share of the ring that it leads. Partitions hash evenly, so the
 * nodes need no coordinator. A read may take long, so an attempt takes its slot and its token only when it begins.
 *
 * <p>Thread: the event loop. A name without a rate or a hold reads no clock.
 */
final class TaskSlots {
  private static final int MAX_PAGE = 256;
  private static final double ROUNDING = 1e-6; // three thirds of the ring are a little less than the whole

  private final Set<Taker> waiting = new LinkedHashSet<>();
  private final TaskOptions options;
  private final Supplier<TaskSetting> operators;
  private final NodeClock clock;
  private final DueAlarm<TaskSlots> alarm;
  private final TaskMetrics metrics;
  private final TokenBucket bucket;
  private TaskSetting setting; // the operator's, as last seen; null before the first
  private TaskSetting limits = TaskSetting.NONE;
  private double share;
  private int size;
  private int offered; // to queues that are being read
  private int running;
  private Long heldUntilNanos;
  private Long throttledNanos; // since when a queue has waited for a token, as far as that is not counted yet

  /** A queue that has due tasks. */
  interface Taker {
    /** Returns whether it reads tasks for these slots. It then has to give the offer back. */
    boolean take(int slots);
  }

  /**
   * The part of the ring that a node leads.
   *
   * @param fraction 0 to 1
   * @param sinceNanos when the part last changed
   */
  record Share(double fraction, long sinceNanos) {}

  /**
   * Creates the slots. The code's rate has earned tokens since the share last changed, so a name's first task need not
   * wait for one.
   *
   * @param operators returns the operator's setting for the name, or null while it is not known
   */
  TaskSlots(TaskOptions options, Supplier<TaskSetting> operators, Share share, NodeClock clock,
      DueAlarm<TaskSlots> alarm, TaskMetrics metrics) {
    this.options = options;
    this.operators = operators;
    this.clock = clock;
    this.alarm = alarm;
    this.metrics = metrics;
    this.bucket = new TokenBucket(share.sinceNanos());
    this.setting = operators.get();
    this.limits = (setting == null ? TaskSetting.NONE : setting).over(options);
    setShare(share);
  }

  void setShare(Share next) {
    share = next.fraction();
    resize(next.sinceNanos());
  }

  private void resize(long nowNanos) {
    bucket.setRate(limits.rate() == 0 ? 0 : share * limits.rate() * 1_000 / limits.periodMs(), nowNanos);
    size = limits.running() == 0 ? options.getMaxRunning()
        : Math.min(options.getMaxRunning(), Math.max(1, (int) (share * limits.running() + ROUNDING)));
  }

  /** Offers slots to a queue once, as soon as attempts may begin. */
  void await(Taker queue) {
    waiting.add(queue);
    offer();
  }

  void forget(Taker queue) {
    waiting.remove(queue);
    if (waiting.isEmpty()) {
      countThrottled(false);
    }
  }

  /** Returns whether an attempt begins now. It then has a token, and a slot that it has to {@link #release}. */
  boolean begin() {
    if (restraint() != Restraint.NONE || running >= size) {
      return false;
    }
    if (limits.rate() > 0) {
      bucket.take();
    }
    running++;
    return true;
  }

  /** Ends an offer, after its queue has begun what attempts it could. */
  void giveBack(int slots) {
    offered -= slots;
    offer();
  }

  void release() {
    running--;
    assert running >= 0 : "a slot was released twice";
    offer();
  }

  /** Begins no attempt for a time, or for longer if an earlier hold says so. */
  void hold(long ms) {
    if (ms > heldMs()) {
      heldUntilNanos = clock.nanos() + TimeUnit.MILLISECONDS.toNanos(ms);
    }
  }

  private long heldMs() {
    long leftNanos = heldUntilNanos == null ? 0 : heldUntilNanos - clock.nanos();
    if (leftNanos <= 0) {
      heldUntilNanos = null;
      return 0;
    }
    return TimeUnit.NANOSECONDS.toMillis(leftNanos + 999_999);
  }

  /** Follows the operator's setting and the clock, and returns what keeps an attempt from beginning. */
  Restraint restraint() {
    TaskSetting latest = operators.get();
    if (latest == null) {
      return Restraint.UNKNOWN_SETTING;
    } else if (!latest.equals(setting)) {
      setting = latest;
      limits = latest.over(options);
      resize(clock.nanos());
    }
    if (limits.rate() > 0) {
      bucket.fill(clock.nanos());
    }
    return limits.paused() ? Restraint.PAUSED : heldMs() > 0 ? Restraint.HELD
        : limits.rate() > 0 && bucket.tokens() == 0 ? Restraint.RATE : Restraint.NONE;
  }

  /** Returns the load without the tasks that wait. */
  TaskLoad load() {
    return new TaskLoad(running, 0, 0, restraint(), heldMs());
  }

  private void offer() {
    Restraint restraint = Restraint.NONE;
    while (!waiting.isEmpty()) {
      restraint = restraint();
      int free = Math.min(size - running, limits.rate() > 0 ? bucket.tokens() : size) - offered;
      if (restraint != Restraint.NONE || free <= 0) {
        break;
      }
      Taker first = waiting.iterator().next();
      waiting.remove(first);
      int part = Math.min(MAX_PAGE, (free + 1) / 2); // other shards need not wait for this one's read
      offered += part;
      if (!first.take(part)) {
        offered -= part;
      }
    }
    countThrottled(restraint == Restraint.RATE && running < size);
    if (restraint == Restraint.RATE || restraint == Restraint.HELD) {
      wakeAfter(restraint == Restraint.RATE ? bucket.untilTokenMs() : heldMs());
    }
  }

  /** Sets a timer only for a short wait. Each poll has the queues with due tasks ask again. */
  private void wakeAfter(long delayMs) {
    long nowMs = TimeUnit.NANOSECONDS.toMillis(clock.nanos());
    alarm.isDue(this, nowMs + Math.min(delayMs, TaskOptions.MAX_PAUSE_MS), nowMs, this::offer);
  }

  private void countThrottled(boolean goesOn) {
    if (goesOn || throttledNanos != null) {
      long nowNanos = clock.nanos();
      metrics.throttled(throttledNanos == null ? 0 : nowNanos - throttledNanos);
      throttledNanos = goesOn ? nowNanos : null;
    }
  }
}
