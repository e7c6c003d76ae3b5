package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.message.Ack;
import io.borough.impl.message.HandlerMessages.PauseRequests;
import io.borough.impl.message.RaftMessages.TransferLeader;
import io.borough.impl.transport.Inbound;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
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

  /** Leaves the next pause to the test, as if requests were open, and answers the later ones. */
  private Future<Inbound<PauseRequests>> holdNextPause() {
    Promise<Inbound<PauseRequests>> held = Promise.promise();
    a.onPause(pause -> {
      if (!held.tryComplete(pause)) {
        pause.reply(new Ack());
      }
    });
    return held.future();
  }

  /** A voter that stands has ended the leader's term, however late it is. */
  @Test
  void aVoterThatStandsAtTheEndOfTheTimeLimitIsAwaited() {
    CodeInjectionForTesting.put(ELECT, taking(MembershipChanges.TRANSFER_MS));
    CodeInjectionForTesting.put(VOTE, taking(200));
    await(transferTo(b));
    assertThat(a.state().leader()).isEqualTo(b.nodeId());
  }

  /** The end of the one would end the pause of the other, and their voters would stand against each other. */
  @Test
  void aSecondTransferIsRefusedWhileTheFirstWaitsForRequests() {
    Future<Inbound<PauseRequests>> held = holdNextPause();
    Future<WireMessage> first = transferTo(b);
    Inbound<PauseRequests> pause = await(held);
    assertThatThrownBy(() -> await(transferTo(c))).hasMessageContaining("is being handed over");
    pause.reply(new Ack());
    await(first);
  }

  /** A pause has a time limit, of which open requests may use half. */
  @Test
  void thePauseBeginsAgainWhenTheOpenRequestsHaveEnded() {
    Future<Inbound<PauseRequests>> held = holdNextPause();
    Future<WireMessage> transfer = transferTo(b);
    await(held).reply(new Ack());
    await(transfer);
    long longestMs = 2_000 + 3 * MembershipChanges.TRANSFER_MS; // of the open writes and the election
    assertThat(bus.sent(PauseRequests.class)).map(PauseRequests::forMs).satisfiesExactly(
        first -> assertThat(first).isPositive(),
        again -> assertThat(again).isGreaterThan(longestMs),
        end -> assertThat(end).isZero());
  }

  /** A node that stopped as the leader would leave its shard to an election. */
  @Test
  void aStopHandsOverAfterAnOpenTransferHasFailed() {
    Promise<Void> asked = Promise.promise();
    CodeInjectionForTesting.put(ELECT, (local, remote, args) -> {
      if (local.toString().equals(b.row().peerId())) {
        asked.tryComplete();
        throw new IllegalStateException("by the test");
      }
      return false;
    });
    transferTo(b);
    await(asked.future());
    await(a.retire());
    assertThat(a.knownLeader()).isNotEqualTo(a.nodeId());
  }
}
