package io.borough.verticles.ring;

import io.borough.error.ErrorCode;
import io.borough.impl.message.SplitMessages.EndSplit;
import io.borough.impl.topology.Activity;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.Job;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingMoments;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** The changes of the ring that begin and end a split: pure functions, as those of {@link RingTransitions} are. */
final class SplitTransitions {
  private static final int MAX_SHARDS = 1_024; // as many as a cluster may be founded with
  private static final int MAX_FAILURE_CHARS = 500; // every node gets them with each ring

  private SplitTransitions() {}

  /**
   * Opens the split of a shard at the middle of its arc.
   *
   * @param groupId of the child; nothing changes when the ring knows it already
   * @param live ids of the nodes that are reachable now
   * @param maxShards the option {@code placement.maxShards}
   * @throws io.borough.error.BoroughException {@code NOT_FOUND}; {@code INVALID_ARGUMENT} for the system shard and
   *     beyond the bound; {@code UNAVAILABLE} when the split must wait
   */
  static Ring begun(Ring ring, ShardId shard, UUID groupId, Set<NodeId> live, int maxShards) {
    if (ring.split().groupId().equals(groupId)
        || ring.shards().stream().anyMatch(row -> row.groupId().equals(groupId))) {
      return ring;
    }
    RingShard parent = ring.shard(shard);
    int count = ring.shards().size() - 1; // without the system shard
    if (parent == null) {
      throw ErrorCode.NOT_FOUND.failure("the cluster has no shard " + shard + "; its data shards are 1 to " + count);
    } else if (shard.isSystem()) {
      throw ErrorCode.INVALID_ARGUMENT.failure("shard 0 is the system shard, which holds only the ring");
    } else if (count >= (maxShards == 0 ? MAX_SHARDS : maxShards)) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the cluster has " + count + " data shards, and "
          + (maxShards == 0 ? "no cluster has more" : "placement.maxShards is " + maxShards));
    }
    Arc arc = ring.arcOf(shard);
    if (arc.first() == arc.last()) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the arc of shard " + shard + " is a single point");
    }
    String obstacle = obstacle(ring, parent, live);
    if (obstacle != null) {
      throw ErrorCode.UNAVAILABLE.failure("shard " + shard + " cannot be split while " + obstacle);
    }
    int child = ring.shards().stream().mapToInt(row -> row.shard().number()).max().orElseThrow() + 1;
    long point = arc.first() + (arc.last() - arc.first() >>> 1) + 1;
    return ring.withSplit(
        new RingSplit(ring.epoch() + 1, shard, point, ShardId.of(child), groupId, RingSplit.State.OPEN, ""));
  }

  /** Returns what a shard's split must wait for, as a clause; null when it may begin. */
  private static String obstacle(Ring ring, RingShard parent, Set<NodeId> live) {
    Activity activity = Job.SPLIT.obstacle(Activity.in(ring, List.of(parent)));
    if (activity != null) {
      return activity.clause(ring);
    }
    return parent.replicas().stream().filter(nodeId -> !ring.isUp(nodeId) || !live.contains(nodeId)).findFirst()
        .map(nodeId -> "its node " + nodeId + " is not up or not reachable").orElse(null);
  }

  /** Commits an open split if every replica of its parent has a seed, and abandons it otherwise. */
  static Ring ended(Ring ring, EndSplit end) {
    RingSplit split = ring.split();
    if (!split.isOpen(end.number())) {
      return ring;
    }
    RingShard parent = ring.shard(split.parent());
    String failure = end.failure();
    boolean isSeeded = parent.move() == null && Set.copyOf(parent.replicas()).equals(Set.copyOf(end.seeds()));
    if (failure.isEmpty() && !isSeeded) {
      failure = "the replicas of shard " + split.parent() + " have changed";
    }
    int length = Math.min(MAX_FAILURE_CHARS, failure.codePointCount(0, failure.length()));
    Ring next = ring.withSplit(split.ended(failure.substring(0, failure.offsetByCodePoints(0, length))));
    return failure.isEmpty() && end.index() > 0 ? RingMoments.addChild(next, end.index()) : next;
  }
}
