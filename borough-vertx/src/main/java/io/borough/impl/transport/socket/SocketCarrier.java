package io.borough.impl.transport.socket;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.security.CertificateIdentity;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.RefusalLog;
import io.borough.impl.transport.frame.Announcements;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.transport.frame.Lane;
import io.borough.impl.transport.frame.PeerIdentity;
import io.borough.impl.transport.frame.UnfinishedFrames;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.net.BindException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Carries frames over TCP connections of its own, without a cluster manager: one connection for each {@link Lane}, so
 * that large messages never hold up small ones.
 *
 * <p>Both nodes of a pair may connect; a client only connects and is never connected to. A node can be reached from the
 * moment at which every lane has a connection, until a lane had none for five seconds or the node's port refuses
 * connections. {@link SocketPeers} decides that.
 *
 * @see "docs/internals/decisions/0009-sockets-beside-the-event-bus.md"
 */
public final class SocketCarrier implements Carrier {
  private static final long FLUSH_MS = 1_000;

  private final Vertx vertx;
  private final SocketConfig config;
  private final ClientQuota quota;
  private final Ticker ticker;
  private final String instance = UUID.randomUUID().toString();
  private final UnfinishedFrames unfinished = new UnfinishedFrames();
  private final SpareArrays spares = new SpareArrays();
  private volatile SocketPeers peers; // this and all below are set by open
  private BusId own;
  private Receiver receiver;
  private NetServer server;
  private String address = "";
  private volatile int port;
  private long limitsVersion; // by which the connections were admitted
  private Announcements.Listener announced = (bytes, sender) -> { }; // nobody listens yet

  /** Makes a carrier; {@link #open} opens its port. */
  public SocketCarrier(Vertx vertx, SocketConfig config, Ticker ticker) {
    this(vertx, config, MemoryPlan.of(ticker).heapBytes(), ticker);
  }

  /** Makes a carrier that admits as many clients as a heap of that size can hold. */
  public SocketCarrier(Vertx vertx, SocketConfig config, long heapBytes, Ticker ticker) {
    this.vertx = vertx;
    this.config = config;
    this.ticker = ticker;
    quota = new ClientQuota(heapBytes);
  }

  @Override
  public String instance() {
    return instance;
  }

  @Override
  public Set<String> instances() {
    SocketPeers opened = peers;
    return opened == null ? Set.of(instance) : opened.instances();
  }

  /** Returns the port that this node has bound, or 0. Thread: any. */
  public int port() {
    return port;
  }

  /**
   * Opens the port, if there is one, and begins to connect. Completes before any other node was reached. Fails with
   * {@code ADDRESS_IN_USE}.
   */
  @Override
  public Future<Void> open(Context context, BusId busId, Receiver frames) {
    own = busId;
    receiver = frames;
    peers = new SocketPeers(vertx, config, instance, this::connected, frames, ticker);
    return listen().onSuccess(listening -> peers.open(address)).onFailure(failed -> peers.close());
  }

  private Future<Void> listen() {
    if (config.port() == SocketConfig.NO_PORT) {
      return Future.succeededFuture();
    }
    server = vertx.createNetServer(config.serverOptions())
        .connectHandler(this::accepted)
        .exceptionHandler(this::notBegun);
    return server.listen().<Void>map(listening -> {
      port = listening.actualPort();
      address = config.address(port);
      return null;
    }).recover(cause -> Future.failedFuture(cause instanceof BindException
        ? ErrorCode.ADDRESS_IN_USE.failure("port: " + config.host() + ":" + config.port() + ": " + cause.getMessage(),
            cause)
        : cause));
  }

