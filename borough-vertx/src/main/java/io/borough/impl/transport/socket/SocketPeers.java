package io.borough.impl.transport.socket;

import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.async.Ticks;
import io.borough.impl.error.Failures;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.transport.frame.Frame;
import io.borough.impl.transport.frame.Lane;
import io.borough.impl.transport.frame.PeerIdentity;
import io.netty.channel.ConnectTimeoutException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetSocket;
import java.net.ConnectException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * The nodes that a {@link SocketCarrier} has connections with: connects to them, sends heartbeats, and decides who can
 * be reached.
 *
 * <p>Thread: the messenger's, except for {@link #instances}.
 */
final class SocketPeers {
  private static final int MAX_STRANGERS = 256;
  private static final long TICK_MS = 250;
  private static final long STALL_MS = 500;
  private static final long LOOK_UP_MS = 1_000;
  private static final long SILENCE_MS = SocketPeer.SILENCE_MS;
  private static final long SETTLE_MS = 500; // for the other node, which has connected first, to make all connections

  private final Vertx vertx;
  private final SocketConfig config;
  private final String instance;
  private final Carrier.Receiver receiver;
  private final SocketDialer dialer;
  private final Ticker ticker;
  private final Deadline firstAttempts; // to connect have ended by then
  private final Map<BusId, SocketPeer> peers = new HashMap<>(); // bounded by ClientQuota
  private final Set<SocketConnection> strangers = new LinkedHashSet<>(); // connections without a hello yet
  private final Set<String> ownAddresses = new HashSet<>();
  private final Set<String> failed = new HashSet<>(); // the addresses at which one of the first attempts has failed
  private final Map<String, Deadline> ending = new HashMap<>(); // addresses of nodes that have just lost a connection
  private Set<String> known = Set.of(); // addresses to connect to
  private volatile Set<String> instances;
  private boolean lookedUp;
  private boolean lookingUp;
  private boolean closed;
  private long lookedUpNanos;
  private long tickedNanos;
  private long timer = -1; // no timer: the ids of Vert.x begin at 0

  /** Receives the connections that this node has made. */
  interface Connected {
    void connected(String address, int lane, NetSocket socket);
  }

  SocketPeers(Vertx vertx, SocketConfig config, String instance, Connected connected,
      Carrier.Receiver receiver, Ticker ticker) {
    this.vertx = vertx;
    this.config = config;
    this.instance = instance;
    this.receiver = receiver;
    this.ticker = ticker;
    this.firstAttempts = Deadline.after(ticker, SILENCE_MS);
    this.tickedNanos = ticker.nanos();
    instances = Set.of(instance);
    dialer = new SocketDialer(vertx, config.clientOptions(), new SocketDialer.Listener() {
      @Override
      public void connected(String address, int lane, NetSocket socket) {
        if (closed) {
          socket.close();
        } else {
          connected.connected(address, lane, socket);
        }
      }

      @Override
      public void failed(String address, int lane, Throwable cause) {
        unreached(address, lane, cause);
      }
    }, ticker);
  }

  /**
   * Begins to connect.
   *
   * @param ownAddress host:port at which other nodes reach this one, or an empty text
   */
  void open(String ownAddress) {
    ownAddresses.add(ownAddress);
    timer = Ticks.every(vertx, ticker, TICK_MS, tick -> tick());
    lookUp();
  }

  /** Returns the ids of the processes that can be reached, with this one's. Thread: any. */
  Set<String> instances() {
    return instances;
  }

  /** Returns all that were admitted and not dropped. */
  Collection<SocketPeer> all() {
    return peers.values();
  }

  /** Returns the nodes that can be reached. */
  List<SocketPeer> there() {
    return peers.values().stream().filter(SocketPeer::isThere).toList();
  }

  /** Returns the addresses that may have a node, because the first attempt to connect to them has not failed. */
  Stream<String> possible() {
    return firstAttempts.hasPassed() ? Stream.empty() : !lookedUp ? Stream.of("an address that is being looked up")
        : known.stream().filter(address -> !failed.contains(address) && !ownAddresses.contains(address));
  }

  /** Returns the connections with nodes that have said who they are. */
  List<SocketConnection> connections() {
    return peers.values().stream().flatMap(peer -> peer.connections().stream()).toList();
  }

