package io.borough.verticles.raft.monitor;

import io.borough.impl.topology.BusId;
import io.borough.verticles.raft.peer.PeerDirectory;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Replaces the Raft connections to peers that have started again. While a peer is down, gRPC waits up to two minutes
 * between its attempts to connect. A candidate that needs the vote of a peer which is back would lose every election
 * until then.
 *
 * <p>Thread: the event loop. Bound: one record for each peer of this node's groups.
 */
public final class RestartedPeers {
  private static final BusId NONE = new BusId("none"); // of a peer that was down when this node began to look

  private final PeerDirectory peers;
  private final Consumer<RaftPeerId> reconnect;
  private final Map<RaftPeerId, BusId> known = new HashMap<>(); // the last process of each peer

  /**
   * Knows no peers yet.
   *
   * @param reconnect replaces the connections to a peer; must not wait
   */
  public RestartedPeers(PeerDirectory peers, Consumer<RaftPeerId> reconnect) {
    this.peers = peers;
    this.reconnect = reconnect;
  }

  /** Looks at the peers of the groups that this node has. Called a few times a second. */
  public void poll(Collection<? extends Collection<RaftPeer>> groups) {
    Set<RaftPeerId> members = new HashSet<>();
    groups.forEach(group -> group.forEach(peer -> members.add(peer.getId())));
    known.keySet().retainAll(members);
    for (RaftPeerId peer : members) {
      BusId process = peers.busIdOf(peer.toString());
      BusId last = process == null ? known.putIfAbsent(peer, NONE) : known.put(peer, process);
      if (process != null && last != null && !last.equals(process)) {
        reconnect.accept(peer);
      }
    }
  }
}
