package io.borough.verticles.node;

import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.verticles.raft.peer.PeerAddressRegistry;

/**
 * Keeps the Raft addresses of the peers up to date. A live node's address is the one that it announces; the address of
 * a node that is not live is the one in the ring, whose host may be a name that has another IP address later.
 *
 * <p>A node does not set its own address: the nodes of one JVM share the table, and this one may be a clone.
 *
 * <p>Thread: any.
 */
final class PeerAddressUpdater {
  private final NodeId self;
  private final Membership membership;

  private PeerAddressUpdater(NodeId self, Membership membership) {
    this.self = self;
    this.membership = membership;
  }

  /** Begins to follow the ring and the membership. Changes of the membership arrive on the current context. */
  static void begin(NodeId self, Membership membership, RoutingTable routes) {
    PeerAddressUpdater updater = new PeerAddressUpdater(self, membership);
    routes.onRing(updater::update);
    membership.onChange(changed -> updater.updateAll());
    updater.updateAll();
  }

  private void updateAll() {
    for (NodeAnnouncement announcement : membership.all()) {
      if (announcement.data() && membership.isOurs(announcement) && !announcement.node().nodeId().equals(self)) {
        RingNode node = announcement.node();
        PeerAddressRegistry.put(node.peerId(), node.host(), announcement.ip(), node.raftPort());
      }
    }
  }

  private void update(Ring ring) {
    for (RingNode node : ring.nodes()) {
      if (membership.byNodeId(node.nodeId()) == null && !node.nodeId().equals(self)) {
        PeerAddressRegistry.put(node.peerId(), node.host(), node.raftPort());
      }
    }
  }
}
