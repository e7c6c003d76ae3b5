package io.borough.verticles.shard.time;

import static io.borough.impl.invariant.Invariants.broken;

import java.util.concurrent.TimeUnit;

/**
 * The range of the times that turns have seen while their leader could only guess. Each time is kept as its offset from
 * the monotonic clock, so that guesses of different moments can be compared.
 *
 * <p>Thread: any that holds the lock of the {@link TermClock}.
 */
final class TurnGuesses {
  private long leastOffsetMs = Long.MAX_VALUE;
  private long mostOffsetMs = Long.MIN_VALUE;

  void add(long guessMs, long nanos) {
    leastOffsetMs = Math.min(leastOffsetMs, offsetMs(guessMs, nanos));
    mostOffsetMs = Math.max(mostOffsetMs, offsetMs(guessMs, nanos));
    assert contradict(guessMs + ClockRules.DOUBT_MS, nanos) && contradict(guessMs - ClockRules.DOUBT_MS, nanos)
        || broken("an error of the guess " + guessMs + " would not be noticed");
    assert leastOffsetMs < mostOffsetMs || !contradict(guessMs + 1_000, nanos + TimeUnit.SECONDS.toNanos(1))
        || broken("the guess " + guessMs + " would count as wrong a second later, even if it is right");
  }

  boolean isEmpty() {
    return leastOffsetMs > mostOffsetMs;
  }

  /** Returns whether any guess disagrees with the time that has turned out to be right. */
  boolean contradict(long rightMs, long nanos) {
    long rightOffsetMs = offsetMs(rightMs, nanos);
    return leastOffsetMs <= rightOffsetMs - ClockRules.DOUBT_MS || mostOffsetMs >= rightOffsetMs + ClockRules.DOUBT_MS;
  }

  void clear() {
    leastOffsetMs = Long.MAX_VALUE;
    mostOffsetMs = Long.MIN_VALUE;
  }

  private static long offsetMs(long timeMs, long nanos) {
    return timeMs - TimeUnit.NANOSECONDS.toMillis(nanos);
  }
}
