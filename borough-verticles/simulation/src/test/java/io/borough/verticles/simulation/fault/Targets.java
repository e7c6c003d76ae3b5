package io.borough.verticles.simulation.fault;

import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Chooses what a fault hits. At least one data node is up. */
record Targets(SimulatedCluster cluster, RandomGenerator random, List<SimulatedNode> leaving) {
  <T> T oneOf(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  /** Returns a shard. Mostly it is one that is being split or moved, if there is any. */
  RingShard shard() {
    Ring ring = cluster.ring();
    List<RingShard> changing = ring.shards().stream().filter(row -> row.move() != null
        || ring.split().isOpen() && ring.split().parent().equals(row.shard())).toList();
    return oneOf(changing.isEmpty() || random.nextInt(3) == 0 ? ring.shards() : changing);
  }

  /** Returns a data node that is up, and often a leader. */
  SimulatedNode upNode() {
    SimulatedNode node = dataNode();
    return node.isUp() ? node : oneOf(cluster.running());
  }

  /** Returns the one node of the run whose replicas fail. */
  SimulatedNode frailNode() {
    return cluster.machines().get(0);
  }

  /** Returns a data node that has a process, which may be starting or stopping. Half of the time it is a leader. */
  SimulatedNode dataNode() {
    SimulatedNode leader = random.nextBoolean() ? cluster.leaderOf(shard().shard()) : null;
    return leader != null ? leader : oneOf(cluster.nodes().stream().filter(SimulatedNode::isAlive).toList());
  }

  /** Returns the data nodes and the clients, except one. */
  List<SimulatedNode> others(SimulatedNode one) {
    return Stream.concat(cluster.nodes().stream(), cluster.clients().stream()).filter(each -> each != one).toList();
  }

  /** Returns a time between two bounds. Each order of magnitude is equally likely. */
  Duration time(long minMs, long maxMs) {
    return Duration.ofMillis((long) (minMs * StrictMath.pow((double) maxMs / minMs, random.nextDouble())));
  }
}
