package io.borough.verticles.actor.admission;

import static io.borough.impl.invariant.Invariants.broken;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether one more call may begin on a context. What has begun can be neither refused nor passed, and its
 * answer waits behind all tasks of the context. So no more begins than the thread can run in a short time.
 *
 * <ul>
 *   <li>The calls of one <i>round</i> take 100 ms of the thread. A call that has not reached the application's code
 *       counts with the mean of the former ones.
 *   <li>The open calls have a limit. It falls when they make the context lag, as they do by using the thread in their
 *       callbacks, which cannot be timed.
 *   <li>The open calls count only while they move like a queue, as those do that wait for the log or a pool. If none
 *       progresses, or the oldest ones do not end, they wait for a time, an event, or a call that has not begun. Then
 *       the limit applies to the calls that begin between two looks. Beside long polls, calls with a far shorter
 *       timeout than theirs are no such polls, and go on counting.
 * </ul>
 *
 * <p>A mistake here only delays a call, so these estimates follow each measurement. Thread: the context.
 */
final class ThreadBudget {
  static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  /** A task that waits so long for the context waits for more than the rounds of its schedulers. */
  static final long LONG_LAG_NANOS = 4 * ROUND_NANOS;

  private static final int LEAST_LIMIT = 16;
  private static final long SHORT_LAG_NANOS = ROUND_NANOS / 2;
  private static final int FIRST_CALLS = 64; // that begin before any has been timed
  private static final int AVERAGED_CALLS = 32;
  /** An age in looks, so that a stall makes no call old. It passes before a {@link QueuePace} has an estimate. */
  private static final int OLD_LOOKS = 8;
  private static final int MANY_CALLS = 64; // fewer slow calls take little of the limit, and must not lift it
  private static final int FAR_SHORTER = 3; // the factor between two timeouts
  /** An upload with an idle timeout has an hour, beside which no poll must look short. */
  private static final long MAX_POLL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final int maxOpen;
  private final Map<Long, OpenCall> calls = new LinkedHashMap<>(); // by number, the oldest first
  private final long[] headEnds = new long[OLD_LOOKS]; // of the last looks: the number behind 2 * MANY_CALLS open calls
  private long limit; // of the open calls
  private long costNanos = ROUND_NANOS / FIRST_CALLS; // the thread's time for a call
  private long timedCalls;
  private long spentNanos; // in this round
  private long begun;
  private long looks;
  private long oldest = -1; // the number of the oldest open call at the last look
  private long oldestSince; // the look that first found it the oldest
  private boolean polling;
  private boolean manyPoll;
  private long pollNanos; // the time that a poll had for its answer, when many began to poll
  private int open;
  private int preparing; // those of the open calls that have not reached the application's code
  private long watchedNanos; // the fields below are about the time since then
  private boolean progressed;
  private long answers;
  private long lastAnswerNanos;
  private long longestGapNanos; // between two answers

  private static final class OpenCall {
    private final long look; // in which it began
    private final long allowedNanos;
    private boolean counts = true;
    private boolean isPrepared;

    OpenCall(long look, long allowedNanos) {
      this.look = look;
      this.allowedNanos = allowedNanos;
    }
  }

  ThreadBudget(int maxOpen) {
    this.maxOpen = maxOpen;
    this.limit = maxOpen;
  }

  boolean hasRoom() {
    return open < limit && spentNanos + preparing * costNanos < ROUND_NANOS;
  }

  /** Returns whether a number of calls take less than a round. */
  boolean fitsRound(int count) {
    return count * costNanos < ROUND_NANOS;
  }

  /**
   * Counts a call, and returns the number by which its further steps are noted.
   *
   * @param allowedNanos the time until its deadline
   */
  long begin(long allowedNanos) {
    open++;
    preparing++;
    calls.put(begun, new OpenCall(looks, allowedNanos));
    return begun++;
  }

  /** Notes that a call reaches the application's code, or ends without doing so. */
  void prepared(long call) {
    OpenCall prepared = calls.get(call);
    prepared.isPrepared = true;
    preparing -= prepared.counts ? 1 : 0;
    progressed = true;
    assert preparing >= 0 || broken("more calls are prepared than have begun");
  }

  /** Notes a time for which the application's code has held the thread. */
  void spent(long nanos) {
    spentNanos += nanos;
  }

