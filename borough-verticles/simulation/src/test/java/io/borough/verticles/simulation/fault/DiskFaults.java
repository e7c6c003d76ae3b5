package io.borough.verticles.simulation.fault;

import io.borough.impl.topology.RingShard;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.fault.Fault.Effect;
import io.borough.verticles.simulation.log.SimulatedLogs;
import java.util.List;

/** Faults of disks. Replicas fail on only one node of a run, because a damaged one needs all the others. */
final class DiskFaults {
  private DiskFaults() {}

  /** Fills one disk or all: below the minimum, so far that removals fail too, or to the last byte. */
  static Effect fill(Targets at) {
    SimulatedLogs logs = at.cluster().logs();
    List<SimulatedNode> nodes = at.random().nextInt(3) == 0 ? at.cluster().running() : List.of(at.upNode());
    long bytes = at.oneOf(List.of(FaultSchedule.MIN_FREE_BYTES - 1, 1L << 20, 0L));
    nodes.forEach(node -> {
      logs.setFreeBytes(node.nodeId(), bytes);
      logs.disks().setRefusing(node.nodeId(), bytes == 0 && node == at.frailNode());
    });
    return new Effect(nodes + " with " + bytes + " bytes free", () -> nodes.forEach(node -> {
      logs.setFreeBytes(node.nodeId(), Long.MAX_VALUE);
      logs.disks().setRefusing(node.nodeId(), false);
    }));
  }

  static Effect hang(Targets at) {
    SimulatedNode node = at.upNode();
    at.cluster().logs().disks().setHanging(node.nodeId(), true);
    return new Effect(node.name(), () -> at.cluster().logs().disks().setHanging(node.nodeId(), false));
  }

  static Effect failReplica(Targets at) {
    return fail(at, false);
  }

  static Effect damageReplica(Targets at) {
    return fail(at, true);
  }

  private static Effect fail(Targets at, boolean isDamaged) {
    SimulatedNode node = at.frailNode();
    RingShard row = at.shard();
    Replica replica = node.isUp() ? node.shards().replicas().of(row.groupId()) : null;
    if (replica == null || replica.isClosed() || isDamaged && row.replicas().size() < 3) {
      return null;
    }
    at.cluster().logs().disks().failReplica(replica, isDamaged);
    return new Effect("shard " + row.shard() + " on " + node, null);
  }
}
