package io.borough.verticles.admission;

import static io.borough.impl.invariant.Invariants.broken;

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
 *   <li>Calls that make no progress stop counting, because they may wait for those that have not begun.
 *   <li>{@link LongPolls} stop counting, because no other call waits behind them.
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

  private final int maxOpen;
  private final LongPolls<Place> polls = new LongPolls<>(this::stopCounting);
  private long limit; // of the open calls
  private long costNanos = ROUND_NANOS / FIRST_CALLS; // the thread's time for a call
  private long timedCalls;
  private long spentNanos; // in this round
  private long generation; // the calls of earlier ones do not count
  private int open;
  private int preparing; // those of the open calls that have not reached the application's code
  private long watchedNanos; // the fields below are about the time since then
  private boolean progressed;
  private long answers;
  private long lastAnswerNanos;
  private long longestGapNanos; // between two answers

  /** What an open call takes of the budget. */
  static final class Place {
    private long generation;
    private boolean isPrepared;

    private Place(long generation) {
      this.generation = generation;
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
  boolean fitsRound(int calls) {
    return calls * costNanos < ROUND_NANOS;
  }

  /** Counts a call, and returns the place by which its further steps are noted. */
  Place begin() {
    open++;
    preparing++;
    Place call = new Place(generation);
    polls.begun(call);
    return call;
  }

  /** Notes that a call reaches the application's code, or ends without doing so. */
  void prepared(Place call) {
    call.isPrepared = true;
    preparing -= call.generation == generation ? 1 : 0;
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

  void end(Place call) {
    stopCounting(call);
    polls.ended(call);
    progressed = true;
    assert open >= preparing || broken(preparing + " of " + open + " open calls are being prepared");
  }

  private void stopCounting(Place call) {
    if (call.generation == generation) {
      call.generation = -1;
      open--;
      preparing -= call.isPrepared ? 0 : 1;
    }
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
    return polls.watched() > LEAST_LIMIT || limit < maxOpen;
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
    polls.look(limit, nowNanos);
    if (!progressed) {
      generation++;
      open = 0;
      preparing = 0;
    }
  }
}
