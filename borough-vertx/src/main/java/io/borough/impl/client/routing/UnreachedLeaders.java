package io.borough.impl.client.routing;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.topology.HostAndPort;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.info.RingInfo;
import io.borough.info.ShardInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Says that this node cannot reach a shard's leader, and where it has tried: in failures, in the log and in the
 * readiness. Calls do not go round a broken link, so the other replicas only name the leader.
 *
 * <p>Thread: any. Bound: one entry for each shard.
 */
public final class UnreachedLeaders {
  private static final EscapingLog LOG = new EscapingLog(UnreachedLeaders.class);
  /** 5 s: by then the replicas have replaced a leader that is dead. */
  private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(5);
  /** After a minute without a refusal, the next one is of another fault. */
  private static final long GAP_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_NAMED = 8;

  private final Membership membership;
  private final RoutingTable routes;
  private final Ticker ticker;
  private final Map<ShardId, Missed> missed = new ConcurrentHashMap<>();
  private final LogLimiter lines = new LogLimiter(MAX_NAMED, Duration.ofMinutes(10));

  /** A leadership or null, and the first and the last time in a row that a call has missed it. */
  private record Missed(LeaderHint leader, long firstNanos, long lastNanos) {}

  UnreachedLeaders(Membership membership, RoutingTable routes, Ticker ticker) {
    this.membership = membership;
    this.routes = routes;
    this.ticker = ticker;
  }

  /** Returns a replica's failure, with another message if the replica has refused a call for an unreached leader. */
  BoroughException explain(ShardId shard, BoroughException failure) {
    LeaderHint leader = failure.code() == ErrorCode.NOT_LEADER ? routes.leaderOf(shard) : null;
    if (leader == null || membership.byNodeId(leader.nodeId()) != null) {
      return failure;
    }
    String node = named(routes.ring(), leader.nodeId());
    if (hasLasted(shard, leader) && lines.allowsDistinct(node, ticker.nanos())) {
      LOG.warn("This node cannot reach node " + node + ", which leads shard " + shard + ". Calls from this node to the"
          + " shards of that leader fail. Check the network between the two, and the address that it announces. On the"
          + " event bus, Hazelcast's master removes a node that it cannot reach, so check the links to the master too");
    }
    return ErrorCode.NOT_LEADER.failure("this node cannot reach the leader of shard " + shard + ", node " + node
        + "; another replica has answered: " + failure.getMessage());
  }

  /** Returns the failure of a call to a shard of which no replica is live. */
  BoroughException noReplica(Ring ring, RingShard shard) {
    String nodes = shard.replicas().stream().map(each -> named(ring, each)).sorted().collect(Collectors.joining(", "));
    if (hasLasted(shard.shard(), null) && lines.allowsDistinct(nodes, ticker.nanos())) {
      LOG.warn("This node cannot reach any node with a replica of shard " + shard.shard() + ": " + nodes + ". If they"
          + " run, check the network to them, and on the event bus the link to Hazelcast's master");
    }
    return ErrorCode.NO_QUORUM.failure(
        "no node with a replica of shard " + shard.shard() + " is reachable from this node: " + nodes);
  }

  /** Notes that a call has missed a shard's leader, or with null all its replicas, and returns whether that lasts. */
  private boolean hasLasted(ShardId shard, LeaderHint leader) {
    long now = ticker.nanos();
    Missed since = missed.merge(shard, new Missed(leader, now, now), (before, first) ->
        Objects.equals(before.leader, leader) && now - before.lastNanos < GAP_NANOS
            ? new Missed(leader, before.firstNanos, now) : first);
    return now - since.firstNanos >= LASTING_NANOS;
  }

  /** Returns a clause on the shards to which a node's view of the ring gives no leader; null if there are none. */
  public static String describe(RingInfo known, RoutingTable routes) {
    List<Integer> shards = known.shards().stream().filter(shard -> shard.leader() == null).map(ShardInfo::shard)
        .toList();
    String leaders = shards.stream().map(shard -> routes.leaderOf(ShardId.of(shard))).filter(Objects::nonNull)
        .map(LeaderHint::nodeId).distinct().limit(MAX_NAMED).map(nodeId -> named(routes.ring(), nodeId))
        .collect(Collectors.joining(", "));
    return shards.isEmpty() ? null : "shards " + shards + " have no leader that this node can reach"
        + (leaders.isEmpty() ? "" : "; they were last led by " + leaders);
  }

  /** Returns a node's id, and the address at which it takes calls. */
  private static String named(Ring ring, NodeId nodeId) {
    RingNode row = ring == null ? null : ring.node(nodeId);
    if (row == null) {
      return nodeId.text();
    } else if (row.busPort() == 0) {
      return nodeId + " at " + (row.port() == 0 ? row.host() : row.address());
    }
    return nodeId + " at " + new HostAndPort(row.host(), row.busPort()) + " (the event bus"
        + (row.port() == 0 ? ")" : "; Hazelcast's port is " + row.port() + ")");
  }
}
