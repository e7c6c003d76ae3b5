package io.borough.verticles.shard.write;

import io.borough.impl.async.Scheduler;
import io.borough.impl.async.Ticker;
import io.borough.impl.probe.Probes;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a shard's next entry waits for more writes.
 *
 * <p>Callers whose writes were just answered send their next ones a moment later. An entry that leaves at once misses
 * them, and so carries less than half of the shard's writes. While the node is {@linkplain WriteLoad busy}, the entry
 * therefore waits until nine tenths of the answered and the queued writes are queued, but at most for as long as the
 * last entry took. The processors have other work meanwhile, and fewer entries leave them more time.
 *
 * <p>A cheaper entry would thus wait less, and carry less. So on a saturated node that time counts from the last write
 * that has come, and the wait may be {@value #SATURATED_FACTOR} times as long. It still ends early when all callers
 * wait for the entries of other shards, because no write comes then.
 *
 * <p>It serves hundreds of concurrent writes, and saves processor time.
 *
 * <p>Thread: the event loop.
 *
 * @see "docs/internals/decisions/0003-group-commit.md"
 */
public final class EntryGathering {
  /** Waiting for the callers of a smaller entry would save little. */
  static final int MIN_WRITES = 8;
  /** An entry that took longer has waited for something else than processors, such as an election. */
  static final long MAX_WAIT_MS = 20;
  static final int SATURATED_FACTOR = 3;

  private final WriteLoad load;
  private final Scheduler scheduler;
  private final Ticker ticker;
  private int wanted; // the number of queued writes that ends the wait; 0 without a wait
  private long patienceNanos; // for the next write
  private long untilNanos;
  private long latestNanos; // up to which writes may prolong the wait

  /** Creates the gathering of one shard, given the load of its node. */
  public EntryGathering(WriteLoad load, Scheduler scheduler, Ticker ticker) {
    this.load = load;
    this.scheduler = scheduler;
    this.ticker = ticker;
  }

  /**
   * Notes an applied entry, and begins a wait if that pays.
   *
   * @param answered the number of the entry's writes
   * @param queued the number of writes that wait for the next entry
   * @param timeUp runs when the time of the wait has passed, also if the wait has ended earlier
   */
  void applied(int answered, long sentNanos, int queued, Runnable timeUp) {
    long nowNanos = ticker.nanos();
    long tookNanos = nowNanos - sentNanos;
    long waitMs = Math.min(MAX_WAIT_MS, TimeUnit.NANOSECONDS.toMillis(tookNanos)); // timers count milliseconds
    boolean pays = load.applied(answered, tookNanos) && waitMs > 0
        && answered >= Probes.limit("the writes of an entry that others wait for", MIN_WRITES, 1);
    wanted = pays ? (answered + queued) * 9 / 10 : 0;
    patienceNanos = TimeUnit.MILLISECONDS.toNanos(waitMs);
    untilNanos = nowNanos + patienceNanos;
    latestNanos = nowNanos + patienceNanos * (load.isSaturated() ? SATURATED_FACTOR : 1);
    if (queued < wanted) {
      setTimer(waitMs, timeUp);
    } else {
      end(); // the queue may shrink before it is proposed, and no timer would end that wait
    }
  }

  private void setTimer(long delayMs, Runnable timeUp) {
    long dueNanos = untilNanos;
    long ownLatestNanos = latestNanos;
    scheduler.after(delayMs, () -> {
      if (isOpen() && latestNanos == ownLatestNanos) { // otherwise the wait has ended, and the next one has its timer
        long leftNanos = untilNanos - ticker.nanos();
        if (untilNanos != dueNanos && leftNanos > 0) {
          setTimer(TimeUnit.NANOSECONDS.toMillis(leftNanos - 1) + 1, timeUp);
        } else { // no later timer follows, so this one ends the wait whatever the ticker says
          end();
        }
      }
      timeUp.run();
    });
  }

  /** Notes a write that was queued during a wait. On a saturated node it prolongs the wait. */
  void arrived() {
    long nowNanos = ticker.nanos();
    if (nowNanos - untilNanos < 0) {
      untilNanos = nowNanos + Math.min(patienceNanos, latestNanos - nowNanos);
    }
  }

  /** Returns whether so many queued writes wait for more. */
  boolean waits(int queued) {
    return queued < wanted && ticker.nanos() - untilNanos < 0;
  }

  /** Returns whether a wait has begun and was not ended. Reads no clock. */
  boolean isOpen() {
    return wanted > 0;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  boolean isNodeBusy() {
    return load.isBusy();
  }

  /** Ends the wait, if there is one. */
  void end() {
    wanted = 0;
  }
}
