package io.borough.impl.topology;

import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.info.NodeState;

/**
 * A node's row in the ring: what the node announced when it last started, and its state in the cluster.
 *
 * @param nodeId made when the node first started, and kept in its data folder
 * @param incarnation made together with the node id, so that a node whose disk was wiped has another one
 * @param host the name or IP address at which other nodes reach the node; the ports are those that they connect to
 * @param port the port that {@code base} names: of Hazelcast, or with the transport SOCKETS of the node's sockets
 * @param busPort the event bus's port; 0 with the transport SOCKETS
 * @param httpPort -1 when the gateway is off
 * @param featureLevel the highest {@link FeatureLevel} that the node reads
 * @param life the last start of the node
 */
public record RingNode(
    NodeId nodeId,
    String incarnation,
    String host,
    int port,
    int busPort,
    int raftPort,
    int httpPort,
    String zone,
    int weight,
    NodeState state,
    int featureLevel,
    Life life)
    implements WireMessage {

  /** Makes a row without a start count. */
  public RingNode(NodeId nodeId, String incarnation, String host, int port, int busPort, int raftPort, int httpPort,
      String zone, int weight, NodeState state, int featureLevel) {
    this(nodeId, incarnation, host, port, busPort, raftPort, httpPort, zone, weight, state, featureLevel, Life.NONE);
  }

  /** Makes the row of a node that reads the lowest feature level. */
  public RingNode(NodeId nodeId, String incarnation, String host, int port, int busPort, int raftPort, int httpPort,
      String zone, int weight, NodeState state) {
    this(nodeId, incarnation, host, port, busPort, raftPort, httpPort, zone, weight, state, FeatureLevel.BASE);
  }

  /** Returns the id of the node in Raft. A node that lost its disk is another peer, because its votes are lost. */
  public String peerId() {
    return peerIdOf(nodeId, incarnation);
  }

  /** Returns the {@link #peerId} of a node that has no row yet. */
  public static String peerIdOf(NodeId nodeId, String incarnation) {
    return nodeId + "-" + incarnation;
  }

  public RingNode withState(NodeState next) {
    return new RingNode(nodeId, incarnation, host, port, busPort, raftPort, httpPort, zone, weight, next, featureLevel,
        life);
  }

  public RingNode withLife(Life next) {
    return next.equals(life) ? this : new RingNode(nodeId, incarnation, host, port, busPort, raftPort, httpPort, zone,
        weight, state, featureLevel, next);
  }

  /** Returns the row of a node that reads the feature levels up to {@code next}. */
  public RingNode withFeatureLevel(int next) {
    return next == featureLevel ? this
        : new RingNode(nodeId, incarnation, host, port, busPort, raftPort, httpPort, zone, weight, state, next, life);
  }

  /** Returns the host and the port, as in {@code base}. */
  public String address() {
    return new HostAndPort(host, port).toString();
  }

  /** Writes the row for a message that says the row's length, so that earlier versions ignore the last fields. */
  @Override
  public void writeTo(WireWriter wire) {
    writeFirstFields(wire);
    wire.int32(featureLevel);
    if (!life.equals(Life.NONE)) {
      wire.message(life);
    }
  }

  /** Reads the bytes of {@link #writeTo}, also those of earlier versions. The reader ends where the row does. */
  public static RingNode readFrom(WireReader wire) {
    RingNode node = readFirstFields(wire);
    return wire.remaining() == 0 ? node : node.withFeatureLevel(wire.int32()).withLife(Life.readFrom(wire));
  }

  /** Writes the fields that every version reads, for a place where the feature level is written after the row. */
  public void writeFirstFields(WireWriter wire) {
    wire.message(nodeId).text(incarnation).text(host).int32(port).int32(busPort).int32(raftPort).int32(httpPort);
    wire.text(zone).int32(weight).text(state.name());
  }

  /** Reads the bytes of {@link #writeFirstFields}. */
  public static RingNode readFirstFields(WireReader wire) {
    return new RingNode(NodeId.readFrom(wire), wire.text(), wire.text(), wire.int32(), wire.int32(), wire.int32(),
        wire.int32(), wire.text(), wire.int32(), state(wire.text()));
  }

  private static NodeState state(String name) {
    try {
      return NodeState.valueOf(name);
    } catch (IllegalArgumentException e) {
      throw new WireFormatException("unknown state " + name);
    }
  }
}
