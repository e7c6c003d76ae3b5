package io.borough.verticles.actor;

import static io.borough.verticles.actor.ActorNode.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Deactivation;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Subscribers;
import io.borough.Turn;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.options.ActorOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Reads beside a turn that stays open until the test ends it. */
@UnitTest
@ExtendWith(VertxExtension.class)
class ReadOnlyActorTest {
  private static final Buffer KEY = Buffer.buffer("key");

  private final Queue<Promise<Void>> held = new ConcurrentLinkedQueue<>();
  private final Queue<Deactivation> ended = new ConcurrentLinkedQueue<>();
  private final AtomicInteger stored = new AtomicInteger(5);
  private final AtomicInteger activations = new AtomicInteger();
  private volatile boolean activationFails;
  private ActorNode node;
  private Promise<Void> turn;

  /** Changes its field at the beginning of a turn. */
  private final class Counter extends PartitionActor {
    private int count;

    @Override
    public Future<Void> activate(ReadTurn state) {
      activations.incrementAndGet();
      count = stored.get();
      return activationFails ? Future.failedFuture("on purpose") : Future.succeededFuture();
    }

    @Override
    public Future<Payload> turn(Turn next) {
      count++;
      next.put(KEY, KEY).onCommit(revision -> stored.incrementAndGet());
      return hold().mapEmpty();
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return switch (read.payload().<String>body()) {
        case "hold" -> hold().map(done -> Payload.of("" + count));
        case "stream" -> Future.succeededFuture(Payload.of("" + count).stream("news", new Subscribers<Buffer>().add()));
        default -> Future.succeededFuture(Payload.of("" + count));
      };
    }

    @Override
    public void deactivate(Deactivation why) {
      ended.add(why);
    }

    private Future<Void> hold() {
      Promise<Void> promise = Promise.promise();
      held.add(promise);
      return promise.future();
    }
  }

  private void openTurn(Vertx vertx, Supplier<PartitionActor> actors) {
    node = new ActorNode(vertx, actors, new ActorOptions().setReadWaitMs(1));
    node.turn("");
    turn = take(held);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private String answered(Future<Payload> request) {
    return node.answered(request).body();
  }

  @Test
  void readsPassTheOpenTurnAndTheQueuedOnesAndSeeNothingOfThem(Vertx vertx) {
    openTurn(vertx, Counter::new);
    node.turn("");
    assertThat(List.of(answered(node.read("")), answered(node.read("")))).containsOnly("5");
    assertThat(activations).hasValue(2);
    turn.complete();
    take(held);
    assertThat(take(ended)).isEqualTo(Deactivation.IDLE);
    assertThat(answered(node.read(""))).as("beside the next turn, when the first one is applied").isEqualTo("6");
  }

  @Test
  void aReadThatOutlastsTheTurnDoesNotHoldItUpAndRunsAgain(Vertx vertx) {
    openTurn(vertx, Counter::new);
    Future<Payload> read = node.read("hold");
    Promise<Void> reading = take(held);
    turn.complete();
    take(node.writes).reply(new WriteReply(2));
    assertThat(ended).as("the second actor is in a call").isEmpty();
    reading.complete();
    take(held).complete();
    assertThat(answered(read)).isEqualTo("6");
    assertThat(node.metrics.actors()).isOne();
  }

  @Test
  void aSubscriberIsAnsweredByTheActorThatHasTheTurns(Vertx vertx) {
    openTurn(vertx, Counter::new);
    Future<Payload> read = node.read("stream");
    Awaitility.await().until(() -> node.metric("actors.reads.total") == 1);
    turn.complete();
    assertThat(answered(read)).isEqualTo("6");
  }

  @Test
  void readsWaitForTheTurnWhenTheSecondActorIsNotActivated(Vertx vertx) {
    openTurn(vertx, Counter::new);
    activationFails = true;
    Future<Payload> read = node.read("");
    Awaitility.await().until(() -> activations.get() == 2);
    turn.complete();
    assertThat(answered(read)).isEqualTo("6");
    assertThat(activations).hasValue(2);
  }

  @Test
  void anObjectThatIsInATurnIsNotActivatedAgain(Vertx vertx) {
    Counter only = new Counter();
    AtomicInteger supplied = new AtomicInteger();
    openTurn(vertx, () -> supplied.incrementAndGet() > 0 ? only : null);
    Future<Payload> read = node.read("");
    Awaitility.await().until(() -> supplied.get() == 2);
    turn.complete();
    assertThat(answered(read)).isEqualTo("6");
    assertThat(activations).hasValue(1);
  }
}
