package io.borough.verticles.planner;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.topology.Activity;
import io.borough.impl.topology.Job;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.info.NodeState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a shard is split because a node would otherwise lead nothing, and what such a split waits for.
 *
 * <p>A split is wanted while the nodes that are UP outnumber both the data shards and the replicas that a shard should
 * have. It is due when that many nodes have been UP for {@code splitAfterMs}. So nodes that came together get their
 * shards after one wait, and a node that replaces another one gets none.
 *
 * <p>A shard that cannot be split lets the others go first, as far as they would be split anyway.
 *
 * <p>Remembers only what it was shown, with the times that it was given. Not thread-safe. Bound: the ring's nodes and
 * shards.
 */
public final class SplitPlan {
  /** 10 s for all shards, doubled for a shard by each further failure: every attempt ends the shard's actors. */
  private static final long FIRST_PAUSE_MS = 10_000;
  private static final long LONGEST_PAUSE_MS = TimeUnit.HOURS.toMillis(1);
  private static final long WARNING_MS = TimeUnit.MINUTES.toMillis(15);

  /** What a split waits for; the first that applies counts. Clients get the names. */
  public enum Wait {
    /** The split is open, and waits for nothing but its end. */
    END,
    MAX_SHARDS, TIME, PAUSE, NODE, MOVE, BACKUP,
    /** The split may begin. */
    NOTHING
  }

  /**
   * The split that is open, or else the next one that is wanted.
   *
   * @param message a sentence for an operator
   */
  public record Step(ShardId shard, Wait waitsFor, String message) {}

