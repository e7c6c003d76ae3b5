package io.borough.verticles.raft.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.raft.monitor.ReplicaSymptom.Kind;
import io.borough.verticles.shard.read.Quorum;
import java.util.List;
import java.util.Map;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.junit.jupiter.api.Test;

/** Replicas that have stopped without anybody's notice, and replicas that are only slow. */
@UnitTest
class StuckReplicasTest {
  private static final long ELECTION_MS = 1_000;
  private static final long TERM = 3;
  private static final String A = "a";
  private static final String B = "b";
  private static final String C = "c";

  /** Returns what leader a shows when it has committed entry 10. */
  private static Kind leader(boolean ready, Map<String, Long> written) {
    Quorum voters = new Quorum(List.of(A, B, C), List.of(), 0);
    ReplicaSymptom symptom = ReplicaSymptom.ofLeader(A, TERM, ready, 10, written, voters);
    return symptom == null ? null : symptom.kind();
  }

  @Test
  void aLeaderMustCommitWhatAMajorityHas() {
    assertThat(leader(true, Map.of(A, 10L, B, 10L, C, -1L))).isNull();
    assertThat(leader(true, Map.of(A, 12L, B, 11L, C, -1L))).isEqualTo(Kind.COMMITS_NOTHING);
    assertThat(leader(true, Map.of(A, 12L, B, 10L, C, 10L))).isEqualTo(Kind.NO_MAJORITY);
    assertThat(leader(true, Map.of(A, 12L, B, -1L, C, -1L))).as("b gets a snapshot").isEqualTo(Kind.NO_MAJORITY);
  }

  /** After a restart of all, a leader may know of no commit for as long as the only other replica catches up. */
  @Test
  void aNewLeaderCommitsNothingBeforeItsOwnEntry() {
    assertThat(leader(false, Map.of(A, 500L, B, 499L, C, -1L))).isEqualTo(Kind.NO_MAJORITY);
    assertThat(leader(false, Map.of(A, 500L, B, 500L, C, -1L))).isEqualTo(Kind.COMMITS_NOTHING);
  }

  @Test
  void aLeaderSendsToEveryVoter() {
    assertThat(leader(true, Map.of(A, 10L, B, 10L))).isEqualTo(Kind.FORGETS_VOTER);
  }

  @Test
  void aFollowerWaitsForARequestOnlyWhileItHearsItsLeader() {
    assertThat(follower(1, 900)).isNull();
    assertThat(follower(0, 60_000)).as("its timer runs").isNull();
    assertThat(follower(1, 1_100)).isEqualTo(new ReplicaSymptom(Kind.DOES_NOT_STAND, TERM, 0));
    assertThat(follower(-1, 1_100)).isNotNull();
  }

  private static ReplicaSymptom follower(int requests, long silentMs) {
    return ReplicaSymptom.ofFollower(TERM, FollowerInfoProto.newBuilder().setOutstandingOp(requests)
        .setLeaderInfo(ServerRpcProto.newBuilder().setLastRpcElapsedTimeMs(silentMs)).build(), ELECTION_MS);
  }
}
