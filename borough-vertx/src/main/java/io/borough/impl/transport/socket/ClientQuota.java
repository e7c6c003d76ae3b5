package io.borough.impl.transport.socket;

import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.transport.frame.Lane;
import io.borough.impl.transport.frame.PeerIdentity;
import io.borough.impl.transport.frame.UnfinishedFrames;
import java.util.Collection;

/**
 * Decides whether a {@link SocketCarrier} has capacity for one more connection. A client chooses its bus id, so one
 * certificate can be any number of clients: they share a bound, and take no capacity from nodes.
 *
 * <p>A client counts with one connection for each {@link Lane} from its first hello until it is dropped, so that a
 * client that was admitted gets all its lanes. Immutable.
 */
public final class ClientQuota {
  /** A table of peers takes no further client when it has so many peers: its other places are kept for nodes. */
  public static final int MAX_PEERS_WITH_CLIENTS = 3_072;

  /** The most bus ids of clients that a table takes of one process, so that other processes find places. */
  public static final int MAX_CLIENTS_OF_PROCESS = 256;

  private static final int MAX_NODES = 1_024;

  /** The most clients, whatever the heap. Each has a place in every table, however many nodes are connected. */
  static final int MAX_CLIENTS = MAX_PEERS_WITH_CLIENTS - MAX_NODES;

  private static final int LANES = Lane.values().length;

  private final long maxConnections;
  private final long maxHolderConnections;

  ClientQuota(long heapBytes) {
    maxConnections =
        Math.min(MAX_CLIENTS * LANES, new MemoryPlan(heapBytes).clientConnections(UnfinishedFrames.FREE_BYTES));
    maxHolderConnections = maxConnections * 3 / 4; // all processes of an application may share one certificate
  }

  /**
   * Returns why there is no capacity for a connection, or null when there is capacity.
   *
   * @param peers all that have been admitted and were not dropped
   */
  String refusal(Collection<SocketPeer> peers, PeerIdentity next, int lane) {
    SocketPeer known = peers.stream().filter(peer -> peer.identity().equals(next)).findAny().orElse(null);
    if (known != null && known.isFull(lane)) {
      return next.busId() + " has too many connections of one lane";
    }
    if (next.isNode()) {
      return known == null && peers.stream().filter(peer -> peer.identity().isNode()).count() >= MAX_NODES
          ? MAX_NODES + " nodes are connected already" : null;
    }
    int all = known == null ? LANES : known.connectionCount() < LANES ? 0 : 1;
    int ofHolder = all;
    for (SocketPeer peer : peers) {
      int count = peer.identity().isNode() ? 0 : Math.max(LANES, peer.connectionCount());
      all += count;
      ofHolder += peer.identity().holder().equals(next.holder()) ? count : 0;
    }
    if (all > maxConnections) {
      return "the node has capacity for " + maxConnections + " connections of clients, " + LANES + " for each";
    }
    return next.holder().isEmpty() || ofHolder <= maxHolderConnections ? null
        : "the node has capacity for " + maxHolderConnections + " connections of " + next.holder();
  }
}
