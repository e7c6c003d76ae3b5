package io.borough.verticles.node.links;

import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.StatusMessages.NetworkFigures;
import io.borough.impl.message.StatusMessages.StatusRequest;
import io.borough.impl.message.StatusMessages.UnreachedNode;
import io.borough.impl.node.VertxCheck;
import io.borough.impl.node.VertxFacts;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.transport.Messenger;
import io.borough.info.NodeState;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.net.HostAddress;
import io.borough.verticles.net.HostResolver;
import io.borough.verticles.node.links.PeerLink.Port;
import io.borough.verticles.node.links.PortProbe.Outcome;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Probes the ports that the other nodes of the ring announce. It logs which of them this node cannot reach, tells their
 * node, and keeps them for the status. It only reports: no decision of the cluster depends on it.
 *
 * <p>Thread: one event loop, and one worker at a time for the probes; any thread may ask for the figures. Bound: one
 * entry for each node of the ring.
 */
public final class LinkVerticle extends VerticleBase {
  private static final Logger LOG = EscapingLogger.of(LinkVerticle.class);
  private static final long ROUND_MS = 1_000; // from the end of a round to the next one
  private static final long TELL_MS = 3_000;

  private final Setup setup;
  private final Messenger messenger;
  private final Membership membership;
  private final RoutingTable routes;
  private final Map<NodeId, PeerLink> links = new TreeMap<>(); // guarded by this
  private final Map<NodeId, String> logged = new HashMap<>(); // where each unreached node was last said to be so
  private final Set<NodeId> told = new HashSet<>(); // of those, the nodes that know it, or are being told
  private final Map<NodeId, InetAddress> remote = new HashMap<>(); // the nodes that announce other machines
  private final LogLimiter lines = new LogLimiter(20, Duration.ofMinutes(1));
  private volatile String loopbackFault; // null without one
  private boolean stopped;

  /**
   * The node whose links are probed.
   *
   * @param builtVertx whether Borough has built the clustered Vert.x, and has quieted the log of Hazelcast
   * @param usesBus whether the node's messages travel on a clustered event bus
   */
  public record Setup(NodeId nodeId, OwnAddress address, HostResolver names, VertxCheck vertx, boolean builtVertx,
      boolean usesBus) {}

  /** A node to probe; {@code live} is null unless the membership has it. */
  private record Target(NodeId nodeId, NodeAnnouncement live, String host, List<Port> ports) {}

  /** The outcomes of a node's ports at its IP address; {@code remote} is that address if another machine has it. */
  private record Probed(Target target, String ip, InetAddress remote, Map<Port, Outcome> outcomes) {}

  /** Creates a verticle that has probed nothing. */
  public LinkVerticle(Setup setup, Messenger messenger, Membership membership, RoutingTable routes) {
    this.setup = setup;
    this.messenger = messenger;
    this.membership = membership;
    this.routes = routes;
  }

  @Override
  public Future<?> start() {
    vertx.setTimer(ROUND_MS, timer -> round());
    return Future.succeededFuture();
  }

  @Override
  public Future<?> stop() {
    stopped = true;
    return Future.succeededFuture();
  }

  /** Returns what the status says of this node's network. */
  public synchronized NetworkFigures figures() {
    long nowNanos = messenger.ticker().nanos();
    VertxFacts facts = setup.vertx.facts();
    String who = "node " + setup.nodeId;
    return new NetworkFigures(setup.nodeId,
        links.values().stream().map(link -> link.unreached(nowNanos)).filter(Objects::nonNull).toList(),
        Stream.concat(Stream.ofNullable(loopbackFault), setup.usesBus ? facts.faults(who).stream() : Stream.empty())
            .toList(),
        setup.usesBus ? facts.advice(who) : facts.all(who)); // on sockets the node works without the bus
  }

  /** Logs which ports of this node another node cannot reach. Thread: any. */
  public void unreachedBy(NodeId other, UnreachedNode self) {
    lines.write(messenger.ticker().nanos(), omitted -> LOG.warn("Node {} cannot reach this node {}. Check the firewall"
        + " between the two, and the address that this node announces: {}{}", other, self.where(), self.settings(),
        omitted));
  }

  private void round() {
    long beganNanos = messenger.ticker().nanos();
    List<Target> targets = targets(beganNanos);
    Future<List<Probed>> probed = targets.isEmpty() ? Future.succeededFuture(List.of())
        : vertx.executeBlocking(() -> probe(targets), false);
    probed.onComplete(ended -> {
      if (!stopped) {
        if (ended.succeeded()) {
          ended.result().forEach(each -> note(each, beganNanos));
        }
        checkLoopback();
        vertx.setTimer(ROUND_MS, timer -> round());
      }
    });
  }

  private synchronized List<Target> targets(long nowNanos) {
    Ring ring = routes.ring();
    List<RingNode> rows = ring == null ? List.of() : ring.nodes().stream()
        .filter(row -> row.state() != NodeState.LEFT && !row.nodeId().equals(setup.nodeId)).toList();
    links.keySet().retainAll(new HashSet<>(rows.stream().map(RingNode::nodeId).toList()));
    logged.keySet().retainAll(links.keySet());
    told.retainAll(links.keySet());
    remote.keySet().retainAll(links.keySet());
    List<Target> targets = new ArrayList<>();
    for (RingNode row : rows) {
      PeerLink link = links.computeIfAbsent(row.nodeId(), PeerLink::new);
      NodeAnnouncement live = membership.byNodeId(row.nodeId());
      link.setLive(live == null ? null : live.busId());
      if (link.isDue(nowNanos)) {
        targets.add(live == null ? new Target(row.nodeId(), null, row.host(), portsOf(row, true))
            : new Target(row.nodeId(), live, live.ip(), portsOf(live.node(), link.isSuspect())));
      }
    }
    return targets;
  }

