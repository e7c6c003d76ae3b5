package io.borough.verticles.raft.monitor;

import io.borough.verticles.raft.peer.RaftPeers;
import io.borough.verticles.shard.read.Quorum;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/**
 * What a replica shows for a moment in normal work, and for long only when its part in Raft has stopped. Equal symptoms
 * one after the other mean that nothing has moved.
 *
 * @param committed the commit index of a leader whose entries wait to be committed; otherwise 0
 */
record ReplicaSymptom(Kind kind, long term, long committed) {
  /** What stands still. */
  enum Kind {
    /** A leader has not committed an entry that a majority has written: Ratis's thread for it has ended. */
    COMMITS_NOTHING,
    /** A leader has entries that no majority has written, or reads that wait. Both are normal for a while. */
    NO_MAJORITY,
    /** A leader sends nothing to one of the voters: Ratis has abandoned it together with a new replica. */
    FORGETS_VOTER,
    /**
     * A follower receives nothing from its leader, and waits for the end of a request, so that it does not stand for
     * election.
     */
    DOES_NOT_STAND,
    /** A candidate stays in its term. That is normal while it reaches no majority. */
    STAYS_CANDIDATE
  }

  /** Returns what a replica shows now, or null. Any thread; does not wait. */
  static ReplicaSymptom of(RaftServer.Division division, long electionTimeoutMs) {
    DivisionInfo info = division.getInfo();
    long term = info.getCurrentTerm();
    RoleInfoProto role;
    try {
      role = info.getRoleInfoProto();
    } catch (IllegalStateException e) {
      return null; // its term has just changed
    }
    return switch (role.getRole()) {
      case LEADER -> {
        long committed = division.getRaftLog().getLastCommittedIndex(); // first, or what is new seems to wait
        Map<String, Long> written = writtenBy(role.getLeaderInfo().getFollowerInfoList(), info);
        String self = division.getMemberId().getPeerId().toString();
        written.put(self, division.getRaftLog().getFlushIndex());
        yield ofLeader(
            self, term, info.isLeaderReady(), committed, written, RaftPeers.quorumOf(division.getRaftConf()));
      }
      case FOLLOWER -> ofFollower(term, role.getFollowerInfo(), electionTimeoutMs);
      case CANDIDATE -> new ReplicaSymptom(Kind.STAYS_CANDIDATE, term, 0);
      default -> null;
    };
  }

  private static Map<String, Long> writtenBy(List<ServerRpcProto> followers, DivisionInfo info) {
    long[] confirmed = info.getFollowerMatchIndices(); // in the order of the followers; null when it leads no longer
    Map<String, Long> written = new HashMap<>();
    for (int i = 0; i < followers.size(); i++) {
      written.put(followers.get(i).getId().getId().toStringUtf8(),
          confirmed != null && i < confirmed.length ? confirmed[i] : -1);
    }
    return written;
  }

  static ReplicaSymptom ofFollower(long term, FollowerInfoProto follower, long electionTimeoutMs) {
    return follower.getOutstandingOp() != 0 && follower.getLeaderInfo().getLastRpcElapsedTimeMs() > electionTimeoutMs
        ? new ReplicaSymptom(Kind.DOES_NOT_STAND, term, 0) : null;
  }

  /**
   * Returns what a leader shows.
   *
   * @param ready whether it has committed an entry of its term
   * @param written the last entry on the disk of the leader and of each replica that it sends to
   */
  static ReplicaSymptom ofLeader(String self, long term, boolean ready, long committed,
      Map<String, Long> written, Quorum voters) {
    if (!written.keySet().containsAll(voters.all())) {
      return new ReplicaSymptom(Kind.FORGETS_VOTER, term, 0);
    }
    if (written.get(self) <= committed) {
      return null;
    }
    // Entries of earlier terms are committed only with the first one of this term, the last one until it is committed.
    long due = ready ? committed + 1 : written.get(self);
    boolean replicated = voters.isMajority(voter -> written.get(voter) >= due);
    return new ReplicaSymptom(replicated ? Kind.COMMITS_NOTHING : Kind.NO_MAJORITY, term, committed);
  }
}