  /** Counts a connection whose TLS did not begin, unless its other end has closed it, as a mere probe does. */
  private void notBegun(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null && !(cause instanceof ClosedChannelException)) {
      cause = cause.getCause();
    }
    if (!(cause instanceof ClosedChannelException)) {
      receiver.refused("an unauthenticated peer", Failures.messageOf(cause));
    }
  }

  private void accepted(NetSocket socket) {
    peers.begun(connection(socket, "", 0));
  }

  private SocketConnection connection(NetSocket socket, String dialed, int lane) {
    return new SocketConnection(
        socket, dialed, lane, unfinished.connection(), this::received, this::failed, peers::ended, spares, ticker);
  }

  private void connected(String to, int lane, NetSocket socket) {
    SocketConnection connection = connection(socket, to, lane);
    peers.begun(connection);
    greet(connection);
  }

  private void greet(SocketConnection connection) {
    SocketHello hello = new SocketHello(config.clusterName(), own, config.isNode(), connection.lane(), address);
    connection.packet(SocketConnection.HELLO, hello::writeTo);
  }

  private void failed(SocketConnection connection, RuntimeException why) {
    refuse(connection, why.getMessage());
  }

  private void refuse(SocketConnection connection, String why) {
    receiver.forbidden(String.valueOf(connection.socket().remoteAddress()), why);
    connection.packet(SocketConnection.REFUSAL, wire -> wire.text(why));
    connection.close();
  }

  private void received(SocketConnection connection, WireReader packet) {
    int kind = packet.int8();
    SocketPeer peer = connection.peer();
    if (peer == null) {
      switch (kind) {
        case SocketConnection.HELLO -> met(connection, SocketHello.readFrom(packet));
        case SocketConnection.REFUSAL -> {
          receiver.refused(connection.dialed(), RefusalLog.BY_PEER + packet.text());
          connection.close();
        }
        default -> throw new WireFormatException("it does not say who it is");
      }
      return;
    }
    if (config.certificates() != null && config.certificates().limitsVersion() != limitsVersion
        && refuseLimited().contains(connection)) {
      return;
    }
    switch (kind) {
      case SocketConnection.FRAME -> receiver.receive(packet, connection.lane(), peer.identity());
      case SocketConnection.ANNOUNCEMENT -> announced.published(packet.raw(packet.remaining()), peer.identity());
      case SocketConnection.LEAVING -> peer.leaves();
      default -> { } // ALIVE, and what later builds may add
    }
  }

  /** Closes the connections whose certificates were limited after their admission, and returns them. */
  private List<SocketConnection> refuseLimited() {
    limitsVersion = config.certificates().limitsVersion();
    List<SocketConnection> refused = new ArrayList<>();
    for (SocketConnection connection : peers.connections()) {
      try {
        config.certificates().admit(connection.socket().sslSession());
      } catch (SSLPeerUnverifiedException e) {
        refuse(connection, "its certificate is refused: " + e.getMessage());
        refused.add(connection);
      }
    }
    return refused;
  }

  private void met(SocketConnection connection, SocketHello hello) {
    boolean isDialed = !connection.dialed().isEmpty();
    if (hello.busId().equals(own)) {
      if (isDialed) {
        peers.isOwn(connection.dialed());
      } else {
        greet(connection); // the other end is this node, too, or somebody who was not identified
      }
      connection.close();
      return;
    }
    PeerIdentity other = identify(connection.socket(), hello, isDialed);
    if (!peers.admit(other)) {
      throw new WireFormatException("somebody else is connected as " + hello.busId());
    }
    String noRoom = quota.refusal(peers.all(), other, isDialed ? connection.lane() : hello.lane());
    if (noRoom != null) {
      throw new WireFormatException(noRoom);
    }
    if (!isDialed) {
      connection.setLane(hello.lane());
      greet(connection);
    }
    peers.met(connection, other, hello.address());
  }

  /**
   * Returns who the other end of a connection is.
   *
   * @throws WireFormatException when this node does not talk to it; the message says why
   */
  private PeerIdentity identify(NetSocket socket, SocketHello hello, boolean isDialed) {
    if (!hello.clusterName().equals(config.clusterName())) {
      throw new WireFormatException(
          RefusalLog.OTHER_NAME + hello.busId() + " is " + hello.clusterName() + ", not " + config.clusterName());
    }
    if (isDialed && !hello.isNode()) {
      throw new WireFormatException(hello.busId() + " is a client, and only a node accepts connections");
    }
    return new PeerIdentity(hello.busId(), hello.isNode(), config.certificates() == null ? "" : holder(socket, hello));
  }

  private String holder(NetSocket socket, SocketHello hello) {
    if (!SocketConfig.PROTOCOL.equals(socket.applicationLayerProtocol())) {
      throw new WireFormatException("the TLS of " + hello.busId() + " is not for " + SocketConfig.PROTOCOL);
    }
    try {
      CertificateIdentity holder = config.certificates().admit(socket.sslSession());
      if (hello.isNode() && !holder.isNode()) {
        throw new WireFormatException(
            hello.busId() + " says that it is a node, and the certificate of " + holder.name() + " is a client's");
      }
      return CertificateIdentity.uri(config.clusterName(), holder.isNode(), holder.name());
    } catch (SSLPeerUnverifiedException e) {
      throw new WireFormatException("the certificate of " + hello.busId() + " is refused: " + e.getMessage());
    }
  }

  @Override
  public List<Output> outputs(BusId peer) {
    List<Output> outputs = new ArrayList<>();
    for (int lane = 0; lane < Lane.values().length; lane++) {
      int number = lane;
      outputs.add(frame -> peers.write(peer, number, frame));
    }
    return outputs;
  }

  @Override
  public boolean disconnect(BusId peer) {
    if (peers.isConnected(peer)) { // otherwise its frames wait for a connection, and not for a reader
      receiver.refused(peer.text(), "the peer does not read its replies");
    }
    peers.giveUp(peer);
    return true;
  }

  @Override
  public Future<Void> close() {
    List<Future<Void>> goodbyes = peers.connections().stream()
        .map(connection -> connection.packet(SocketConnection.LEAVING, nothing -> { })).toList();
    return Future.join(goodbyes).timeout(FLUSH_MS, TimeUnit.MILLISECONDS).transform(sent -> {
      peers.close();
      return server == null ? Future.succeededFuture() : server.close();
    });
  }

  @Override
  public Announcements announcements() {
    return new Published();
  }

  /** Announcements that are sent to each node with a connection. */
  private final class Published implements Announcements {
    @Override
    public Future<Void> open(Listener listener) {
      announced = listener;
      return Future.succeededFuture();
    }

    @Override
    public void publish(byte[] announcement) {
      peers.publish(announcement);
    }

    @Override
    public Future<List<String>> missing(Function<String, Integer> counted) {
      List<SocketPeer> there = peers.there();
      // A data node must not take the others for absent, and open its replicas, while it is still connecting to them.
      Stream<String> possible = config.isNode() ? peers.possible() : Stream.empty();
      Stream<String> unconnected = Stream.concat(config.awaited().get().stream(), possible).distinct()
          .filter(awaited -> there.stream().noneMatch(peer -> peer.addresses().contains(awaited)))
          .map(awaited -> "the node at " + awaited + ", which is not connected yet");
      Stream<String> silent = there.stream()
          .filter(peer -> counted.apply(peer.identity().busId().instance()) == 0)
          .map(peer -> (peer.identity().isNode() ? "the node at " + peer.address() : "a client")
              + ", which has not said who it is");
      return Future.succeededFuture(Stream.concat(unconnected, silent).toList());
    }

    @Override
    public Future<Boolean> isThere(BusId peer) {
      return Future.succeededFuture(peers.instances().contains(peer.instance()));
    }

    @Override
    public Future<Void> close() {
      announced = (bytes, sender) -> { };
      return Future.succeededFuture();
    }
  }
}