  /** Notes the thread's whole time for one call. */
  void timed(long nanos) {
    costNanos += (nanos - costNanos) / Math.min(++timedCalls, AVERAGED_CALLS);
  }

  void end(long call) {
    open -= calls.remove(call).counts ? 1 : 0;
    progressed = true;
    assert open >= preparing || broken(preparing + " of " + open + " open calls are being prepared");
  }

  /** Returns whether the next round would make room for a good number of calls. */
  boolean needsRound() {
    return spentNanos >= ROUND_NANOS / 4;
  }

  /** Begins a round, after the context has run its other tasks. */
  void nextRound() {
    spentNanos = 0;
  }

  /** Notes that the application's code has answered a call. */
  void answered(long nowNanos) {
    answers++;
    longestGapNanos = Math.max(longestGapNanos, nowNanos - lastAnswerNanos);
    lastAnswerNanos = nowNanos;
  }

  /** Returns whether a look could change anything, although no call waits. */
  boolean needsLook() {
    return calls.size() > 1 || limit < maxOpen;
  }

  /** Begins the time that the next {@link #look} judges. */
  void watch(long nowNanos) {
    watchedNanos = nowNanos;
    lastAnswerNanos = nowNanos;
    longestGapNanos = 0;
    answers = 0;
    progressed = false;
  }

  /**
   * Judges the time since {@link #watch}. If the look is late although answers have come all the time, the open calls
   * have held the thread. A stall, or another verticle that blocks, leaves a gap instead.
   *
   * @param dueNanos when this look was due
   */
  void look(long dueNanos, long nowNanos) {
    long lagNanos = nowNanos - dueNanos;
    if (lagNanos < SHORT_LAG_NANOS) {
      limit = Math.min(maxOpen, limit + limit / 4);
    } else if (lagNanos >= LONG_LAG_NANOS && Math.max(longestGapNanos, nowNanos - lastAnswerNanos) < lagNanos / 2) {
      limit = Math.min(limit, Math.max(LEAST_LIMIT, answers * ROUND_NANOS / (nowNanos - watchedNanos)));
    }
    lookAtOldest();
    lookAtMany();
    if (!progressed) {
      stopCounting(Long.MIN_VALUE);
    } else if (polling && manyPoll && lagNanos < SHORT_LAG_NANOS) {
      stopCounting(pollNanos / FAR_SHORTER);
    }
  }

  /** Stops counting the open calls that have begun with at least so much time. */
  private void stopCounting(long leastNanos) {
    Iterator<OpenCall> each = calls.values().iterator();
    while (open > 0 && each.hasNext()) {
      OpenCall call = each.next();
      if (call.counts && call.allowedNanos >= leastNanos) {
        call.counts = false;
        open--;
        preparing -= call.isPrepared ? 0 : 1;
      }
    }
  }

  /**
   * The head of a queue keeps ending, however long the queue is. So do polls of one length, but only after the first of
   * them has stayed the oldest call for that length. So that begins the polling, which lasts while any call is old.
   */
  private void lookAtOldest() {
    looks++;
    long first = callBehind(0);
    if (first != oldest) {
      oldest = first;
      oldestSince = looks;
    }
    polling = isOld(first) && (polling || looks - oldestSince >= OLD_LOOKS);
  }

  /** Many calls poll from when half of the head has stayed, for as long as that many such calls are old. */
  private void lookAtMany() {
    int slot = (int) (looks % OLD_LOOKS);
    long last = callBehind(MANY_CALLS - 1);
    boolean goesOn = manyPoll && isOld(last) && calls.get(last).allowedNanos >= pollNanos / FAR_SHORTER;
    manyPoll = goesOn || isOld(last) && last < headEnds[slot];
    if (manyPoll && !goesOn) {
      pollNanos = Math.min(MAX_POLL_NANOS, calls.get(last).allowedNanos);
    }
    headEnds[slot] = callBehind(2 * MANY_CALLS);
  }

  /** Returns the number of the open call that has so many older ones, or else that of the next call to begin. */
  private long callBehind(int older) {
    return calls.keySet().stream().skip(older).findFirst().orElse(begun);
  }

  private boolean isOld(long call) {
    return calls.containsKey(call) && looks - calls.get(call).look >= OLD_LOOKS;
  }
}
