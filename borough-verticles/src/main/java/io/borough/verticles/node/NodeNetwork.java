package io.borough.verticles.node;

import io.borough.impl.async.Contexts;
import io.borough.impl.async.Ticker;
import io.borough.impl.node.OwnPlainVertx;
import io.borough.impl.node.ResourceStack;
import io.borough.impl.node.TransportChoice;
import io.borough.impl.security.NodeCertificates;
import io.borough.impl.topology.HostAndPort;
import io.borough.impl.transport.bus.BusCarrier;
import io.borough.impl.transport.bus.OverHazelcast;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.transport.socket.SocketCarrier;
import io.borough.impl.transport.socket.SocketConfig;
import io.borough.info.NodeState;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.verticles.access.PortGuards;
import io.borough.verticles.bus.BusAddresses;
import io.borough.verticles.bus.HazelcastLibrary;
import io.borough.verticles.bus.NodeTransport;
import io.borough.verticles.bus.OwnVertx;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.net.FreePorts;
import io.borough.verticles.net.HostAddress;
import io.borough.verticles.net.HostResolver;
import io.borough.verticles.net.SeedAddresses;
import io.borough.verticles.node.Machine.Connected;
import io.borough.verticles.ring.DataFolder;
import io.borough.verticles.ring.NodeRecord;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Opens what a data node reaches others by: its Vert.x, and the event bus or sockets of its own.
 *
 * <p>Thread: any; {@link #open} is called once.
 */
final class NodeNetwork {
  private static final Logger LOG = EscapingLogger.of(NodeNetwork.class);

  private final BoroughOptions options;
  private final Vertx given;
  private final HostResolver names;
  private final BiFunction<Vertx, Carrier, Future<Void>> openMessenger;
  private final Supplier<List<String>> ringAddresses;
  private final DataFolder folder;
  private final HostAddress host;
  private final NodeCertificates certificates;
  private final TransportChoice transport;
  private final PortGuards guards;
  private final ResourceStack closers;
  private final Ticker ticker;

  /**
   * Makes a network that is not open.
   *
   * @param given the application's Vert.x, or null for one of the node's own
   * @param guards those of the node's ports
   * @param closers gets what is to be closed when the node stops
   * @param openMessenger opens a carrier and the node's messenger over it; the caller closes them
   * @param ringAddresses returns the addresses of the nodes in the known ring
   */
  NodeNetwork(BoroughOptions options, Vertx given, HostResolver names, NodeHome home, PortGuards guards,
      ResourceStack closers, BiFunction<Vertx, Carrier, Future<Void>> openMessenger,
      Supplier<List<String>> ringAddresses, Ticker ticker) {
    this.options = options;
    this.given = given;
    this.names = names;
    this.openMessenger = openMessenger;
    this.ringAddresses = ringAddresses;
    this.ticker = ticker;
    this.folder = home.folder();
    this.host = home.host();
    this.certificates = home.certificates();
    this.transport = home.transport();
    this.guards = guards;
    this.closers = closers;
  }

  /** Opens the network. Completes when messages can be sent and received. */
  Future<Connected> open() {
    return openTransport().onSuccess(opened -> {
      if (certificates != null && Contexts.clusterManager(opened.vertx()) instanceof OverHazelcast built) {
        certificates.keepInUse(built.certificateExpiry());
      }
    });
  }

  private Future<Connected> openTransport() {
    if (!transport.isSockets()) {
      return openBus();
    }
    if (options.getTransport() == Transport.AUTO && folder.node().hasCluster() && folder.node().ports().busPort() > 0) {
      LOG.warn("This node's cluster has used a clustered event bus so far. Because {}, the node now uses sockets, and"
          + " reaches only nodes that use them too: stop all others, and start them like this one",
          given == null ? "it has certificates" : "this Vert.x is not clustered");
    }
    return openSockets();
  }

  private Future<Connected> openBus() {
    NodeRecord.Ports before = folder.node().ports();
    if (given != null) {
      BusAddresses addresses = BusAddresses.of(given);
      return openOnBus(given,
          new NodeRecord.Ports(addresses.port(), addresses.busPort(), before.raftPort(), before.httpPort()));
    }
    HazelcastLibrary.require();
    BoroughOptions resolved = new BoroughOptions(options) // so that no name is looked up twice with two answers
        .setHost(host.boundText()).setAdvertisedHost(host.ipText());
    OwnVertx own = new OwnVertx(resolved, names, guards);
    return own.open(before.port(), before.busPort(), peers()).compose(vertx -> {
      closers.addOwn(vertx, own::close);
      return openOnBus(vertx, new NodeRecord.Ports(own.port(), own.busPort(), before.raftPort(), before.httpPort()));
    });
  }

  private Future<Connected> openOnBus(Vertx vertx, NodeRecord.Ports ports) {
    return openMessenger.apply(vertx, new BusCarrier(vertx, options.getClusterName()))
        .map(new Connected(vertx, ports));
  }

  private Future<Connected> openSockets() {
    NodeRecord.Ports before = folder.node().ports();
    int advertisedPort = given != null && transport.port() == 0 ? 0 : options.getAdvertisedPort(); // as in the ring
    OwnPlainVertx own = new OwnPlainVertx(new NodeTransport(guards)).withTracing(options.isTracing());
    return (given == null ? own.open() : Future.succeededFuture(given)).compose(vertx -> {
      if (given == null) {
        closers.addOwn(vertx, own::close);
      }
      return new FreePorts(host.bound()).bind(transport.port(), before.port(), port -> {
        SocketCarrier carrier = new SocketCarrier(vertx,
            new SocketConfig(options.getClusterName(), true, host.boundText(), port,
                new HostAndPort(host.ip(), advertisedPort), this::resolvedPeers, transport::siblingAddresses,
                certificates), ticker);
        return openMessenger.apply(vertx, carrier).map(opened -> {
          guards.bind(carrier.port(), guards.sockets());
          transport.listensAt(host.bound(), carrier.port());
          return carrier;
        });
      }).map(carrier -> new Connected(vertx,
          new NodeRecord.Ports(carrier.port(), 0, before.raftPort(), before.httpPort())));
    });
  }

  /** Returns the addresses of other nodes: those in {@code base} and those in the stored copy of the ring. */
  private List<String> peers() {
    Set<String> peers = new LinkedHashSet<>(options.getBase());
    if (folder.ring() != null) {
      folder.ring().nodes().stream()
          .filter(node -> !node.nodeId().equals(folder.node().nodeId()) && node.state() != NodeState.LEFT)
          .filter(node -> node.port() > 0) // a node on a local event bus has none
          .forEach(node -> peers.add(node.address()));
    }
    return new ArrayList<>(peers);
  }

  /** Returns what {@link #peers} does, with the addresses of the known ring, names being resolved. Blocks on DNS. */
  private List<String> resolvedPeers() {
    Set<String> peers = new LinkedHashSet<>(peers());
    peers.addAll(ringAddresses.get());
    peers.addAll(transport.siblingAddresses());
    return SeedAddresses.of(List.copyOf(peers), names.ofNodesLike(host.ip())).found();
  }
}
