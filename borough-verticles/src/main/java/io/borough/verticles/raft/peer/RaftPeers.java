package io.borough.verticles.raft.peer;

import io.borough.impl.topology.RingNode;
import io.borough.verticles.shard.read.Quorum;
import java.util.Collection;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/** Converts nodes to Ratis's peers, and reads what Ratis knows of them. */
public final class RaftPeers {
  private RaftPeers() {}

  /**
   * Returns a peer whose address is only its name. Notes the node's address in {@link PeerAddressRegistry} if no
   * address is known there, because a known one may be newer.
   */
  static RaftPeer of(RingNode node) {
    PeerAddressRegistry.putIfUnknown(node.peerId(), node.host(), node.raftPort());
    return RaftPeer.newBuilder()
        .setId(RaftPeerId.valueOf(node.peerId()))
        .setAddress(PeerAddressRegistry.target(node.peerId()))
        .build();
  }

  public static List<RaftPeer> of(Collection<RingNode> nodes) {
    return nodes.stream().map(RaftPeers::of).toList();
  }

  /** Returns the voters of a configuration. */
  public static Quorum quorumOf(RaftConfiguration conf) {
    return new Quorum(idsOf(conf.getCurrentPeers()), idsOf(conf.getPreviousPeers()), conf.getLogEntryIndex());
  }

  public static List<String> idsOf(Collection<RaftPeer> peers) {
    return peers.stream().map(peer -> peer.getId().toString()).toList();
  }

  /** Returns whether a voter has replied to its leader within that time. Any thread; does not wait. */
  public static boolean hasReplied(RaftServer.Division leader, RaftPeerId voter, long withinMs) {
    try {
      return leader.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
          .anyMatch(follower -> follower.getLastRpcElapsedTimeMs() <= withinMs
              && RaftPeerId.valueOf(follower.getId().getId()).equals(voter));
    } catch (IllegalStateException e) {
      return false; // its term has just changed
    }
  }
}
