package io.borough.verticles.simulation.fault;

import io.borough.impl.command.erasure.OpenErasure;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.fault.Fault.Effect;
import io.vertx.core.Future;
import java.util.List;

/** Faults of processes and machines, and changes of the cluster's size. Clients never crash. */
final class NodeFaults {
  private NodeFaults() {}

  static Effect pause(Targets at) {
    SimulatedNode node = at.random().nextInt(5) == 0 ? at.oneOf(at.cluster().clients()) : at.dataNode();
    node.pause();
    return new Effect(node.name(), node::resume);
  }

  /** Hits only the first node: Borough survives one wrong clock, and voters remember one another's for some time. */
  static Effect skew(Targets at) {
    if (at.cluster().ring().shards().stream().anyMatch(row -> row.replicas().size() < 3)) {
      return null; // nothing outvotes the wrong clock
    }
    SimulatedNode node = at.cluster().node(0);
    long ms = at.time(100, 3_600_000).toMillis() * (at.random().nextBoolean() ? 1 : -1);
    node.skew(ms);
    return new Effect(node + " by " + ms + " ms", () -> node.skew(0));
  }

  static Effect crash(Targets at) {
    return crash(List.of(at.dataNode()));
  }

  private static Effect crash(List<SimulatedNode> nodes) {
    nodes.forEach(SimulatedNode::crash);
    return new Effect(nodes.toString(), () -> nodes.forEach(NodeFaults::revive));
  }

  /** Hits a node with bytes that an erasure must wait for. It stays down long, so that its replicas may be replaced. */
  static Effect crashErasing(Targets at) {
    List<SimulatedNode> erasing = at.cluster().running().stream().filter(node -> node.shards().replicas().all().stream()
        .flatMap(replica -> replica.store().erasures().stream()).anyMatch(OpenErasure::drops)).toList();
    return erasing.isEmpty() ? null : crash(List.of(at.oneOf(erasing)));
  }

  static Effect crashAll(Targets at) {
    return crash(at.cluster().nodes().stream().filter(SimulatedNode::isAlive).toList());
  }

  static Effect restart(Targets at) {
    return restart(at, List.of(at.upNode()));
  }

  private static Effect restart(Targets at, List<SimulatedNode> nodes) {
    Future<?> stopped = Future.join(nodes.stream().map(SimulatedNode::stop).toList());
    return new Effect(nodes.toString(),
        () -> stopped.onComplete(any -> at.cluster().world().after(0, () -> nodes.forEach(NodeFaults::revive))));
  }

  static Effect restartAll(Targets at) {
    return restart(at, at.cluster().running());
  }

  static Effect join(Targets at) {
    return at.cluster().nodes().size() >= FaultSchedule.MAX_NODES ? null : new Effect(at.cluster().join().name(), null);
  }

  static Effect leave(Targets at) {
    List<SimulatedNode> staying = at.cluster().running().stream().filter(node -> !at.leaving().contains(node)).toList();
    if (staying.size() <= FaultSchedule.MIN_NODES) {
      return null;
    }
    SimulatedNode node = at.oneOf(staying);
    at.leaving().add(node);
    node.leave();
    return new Effect(node.name(), null);
  }

  private static void revive(SimulatedNode node) {
    if (!node.isAlive() && !node.hasLeft()) {
      node.start();
    }
  }
}
