package io.borough.verticles.shard.task;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.async.NodeClock;
import io.borough.impl.invariant.OwnerThread;
import io.borough.impl.message.task.TaskMessages.SlotReport;
import io.borough.impl.topology.BusId;
import io.borough.options.TaskOptions;
import io.borough.verticles.shard.task.TaskLoad.Restraint;
import io.borough.verticles.shard.time.DueAlarm;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Decides when the attempts of one name begin on this node, whose shards take turns. A queue is read only for slots
 * that it has been offered, so the tasks that wait stay on the disk.
 *
 * <p>The node gets its part of the cluster's limits by {@link SlotClaims}. A read may take long, so an attempt takes
 * its slot and its token only when it begins.
 *
 * <p>Thread: the event loop. A name without a limit for the cluster or a hold reads no clock.
 */
final class TaskSlots {
  private static final int MAX_PAGE = 256;

  private final Set<Taker> waiting = new LinkedHashSet<>();
  private final OwnerThread owner = new OwnerThread();
  private final String name;
  private final TaskOptions options;
  private final Supplier<TaskSetting> operators;
  private final NodeClock clock;
  private final DueAlarm<TaskSlots> alarm;
  private final TaskMetrics metrics;
  private final TokenBucket bucket;
  private final TaskPeers peers;
  private final SlotClaims claims;
  private final LastAttempts lastAttempts;
  private Future<Long> lastAttempt; // null until the name has a slow rate
  private TaskSetting setting; // the operator's, as last seen; null before the first
  private TaskSetting limits = TaskSetting.NONE;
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
   * Creates the slots.
   *
   * @param operators returns the operator's setting for the name, or null while it is not known
   */
  TaskSlots(String name, TaskOptions options, Supplier<TaskSetting> operators, NodeClock clock,
      DueAlarm<TaskSlots> alarm, TaskMetrics metrics, TaskPeers peers, LastAttempts lastAttempts) {
    this.name = name;
    this.options = options;
    this.operators = operators;
    this.clock = clock;
    this.alarm = alarm;
    this.metrics = metrics;
    long nowNanos = clock.nanos();
    this.bucket = new TokenBucket(nowNanos);
    this.peers = peers;
    this.claims = new SlotClaims(name, peers, bucket, clock, this::offer);
    this.lastAttempts = lastAttempts;
    this.setting = operators.get();
    this.limits = (setting == null ? TaskSetting.NONE : setting).over(options);
    resize(nowNanos);
  }

  private void resize(long nowNanos) {
    boolean hadRate = bucket.capacity() > 0;
    bucket.setRate(limits.rate() == 0 ? 0 : limits.rate() * 1_000.0 / limits.periodMs(), nowNanos);
    if (!hadRate) { // the peers and the last attempt tell what has been taken
      bucket.fillUp();
      claims.compareBuckets();
    }
    size = limits.running() == 0 ? options.getMaxRunning() : Math.min(options.getMaxRunning(), limits.running());
  }

  private boolean needsClaims() {
    return limits.rate() > 0 || limits.running() > 0;
  }

  /** Takes a peer's report, and returns that of this node. */
  SlotReport exchange(BusId peer, SlotReport report) {
    restraint(); // the bucket needs the rate that is in force
    claims.note(peer, report);
    offer();
    return claims.report(running, offered);
  }

  /** Tells the peers what has changed, and watches those that hold slots. */
  void tellPeers() {
    if (needsClaims()) {
      claims.tell(running, offered);
    } else {
      claims.clear();
    }
  }

  /** Offers slots to a queue once, as soon as attempts may begin. */
  void await(Taker queue) {
    waiting.add(queue);
    offer();
  }

  void forget(Taker queue) {
    waiting.remove(queue);
    if (waiting.isEmpty()) {
      offer(); // ends the claim
    }
  }

  /** Returns whether an attempt begins now. It then has a token, and a slot that it has to {@link #release}. */
  boolean begin() {
    if (restraint() != Restraint.NONE || running >= size) {
      return false;
    }
    if (limits.rate() > 0) {
      assert bucket.tokens() > 0 || broken("an attempt begins without a token of its rate");
      bucket.take(1);
      claims.attemptBegun();
    }
    if (limits.isSlow()) {
      lastAttempts.write(name, clock.wallMs());
    }
    running++;
    assert running <= options.getMaxRunning() && !limits.paused()
        || broken("attempt number " + running + " begins beyond the bound of its name, or during a pause");
    return true;
  }

