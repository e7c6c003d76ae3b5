package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.Ack;
import io.borough.impl.message.HandlerMessages.PauseRequests;
import io.borough.impl.message.RaftMessages.TransferLeader;
import io.borough.impl.transport.Inbound;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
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
}
