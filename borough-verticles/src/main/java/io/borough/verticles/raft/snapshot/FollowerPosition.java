package io.borough.verticles.raft.snapshot;

import io.borough.impl.async.Ticker;
import io.borough.verticles.logging.EscapingLogger;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Decides when a leader's record of one follower's log is wrong. Ratis corrects that record only by the reply to a new
 * entry, which an idle group never has. Replies may be late, so a difference counts when it has lasted for a time.
 *
 * <p>Thread: any; Ratis sends and receives on different ones.
 */
final class FollowerPosition {
  private static final Logger LOG = EscapingLogger.of(FollowerPosition.class);

  private final String name;
  private final long patienceNanos;
  private final Ticker ticker;
  private Difference refused; // null before the first
  private Difference unconfirmed; // as well
  private long disprovedIndex = -1; // a match index that the follower has lost

  /** A match index, another index that does not fit it, and when the two were first seen together. */
  private record Difference(long matchIndex, long otherIndex, long sinceNanos) {}

  FollowerPosition(String name, long patienceMs, Ticker ticker) {
    this.name = name;
    this.patienceNanos = TimeUnit.MILLISECONDS.toNanos(patienceMs);
    this.ticker = ticker;
  }

  /**
   * Returns whether a follower that refuses a request has lost entries that it had confirmed, as after its folder was
   * restored from a backup. The leader then believes the follower, until the follower confirms a later entry.
   *
   * @param wantedIndex the entry that the follower asks for
   */
  synchronized boolean hasLostEntries(long matchIndex, long wantedIndex) {
    if (wantedIndex > matchIndex) {
      return false;
    }
    refused = seen(refused, matchIndex, wantedIndex);
    if (disprovedIndex != matchIndex && hasLasted(refused)) {
      LOG.warn("{}: the follower lacks the entries {} to {}, which it had confirmed; they are sent again", name,
          wantedIndex, matchIndex);
      disprovedIndex = matchIndex;
    }
    return disprovedIndex == matchIndex;
  }

  /** Returns whether the last entry that was sent has lacked its confirmation for long. Then the time begins again. */
  synchronized boolean isReplyLost(long matchIndex, long sentIndex) {
    if (matchIndex >= sentIndex) {
      return false;
    }
    unconfirmed = seen(unconfirmed, matchIndex, sentIndex);
    if (!hasLasted(unconfirmed)) {
      return false;
    }
    unconfirmed = null;
    return true;
  }

  private Difference seen(Difference before, long matchIndex, long otherIndex) {
    return before != null && before.matchIndex() == matchIndex && before.otherIndex() == otherIndex ? before
        : new Difference(matchIndex, otherIndex, ticker.nanos());
  }

  private boolean hasLasted(Difference difference) {
    return ticker.nanos() - difference.sinceNanos() >= patienceNanos;
  }
}
