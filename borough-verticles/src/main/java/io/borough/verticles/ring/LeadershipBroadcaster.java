package io.borough.verticles.ring;

import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.impl.transport.Messenger;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.HashSet;
import java.util.Set;

/**
 * Sends the {@link LeaderHint}s of the shards that this node leads. All nodes of the cluster receive one when this node
 * begins to lead a shard; a node that joins receives all of them. They are repeated every few seconds, because a hint
 * can be lost, and a node without a replica of the shard is not ready until it has one.
 *
 * <p>Thread: new hints are sent on the thread that changed the {@link RoutingTable}, everything else on the event loop.
 */
public final class LeadershipBroadcaster extends VerticleBase {
  private static final long REPEAT_MS = 5_000;

  private final NodeId nodeId;
  private final Messenger messenger;
  private final Membership membership;
  private final RoutingTable routes;
  private final long repeatMs;
  private final Set<BusId> informed = new HashSet<>(); // bus ids of live nodes

  /** Creates the broadcaster of the node with this id. */
  public LeadershipBroadcaster(NodeId nodeId, Messenger messenger, Membership membership, RoutingTable routes) {
    this(nodeId, messenger, membership, routes, REPEAT_MS);
  }

  LeadershipBroadcaster(NodeId nodeId, Messenger messenger, Membership membership, RoutingTable routes, long repeatMs) {
    this.nodeId = nodeId;
    this.messenger = messenger;
    this.membership = membership;
    this.routes = routes;
    this.repeatMs = repeatMs;
  }

  @Override
  public Future<?> start() {
    routes.onLeader(this::broadcast);
    membership.onChange(changed -> informNewNodes());
    informNewNodes();
    vertx.setPeriodic(repeatMs, tick -> repeat());
    return Future.succeededFuture();
  }

  private void broadcast(LeaderHint hint) {
    if (hint.nodeId().equals(nodeId)) {
      membership.all().stream().filter(this::isOther).forEach(node -> messenger.send(node.busId(), hint));
    }
  }

  private void informNewNodes() {
    Set<BusId> present = new HashSet<>();
    for (NodeAnnouncement node : membership.all()) {
      if (!isOther(node)) {
        continue; // a node without a cluster receives the hints when it has joined this one
      }
      present.add(node.busId());
      if (informed.add(node.busId())) {
        routes.ledBy(nodeId).forEach(hint -> messenger.send(node.busId(), hint));
      }
    }
    informed.retainAll(present);
  }

  private void repeat() {
    informed.clear();
    informNewNodes();
  }

  private boolean isOther(NodeAnnouncement node) {
    return membership.isOurs(node) && !node.busId().equals(messenger.busId());
  }
}
