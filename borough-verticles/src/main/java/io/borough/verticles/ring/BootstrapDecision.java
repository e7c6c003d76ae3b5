package io.borough.verticles.ring;

import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.HostAndPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Decides whether a node without a cluster founds one, joins one, or waits. Pure.
 *
 * <p>Two nodes must never both found a cluster: their data could not be merged. So among nodes with the same {@code
 * base} only the node with the lowest address founds, and only when every node of {@code base} has announced that it
 * has no cluster and has the same {@code base}. Names in {@code base} are compared by their addresses: each node
 * announces the addresses that its own look-ups found. A node without {@code base} founds when it has the lowest
 * address of the nodes without a cluster and all members of the bus have announced themselves; {@link ClusterJoin}
 * checks the latter.
 */
final class BootstrapDecision {
  /** What the node does next. */
  enum Step {
    /** Waits for further announcements. */
    WAIT,
    /** Founds a cluster. */
    FOUND,
    /** Asks to join the cluster of {@link Choice#member}. */
    JOIN
  }

  /**
   * A decision.
   *
   * @param member a live data node of the cluster to join; otherwise null
   * @param why the reason, for the log and for the failure of a start that times out
   */
  record Choice(Step step, NodeAnnouncement member, String why) {}

  private static final Comparator<NodeAnnouncement> BY_ADDRESS =
      Comparator.comparing(NodeAnnouncement::address).thenComparing(NodeAnnouncement::busId);

  private BootstrapDecision() {}

  /**
   * Decides.
   *
   * @param own what this node announces; has no cluster id
   * @param announced what live nodes announce; this node may be among them
   */
  static Choice decide(NodeAnnouncement own, Collection<NodeAnnouncement> announced) {
    if (!own.clusterId().isEmpty()) {
      return new Choice(Step.WAIT, null, "this node belongs to cluster " + own.clusterId() + " already");
    }
    List<NodeAnnouncement> others = new ArrayList<>();
    announced.stream().filter(peer -> peer.data() && !peer.busId().equals(own.busId())).forEach(others::add);
    others.sort(BY_ADDRESS);
    Set<HostAndPort> base = addresses(own.base());
    List<NodeAnnouncement> members = members(base, others, announced);
    if (!members.isEmpty()) {
      long clusters = members.stream().map(NodeAnnouncement::clusterId).distinct().count();
      return clusters == 1
          ? new Choice(Step.JOIN, members.get(0), "found " + members.get(0).node().address())
          : new Choice(Step.WAIT, null, "found " + clusters + " clusters of one name, of which it can join only one");
    }
    Optional<HostAndPort> unresolved = base.stream().filter(address -> !address.isAddress()).findFirst();
    if (unresolved.isPresent()) {
      return new Choice(Step.WAIT, null, "base " + unresolved.get() + " is a name without a known address");
    }
    Optional<NodeAnnouncement> other = others.stream().filter(peer -> !peer.clusterId().isEmpty()).findFirst();
    if (other.isPresent()) {
      return new Choice(Step.WAIT, null, "cluster " + other.get().clusterId() + " of this name exists at "
          + other.get().node().address() + ", and no node of base belongs to it");
    }
    return base.isEmpty() ? withoutBase(own, others) : withBase(own, base, others);
  }

  /** Returns the data nodes of the clusters that nodes of base belong to; without a base, of all clusters. */
  private static List<NodeAnnouncement> members(Set<HostAndPort> base, List<NodeAnnouncement> others,
      Collection<NodeAnnouncement> announced) {
    Set<String> named = announced.stream()
        .filter(peer -> base.isEmpty() || base.contains(peer.address()))
        .map(NodeAnnouncement::clusterId)
        .filter(clusterId -> !clusterId.isEmpty())
        .collect(Collectors.toSet());
    return others.stream().filter(peer -> named.contains(peer.clusterId())).toList();
  }

  /** Returns whether a node founds rather than another one: it has the lower address. */
  static boolean isBefore(NodeAnnouncement one, NodeAnnouncement other) {
    return BY_ADDRESS.compare(one, other) < 0;
  }

  /** Without a base the node with the lowest address founds, of all nodes without a base in the same Vert.x cluster. */
  private static Choice withoutBase(NodeAnnouncement own, List<NodeAnnouncement> others) {
    for (NodeAnnouncement other : others) {
      if (other.base().isEmpty() && BY_ADDRESS.compare(other, own) < 0) {
        return new Choice(Step.WAIT, null, other.node().address() + " has the lower address and founds the cluster");
      }
    }
    return new Choice(Step.FOUND, null, "base is empty and there is no cluster of this name");
  }

  private static Choice withBase(NodeAnnouncement own, Set<HostAndPort> base, List<NodeAnnouncement> others) {
    HostAndPort ownAddress = own.address();
    if (!base.contains(ownAddress)) {
      return new Choice(Step.WAIT, null, "base " + base + " does not name this node (" + own.node().address()
          + "), so it can only join; no node of a cluster has answered");
    }
    Map<HostAndPort, NodeAnnouncement> answers = new HashMap<>();
    others.forEach(peer -> answers.put(peer.address(), peer));
    answers.put(ownAddress, own);
    for (HostAndPort address : base) {
      NodeAnnouncement answer = answers.get(address);
      if (answer == null) {
        return new Choice(Step.WAIT, null, "base " + address + " has not answered");
      }
      if (!addresses(answer.base()).equals(base)) {
        return new Choice(Step.WAIT, null, "base of " + answer.node().address() + " is not the same as this node's");
      }
    }
    HostAndPort lowest = new TreeSet<>(base).first();
    return lowest.equals(ownAddress)
        ? new Choice(Step.FOUND, null, "no node of base has a cluster and this one has the lowest address")
        : new Choice(Step.WAIT, null, lowest + " has the lowest address and founds the cluster");
  }

  private static Set<HostAndPort> addresses(List<String> texts) {
    Set<HostAndPort> addresses = new HashSet<>();
    texts.forEach(text -> addresses.add(HostAndPort.parse(text)));
    return addresses;
  }


  /**
   * Returns why this node does not promise another one not to found a cluster, or null when it does.
   *
   * @param founding whether this node is about to found one
   */
  static String objection(NodeAnnouncement own, boolean founding, BusId asking, Collection<NodeAnnouncement> all) {
    NodeAnnouncement asker = all.stream().filter(peer -> peer.busId().equals(asking)).findFirst().orElse(null);
    String node = "node " + own.node().nodeId();
    if (!own.clusterId().isEmpty()) {
      return node + " belongs to cluster " + own.clusterId();
    } else if (founding) {
      return node + " is about to found";
    } else if (asker == null) {
      return node + " has received no announcement of the asking node";
    }
    return isBefore(own, asker) && decide(own, all).step() == Step.FOUND
        ? node + " has the lower address and founds the cluster" : null;
  }
}
