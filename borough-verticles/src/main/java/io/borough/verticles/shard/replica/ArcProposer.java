package io.borough.verticles.shard.replica;

import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.command.LogEntry;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import java.util.HashSet;
import java.util.Set;

/**
 * Writes into a shard's log which partitions the shard holds, so that its replicas refuse all others by themselves.
 *
 * <p>The leader does it once it finds a store that does not know: of a new group, or one that a former version wrote.
 * That the log says it, and no replica reads it from its own copy of the ring, makes all replicas refuse the same
 * writes. Thread: the event loop.
 */
public final class ArcProposer {
  private final RoutingTable routes;
  private final FeatureLevel features;
  private final Set<Replica> proposing = new HashSet<>(); // groups with an arc in flight

  public ArcProposer(RoutingTable routes, FeatureLevel features) {
    this.routes = routes;
    this.features = features;
  }

  /** Proposes the arc of a group that this node leads, if the group's store does not have it. */
  public void poll(Replica replica) {
    Ring ring = routes.ring();
    int level = features.level();
    if (ring == null || level < FeatureLevel.ENTRY_KINDS || proposing.contains(replica) || replica.isRetiring()
        || !replica.role().ready() || replica.store().arc() != null) {
      return;
    }
    RingShard row = ring.shard(replica.shard());
    if (row != null && row.groupId().equals(replica.groupId())) {
      Arc arc = ring.arcOf(replica.shard());
      proposing.add(replica);
      replica.batcher().propose(timeMs -> LogEntry.setArc(level, timeMs, arc), () -> proposing.remove(replica));
    }
  }
}