  /**
   * Does as {@link #begin} for a queue without an offer. It gets only a slot that no other queue has or waits for, and
   * none under a limit for the cluster.
   */
  boolean beginUnoffered() {
    return waiting.isEmpty() && restraint() == Restraint.NONE && limits.rate() == 0 && limits.running() == 0
        && running + offered < size && begin();
  }

  /** Ends an offer, after its queue has begun what attempts it could. */
  void giveBack(int slots) {
    offered -= slots;
    assert offered >= 0 || broken("more slots are given back than were offered");
    offer();
  }

  void release() {
    running--;
    assert running >= 0 || broken("a slot was released twice");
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
    if (limits.isSlow() && !knowsLastAttempt()) {
      return Restraint.UNKNOWN_SETTING;
    } else if (limits.rate() > 0) {
      bucket.fill(clock.nanos());
    }
    return limits.paused() ? Restraint.PAUSED : heldMs() > 0 ? Restraint.HELD
        : limits.rate() > 0 && bucket.tokens() == 0 ? Restraint.RATE : Restraint.NONE;
  }

  /** Begins to read the time of the last attempt, unless that has begun, and returns whether the read has ended. */
  private boolean knowsLastAttempt() {
    if (lastAttempt == null) {
      lastAttempt = lastAttempts.read(name).andThen(read -> {
        bucket.fill(clock.nanos());
        bucket.limitToEarnedIn(clock.wallMs() - read.result());
        wakeAfter(1);
      });
    }
    return lastAttempt.isComplete();
  }

  int running() {
    return running;
  }

  /** Returns whether the last known setting neither pauses nor limits the name. */
  boolean hasNoSetting() {
    return setting != null && !setting.paused() && setting.rate() == 0 && setting.running() == 0;
  }

  /** Returns the load without the tasks that wait. */
  TaskLoad load() {
    return new TaskLoad(running, 0, 0, restraint(), heldMs());
  }

  private void offer() {
    assert owner.isCurrent();
    Restraint restraint = Restraint.NONE;
    while (!waiting.isEmpty()) {
      restraint = restraint();
      int count = needsClaims() ? claim(restraint) : restraint == Restraint.NONE ? halfOfFreeSlots() : 0;
      if (count <= 0) {
        break;
      }
      distribute(count);
    }
    if (waiting.isEmpty()) {
      claims.withdraw();
    }
    tellPeers();
    countThrottled(restraint == Restraint.RATE && running < size);
    if (restraint == Restraint.RATE || restraint == Restraint.HELD) {
      wakeAfter(restraint == Restraint.RATE ? bucket.untilTokenMs() : heldMs());
    }
  }

  /** Leaves the other half, so that other shards need not wait for the read of one. */
  private int halfOfFreeSlots() {
    int free = Math.min(size - running, limits.rate() > 0 ? bucket.tokens() : size) - offered;
    return Math.min(MAX_PAGE, (free + 1) / 2);
  }

  /** A claim keeps its place while the rate has no token. A node that could not use its turn holds nobody up. */
  private int claim(Restraint restraint) {
    int free = size - running - offered;
    if (free <= 0 || restraint != Restraint.NONE && restraint != Restraint.RATE) {
      claims.withdraw();
      return 0;
    }
    return claims.claim(Math.min(MAX_PAGE, (free + 1) / 2), limits, running, offered);
  }

  /** Offers slots to the first queue that takes them. A claim costs a round trip, so its slots serve several queues. */
  private void distribute(int count) {
    offered += count;
    int left = count;
    while (left > 0 && !waiting.isEmpty()) {
      int part = needsClaims() ? Math.max(1, left / waiting.size()) : left;
      Taker first = waiting.iterator().next();
      waiting.remove(first);
      if (first.take(part)) {
        left -= part;
      }
    }
    offered -= left;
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
