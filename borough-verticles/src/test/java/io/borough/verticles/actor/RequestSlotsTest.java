package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.memory.MemoryPlan;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.testing.RunningTime;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The partitions of one instance share its {@code maxRequestsInFlight}. Those called "actor-slow…" do not answer. */
@UnitTest
@ExtendWith(VertxExtension.class)
class RequestSlotsTest {
  private static final int SLOTS = MemoryPlan.openRequests(BoroughOptions.DEFAULT_MAX_REQUESTS_IN_FLIGHT);
  private static final long PATIENT_MS = 60_000;

  private final Promise<Payload> slow = Promise.promise();
  private ActorNode node;

  private final class Actor extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return read(turn);
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      boolean waits = read.partition().startsWith("actor-slow") || "hold".equals(read.payload().body());
      return waits ? slow.future() : Future.succeededFuture();
    }
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private List<Future<?>> send(int count, String partition) {
    return Stream.<Future<?>>generate(() -> node.sendOnce(partition, false, PATIENT_MS)).limit(count).toList();
  }

  private void awaitWaiting(int count) {
    Awaitility.await().until(() -> node.metric("turns.waiting") == count);
  }

  @Test
  void aLongQueueIsAcceptedWhole(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new, new ActorOptions(), SLOTS);
    List<Future<?>> queued = send(MemoryPlan.LEAST_ACTOR_QUEUE, "actor-slow");
    awaitWaiting(queued.size() - 1);
    slow.complete();
    await(Future.all(queued));
  }

  @Test
  void aFullInstanceRefusesTheLastRequestOfTheLongestQueue(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new, new ActorOptions(), 100);
    List<Future<?>> shorter = send(40, "actor-slow-1");
    List<Future<?>> longer = send(60, "actor-slow-2");
    awaitWaiting(98);
    assertThat(ActorNode.failureOf(send(1, "actor-slow-2").get(0))).isEqualTo(ErrorCode.OVERLOADED);
    node.answered(node.turn(""));
    assertThat(ActorNode.failureOf(longer.get(59))).isEqualTo(ErrorCode.OVERLOADED);
    slow.complete();
    await(Future.all(shorter));
    await(Future.all(longer.subList(0, 59)));
  }

  @Test
  void manyShortQueuesLeaveRoomForOthers(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new, new ActorOptions(), 100);
    for (int i = 0; i < 50; i++) {
      send(2, "actor-slow-" + i);
    }
    awaitWaiting(50);
    await(send(1, "actor-a").get(0));
    slow.complete();
  }

  /** Reads that the actor has been called for cannot be refused any more. */
  @Test
  void slowReadsOfOnePartitionLeaveRoomForOthers(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new, new ActorOptions(), 100);
    node.answered(node.turn(""));
    List<Future<Payload>> reads = Stream.generate(() -> node.read("hold")).limit(100).toList();
    Awaitility.await().until(() -> node.metric("actors.reads.total") + node.metric("turns.waiting") == 100);
    await(send(1, "actor-b").get(0));
    slow.complete();
    node.answered(Future.join(reads).otherwiseEmpty().mapEmpty());
    assertThat(reads).filteredOn(Future::failed).hasSize(1);
  }

  @Test
  void requestsPastTheirDeadlineMakeRoomInAFullQueue(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new, new ActorOptions().setMaxQueued(2), 100);
    send(2, "actor-slow");
    awaitWaiting(1);
    while (node.metric("turns.waiting") < 2) { // on a busy machine a request may expire before it is queued
      ActorNode.failureOf(node.sendOnce("actor-slow", false, 100));
    }
    long expiredNanos = RunningTime.nanos() + 100_000_000; // the runner's deadline may be later than the caller's
    Awaitility.await().until(() -> RunningTime.nanos() - expiredNanos > 0);
    Future<?> patient = send(1, "actor-slow").get(0);
    await(send(1, "actor-a").get(0)); // behind the patient request on the runner's context
    slow.complete();
    await(patient);
  }
}
