package io.borough.verticles.raft.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.raft.monitor.ReplicaSymptom.Kind;
import io.borough.verticles.raft.monitor.StuckReplicas.Standstills;
import io.borough.verticles.raft.read.Quorum;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

/** Replicas that have stopped without anybody's notice, and replicas that are only slow. */
@UnitTest
class StuckReplicasTest {
  private static final long ELECTION_MS = 1_000;
  private static final long TERM = 3;
  private static final RaftPeerId A = RaftPeerId.valueOf("a");
  private static final RaftPeerId B = RaftPeerId.valueOf("b");
  private static final RaftPeerId C = RaftPeerId.valueOf("c");
  private static final ReplicaSymptom SYMPTOM = new ReplicaSymptom(Kind.COMMITS_NOTHING, TERM, 10);

  private final Standstills<String> standstills = new Standstills<>(ELECTION_MS);
  private final long begun = System.nanoTime();

  /** Returns what leader a shows when it has committed entry 10. */
  private static Kind leader(boolean ready, Map<RaftPeerId, Long> written) {
    Quorum voters = Quorum.of(Stream.of(A, B, C).map(id -> RaftPeer.newBuilder().setId(id).build()).toList(),
        List.of());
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

  /** Looks every 250 ms from one time to another, and returns when the group was found stuck first, or -1. */
  private long stuckAfter(long fromMs, long toMs, TreeMap<Long, ReplicaSymptom> shown) {
    for (long ms = fromMs; ms <= toMs; ms += 250) {
      standstills.begin(List.of("group"), begun + ms * 1_000_000);
      if (standstills.isStuck("group", shown.floorEntry(ms).getValue())) {
        return ms;
      }
    }
    return -1;
  }

  @Test
  void aSymptomCountsWhenNothingHasMovedForFourElectionTimeouts() {
    TreeMap<Long, ReplicaSymptom> shown = new TreeMap<>(Map.of(0L, SYMPTOM));
    assertThat(stuckAfter(0, 10_000, shown)).isEqualTo(4_250);
    assertThat(stuckAfter(4_500, 20_000, shown)).as("it is mended again only after as long").isEqualTo(8_500);
  }

  @Test
  void aLeaderThatCommitsSlowlyIsNotStuck() {
    TreeMap<Long, ReplicaSymptom> shown = new TreeMap<>();
    for (long i = 0; i < 10; i++) {
      shown.put(i * 3_000, new ReplicaSymptom(Kind.COMMITS_NOTHING, TERM, i));
    }
    assertThat(stuckAfter(0, 30_000, shown)).isEqualTo(-1);
    assertThat(stuckAfter(30_250, 40_000, shown)).as("after the last one").isPositive();
  }

  /** The entry that a slow follower has written after a long time is committed a moment later. */
  @Test
  void aFollowerThatWasSlowMakesNoLeaderStuck() {
    TreeMap<Long, ReplicaSymptom> shown =
        new TreeMap<>(Map.of(0L, new ReplicaSymptom(Kind.NO_MAJORITY, TERM, 10), 3_900L, SYMPTOM));
    assertThat(stuckAfter(0, 7_750, shown)).isEqualTo(-1);
  }

  @Test
  void theTimeInWhichThisProcessWasPausedDoesNotCount() {
    TreeMap<Long, ReplicaSymptom> shown = new TreeMap<>(Map.of(0L, SYMPTOM));
    assertThat(stuckAfter(0, 3_000, shown)).isEqualTo(-1);
    assertThat(stuckAfter(60_000, 70_000, shown)).isEqualTo(64_250);
  }

  @Test
  void aGroupIsMendedOnceAtATime() {
    TreeMap<Long, ReplicaSymptom> shown = new TreeMap<>(Map.of(0L, SYMPTOM));
    assertThat(standstills.setMending("group", true)).as("it is not open").isFalse();
    stuckAfter(0, 5_000, shown);
    assertThat(standstills.setMending("group", true)).isTrue();
    assertThat(standstills.setMending("group", true)).isFalse();
    assertThat(stuckAfter(5_000, 20_000, shown)).isEqualTo(-1);
    standstills.setMending("group", false);
    assertThat(stuckAfter(20_250, 30_000, shown)).isPositive();
  }
}