  /** Returns whether there is any connection with a peer. */
  boolean isConnected(BusId busId) {
    SocketPeer peer = peers.get(busId);
    return peer != null && !peer.hasNone();
  }

  void publish(byte[] announcement) {
    for (SocketPeer peer : peers.values()) {
      peer.first(Lane.CONTROL.ordinal()).ifPresent(connection -> connection.packet(SocketConnection.ANNOUNCEMENT,
          wire -> wire.raw(announcement, 0, announcement.length)));
    }
  }

  Future<Void> write(BusId to, int lane, Frame frame) {
    SocketPeer peer = peers.get(to);
    return peer == null ? Future.failedFuture(new ConnectException(to + " cannot be reached"))
        : peer.write(lane, frame);
  }

  /** Remembers that an address is this node's own. */
  void isOwn(String address) {
    ownAddresses.add(address);
  }

  /**
   * Returns whether a peer may connect in the name of its process: no other peer has done so, or only a client, which
   * then gives way to a node.
   */
  boolean admit(PeerIdentity next) {
    for (SocketPeer peer : List.copyOf(peers.values())) {
      PeerIdentity known = peer.identity();
      if (known.busId().instance().equals(next.busId().instance()) && !known.equals(next)) {
        if (known.isNode() || !next.isNode()) {
          return false;
        }
        giveUp(peer.identity().busId());
        receiver.replaced(known.busId());
      }
    }
    return true;
  }

  /**
   * Takes a connection whose other end was admitted.
   *
   * @param address host:port at which the other end says that it accepts connections, or an empty text
   */
  void met(SocketConnection connection, PeerIdentity other, String address) {
    strangers.remove(connection);
    dialed(connection);
    SocketPeer peer = peers.computeIfAbsent(other.busId(), busId -> new SocketPeer(other, ticker.nanos()));
    peer.add(connection);
    peer.addAddress(connection.dialed());
    peer.addAddress(other.isNode() ? address : ""); // nobody connects to a client
    replaceFormer(peer);
    connection.identified(peer);
    peer.sendWaiting(connection.lane());
    if (!connection.dialed().isEmpty()) {
      dialMissing(peer);
    }
    if (peer.isThere()) {
      receiver.interrupted(other.busId());
    } else if (peer.isWhole()) {
      peer.arrived();
      changed();
    }
  }

  private void dialed(SocketConnection connection) {
    if (!connection.dialed().isEmpty()) {
      dialer.ended(connection.dialed(), connection.lane());
    }
  }

  /** Drops the node that had the address before: a process has started in its place. */
  private void replaceFormer(SocketPeer next) {
    for (SocketPeer other : List.copyOf(peers.values())) {
      if (other != next && other.hasNone() && !Collections.disjoint(other.addresses(), next.addresses())) {
        giveUp(other.identity().busId());
      }
    }
  }

  /**
   * Adds a connection whose other end has not said who it is yet. When there are too many, closes the oldest one that
   * was accepted: a node says at once who it is.
   */
  void begun(SocketConnection connection) {
    if (strangers.size() >= MAX_STRANGERS) {
      strangers.stream().filter(each -> each.dialed().isEmpty()).findFirst().ifPresent(oldest -> {
        strangers.remove(oldest);
        oldest.close();
      });
    }
    strangers.add(connection);
  }

  /** Notes the end of a connection. */
  void ended(SocketConnection connection) {
    if (strangers.remove(connection)) {
      unanswered(connection);
    } else if (connection.peer() != null) {
      lost(connection, connection.peer());
    }
  }

  /** The port of a process that is ending may still accept a connection, which is no refusal. */
  private void unanswered(SocketConnection connection) {
    dialed(connection);
    failWaiting(connection.dialed(), connection.lane());
    if (!connection.dialed().isEmpty() && !connection.isGivenUp() && !ending.containsKey(connection.dialed())) {
      receiver.refused(connection.dialed(),
          "it closed the connection and did not say who it is; it may have stopped, or use another transport or"
              + " other certificates");
    }
  }

