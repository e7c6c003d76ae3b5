package io.borough.verticles.handler.turn;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.impl.command.CommandView;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.transport.Inbound;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** How long the chain of a partition lasts whose requests come one by one, but faster than the log takes writes. */
@UnitTest
@ExtendWith(VertxExtension.class)
class BusyPartitionTest {
  private static final long TIMEOUT_MS = 60_000;
  private static final int MAX_TURNS = 256;

  private final Deque<Inbound<WriteRequest>> unapplied = new ArrayDeque<>();
  private volatile boolean appends; // each turn writes another key
  private ActorNode node;

  private final class Actor extends PartitionActor {
    private int turns;

    @Override
    public Future<Payload> turn(Turn turn) {
      turn.put(Buffer.buffer(appends ? "key" + turns++ : "key"), Buffer.buffer("value"));
      return Future.succeededFuture();
    }
  }

  @BeforeEach
  void start(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new);
    node.freezeTime();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private WriteRequest turn(long timeoutMs) {
    node.sendOnce("actor-a", false, timeoutMs);
    Awaitility.await().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(() -> !node.writes.isEmpty());
    unapplied.add(node.writes.remove());
    return unapplied.getLast().message();
  }

  /** Runs turns until one keeps the partition, and returns the number of those before it. */
  private int makeBusy() {
    while (turn(TIMEOUT_MS).nextMs() == 0) {
      assertThat(unapplied).hasSizeLessThan(10);
    }
    node.closedGates.set(1);
    return unapplied.size() - 1;
  }

  /** Runs up to so many turns while the log follows closely, and returns the number of the one that ends the chain. */
  private int turnsOfChain(int most) {
    makeBusy();
    int turns = 1;
    do {
      unapplied.remove().reply(new WriteReply(2));
      turns++;
    } while (turn(TIMEOUT_MS).nextMs() != 0 && turns < most);
    return turns;
  }

  @Test
  void aRequestFollowsTheWritesOfABusyPartitionAndDependsOnThem() {
    assertThat(makeBusy()).as("turns that have stored no link").isEqualTo(4);
    WriteRequest next = turn(TIMEOUT_MS);
    assertThat(node.closedGates).as("chains that have begun").hasValue(1);
    assertThat(CommandView.checked(next.command()).conditions()).hasSize(1);
  }

  @Test
  void directWritesPassWhenTheLastWriteIsApplied() {
    makeBusy();
    unapplied.forEach(write -> write.reply(new WriteReply(2)));
    Awaitility.await().untilAsserted(() -> assertThat(node.closedGates).hasValue(0));
  }

  /** The context of undeployed actors may never learn that the write is applied. */
  @Test
  void directWritesPassWhenTheActorsAreUndeployed() {
    makeBusy();
    node.undeploy();
    Awaitility.await().untilAsserted(() -> assertThat(node.closedGates).hasValue(0));
  }

  /** The gate would open in the middle of its turn. */
  @Test
  void aRequestWithMoreTimeThanTheGateBeginsAnotherChain() {
    makeBusy();
    assertThat(CommandView.checked(turn(10 * TIMEOUT_MS).command()).conditions()).isEmpty();
  }

  @Test
  void aChainGoesOnWhileNoDirectWriteWaits() {
    assertThat(turnsOfChain(3 * MAX_TURNS)).isEqualTo(3 * MAX_TURNS);
  }

  @Test
  void aChainEndsSoonForADirectWrite() {
    node.holdsDirectWrite = true;
    assertThat(turnsOfChain(3 * MAX_TURNS)).isLessThan(MAX_TURNS / 4);
  }

  @Test
  void aChainEndsWhenManyKeysArePending() {
    appends = true;
    assertThat(turnsOfChain(3 * MAX_TURNS)).isLessThanOrEqualTo(2 * MAX_TURNS);
  }
}
