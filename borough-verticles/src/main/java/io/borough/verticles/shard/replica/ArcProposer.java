package io.borough.verticles.shard.replica;

import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingShard;
import io.borough.verticles.chore.Chores;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import org.slf4j.Logger;

/**
 * Writes into a shard's log which partitions the shard holds, so that its replicas refuse all others by themselves.
 *
 * <p>The leader proposes the arc when its store has none: in a new group, or in one that an earlier version wrote. The
 * replicas' copies of the ring may differ, so only an arc from the log makes them all refuse the same writes.
 *
 * <p>Thread: the event loop. Bound: one entry in flight for each group.
 */
public final class ArcProposer {
  private static final Logger LOG = EscapingLogger.of(ArcProposer.class);

  private final RoutingTable routes;
  private final FeatureLevel features;
  private final Chores<Replica> proposing = new Chores<>();

  public ArcProposer(RoutingTable routes, FeatureLevel features) {
    this.routes = routes;
    this.features = features;
  }

  /** Proposes the arc of a group that this node leads, if the group's store does not have it. */
  public void poll(Replica replica) {
    Ring ring = routes.ring();
    int level = features.level();
    if (ring == null || replica.isRetiring() || !replica.role().ready() || replica.store().arc() != null) {
      return;
    }
    RingShard row = ring.shard(replica.shard());
    if (row != null && row.groupId().equals(replica.groupId())) {
      Arc arc = ring.arcOf(replica.shard());
      proposing.run(replica, () -> Future.<Void>future(ended ->
              replica.propose(timeMs -> LogEntry.setArc(level, timeMs, arc), ended::complete)))
          .onFailure(cause -> LOG.error("Shard {} cannot propose its arc", replica.shard(), cause));
    }
  }
}
