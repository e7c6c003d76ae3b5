package io.borough.verticles.access;

import io.borough.impl.async.Ticker;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The {@link HandshakeGuard} of each port of a node, and the {@link MessageRefusals} that the ports share.
 *
 * <p>Thread: any.
 */
public final class PortGuards implements MetricSource {
  private final HandshakeGuard sockets;
  private final HandshakeGuard bus;
  private final HandshakeGuard raft;
  private final HandshakeGuard gateway;
  private final MessageRefusals messages;
  private final Map<Integer, HandshakeGuard> bound = new ConcurrentHashMap<>(); // as many as a node has ports

  /** Creates the guards of a node that has bound no port yet. */
  public PortGuards(Ticker ticker) {
    this.sockets = new HandshakeGuard("port", ticker);
    this.bus = new HandshakeGuard("busPort", ticker);
    this.raft = new HandshakeGuard("raftPort", ticker);
    this.gateway = new HandshakeGuard("httpPort", ticker);
    this.messages = new MessageRefusals(new AuditLog(ticker));
  }

  /** Returns the guard of the sockets between nodes. */
  public HandshakeGuard sockets() {
    return sockets;
  }

  /** Returns the guard of the event bus. */
  public HandshakeGuard bus() {
    return bus;
  }

  /** Returns the guard of Raft. */
  public HandshakeGuard raft() {
    return raft;
  }

  /** Returns the guard of the gateway. */
  public HandshakeGuard gateway() {
    return gateway;
  }

  /** Returns the record of what is refused after a handshake. */
  public MessageRefusals messages() {
    return messages;
  }

  /** Sets the guard of the connections that the node's Vert.x accepts at a port from now on. */
  public void bind(int port, HandshakeGuard guard) {
    bound.put(port, guard);
  }

  /** Returns the guard of a port that was bound; null for a port that is not the node's. */
  public HandshakeGuard at(int port) {
    return bound.get(port);
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.port.refusals.total", "Connections to port that were refused before anything was read",
        sockets::refusals);
    metrics.register("borough.bus.port.refusals.total",
        "Connections to busPort that were refused before anything was read", bus::refusals);
    metrics.register("borough.raft.port.refusals.total",
        "Connections to raftPort that were refused before anything was read", raft::refusals);
    metrics.register("borough.http.port.refusals.total",
        "Connections to httpPort that were refused before anything was read", gateway::refusals);
    metrics.register("borough.message.refusals.total", "Messages of other nodes and of clients that were refused",
        messages::count);
  }
}
