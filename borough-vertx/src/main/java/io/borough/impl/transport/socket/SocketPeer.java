package io.borough.impl.transport.socket;

import io.borough.impl.transport.frame.Frame;
import io.borough.impl.transport.frame.Lane;
import io.borough.impl.transport.frame.PeerIdentity;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Another node, with the connections to it: at least one for each {@link Lane} when it can be reached. Both nodes may
 * have connected at the same time, and then there are two.
 *
 * <p>Thread: the messenger's.
 */
final class SocketPeer {
  /** A connection on which nothing came for so long is closed: the patience that Hazelcast has on the event bus. */
  static final long SILENCE_MS = 5_000;

  private static final long ALIVE_MS = 1_000;
  private static final int MAX_CONNECTIONS = 4; // of a lane: some of them may be dead, and not noticed yet
  private static final int MAX_ADDRESSES = 16;

  private final PeerIdentity identity;
  private final Set<String> addresses = new LinkedHashSet<>(); // the first one is used
  private final List<Way> ways = new ArrayList<>();
  private boolean there;
  private boolean leaving;
  private long brokenNanos; // since when a lane has no connection

  /** The connections of a lane, and the frames that wait for one. */
  private static final class Way {
    private final List<SocketConnection> open = new ArrayList<>(); // frames take the first one until it ends
    private final Deque<Waiting> waiting = new ArrayDeque<>(); // bounded by the sender, who counts unsent bytes
  }

  private record Waiting(Frame frame, Promise<Void> written) {}

  /** Makes a peer without connections. */
  SocketPeer(PeerIdentity identity, long nowNanos) {
    this.identity = identity;
    this.brokenNanos = nowNanos;
    for (int lane = 0; lane < Lane.values().length; lane++) {
      ways.add(new Way());
    }
  }

  PeerIdentity identity() {
    return identity;
  }

  /** Returns host:port at which the node accepts connections, or an empty text when it accepts none. */
  String address() {
    return addresses.isEmpty() ? "" : addresses.iterator().next();
  }

  /** Returns every address at which the node is known to accept connections. */
  Set<String> addresses() {
    return addresses;
  }

  /** Adds an address, unless it is empty. */
  void addAddress(String address) {
    if (!address.isEmpty() && addresses.size() < MAX_ADDRESSES) {
      addresses.add(address);
    }
  }

  /** Returns whether a lane has as many connections as it may have. */
  boolean isFull(int lane) {
    return ways.get(lane).open.size() >= MAX_CONNECTIONS;
  }

  int connectionCount() {
    return ways.stream().mapToInt(way -> way.open.size()).sum();
  }

  /** Adds a connection to a lane that is not full. */
  void add(SocketConnection connection) {
    ways.get(connection.lane()).open.add(connection);
  }

  /** Returns the connection that frames of a lane take. */
  Optional<SocketConnection> first(int lane) {
    return ways.get(lane).open.stream().findFirst();
  }

  /** Sends what waited for a connection of a lane. */
  void sendWaiting(int lane) {
    Way way = ways.get(lane);
    while (!way.waiting.isEmpty()) {
      Waiting next = way.waiting.poll();
      way.open.get(0).frame(next.frame).onComplete(next.written);
    }
  }

  /** Removes a connection; returns whether frames may have been lost with it. */
  boolean remove(SocketConnection connection, long nowNanos) {
    Way way = ways.get(connection.lane());
    boolean wasWhole = isWhole();
    boolean wasFirst = !way.open.isEmpty() && way.open.get(0) == connection;
    way.open.remove(connection);
    if (wasWhole && !isWhole()) {
      brokenNanos = nowNanos;
    }
    return wasFirst;
  }

  /** Returns whether every lane has a connection. */
  boolean isWhole() {
    return ways.stream().noneMatch(way -> way.open.isEmpty());
  }

  boolean has(int lane) {
    return !ways.get(lane).open.isEmpty();
  }

  boolean hasNone() {
    return ways.stream().allMatch(way -> way.open.isEmpty());
  }

  List<SocketConnection> connections() {
    return ways.stream().flatMap(way -> way.open.stream()).toList();
  }

  /** Closes the connections that are silent, and sends a heartbeat on those on which nothing else was sent. */
  void checkConnections(long nowNanos, boolean wasPaused) {
    for (SocketConnection connection : connections()) {
      if (wasPaused) {
        connection.forgive(nowNanos);
      }
      if (connection.silentMs(nowNanos) >= SILENCE_MS) {
        connection.close();
      } else if (connection.quietMs(nowNanos) >= ALIVE_MS) {
        connection.packet(SocketConnection.ALIVE, nothing -> { });
      }
    }
  }

  /** Returns the milliseconds for which a lane has had no connection; 0 when all have one. */
  long brokenMs(long nowNanos) {
    return isWhole() ? 0 : Math.max(1, (nowNanos - brokenNanos) / 1_000_000);
  }

  /** Ignores a time during which this process was paused. */
  void forgive(long nowNanos) {
    brokenNanos = nowNanos;
  }

  /** Returns whether the node counts as reachable: once every lane had a connection, until it is dropped. */
  boolean isThere() {
    return there;
  }

  void arrived() {
    there = true;
  }

  boolean isLeaving() {
    return leaving;
  }

  void leaves() {
    leaving = true;
  }

  /** Sends a frame, or keeps it while a connection is made. Fails when this node cannot make one. */
  Future<Void> write(int lane, Frame frame) {
    Way way = ways.get(lane);
    if (!way.open.isEmpty()) {
      return way.open.get(0).frame(frame);
    }
    if (addresses.isEmpty() && there || leaving) { // only the other node could connect again
      return Future.failedFuture(unreachable());
    }
    Promise<Void> written = Promise.promise();
    way.waiting.add(new Waiting(frame, written));
    return written.future();
  }

  /** Fails the frames that wait for a connection of a lane: nobody has read them. */
  void failWaiting(int lane) {
    Deque<Waiting> waiting = ways.get(lane).waiting;
    while (!waiting.isEmpty()) {
      waiting.poll().written.fail(unreachable());
    }
  }

  /** Closes all connections and fails the frames that wait for one. */
  void close() {
    connections().forEach(SocketConnection::close);
    for (int lane = 0; lane < ways.size(); lane++) {
      failWaiting(lane);
    }
  }

  private ConnectException unreachable() {
    return new ConnectException("there is no connection to " + identity.busId());
  }
}
