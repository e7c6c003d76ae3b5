package io.borough.impl.client.call;

import io.borough.error.BoroughException;
import io.borough.impl.client.routing.Breaks;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;

/**
 * Tells whether a handler has failed because its own partition has changed its leader. A failure's code alone does not
 * show that, because the handler may have made the failure, or met it at another partition.
 *
 * <p>Thread: any.
 */
public final class LeaderWatch {
  private static final int MAX_CAUSES = 16; // causes may form a circle

  private final ClientState node;
  private final LeaderHint leader;
  private volatile boolean refused; // a call fails before the node's routes learn of the change
  private volatile boolean failed;
  private volatile boolean retried;

  /** Creates the watch of a request that has begun in a leadership of this node. */
  public LeaderWatch(ClientState node, LeaderHint leader) {
    this.node = node;
    this.leader = leader;
  }

  /** Notes the end of a call to the handler's own partition: its failure, or null. */
  void note(Throwable failure) {
    if (failure != null) {
      failed = true;
    }
    if (isOfLeader(failure)) {
      refused = true;
    }
  }

  /** Returns whether a call to the handler's own partition has failed. */
  public boolean hasFailedCall() {
    return failed;
  }

  /** Returns the attempts of one write to the handler's own partition, and notes when there is more than one. */
  BiFunction<ShardId, BusId, WireMessage> ofWrite(BiFunction<ShardId, BusId, WireMessage> attempt) {
    AtomicInteger attempts = new AtomicInteger();
    return (shard, busId) -> {
      if (attempts.incrementAndGet() > 1) {
        retried = true;
      }
      return attempt.apply(shard, busId);
    };
  }

  /** Returns whether a later request's write may have passed one of this request: by a retry, or across a split. */
  public boolean mayBePassed() {
    return retried || hasEnded();
  }

  /** Returns whether the term in which the request began is over, or the node has stopped. */
  private boolean hasEnded() {
    ClientState.Parts running = node.partsOrNull();
    LeaderHint now = running == null ? null : running.routes().leaderOf(leader.shard());
    return now == null || now.term() != leader.term();
  }

  /** Returns whether the loss of the leadership explains a handler's failure. */
  public boolean explains(Throwable failure) {
    return isOfLeader(failure) && (refused || hasEnded());
  }

  /** Returns whether a failure is a break that a change of the leader can cause. */
  static boolean isOfLeader(Throwable failure) {
    BoroughException known = codedCause(failure);
    return known != null && switch (known.code()) {
      case OVERLOADED, DISK_FULL, NO_RING, SESSION_EXPIRED, VIEW_BEHIND, STREAM_RESET, STREAM_BROKEN -> false;
      default -> Breaks.isBreak(known);
    };
  }

  /**
   * Returns what a handler's failure is judged by: the first of it and its causes that is Borough's, or null. So a
   * handler's refusal is its answer, whatever has caused it.
   */
  public static BoroughException codedCause(Throwable failure) {
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
      if (cause instanceof BoroughException known) {
        return known;
      }
      cause = cause.getCause();
    }
    return null;
  }
}
