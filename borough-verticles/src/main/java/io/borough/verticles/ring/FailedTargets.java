package io.borough.verticles.ring;

import io.borough.impl.async.Backoff;
import io.borough.impl.message.RingMessages.MoveCompleted;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.verticles.planner.FailedTarget;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Remembers which nodes could not take a replica of a shard, as shards' leaders have reported to this coordinator. Such
 * a node is left alone for ten seconds, and twice as long after each further failure, up to ten minutes: it may have
 * been slow only once, and be the only node that can take the replica. Another coordinator does not know, and may try
 * such a node once more. Thread: the ring verticle's event loop.
 */
final class FailedTargets {
  private static final Backoff BACKOFF = new Backoff(10_000, 600_000);
  private static final int MAX_TARGETS = 10_000;

  private final Map<FailedTarget, Pause> pauses = new HashMap<>();

  /** The time in which a node gets no replica of a shard. */
  private record Pause(int retries, long untilNanos) {
    boolean isOver(long nowNanos) {
      return nowNanos - untilNanos >= 0;
    }
  }

  /** Notes a report that abandons a move, if it is of the move in this ring. */
  void note(Ring ring, MoveCompleted report, long nowNanos) {
    RingShard row = ring == null ? null : ring.shard(report.shard());
    if (report.targetFailed() && row != null && row.epoch() == report.epoch() && row.move() != null
        && row.move().add() != null && pauses.size() < MAX_TARGETS) {
      FailedTarget target = new FailedTarget(row.shard(), row.move().add());
      Pause last = pauses.get(target);
      if (last == null || last.isOver(nowNanos)) { // otherwise the report was sent again
        int retries = last == null ? 0 : last.retries() + 1;
        pauses.put(target, new Pause(retries, nowNanos + BACKOFF.delayNanos(retries)));
      }
    }
  }

  /** Returns the nodes that are not to be given a replica of a shard now. */
  Set<FailedTarget> at(long nowNanos) {
    pauses.values().removeIf(pause -> pause.isOver(nowNanos - BACKOFF.maxNanos()));
    return pauses.keySet().stream().filter(target -> !pauses.get(target).isOver(nowNanos))
        .collect(Collectors.toUnmodifiableSet());
  }
}
