package io.borough.verticles.simulation.fault;

import io.borough.impl.message.RaftMessages.TransferLeader;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingShard;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.fault.Fault.Effect;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;

/** Faults of the shards' logs. */
final class LogFaults {
  private LogFaults() {}

  /** Placement soon gives the leadership back, so that work of a node's earlier term meets its later one. */
  static Effect elect(Targets at) {
    return elect(at, at.shard());
  }

  static Effect elect(Targets at, RingShard row) {
    List<SimulatedNode> followers = at.cluster().running().stream()
        .filter(node -> row.replicas().contains(node.nodeId()) && node != at.cluster().leaderOf(row.shard())).toList();
    if (followers.isEmpty()) {
      return null;
    }
    SimulatedNode next = at.oneOf(followers);
    at.cluster().elect(row.shard(), next);
    return new Effect(next + " stands for shard " + row.shard(), null);
  }

  /** Asks a leader to hand over, as placement does. */
  static Effect transfer(Targets at) {
    RingShard row = at.shard();
    SimulatedNode leader = at.cluster().leaderOf(row.shard());
    SimulatedNode next = at.cluster().node(at.oneOf(row.replicas()));
    if (leader == null || leader == next || !leader.isUp()) {
      return null;
    }
    FrameMessenger messenger = leader.messenger();
    leader.call(node -> messenger.request(messenger.busId(), new TransferLeader(row.shard(), next.nodeId()), 15_000));
    return new Effect("shard " + row.shard() + " from " + leader + " to " + next, null);
  }

  static Effect slowApply(Targets at) {
    return slow(at, at.cluster().logs()::slowApply);
  }

  static Effect slowSubmit(Targets at) {
    return slow(at, at.cluster().logs()::slowSubmit);
  }

  private static Effect slow(Targets at, BiConsumer<NodeId, Duration> setDelay) {
    SimulatedNode node = at.upNode();
    Duration delay = at.random().nextInt(8) == 0 ? at.time(2_000, 4_000) : at.time(10, 1_500);
    setDelay.accept(node.nodeId(), delay);
    return new Effect(node + " by " + delay.toMillis() + " ms", () -> setDelay.accept(node.nodeId(), Duration.ZERO));
  }

  static Effect refuse(Targets at) {
    int percent = at.oneOf(List.of(10, 50));
    at.cluster().logs().setRefusals(percent / 100.0);
    return new Effect(percent + "% of the entries", () -> at.cluster().logs().setRefusals(0));
  }
}
