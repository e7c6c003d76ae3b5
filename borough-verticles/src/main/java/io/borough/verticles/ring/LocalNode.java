package io.borough.verticles.ring;

import io.borough.impl.async.Ticker;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.membership.LiveNodes;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.options.BoroughOptions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * This node: its options, its folder, what it knows of the ring, and which other nodes are live.
 *
 * @param own the row that this node wants in the ring, UP
 * @param base the addresses that this node's name and those in the option {@code base} stand for
 */
record LocalNode(BoroughOptions options, RingNode own, DataFolder folder, Messenger messenger, LiveNodes liveNodes,
    RoutingTable routes, BaseNames base) {
  NodeId nodeId() {
    return own.nodeId();
  }

  BusId busId() {
    return messenger.busId();
  }

  /** Returns what the data folder says about this node. */
  NodeRecord record() {
    return folder.node();
  }

  Ticker ticker() {
    return messenger.ticker();
  }

  /** Returns the id of the cluster that this node's folder belongs to, or an empty text. */
  String clusterId() {
    return folder.node().clusterId();
  }

  /** Returns the newest ring that this node knows, or null. */
  Ring ring() {
    return routes.ring();
  }

  /** Returns this node's row of the ring, or null. */
  RingNode row() {
    Ring ring = routes.ring();
    return ring == null ? null : ring.node(nodeId());
  }

  /** Returns what this node announces about itself, with the cluster that its folder belongs to. */
  NodeAnnouncement announcement() {
    return new NodeAnnouncement(busId(), true, own, clusterId(), base.addresses(), true).withIp(base.ip());
  }

  /** Returns whether this node leads the system shard, as far as this node knows. */
  boolean coordinates() {
    LeaderHint leader = routes.leaderOf(ShardId.SYSTEM);
    return leader != null && leader.nodeId().equals(nodeId());
  }

  /** Returns the bus id of the node of a cluster that leads the system shard, or null. */
  BusId coordinator(String clusterId) {
    LeaderHint leader = routes.leaderOf(ShardId.SYSTEM);
    if (leader == null) {
      return null;
    }
    if (leader.nodeId().equals(nodeId())) {
      return busId();
    }
    NodeAnnouncement peer = liveNodes.byNodeId(leader.nodeId());
    return peer != null && peer.clusterId().equals(clusterId) ? peer.busId() : null;
  }

  /** Returns the bus id of a node that knows a cluster's ring: its coordinator, else any live member, else null. */
  BusId ringSource(String clusterId) {
    BusId coordinator = coordinator(clusterId);
    List<NodeAnnouncement> members = members(clusterId);
    if (coordinator != null || members.isEmpty()) {
      return coordinator;
    }
    return members.get(ticker().environment().random().nextInt(members.size())).busId();
  }

  /** Returns the other live data nodes of a cluster; of no cluster when the id is empty. */
  List<NodeAnnouncement> members(String clusterId) {
    return liveNodes.all().stream()
        .filter(peer -> peer.data() && peer.clusterId().equals(clusterId) && !peer.busId().equals(busId()))
        .toList();
  }

  /** Returns what the live data nodes of this node's cluster have announced, this node among them. */
  List<NodeAnnouncement> announcements() {
    return liveNodes.all().stream().filter(peer -> peer.data() && peer.clusterId().equals(clusterId())).toList();
  }

  /** Returns the feature levels that the live data nodes of this node's cluster read, its own among them. */
  Map<NodeId, Integer> featureLevels() {
    Map<NodeId, Integer> levels = new HashMap<>();
    members(clusterId()).forEach(peer -> levels.put(peer.node().nodeId(), peer.node().featureLevel()));
    levels.put(nodeId(), own.featureLevel());
    return levels;
  }

  /** Returns the ids of the live data nodes of this node's cluster, its own among them. */
  Set<NodeId> live() {
    Set<NodeId> live = new HashSet<>();
    members(clusterId()).forEach(peer -> live.add(peer.node().nodeId()));
    live.add(nodeId());
    return live;
  }
}
