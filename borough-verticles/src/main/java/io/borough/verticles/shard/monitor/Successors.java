package io.borough.verticles.shard.monitor;

import io.borough.impl.message.RaftMessages.GroupState;
import io.borough.impl.message.RaftRole;
import io.borough.verticles.shard.read.Quorum;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * Chooses the voters that are asked to lead in this node's place, and their order. The order depends on what the leader
 * can know: one that stops has the voters' states, and one that is in trouble has only Raft's replies.
 *
 * <p>Thread: any; no method waits.
 */
public final class Successors {
  private Successors() {}

  /** Returns the other voters that have replied within that time, if they are a majority without the leader. */
  public static List<RaftPeer> withMajority(RaftServer.Division leader, long withinMs) {
    RaftConfiguration conf = leader.getRaftConf();
    Set<RaftPeerId> replied = Quorum.of(conf).successors(leader.getMemberId().getPeerId(),
        voter -> Quorum.hasReplied(leader, voter, withinMs));
    return conf.getCurrentPeers().stream().filter(peer -> replied.contains(peer.getId())).toList();
  }

  /**
   * Returns the voters in the order in which they are tried. Those that do not reply over the bus come first: when the
   * bus is split, the majority is among them. Among equals each gets its turn, in the order of the peer ids: a voter
   * that did not take over, or gave the leadership back, is not tried first again.
   *
   * @param last the peer id of the voter that was tried last; empty before the first attempt
   */
  public static List<RaftPeer> inTurn(Collection<RaftPeer> voters, Predicate<RaftPeer> hasReplied, String last) {
    return voters.stream()
        .sorted(Comparator.comparing(hasReplied::test)
            .thenComparing(peer -> peer.getId().toString().compareTo(last) <= 0)
            .thenComparing(peer -> peer.getId().toString()))
        .toList();
  }

  /** Returns the other voters that have replied within that time, shuffled so that no node gets all shards. */
  public static List<RaftPeer> shuffled(RaftServer.Division leader, long withinMs) {
    List<RaftPeer> voters = new ArrayList<>(leader.getRaftConf().getCurrentPeers());
    voters.removeIf(peer -> peer.getId().equals(leader.getMemberId().getPeerId())
        || !Quorum.hasReplied(leader, peer.getId(), withinMs));
    Collections.shuffle(voters);
    return voters;
  }

  /** Returns the voters that follow, the highest applied index first. */
  public static List<RaftPeer> byAppliedIndex(Map<RaftPeer, GroupState> states) {
    return states.entrySet().stream()
        .filter(each -> each.getValue().role() == RaftRole.FOLLOWER)
        .sorted(Comparator.comparingLong(each -> -each.getValue().appliedIndex()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
