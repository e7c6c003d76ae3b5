package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.transport.Inbound;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** How long a pipeline stays open whose requests come one by one, but faster than the log takes writes. */
@UnitTest
@ExtendWith(VertxExtension.class)
class BusyPartitionTest {
  private static final long TIMEOUT_MS = 60_000;
  private static final int MAX_TURNS = 256;
  private static final int BUSY_WRITES = 4;

  private final Deque<Inbound<WriteRequest>> unapplied = new ArrayDeque<>();
  private final Promise<Void> queued = Promise.promise(); // the first turn waits for it
  private volatile boolean appends; // each turn writes another key
  private ActorNode node;

  private final class Actor extends PartitionActor {
    private int turns;

    @Override
    public Future<Payload> turn(Turn turn) {
      turn.put(Buffer.buffer(appends ? "key" + turns++ : "key"), Buffer.buffer("value"));
      return queued.future().mapEmpty();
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
    return nextWrite();
  }

  private WriteRequest nextWrite() {
    Awaitility.await().pollInSameThread().pollInterval(Duration.ofMillis(1)).until(() -> !node.writes.isEmpty());
    unapplied.add(node.writes.remove());
    return unapplied.getLast().message();
  }

  /** Runs turns that are queued together, and returns the write of the last. */
  private WriteRequest lastOf(int turns) {
    IntStream.range(0, turns).forEach(each -> node.sendOnce("actor-a", false, TIMEOUT_MS));
    Awaitility.await().until(() -> node.metric("turns.waiting") == turns - 1);
    queued.complete();
    return Stream.generate(this::nextWrite).limit(turns).toList().get(turns - 1);
  }

  private void makeBusy() {
    assertThat(lastOf(BUSY_WRITES + 1).nextMs()).as("how long the last write keeps the partition").isPositive();
  }

  /** Runs up to so many turns while the log follows closely, and returns the number of the pipeline's last one. */
  private int turnsOfPipeline(int most) {
    makeBusy();
    int turns = unapplied.size();
    do {
      unapplied.remove().reply(new WriteReply(2));
      turns++;
    } while (turn(TIMEOUT_MS).nextMs() != 0 && turns < most);
    return turns;
  }

  @Test
  void theLastOfFewWritesEndsItsPipeline() {
    assertThat(lastOf(BUSY_WRITES).nextMs()).isZero();
  }

  @Test
  void aRequestFollowsTheWritesOfABusyPartitionAndDependsOnThem() {
    makeBusy();
    WriteRequest next = turn(TIMEOUT_MS);
    assertThat(node.closedGates).as("pipelines that have begun").hasValue(1);
    assertThat(EncodedCommand.checked(next.command()).conditions()).hasSize(1);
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
  void aRequestWithMoreTimeThanTheGateBeginsAnotherPipeline() {
    makeBusy();
    node.revision.set(2); // the writes are applied, and the gate's answer overtakes theirs
    node.sendOnce("actor-a", false, 10 * TIMEOUT_MS);
    Awaitility.await().until(() -> node.pipelines.get() == 2);
    unapplied.forEach(write -> write.reply(new WriteReply(2)));
    assertThat(EncodedCommand.checked(nextWrite().command()).conditions()).isEmpty();
  }

  @Test
  void aPipelineGoesOnWhileNoDirectWriteWaits() {
    assertThat(turnsOfPipeline(3 * MAX_TURNS)).isEqualTo(3 * MAX_TURNS);
  }

  @Test
  void aPipelineEndsSoonForADirectWrite() {
    node.holdsDirectWrite = true;
    assertThat(turnsOfPipeline(3 * MAX_TURNS)).isLessThan(MAX_TURNS / 4);
  }

  @Test
  void aPipelineEndsWhenManyKeysArePending() {
    appends = true;
    assertThat(turnsOfPipeline(3 * MAX_TURNS)).isLessThanOrEqualTo(2 * MAX_TURNS);
  }
}
