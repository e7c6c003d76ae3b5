package io.borough.verticles.raft.monitor;

import static io.borough.verticles.raft.group.FakeReplica.ELECTION_MS;
import static io.borough.verticles.raft.group.FakeReplica.INDEX;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.raft.ManualLoop;
import io.borough.verticles.raft.group.FakeReplica;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a leader takes its log's disk for hanging, and whom it asks to lead. */
@UnitTest
class HangingLogsTest {
  private static final long LIMIT_MS = 2 * ELECTION_MS;

  private final ManualLoop loop = new ManualLoop();
  private final FakeReplica a = new FakeReplica(loop, "abc");
  private final HangingLogs monitor =
      new HangingLogs(loop.vertx(), a.elections(), loop.workers(), ELECTION_MS, loop.ticker());

  private void pollFor(long ms) {
    loop.pollFor(ms, () -> monitor.poll(List.of(a.group())));
  }

  private void hang() {
    a.setWritten("c", INDEX + 1);
    pollFor(0);
  }

  @Test
  void aVoterIsAskedWhenTheLogHasBeenBehindAFollowersForTwoElectionTimeouts() {
    hang();
    pollFor(LIMIT_MS);
    assertThat(a.asked()).isEmpty();
    pollFor(1);
    assertThat(a.asked()).containsExactly("b");
  }

  @Test
  void theLogOfAnIdleShardDoesNotHang() {
    pollFor(10 * LIMIT_MS);
    assertThat(a.asked()).isEmpty();
  }

  @Test
  void aSlowLogDoesNotHang() {
    a.setWritten("bc", INDEX + 100);
    for (int i = 1; i <= 10; i++) {
      a.setWritten("a", INDEX + i);
      pollFor(LIMIT_MS);
    }
    assertThat(a.asked()).isEmpty();
  }

  @Test
  void aPauseOfTheProcessDoesNotCount() {
    hang();
    pollFor(LIMIT_MS);
    loop.pauseMs(60_000);
    pollFor(LIMIT_MS);
    assertThat(a.asked()).isEmpty();
    pollFor(ELECTION_MS);
    assertThat(a.asked()).containsExactly("b");
  }

  @Test
  void eachVoterGetsItsTurnAndTimeToBeElected() {
    hang();
    pollFor(LIMIT_MS + 1);
    pollFor(LIMIT_MS);
    assertThat(a.asked()).containsExactly("b");
    pollFor(1);
    pollFor(LIMIT_MS + 1);
    assertThat(a.asked()).containsExactly("b", "c", "b");
  }

  @Test
  void noOtherVoterIsAskedWhileOneDoesNotAnswer() {
    hang();
    loop.setWorkersHang(true);
    pollFor(10 * LIMIT_MS);
    loop.setWorkersHang(false);
    assertThat(a.asked()).containsExactly("b");
  }

  @Test
  void nobodyIsAskedWhileTheOthersAreNoMajority() {
    a.setSilentMs("b", ELECTION_MS + 1);
    hang();
    pollFor(10 * LIMIT_MS);
    assertThat(a.asked()).isEmpty();
    a.setSilentMs("b", ELECTION_MS);
    pollFor(1);
    assertThat(a.asked()).containsExactly("b");
  }

  @Test
  void nobodyIsAskedAfterTheLogHasCaughtUp() {
    hang();
    pollFor(LIMIT_MS);
    a.setWritten("a", INDEX + 1);
    pollFor(10 * LIMIT_MS);
    assertThat(a.asked()).isEmpty();
  }

  @Test
  void nobodyElseIsAskedOnceAVoterLeads() {
    a.electAllBut("");
    hang();
    pollFor(10 * LIMIT_MS);
    assertThat(a.asked()).containsExactly("b");
  }
}
