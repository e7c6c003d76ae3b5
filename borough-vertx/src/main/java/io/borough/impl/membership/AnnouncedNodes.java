package io.borough.impl.membership;

import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.NodeId;
import io.borough.impl.transport.socket.ClientQuota;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The nodes that have sent a {@code NodeAnnouncement}, at one moment. Immutable and of bounded size. */
final class AnnouncedNodes {
  static final int MAX_NODES = 4_096;
  static final AnnouncedNodes EMPTY = new AnnouncedNodes(Map.of());

  private final Map<BusId, NodeAnnouncement> byBusId;
  private final Map<NodeId, NodeAnnouncement> byNodeId = new HashMap<>(); // without clients, which choose their ids
  private final Set<String> turns = new HashSet<>(); // patterns
  private final Set<String> handlers = new HashSet<>(); // patterns
  private final Set<String> patterns = new HashSet<>(); // of both

  private AnnouncedNodes(Map<BusId, NodeAnnouncement> byBusId) {
    this.byBusId = Collections.unmodifiableMap(byBusId);
    for (NodeAnnouncement announcement : byBusId.values()) {
      if (announcement.data()) {
        byNodeId.put(announcement.node().nodeId(), announcement);
        turns.addAll(announcement.turns());
        handlers.addAll(announcement.handlers());
      }
    }
    patterns.addAll(turns);
    patterns.addAll(handlers);
  }

  /**
   * Returns the nodes with this announcement, without an earlier incarnation of its node. The same object when the
   * announcement is not newer than the known one.
   */
  AnnouncedNodes with(NodeAnnouncement announcement) {
    NodeAnnouncement before = byBusId.get(announcement.busId());
    boolean known = before != null && before.serial() >= announcement.serial();
    if (known || before == null && !hasPlace(announcement)) {
      return this;
    }
    Map<BusId, NodeAnnouncement> next = new HashMap<>(byBusId);
    NodeAnnouncement earlier = byNodeId.get(announcement.node().nodeId());
    if (earlier != null && announcement.data()) {
      next.remove(earlier.busId());
    }
    next.put(announcement.busId(), announcement);
    return new AnnouncedNodes(next);
  }

  private boolean hasPlace(NodeAnnouncement announcement) {
    if (announcement.data()) {
      return byBusId.size() < MAX_NODES;
    }
    String process = announcement.busId().instance();
    return byBusId.size() < ClientQuota.MAX_PEERS_WITH_CLIENTS
        && all().stream().filter(other -> !other.data() && other.busId().instance().equals(process)).count()
            < ClientQuota.MAX_CLIENTS_OF_PROCESS;
  }

  /** Returns the nodes without those whose bus ids match. The same object when there are none. */
  AnnouncedNodes without(Predicate<BusId> busId) {
    Map<BusId, NodeAnnouncement> next = new HashMap<>(byBusId);
    return next.keySet().removeIf(busId) ? new AnnouncedNodes(next) : this;
  }

  NodeAnnouncement byBusId(BusId busId) {
    return byBusId.get(busId);
  }

  /** Returns the announcement of the data node with a node id, or null. */
  NodeAnnouncement byNodeId(NodeId nodeId) {
    return byNodeId.get(nodeId);
  }

  /** Returns the longest pattern of a partition if some node has turns for that pattern, or null. */
  String turnsOf(String partition) {
    return turns.isEmpty() ? null : NamePattern.winner(turns, handlers, partition);
  }

  /** Returns the longest pattern of a partition for which some node has turns or handlers, or null. */
  String patternOf(String partition) {
    return patterns.isEmpty() ? null : NamePattern.longest(patterns, partition);
  }

  List<String> patterns() {
    return patterns.stream().sorted().toList();
  }

  Collection<NodeAnnouncement> all() {
    return byBusId.values();
  }
}
