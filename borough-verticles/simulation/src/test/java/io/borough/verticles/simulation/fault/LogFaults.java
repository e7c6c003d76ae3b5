package io.borough.verticles.simulation.fault;

import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingShard;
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

  static Effect slowApply(Targets at) {
    return slow(at, at.cluster().logs()::slowApply);
  }

  static Effect slowSubmit(Targets at) {
    return slow(at, at.cluster().logs()::slowSubmit);
  }

  private static Effect slow(Targets at, BiConsumer<NodeId, Duration> setDelay) {
    SimulatedNode node = at.oneOf(at.cluster().running());
    Duration delay = at.time(10, 1_500);
    setDelay.accept(node.nodeId(), delay);
    return new Effect(node + " by " + delay.toMillis() + " ms", () -> setDelay.accept(node.nodeId(), Duration.ZERO));
  }

  static Effect refuse(Targets at) {
    int percent = at.oneOf(List.of(10, 50));
    at.cluster().logs().setRefusals(percent / 100.0);
    return new Effect(percent + "% of the entries", () -> at.cluster().logs().setRefusals(0));
  }
}
