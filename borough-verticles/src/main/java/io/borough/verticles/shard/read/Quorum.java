package io.borough.verticles.shard.read;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/**
 * The voters of a configuration, of which a majority decides; in the transition from one configuration to the next, a
 * majority of each.
 */
public final class Quorum {
  private final Set<RaftPeerId> current;
  private final Set<RaftPeerId> previous;

  private Quorum(Collection<RaftPeer> current, Collection<RaftPeer> previous) {
    this.current = ids(current);
    this.previous = ids(previous);
  }

  /** Returns the voters of a configuration. */
  public static Quorum of(RaftConfiguration conf) {
    return of(conf.getCurrentPeers(), conf.getPreviousPeers());
  }

  /** Returns the voters of a configuration, and those of the one before while the transition lasts, otherwise none. */
  public static Quorum of(Collection<RaftPeer> current, Collection<RaftPeer> previous) {
    return new Quorum(current, previous);
  }

  private static Set<RaftPeerId> ids(Collection<RaftPeer> peers) {
    Set<RaftPeerId> ids = new HashSet<>();
    peers.forEach(peer -> ids.add(peer.getId()));
    return ids;
  }

  /** Returns all voters, in a set that the caller may change. */
  public Set<RaftPeerId> all() {
    Set<RaftPeerId> all = new HashSet<>(current);
    all.addAll(previous);
    return all;
  }

  /** Returns all voters but one. */
  Set<RaftPeerId> except(RaftPeerId self) {
    Set<RaftPeerId> others = all();
    others.remove(self);
    return others;
  }

  /** Returns whether the voters that meet the test are a majority. */
  public boolean isMajority(Predicate<RaftPeerId> test) {
    return isMajority(current, test) && (previous.isEmpty() || isMajority(previous, test));
  }

  private static boolean isMajority(Set<RaftPeerId> voters, Predicate<RaftPeerId> test) {
    return voters.stream().filter(test).count() > voters.size() / 2;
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

  /** Returns the other voters that have replied to a leader, if they are a majority without it; otherwise none. */
  public Set<RaftPeerId> successors(RaftPeerId leader, Predicate<RaftPeerId> hasReplied) {
    Set<RaftPeerId> replied = except(leader);
    replied.removeIf(hasReplied.negate());
    return isMajority(replied::contains) ? replied : Set.of();
  }

  /** Returns whether a leader has had replies from a majority within that time. Any thread; does not wait. */
  public static boolean repliedWithin(RaftServer.Division division, long withinMs) {
    RaftPeerId self = division.getMemberId().getPeerId();
    RoleInfoProto role;
    try {
      role = division.getInfo().getRoleInfoProto();
    } catch (IllegalStateException e) {
      return true; // its term has just changed; LeadershipTracker notices that it stopped leading
    }
    if (role.getRoleElapsedTimeMs() < withinMs) {
      return true; // a majority has just voted for it
    }
    Set<RaftPeerId> replied = new HashSet<>();
    replied.add(self);
    for (ServerRpcProto follower : role.getLeaderInfo().getFollowerInfoList()) {
      if (follower.getLastRpcElapsedTimeMs() <= withinMs) {
        replied.add(RaftPeerId.valueOf(follower.getId().getId()));
      }
    }
    return of(division.getRaftConf()).isMajority(replied::contains);
  }
}