  /** A shard's splits that were abandoned in a row, with the time and the cause of the last. */
  private record Abandoned(int count, long nanos, String failure) {
    long pauseMs() {
      return Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS << Math.min(count - 1, 20));
    }
  }

  private final int maxShards;
  private final long splitAfterMs;
  private final List<Long> upSince = new ArrayList<>(); // at index i: since when more than i nodes are UP
  private RingSplit last; // null before the first ring
  private final Map<ShardId, Abandoned> abandoned = new HashMap<>();

  /**
   * Creates a plan that has seen no ring.
   *
   * @param maxShards no split is begun from this number of data shards on
   */
  public SplitPlan(int maxShards, long splitAfterMs) {
    this.maxShards = maxShards;
    this.splitAfterMs = splitAfterMs;
  }

  /**
   * Notes the present ring. To be called before the other methods get that ring.
   *
   * @return whether a split has ended since the last call
   */
  public boolean observe(Ring ring, long nowNanos) {
    int up = upCount(ring);
    upSince.subList(Math.min(up, upSince.size()), upSince.size()).clear();
    while (upSince.size() < up) {
      upSince.add(nowNanos);
    }
    boolean ended = last != null && !last.equals(ring.split()) && !ring.split().isOpen();
    last = ring.split();
    if (ended) {
      abandoned.compute(last.parent(), (shard, before) -> !isAbandoned(last) ? null
          : new Abandoned(before == null ? 1 : before.count() + 1, nowNanos, last.failure()));
    }
    return ended;
  }

  /**
   * Returns the split that is open or wanted, or nothing.
   *
   * @param live ids of the nodes that are reachable now
   */
  public Optional<Step> next(Ring ring, Set<NodeId> live, long nowNanos) {
    RingSplit split = ring.split();
    if (split.isOpen()) {
      return Optional.of(new Step(split.parent(), Wait.END,
          "Shard " + split.parent() + " is being split, and its upper half becomes shard " + split.child() + "."));
    }
    return isWanted(ring) ? Optional.of(wanted(ring, live, nowNanos)) : Optional.empty();
  }

  /** Returns whether the last split was abandoned, and either that was lately or another one is to follow. */
  public boolean warnsOfAbandoned(Ring ring, long nowNanos) {
    return isAbandoned(ring.split()) && (isWanted(ring) && shardCount(ring) < maxShards
        || msSinceAbandoned(nowNanos) < WARNING_MS);
  }

  private Step wanted(Ring ring, Set<NodeId> live, long nowNanos) {
    ShardId shard = choose(ring, live, nowNanos);
    String waits = "The split of shard " + shard + " for " + upCount(ring) + " nodes waits ";
    long dueInMs = splitAfterMs - msSince(upSince.get(nodesWithoutSplit(ring)), nowNanos);
    long pauseLeftMs = Math.max(pauseLeftMs(shard, nowNanos), FIRST_PAUSE_MS - msSinceAbandoned(nowNanos));
    Optional<NodeId> absent = ring.nodes().stream().filter(node -> isMissed(ring, shard, node, live))
        .map(RingNode::nodeId).findFirst();
    Activity obstacle = Job.SPLIT.obstacle(Activity.in(ring));
    if (shardCount(ring) >= maxShards) {
      return new Step(shard, Wait.MAX_SHARDS, maxShards == 0 ? "Automatic splits are off: placement.maxShards is 0."
          : waits + "for a higher placement.maxShards than " + maxShards + ".");
    } else if (dueInMs > 0) {
      return new Step(shard, Wait.TIME,
          waits + seconds(dueInMs) + " more, in case a node is only being replaced (placement.splitAfterMs).");
    } else if (pauseLeftMs > 0) {
      return new Step(shard, Wait.PAUSE,
          waits + seconds(pauseLeftMs) + " more, because the last split was abandoned: "
              + abandoned.getOrDefault(shard, abandoned.get(last.parent())).failure());
    } else if (absent.isPresent()) {
      return new Step(shard, Wait.NODE, waits + "until node " + absent.get()
          + (ring.hasTombstone(shard, absent.get()) ? " is UP or removed." : " is UP or holds no replica."));
    } else if (obstacle == Activity.MOVE) {
      return new Step(shard, Wait.MOVE, waits + "for the moves of replicas.");
    } else if (obstacle != null) { // next() has dealt with an open split
      return new Step(shard, Wait.BACKUP, waits + "for the end of a backup.");
    }
    assert shardCount(ring) < Math.min(maxShards, upCount(ring)) && upSince.size() == upCount(ring)
        && msSince(upSince.get(shardCount(ring)), nowNanos) >= splitAfterMs && Activity.in(ring).isEmpty()
        || broken("the split of shard " + shard + " is not due in " + ring);
    return new Step(shard, Wait.NOTHING, "Shard " + shard + " is split next, since " + upCount(ring)
        + " nodes outnumber the data shards.");
  }

  /**
   * A dead node whose replicas were rebuilt elsewhere is waited for only if it has files of this shard: it would keep
   * the purge after the split open, and with it every erasure.
   */
  private static boolean isMissed(Ring ring, ShardId shard, RingNode node, Set<NodeId> live) {
    return node.state() == NodeState.UP ? !live.contains(node.nodeId())
        : ring.hasTombstone(shard, node.nodeId())
            || ring.shards().stream().anyMatch(row -> row.concerns(node.nodeId()));
  }

  /** Prefers a shard that waits for no node, then the shortest pause, then the fewest failures, then the widest arc. */
  private ShardId choose(Ring ring, Set<NodeId> live, long nowNanos) {
    int dueNodes = (int) upSince.stream().filter(since -> msSince(since, nowNanos) >= splitAfterMs).count();
    return new ArcSizes(ring).candidates(Math.max(1, Math.min(dueNodes, maxShards) - shardCount(ring))).stream()
        .min(Comparator
            .comparing((ShardId shard) -> ring.nodes().stream().anyMatch(node -> isMissed(ring, shard, node, live)))
            .thenComparingLong(shard -> pauseLeftMs(shard, nowNanos))
            .thenComparingInt(shard -> abandoned.containsKey(shard) ? abandoned.get(shard).count() : 0))
        .orElseThrow();
  }

  private long pauseLeftMs(ShardId shard, long nowNanos) {
    Abandoned own = abandoned.get(shard);
    return own == null ? 0 : Math.max(0, own.pauseMs() - msSince(own.nanos(), nowNanos));
  }

  /** Returns the time since the last split was abandoned; the longest time if this plan has not seen that. */
  private long msSinceAbandoned(long nowNanos) {
    Abandoned seen = isAbandoned(last) ? abandoned.get(last.parent()) : null;
    return seen == null ? Long.MAX_VALUE : msSince(seen.nanos(), nowNanos);
  }

  private static boolean isWanted(Ring ring) {
    return upCount(ring) > nodesWithoutSplit(ring);
  }

  /** Returns the most nodes for which nothing is split. */
  private static int nodesWithoutSplit(Ring ring) {
    return Math.max(shardCount(ring), ring.redundancy() + 1);
  }

  private static int shardCount(Ring ring) {
    return ring.shards().size() - 1;
  }

  private static int upCount(Ring ring) {
    return (int) ring.nodes().stream().filter(node -> node.state() == NodeState.UP).count();
  }

  private static boolean isAbandoned(RingSplit split) {
    return split.state() == RingSplit.State.ABANDONED && !split.equals(RingSplit.NONE);
  }

  private static long msSince(long thenNanos, long nowNanos) {
    return TimeUnit.NANOSECONDS.toMillis(nowNanos - thenNanos);
  }

  private static String seconds(long ms) {
    return (ms + 999) / 1_000 + " s";
  }
}
