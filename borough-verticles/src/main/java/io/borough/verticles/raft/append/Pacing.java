package io.borough.verticles.raft.append;

import static io.borough.impl.invariant.Invariants.broken;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides which followers of one leader get each entry at once. A commit needs only half of the other voters, so the
 * rest get their entries in batches, each of which costs one message and one fsync.
 *
 * <p>The followers that have confirmed most are the prompt ones. A batch races with them, so a quicker follower takes
 * the place of a slower one. While a reply is late, another follower is prompt too. An entry after a pause goes to all.
 * A wrong decision delays a commit by the time of one batch, and affects nothing else.
 *
 * <p>It serves low rates, at which few writes share the cost of an entry.
 *
 * <p>Thread: any. Times are monotonic nanoseconds.
 */
final class Pacing {
  static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  static final int BATCH_ENTRIES = 32; // well within what HostedGroup.keepsUp allows
  static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(5); // at least
  private static final int LATE_FACTOR = 3; // of the usual time for a reply
  private static final int SMOOTHING = 8; // replies

  private final List<Follower> ranked = new ArrayList<>(); // the highest confirmed index first
  private long usualReplyNanos; // of the prompt followers

  /** Adds a follower that has confirmed the log up to an index, in a group of so many voters. */
  synchronized Follower join(int voters, long confirmedIndex, long now) {
    Follower follower = new Follower(voters / 2, confirmedIndex, now - BATCH_NANOS);
    ranked.add(follower);
    return follower;
  }

  /** One follower, from its joining until it leaves. */
  final class Follower {
    private final int neededForCommit;
    private long confirmedIndex;
    private long sentIndex;
    private long sentNanos; // of the last request
    private long waitingNanos; // since when the next reply is awaited, if sentIndex is not confirmed

    private Follower(int neededForCommit, long confirmedIndex, long sentNanos) {
      this.neededForCommit = neededForCommit;
      this.confirmedIndex = confirmedIndex;
      this.sentIndex = confirmedIndex;
      this.sentNanos = sentNanos;
    }

    /** Returns whether so many unsent entries may wait for the follower's next batch. */
    boolean mayDefer(long entries, long now) {
      synchronized (Pacing.this) {
        int punctual = 0;
        for (int i = ranked.indexOf(this) - 1; i >= 0; i--) {
          punctual += ranked.get(i).isLate(now) ? 0 : 1;
        }
        return punctual >= neededForCommit && entries < BATCH_ENTRIES && now - sentNanos < BATCH_NANOS;
      }
    }

    private boolean isLate(long now) {
      return confirmedIndex < sentIndex && now - waitingNanos >= Math.max(LATE_NANOS, LATE_FACTOR * usualReplyNanos);
    }

    /** Notes that the entries up to an index were sent. */
    void sent(long index, long now) {
      synchronized (Pacing.this) {
        waitingNanos = confirmedIndex < sentIndex ? waitingNanos : now;
        sentIndex = index;
        sentNanos = now;
      }
    }

    /** Notes that the follower has confirmed the entries up to an index. */
    void confirmed(long index, long now) {
      synchronized (Pacing.this) {
        assert confirmedIndex <= index && index <= sentIndex
            || broken("entry " + index + " is confirmed after " + confirmedIndex + ", of " + sentIndex + " sent");
        confirmedIndex = index;
        int rank = ranked.indexOf(this);
        for (; rank > 0 && ranked.get(rank - 1).confirmedIndex < index; rank--) {
          Collections.swap(ranked, rank - 1, rank);
        }
        if (rank >= 0 && rank < neededForCommit) {
          usualReplyNanos += (Math.min(now - waitingNanos, BATCH_NANOS) - usualReplyNanos) / SMOOTHING;
        }
        waitingNanos = now;
      }
    }

    /** Removes the follower, so that no other one relies on it. */
    void leave() {
      synchronized (Pacing.this) {
        ranked.remove(this);
      }
    }
  }
}
