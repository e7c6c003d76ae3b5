package io.borough.verticles.raft.server;

import static io.borough.verticles.raft.group.FakeReplica.INDEX;
import static io.borough.verticles.raft.group.FakeReplica.TERM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.testing.UnitTest;
import io.borough.verticles.raft.ManualLoop;
import io.borough.verticles.raft.group.FakeReplica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** When a voter is asked to stand for election in its leader's place, and for how long it is awaited. */
@UnitTest
class VoterElectionTest {
  private static final long LIMIT_MS = 3_000;

  private final ManualLoop loop = new ManualLoop();
  private final FakeReplica a = new FakeReplica(loop, "abc");

  private CompletableFuture<Void> electB() {
    Executor workers = loop.workers();
    CompletableFuture<Void> elected = new VoterElection(a.elections(), a.group().division(), a.voter("b").getId(),
        LIMIT_MS, workers, loop.ticker(),
        (ms, executor, task) -> loop.after(ms, () -> (executor == workers ? workers : loop).execute(task))).begin();
    loop.run();
    return elected;
  }

  private static void assertFailed(CompletableFuture<Void> elected, String why) {
    assertThatThrownBy(() -> elected.getNow(null)).hasMessageContaining(why);
  }

  @Test
  void theVoterIsAskedOnceWhenItHasTheLastEntry() {
    a.setWritten("ac", INDEX + 1);
    CompletableFuture<Void> elected = electB();
    loop.advanceMs(1_000);
    assertThat(a.asked()).isEmpty();
    a.setWritten("b", INDEX + 1);
    loop.advanceMs(1_000);
    assertThat(a.asked()).containsExactly("b");
    assertThat(elected).isNotDone();
    a.setLeader("b", TERM + 1);
    loop.advanceMs(5);
    assertThat(elected).isCompleted();
  }

  /** A voter that stands has ended the leader's term, however late it is. */
  @Test
  void aVoterThatStandsAtTheEndOfTheTimeLimitIsAwaited() {
    a.onAsked(voter -> {
      loop.pauseMs(LIMIT_MS); // its answer takes so long
      return true;
    });
    CompletableFuture<Void> elected = electB();
    a.setLeader(null, TERM + 1);
    loop.advanceMs(LIMIT_MS - 10);
    assertThat(elected).isNotDone();
    a.setLeader("b", TERM + 1);
    loop.advanceMs(5);
    assertThat(elected).isCompleted();
  }

  @Test
  void aVoterThatStandsAndIsNotElectedIsAwaitedForOneTimeLimit() {
    CompletableFuture<Void> elected = electB();
    loop.advanceMs(LIMIT_MS - 1);
    assertThat(elected).isNotDone();
    loop.advanceMs(1);
    assertFailed(elected, "does not take the leadership over in time");
  }

  @Test
  void aVoterThatDoesNotAnswerIsAskedAgainUntilTheTimeLimit() {
    a.onAsked(voter -> {
      throw new IllegalStateException("by the test");
    });
    CompletableFuture<Void> elected = electB();
    loop.advanceMs(LIMIT_MS - 1);
    assertThat(elected).isNotDone();
    loop.advanceMs(1);
    assertFailed(elected, "does not take the leadership over in time");
    int asked = a.asked().size();
    loop.advanceMs(60_000);
    assertThat(a.asked()).hasSizeGreaterThan(1).hasSize(asked);
  }

  @Test
  void theElectionOfAnotherVoterEndsTheWaitAtOnce() {
    CompletableFuture<Void> elected = electB();
    a.setLeader("c", TERM + 1);
    loop.advanceMs(5);
    assertFailed(elected, "c was elected, and not b");
  }

  /** The leader takes writes again by then, which an election would leave with an unknown outcome. */
  @Test
  void theWaitEndsWhileTheWorkersHangAndNobodyIsAskedLater() {
    loop.setWorkersHang(true);
    CompletableFuture<Void> elected = electB();
    loop.advanceMs(2 * LIMIT_MS - 1);
    assertThat(elected).isNotDone();
    loop.advanceMs(1);
    assertFailed(elected, "does not take the leadership over in time");
    loop.setWorkersHang(false);
    assertThat(a.asked()).isEmpty();
  }
}
