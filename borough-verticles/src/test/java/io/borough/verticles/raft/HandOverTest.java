package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.error.UnavailableException;
import io.borough.impl.message.HandlerMessages.PauseRequests;
import io.borough.impl.message.RaftMessages.TransferLeader;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.NodeTest;
import io.borough.verticles.shard.MembershipChanges;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A shard's requests stay paused until its hand-over is decided: a handler's writes fail when their term ends. */
@NodeTest
class HandOverTest extends ThreeNodes {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0091");
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  @BeforeEach
  void start() {
    start(GROUP, TestNode.options().setElectionTimeoutMs(1_500));
    a.grow(GROUP, b, c);
    await(a.put("k", "1"));
  }

  private Future<WireMessage> transferTo(TestNode next) {
    return a.answer(new TransferLeader(TestNode.SHARD, next.nodeId()), PATIENCE.toMillis());
  }

  /** Hands the shard over from a to b. Fails when that runs out of time. */
  private List<PauseRequests> pausesOfAHandOver() {
    a.takeOverFrom(b, c);
    int before = bus.sent(PauseRequests.class).size();
    await(transferTo(b));
    return bus.sent(PauseRequests.class).stream().skip(before).toList();
  }

  /** A pause has a time limit, of which open requests may use half. */
  @Test
  void thePauseBeginsAgainWhenTheOpenRequestsHaveEnded() {
    List<PauseRequests> pauses = await().atMost(PATIENCE).ignoreExceptionsInstanceOf(UnavailableException.class)
        .until(this::pausesOfAHandOver, any -> true);
    long longestMs = 2_000 + 3 * MembershipChanges.TRANSFER_MS; // of the open writes and the election
    assertThat(pauses).map(PauseRequests::forMs).satisfiesExactly(
        first -> assertThat(first).isPositive(),
        again -> assertThat(again).isGreaterThan(longestMs),
        end -> assertThat(end).isZero());
  }
}