  /**
   * Returns the ports to probe. An application's Hazelcast and event bus log each connection, so they are probed only
   * on a suspicion. The ring has no host for them: they count as being at the node's host if this node's own are.
   */
  private List<Port> portsOf(RingNode node, boolean isSuspect) {
    List<Port> ports = new ArrayList<>(List.of(new Port("Raft's port", node.raftPort(), "advertisedRaftPort")));
    VertxFacts facts = setup.vertx.facts();
    InetAddress own = setup.address.host().ip();
    if (node.busPort() == 0) {
      ports.add(new Port("the sockets' port", node.port(), "advertisedPort"));
    } else {
      if (setup.builtVertx || isSuspect && own.equals(facts.busAddress())) {
        ports.add(new Port("the event bus's port", node.busPort(),
            setup.builtVertx ? "advertisedBusPort" : "EventBusOptions.setClusterPublicPort"));
      }
      if (setup.builtVertx || isSuspect && own.equals(facts.memberAddress())) {
        ports.add(new Port("Hazelcast's port", node.port(),
            setup.builtVertx ? "advertisedPort" : "Hazelcast's public address"));
      }
    }
    ports.removeIf(port -> port.number() <= 0);
    return ports;
  }

  /** Thread: a worker. */
  private List<Probed> probe(List<Target> targets) throws IOException {
    Map<Target, InetAddress> ips = new LinkedHashMap<>();
    Set<InetSocketAddress> addresses = new HashSet<>();
    List<Probed> probed = new ArrayList<>();
    for (Target target : targets) {
      try {
        InetAddress ip = setup.names.find(target.host).get(0);
        ips.put(target, ip);
        target.ports.forEach(port -> addresses.add(new InetSocketAddress(ip, port.number())));
      } catch (UnknownHostException e) { // as of a container that is down: it has no port to speak of
        probed.add(new Probed(target, target.host, null, Map.of()));
      }
    }
    Map<InetSocketAddress, Outcome> found = PortProbe.of(addresses);
    ips.forEach((target, ip) -> {
      Map<Port, Outcome> outcomes = new LinkedHashMap<>();
      target.ports.forEach(port -> outcomes.put(port, found.get(new InetSocketAddress(ip, port.number()))));
      probed.add(new Probed(target, HostAddress.textOf(ip), VertxCheck.isOfThisMachine(ip) ? null : ip, outcomes));
    });
    return probed;
  }

  private synchronized void note(Probed probed, long beganNanos) {
    NodeId nodeId = probed.target.nodeId;
    NodeAnnouncement live = probed.target.live;
    PeerLink link = links.get(nodeId);
    remote.compute(nodeId, (same, before) -> probed.remote);
    link.probed(probed.ip, probed.outcomes, beganNanos);
    long nowNanos = messenger.ticker().nanos();
    UnreachedNode unreached = link.unreached(nowNanos);
    if (unreached == null) {
      if (!link.isSuspect() && !probed.outcomes.isEmpty() && logged.remove(nodeId) != null) {
        lines.write(nowNanos, omitted -> LOG.info("This node reaches the ports of node {} again{}", nodeId, omitted));
      }
      return;
    }
    if (!unreached.where().equals(logged.get(nodeId))
        && lines.write(nowNanos, omitted -> log(unreached, link.looksStopped(), omitted))) {
      logged.put(nodeId, unreached.where());
      told.remove(nodeId);
    }
    if (live != null && told.add(nodeId)) {
      messenger.request(live.busId(), new StatusRequest(null, unreached), TELL_MS)
          .onFailure(unanswered -> told.remove(nodeId));
    }
  }

  private static void log(UnreachedNode node, boolean looksStopped, String omitted) {
    String line = "This node cannot reach node {} {}. If that node runs and is not stopping, check the firewall and"
        + " the network between the two, and the address that it announces: {}{}";
    if (looksStopped) {
      LOG.info(line, node.nodeId(), node.where(), node.settings(), omitted);
    } else {
      LOG.warn(line, node.nodeId(), node.where(), node.settings(), omitted);
    }
  }

  /** A node on loopback is right as long as all data nodes are on its machine; clients need only its event bus. */
  private void checkLoopback() {
    if (setup.address.host().ip().isLoopbackAddress()) {
      Map<String, InetAddress> members = setup.vertx.facts().remote();
      String fault = membership.all().stream().filter(NodeAnnouncement::data)
          .map(node -> members.getOrDefault(node.busId().instance(), remote.get(node.node().nodeId())))
          .filter(Objects::nonNull).map(setup.address::onLoopback).sorted().findFirst().orElse(null);
      if (fault != null && loopbackFault == null) {
        lines.write(messenger.ticker().nanos(), omitted -> LOG.warn("{}{}", fault, omitted));
      }
      loopbackFault = fault;
    }
  }
}
