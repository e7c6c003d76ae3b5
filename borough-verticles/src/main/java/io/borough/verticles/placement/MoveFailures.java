package io.borough.verticles.placement;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the node that a move adds counts as unable to take the replica, for example because its disk is full.
 * The move is then abandoned, so that another node gets the replica. Thread: the caller's, one at a time.
 */
final class MoveFailures {
  private static final long MAX_PATIENCE_MS = 60_000;
  private static final Set<ErrorCode> NOT_OF_THE_TARGET =
      Set.of(ErrorCode.NODE_UNREACHABLE, ErrorCode.STALE_EPOCH, ErrorCode.NOT_LEADER, ErrorCode.NO_QUORUM);

  private final Map<ShardId, Failing> byShard = new HashMap<>(); // at most one for each shard of the ring
  private final long patienceNanos;
  private final Ticker ticker;

  /** When the first attempt of the move with this epoch failed. */
  private record Failing(long epoch, long sinceNanos) {}

  /**
   * Creates a record without failures.
   *
   * @param patienceMs how long attempts may fail; a minute at most
   */
  MoveFailures(long patienceMs, Ticker ticker) {
    this.patienceNanos = TimeUnit.MILLISECONDS.toNanos(Math.min(MAX_PATIENCE_MS, patienceMs));
    this.ticker = ticker;
  }

  /** Notes a failed attempt to add the node of a row's move. Failures that say nothing of the node do not count. */
  void failed(RingShard row, BoroughException failure) {
    if (NOT_OF_THE_TARGET.contains(failure.code())) {
      return;
    }
    Failing before = byShard.get(row.shard());
    if (before == null || before.epoch() != row.epoch()) {
      byShard.put(row.shard(), new Failing(row.epoch(), ticker.nanos()));
    }
  }

  /** Notes that the node of a row's move is in the group and does not follow, and returns that as a failure. */
  BoroughException doesNotFollow(RingShard row) {
    BoroughException failure = ErrorCode.UNAVAILABLE.failure("node " + row.move().add() + " does not follow yet");
    failed(row, failure);
    return failure;
  }

  /** Forgets the failures of a row's move, because its node has taken the replica. */
  void succeeded(RingShard row) {
    byShard.remove(row.shard());
  }

  /** Returns whether the node of a row's move has been failing for too long. */
  boolean isGivenUp(RingShard row) {
    Failing failing = byShard.get(row.shard());
    return failing != null && failing.epoch() == row.epoch()
        && ticker.nanos() - failing.sinceNanos() >= patienceNanos;
  }
}
