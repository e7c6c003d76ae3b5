package io.borough.verticles.shard.replica;

import io.borough.impl.async.Backoff;
import io.borough.impl.async.Ticker;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a replica that has failed is opened again: a second after the failure was noticed, then after pauses
 * that double up to a minute. A replica that was open for ten minutes begins with a second again. One that was opened
 * eight times, in about three minutes, and has failed each time, is abandoned: its disk does not recover.
 *
 * <p>Thread: the caller's, one at a time. Holds an entry for each group that has failed, until {@link #forget}.
 */
final class ReopenBackoff {
  private static final Backoff BACKOFF = new Backoff(1_000, 60_000);
  private static final long CALM_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final int MAX_OPENINGS = 8; // a fault that outlasts them is not a brief one

  private final Map<UUID, Pause> pauses = new HashMap<>();
  private final Ticker ticker;

  /** The openings so far, and when the pause before the next one began. */
  private record Pause(int openings, long sinceNanos) {}

  /** What to do with a replica that has failed. */
  enum Decision {
    WAIT,
    OPEN,
    GIVE_UP
  }

  /** Creates a back-off without failures. */
  ReopenBackoff(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Returns what to do now with a group that has failed. {@link Decision#OPEN} begins the pause after that opening. */
  Decision next(UUID groupId) {
    long now = ticker.nanos();
    Pause last = pauses.get(groupId);
    if (last == null || now - last.sinceNanos() > CALM_NANOS) {
      pauses.put(groupId, new Pause(0, now));
      return Decision.WAIT;
    }
    if (last.openings() == MAX_OPENINGS) {
      return Decision.GIVE_UP;
    }
    if (now - last.sinceNanos() < BACKOFF.delayNanos(last.openings())) {
      return Decision.WAIT;
    }
    pauses.put(groupId, new Pause(last.openings() + 1, now));
    return Decision.OPEN;
  }

  /** Forgets a group whose replica was deleted. */
  void forget(UUID groupId) {
    pauses.remove(groupId);
  }
}
