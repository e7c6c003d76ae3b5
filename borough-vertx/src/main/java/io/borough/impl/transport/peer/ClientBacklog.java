package io.borough.impl.transport.peer;

import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.transport.socket.ClientQuota;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Bounds the unwritten frames and the bus ids of clients, on a carrier that cannot close a client's connection. A
 * client chooses its bus ids and can be given up at will, so the bytes are counted for its process until they are
 * written. Every peer that has not announced itself as a data node is a client here.
 *
 * <p>All clients share three quarters of the node's budget. A process may have twice as much waiting as is still free
 * of that room: the first one that does not read gets half of the budget, the second a sixth, and so on. So a process
 * that reads finds room beside several that do not.
 *
 * <p>Thread: the messenger's.
 */
final class ClientBacklog {
  private static final int MAX_DATA_NODES = 4_096;
  private static final int SPARE_BYTES = 8 << 10; // a process that is not behind has room for a few small frames
  private static final int REPLY_SPARE_BYTES = 64 << 10;
  private static final String UNLISTED = ""; // any process can listen for bus ids with invented processes

  private final boolean applies;
  private final long maxBytes;
  private final Set<BusId> dataNodes = new LinkedHashSet<>(); // by their last announcements; also those given up
  private final Map<String, Long> waiting = new HashMap<>(); // by the process; none is 0
  private long allBytes;

  ClientBacklog(Carrier carrier, ByteBudget budget) {
    applies = carrier.sharesConnections();
    maxBytes = MemoryPlan.clientBacklogBytes(budget.maxBytes());
  }

  /** Notes that a peer has announced itself as a data node, to which none of these bounds applies. */
  void addDataNode(BusId peer) {
    dataNodes.remove(peer);
    dataNodes.add(peer);
    if (dataNodes.size() > MAX_DATA_NODES) {
      dataNodes.remove(dataNodes.iterator().next());
    }
  }

  /** Forgets the data nodes whose processes have left: a client could use their bus ids. */
  void retain(Set<String> listed) {
    dataNodes.removeIf(node -> !listed.contains(node.instance()));
  }

  /**
   * Returns the process for which a peer is counted; null when the peer is not counted.
   *
   * @param listed the processes that the carrier reaches
   */
  String processOf(BusId peer, Set<String> listed) {
    if (!applies || dataNodes.contains(peer)) {
      return null;
    }
    String instance = peer.instance();
    return listed.contains(instance) ? instance : UNLISTED;
  }

  /** Returns whether a table of connections takes one more peer. */
  boolean hasPlace(BusId peer, Collection<PeerConnection> links, Set<String> listed) {
    String process = processOf(peer, listed);
    if (process == null || links.size() < ClientQuota.MAX_CLIENTS_OF_PROCESS) {
      return true;
    }
    return links.size() < ClientQuota.MAX_PEERS_WITH_CLIENTS
        && links.stream().filter(link -> process.equals(processOf(link.busId(), listed))).count()
            < ClientQuota.MAX_CLIENTS_OF_PROCESS;
  }

  /** Returns whether a process has as much waiting as is free. Its calls are refused then, before frames are lost. */
  boolean isBehind(String process) {
    return waiting.getOrDefault(process, 0L) + SPARE_BYTES > maxBytes - allBytes;
  }

  /** Counts a frame, or returns false. A frame that is alone always fits, so that none is too large for ever. */
  boolean tryReserve(String process, long bytes) {
    if (!fits(process, bytes)) {
      return false;
    }
    add(process, bytes);
    return true;
  }

  /** Returns whether a frame with a large reply fits, and leaves room for the failures of further calls. */
  boolean takesReply(String process, long bytes) {
    return fits(process, 2 * bytes + REPLY_SPARE_BYTES);
  }

  private boolean fits(String process, long bytes) {
    return allBytes == 0 || waiting.getOrDefault(process, 0L) <= 2 * (maxBytes - allBytes - bytes);
  }

  void release(String process, long bytes) {
    add(process, -bytes);
  }

  private void add(String process, long bytes) {
    allBytes += bytes;
    waiting.merge(process, bytes, (before, more) -> before + more == 0 ? null : Long.valueOf(before + more));
  }
}
