package io.borough.verticles.raft.group;

import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * The pre-votes of one replica, with which the voters of a group agree who stands for election in place of a leader
 * whose process has ended.
 *
 * <p>Two candidates that stand at the same time each vote for themselves, and the group waits for another election
 * timeout. So a replica gives one pre-vote at a time. The one that it gave to itself it gives to a better candidate,
 * as long as it does not stand itself.
 *
 * <p>Thread: the event loop.
 */
public final class PreVotes {
  /** 500 ms: an election takes less, and after that time a candidate that has ended too is not waited for. */
  static final long VALID_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private long term = -1;
  private String receiver = "";
  private boolean standing;
  private long givenNanos;

  /** A voter and the last entry of its log. */
  public record Candidate(String peerId, TermIndex last) {
    /** Returns whether this candidate should stand before the other: its log is later, or equal and its id is lower. */
    boolean isBetterThan(Candidate other) {
      int byLog = last.compareTo(other.last);
      return byLog > 0 || byLog == 0 && peerId.compareTo(other.peerId) < 0;
    }
  }

  /**
   * Gives the pre-vote of a term to a candidate, unless another one has it.
   *
   * @param own this replica, which may be the candidate
   * @return whether the candidate has the pre-vote
   */
  public boolean give(long inTerm, Candidate candidate, Candidate own, long nowNanos) {
    if (candidate.last().compareTo(own.last()) < 0) {
      return false; // this replica would not vote for it
    }
    boolean free = inTerm != term || nowNanos - givenNanos > VALID_NANOS;
    boolean exchanged = receiver.equals(own.peerId()) && candidate.isBetterThan(own);
    if (!free && (standing || !exchanged && !receiver.equals(candidate.peerId()))) {
      return false;
    }
    term = inTerm;
    receiver = candidate.peerId();
    standing = false;
    givenNanos = nowNanos;
    return true;
  }

  /**
   * Makes this replica stand if it still has its own pre-vote of a term. From then on it gives it to no other.
   *
   * @return false also when it stands already
   */
  public boolean stand(long inTerm, String ownPeerId) {
    if (standing || inTerm != term || !receiver.equals(ownPeerId)) {
      return false;
    }
    standing = true;
    return true;
  }
}
