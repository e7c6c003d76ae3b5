package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.RaftMessages.TransferLeader;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A shard's requests stay paused until its hand-over is decided: a handler's writes fail when their term ends. */
@NodeTest
class HandOverTest extends ThreeNodes {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0091");
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String ELECT = "RaftServerImpl.startLeaderElection";
  private static final String VOTE = "RaftServerImpl.requestVote";

  @BeforeEach
  void start() {
    start(GROUP, TestNode.options().setElectionTimeoutMs(1_500)); // Raft waits five times as long for a reply
    a.grow(GROUP, b, c);
    await(a.put("k", "1"));
  }

  @AfterEach
  void stop() {
    List.of(ELECT, VOTE).forEach(CodeInjectionForTesting::remove);
  }

  private Future<WireMessage> transferTo(TestNode next) {
    return a.answer(new TransferLeader(TestNode.SHARD, next.nodeId()), PATIENCE.toMillis());
  }

  /** Returns code that delays a request to Ratis. */
  private CodeInjectionForTesting.Code taking(long ms) {
    return (local, remote, args) -> await(vertx.timer(ms).map(true));
  }

  /** A voter that stands has ended the leader's term, however late it is. */
  @Test
  void aVoterThatStandsAtTheEndOfTheTimeLimitIsAwaited() {
    CodeInjectionForTesting.put(ELECT, taking(MembershipChanges.TRANSFER_MS));
    CodeInjectionForTesting.put(VOTE, taking(200));
    await(transferTo(b));
    assertThat(a.state().leader()).isEqualTo(b.nodeId());
  }
}
