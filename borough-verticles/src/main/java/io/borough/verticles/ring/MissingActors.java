package io.borough.verticles.ring;

import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.NodeId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Notes since when a node is without actors or handlers that another live node has, by the patterns that nodes
 * announce, or has a lower version of them. A node that has just started gets time to deploy its own.
 *
 * <p>Thread: the ring verticle's event loop. Bound: the live nodes.
 */
final class MissingActors {
  /** A node that lacks actors for longer should not lead: 10 s, so that a restart moves no leadership twice. */
  static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Map<NodeId, Long> since = new HashMap<>();

  /** Returns the nodes that have been without some actors or handlers for too long. */
  Set<NodeId> at(Collection<NodeAnnouncement> nodes, long nowNanos) {
    Set<String> all = new HashSet<>();
    nodes.forEach(node -> all.addAll(node.turns()));
    Set<String> handlers = new HashSet<>();
    nodes.forEach(node -> handlers.addAll(node.handlers()));
    handlers.removeAll(all); // actors win over other nodes' handlers of the same pattern
    Map<String, Integer> newest = new HashMap<>();
    nodes.forEach(node -> node.versions().forEach(each -> newest.merge(each.pattern(), each.version(), Math::max)));
    Set<NodeId> missing = new HashSet<>();
    for (NodeAnnouncement node : nodes) {
      if (node.isOlderThan(newest) || !Set.copyOf(node.turns()).containsAll(all)
          || !Set.copyOf(node.handlers()).containsAll(handlers)) {
        missing.add(node.node().nodeId());
      }
    }
    since.keySet().retainAll(missing);
    missing.forEach(node -> since.putIfAbsent(node, nowNanos));
    missing.removeIf(node -> nowNanos - since.get(node) < PATIENCE_NANOS);
    return missing;
  }
}