  private void lost(SocketConnection connection, SocketPeer peer) {
    peer.addresses().forEach(address -> ending.put(address, Deadline.after(ticker, SILENCE_MS)));
    boolean mayHaveLost = peer.remove(connection, ticker.nanos());
    if (closed || peers.get(peer.identity().busId()) != peer) {
      return;
    }
    if (peer.isLeaving() && peer.hasNone()) {
      giveUp(peer.identity().busId());
      return;
    }
    if (connection.ageMs(ticker.nanos()) > SETTLE_MS) { // otherwise the next attempt waits, as after a failure
      dialer.hurry(peer.address(), connection.lane());
    }
    dialMissing(peer);
    if (mayHaveLost && peer.has(connection.lane())) {
      receiver.interrupted(peer.identity().busId());
    }
  }

  private void unreached(String address, int lane, Throwable cause) {
    failWaiting(address, lane);
    if (cause instanceof SSLException) {
      receiver.refused(address, Failures.messageOf(cause));
    }
    if (!(cause instanceof ConnectException) || cause instanceof ConnectTimeoutException) {
      return;
    }
    for (SocketPeer peer : List.copyOf(peers.values())) { // nobody listens there any more: the process has ended
      if (peer.addresses().contains(address) && peer.hasNone()) {
        giveUp(peer.identity().busId());
      }
    }
  }

  private void failWaiting(String address, int lane) {
    if (!firstAttempts.hasPassed()) {
      failed.add(address);
    }
    peers.values().stream().filter(peer -> peer.addresses().contains(address))
        .toList() // a failed frame may remove its peer
        .forEach(peer -> peer.failWaiting(lane));
  }

  private void dialMissing(SocketPeer peer) {
    for (int lane = 0; lane < Lane.values().length; lane++) {
      if (!peer.has(lane) && !peer.address().isEmpty() && !peer.isLeaving()) {
        dialer.dial(peer.address(), lane);
      }
    }
  }

  /** Closes the connections with a node, which counts as new when it connects again. */
  void giveUp(BusId busId) {
    SocketPeer peer = peers.remove(busId);
    if (peer != null) {
      peer.close();
      if (peer.isThere()) {
        changed();
      }
    }
  }

  private void changed() {
    Set<String> now = there().stream().map(peer -> peer.identity().busId().instance()).collect(Collectors.toSet());
    now.add(instance);
    instances = Set.copyOf(now);
    receiver.instancesChanged();
  }

  private void tick() {
    long now = ticker.nanos();
    boolean wasPaused = (now - tickedNanos) / 1_000_000 > TICK_MS + STALL_MS;
    tickedNanos = now;
    ending.values().removeIf(Deadline::hasPassed);
    for (SocketPeer peer : List.copyOf(peers.values())) {
      if (wasPaused) { // this process, and not the others
        peer.forgive(now);
      }
      peer.checkConnections(now, wasPaused);
      long brokenMs = peer.brokenMs(now);
      if (brokenMs >= SILENCE_MS) {
        giveUp(peer.identity().busId());
      } else if (brokenMs >= SETTLE_MS) {
        dialMissing(peer);
      }
    }
    strangers.stream().filter(connection -> connection.ageMs(now) >= SILENCE_MS).toList()
        .forEach(SocketConnection::close);
    dialKnown();
    if ((now - lookedUpNanos) / 1_000_000 >= LOOK_UP_MS) {
      lookUp();
    }
  }

  private void lookUp() {
    if (lookingUp) {
      return;
    }
    lookingUp = true;
    lookedUpNanos = ticker.nanos();
    vertx.<Collection<String>>executeBlocking(() -> config.peers().get(), false).onComplete(found -> {
      lookingUp = false;
      lookedUp = true;
      if (found.succeeded() && !closed) {
        known = Set.copyOf(found.result());
        dialer.retain(Stream.concat(known.stream(), reached()).collect(Collectors.toSet()));
        dialKnown();
      }
    });
  }

  private void dialKnown() {
    Set<String> reached = reached().collect(Collectors.toSet());
    for (String address : known) {
      if (!reached.contains(address) && !ownAddresses.contains(address)) {
        dialer.dial(address, Lane.CONTROL.ordinal());
      }
    }
  }

  private Stream<String> reached() {
    return peers.values().stream().flatMap(peer -> peer.addresses().stream());
  }

  /** Closes all connections and makes no further ones. */
  void close() {
    closed = true;
    vertx.cancelTimer(timer);
    dialer.close();
    connections().forEach(SocketConnection::close);
    List.copyOf(strangers).forEach(SocketConnection::close);
    peers.clear();
  }
}
