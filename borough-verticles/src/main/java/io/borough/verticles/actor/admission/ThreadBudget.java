package io.borough.verticles.actor.admission;

import static io.borough.impl.invariant.Invariants.broken;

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
 *       the limit applies to the calls that begin between two looks.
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

  private final int maxOpen;
  private final Map<Long, Long> lookOfCall = new LinkedHashMap<>(); // when each open call began, the oldest first
  private final long[] headEnds = new long[OLD_LOOKS]; // of the last looks: the number behind 2 * MANY_CALLS open calls
  private long limit; // of the open calls
  private long costNanos = ROUND_NANOS / FIRST_CALLS; // the thread's time for a call
  private long timedCalls;
  private long spentNanos; // in this round
  private long begun;
  private long firstCounted; // the calls with lower numbers do not count
  private long looks;
  private long oldest = -1; // the number of the oldest open call at the last look
  private long oldestSince; // the look that first found it the oldest
  private boolean polling;
  private boolean manyPoll;
  private int open;
  private int preparing; // those of the open calls that have not reached the application's code
  private long watchedNanos; // the fields below are about the time since then
  private boolean progressed;
  private long answers;
  private long lastAnswerNanos;
  private long longestGapNanos; // between two answers

  ThreadBudget(int maxOpen) {
    this.maxOpen = maxOpen;
    this.limit = maxOpen;
  }

  boolean hasRoom() {
    return open < limit && spentNanos + preparing * costNanos < ROUND_NANOS;
  }

  /** Returns whether a number of calls take less than a round. */
  boolean fitsRound(int calls) {
    return calls * costNanos < ROUND_NANOS;
  }

  /** Counts a call, and returns the number by which its further steps are noted. */
  long begin() {
    open++;
    preparing++;
    lookOfCall.put(begun, looks);
    return begun++;
  }

  /** Notes that a call reaches the application's code, or ends without doing so. */
  void prepared(long call) {
    preparing -= call >= firstCounted ? 1 : 0;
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
    lookOfCall.remove(call);
    open -= call >= firstCounted ? 1 : 0;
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
    return lookOfCall.size() > 1 || limit < maxOpen;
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
    if (!progressed || polling && manyPoll && lagNanos < SHORT_LAG_NANOS) {
      firstCounted = begun;
      open = 0;
      preparing = 0;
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

  /** Many calls poll from when half of the head has stayed, for as long as that many calls are old. */
  private void lookAtMany() {
    int slot = (int) (looks % OLD_LOOKS);
    long last = callBehind(MANY_CALLS - 1);
    manyPoll = isOld(last) && (manyPoll || last < headEnds[slot]);
    headEnds[slot] = callBehind(2 * MANY_CALLS);
  }

  /** Returns the number of the open call that has so many older ones, or else that of the next call to begin. */
  private long callBehind(int older) {
    return lookOfCall.keySet().stream().skip(older).findFirst().orElse(begun);
  }

  private boolean isOld(long call) {
    return looks - lookOfCall.getOrDefault(call, looks) >= OLD_LOOKS;
  }
}
