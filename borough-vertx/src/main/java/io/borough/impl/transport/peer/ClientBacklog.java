package io.borough.impl.transport.peer;

import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.FairShare;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.transport.socket.ClientQuota;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Bounds the unwritten frames and the bus ids of clients, on a carrier that cannot close a client's connection. A
 * client chooses its bus ids and can abandon them at will, so the bytes are counted for its process until they are
 * written. Every peer that has not announced itself as a data node is a client here.
 *
 * <p>All clients share three quarters of the node's budget. A process may have twice as much waiting as is still free
 * of that {@link FairShare}: the first one that does not read gets half of the budget, the second a sixth, and so on.
 *
 * <p>Thread: the messenger's.
 */
final class ClientBacklog {
  private static final int MAX_DATA_NODES = 4_096;
  private static final int SPARE_BYTES = 8 << 10; // a process that is not behind can take a few small frames
  private static final int REPLY_SPARE_BYTES = 64 << 10;
  private static final String UNLISTED = ""; // any process can listen for bus ids with invented processes

  private final boolean applies;
  private final FairShare waiting;
  private final Set<BusId> dataNodes = new LinkedHashSet<>(); // by their last announcements; also abandoned ones

  ClientBacklog(Carrier carrier, ByteBudget budget) {
    applies = carrier.sharesConnections();
    waiting = new FairShare(MemoryPlan.clientBacklogBytes(budget.maxBytes()));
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
    return waiting.exceedsFree(process, 1, SPARE_BYTES);
  }

  /** Counts a frame, or returns false. A frame that is alone always fits, so that none is always too large. */
  boolean tryReserve(String process, long bytes) {
    if (!fits(process, bytes)) {
      return false;
    }
    waiting.add(process, bytes);
    return true;
  }

  /** Returns whether a frame with a large reply fits, and leaves capacity for the failures of further calls. */
  boolean takesReply(String process, long bytes) {
    return fits(process, 2 * bytes + REPLY_SPARE_BYTES);
  }

  private boolean fits(String process, long bytes) {
    return waiting.totalBytes() == 0 || !waiting.exceedsFree(process, 2, bytes);
  }

  void release(String process, long bytes) {
    waiting.add(process, -bytes);
  }
}
