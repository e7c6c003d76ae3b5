package io.borough.junit5;

import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.Ack;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.TransferLeader;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.info.RingInfo;
import io.borough.verticles.raft.RaftControl.Led;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Finds and moves the leaders of a cluster's shards, by asking the reachable nodes themselves. Thread: the test's. */
final class Leaders {
  private final List<TestNode> nodes;
  private final Supplier<Ring> ring;
  private final BoundedWait waiter;

  /** A shard's leader, and what it knows of the shard. */
  record Leader(TestNode node, Led shard) {}

  Leaders(List<TestNode> nodes, Supplier<Ring> ring, BoundedWait waiter) {
    this.nodes = nodes;
    this.ring = ring;
    this.waiter = waiter;
  }

  Ring ring() {
    return ring.get();
  }

  /** Returns the leaders that serve now. */
  Map<ShardId, Leader> find() {
    Map<ShardId, Leader> leaders = new HashMap<>();
    for (TestNode node : nodes) {
      if (node.isReachable()) {
        for (Led led : waiter.result("asking " + node + " for its shards", node.controlled().raft().led())) {
          leaders.merge(led.shard(), new Leader(node, led),
              (one, other) -> one.shard().term() > other.shard().term() ? one : other);
        }
      }
    }
    return leaders;
  }

  /** Waits until a shard has a leader, and returns it. */
  Leader await(ShardId shard) {
    AtomicReference<Leader> found = new AtomicReference<>();
    waiter.until("a leader", () -> {
      found.set(find().get(shard));
      return found.get() == null ? List.of(leaderless(shard)) : List.of();
    });
    return found.get();
  }

  String leaderless(ShardId shard) {
    RingShard row = ring().shard(shard);
    return "shard " + shard + " has no leader; " + reachable(row).size() + " of its " + row.replicas().size()
        + " replicas are reachable";
  }

  /** Returns the reachable nodes that hold a shard, the preferred leader first. */
  List<TestNode> reachable(RingShard row) {
    return row.replicas().stream().flatMap(id -> nodes.stream().filter(node -> node.id().equals(id)))
        .filter(TestNode::isReachable).toList();
  }

  boolean hasMajority(RingShard row) {
    return 2 * reachable(row).size() > row.replicas().size();
  }

  /** Asks a leader to transfer its leadership. */
  Future<Ack> transfer(Leader leader, TestNode to) {
    Messenger messenger = leader.node().messenger();
    return messenger.request(messenger.busId(), new TransferLeader(leader.shard().shard(), to.id()),
        waiter.timeout().toMillis());
  }

  /**
   * Returns what keeps the shards that have a majority from being settled. Returns leaderships to their preferred
   * nodes, which the nodes themselves do at a slow pace.
   *
   * @param routes the client's, which are told the leaders: otherwise it may learn of one only by its first call
   */
  List<String> settle(RoutingTable routes) {
    Map<ShardId, Leader> leaders = find();
    List<String> obstacles = new ArrayList<>();
    List<Future<Ack>> transfers = new ArrayList<>();
    for (RingShard row : ring().shards().stream().filter(this::hasMajority).toList()) {
      Leader leader = leaders.get(row.shard());
      TestNode preferred = reachable(row).get(0);
      if (leader == null) {
        obstacles.add(leaderless(row.shard()));
      } else if (row.move() != null) {
        obstacles.add("a replica of shard " + row.shard() + " is being moved");
      } else if (leader.node() != preferred && preferred.id().equals(row.replicas().get(0))
          && !hasOlderActors(preferred, leader.node())) {
        obstacles.add(leader.node() + " leads shard " + row.shard() + " in place of " + preferred);
        transfers.add(transfer(leader, preferred));
      } else if (!leader.shard().knowsTime()) {
        obstacles.add("the leader of shard " + row.shard() + " does not know the clocks of its followers");
      } else {
        routes.setLeader(new LeaderHint(row.shard(), leader.node().id(), leader.shard().term()));
      }
    }
    waiter.result("the transfer of leaderships", Future.join(transfers).otherwiseEmpty()); // the next poll tries again
    if (ring().shards().stream().allMatch(this::hasMajority)) {
      obstacles.addAll(undeclaredSchedules());
    }
    return obstacles;
  }

  /** Returns whether a node would refuse what a leader has migrated. The leader then keeps its shards. */
  private boolean hasOlderActors(TestNode node, TestNode leader) {
    Map<String, Map<String, Integer>> versions = new HashMap<>();
    waiter.result("asking " + leader + " for the ring", leader.borough().ring().map(RingInfo::nodes)
        .otherwise(List.of())).forEach(each -> versions.put(each.nodeId(), each.versions()));
    Map<String, Integer> own = versions.getOrDefault(node.id().text(), Map.of());
    return versions.getOrDefault(leader.id().text(), Map.of()).entrySet().stream()
        .anyMatch(newest -> own.getOrDefault(newest.getKey(), 0) < newest.getValue());
  }

  /** Describes the schedules whose times a reachable node has yet to write. */
  List<String> undeclaredSchedules() {
    return nodes.stream().filter(TestNode::isReachable).flatMap(node -> node.controlled().undeclaredSchedules().stream()
        .map(name -> node + " has not set the times of the schedule " + name)).toList();
  }
}
