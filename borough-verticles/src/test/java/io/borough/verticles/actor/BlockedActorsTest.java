package io.borough.verticles.actor;

import static io.borough.verticles.actor.ActorNode.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.borough.Deactivation;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import io.vertx.junit5.VertxExtension;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code concurrentWhenBlocked}, an actor that blocks holds up no other partition, and its own not for ever. */
@UnitTest
@ExtendWith(VertxExtension.class)
class BlockedActorsTest {
  private static final long SHORT_MS = 1_000;
  private static final long LONG_MS = 60_000;

  private final AtomicReference<String> blockIn = new AtomicReference<>(); // the place that blocks, once
  private final Semaphore gate = new Semaphore(0);
  private final Queue<String> events = new ConcurrentLinkedQueue<>();
  private final Queue<Deactivation> told = new ConcurrentLinkedQueue<>();
  private volatile boolean ignoresInterrupts;
  private ActorNode node;

  private void reach(String place) {
    if (blockIn.compareAndSet(place, null)) {
      events.add("blocked");
      try {
        gate.acquire();
      } catch (InterruptedException e) {
        events.add("interrupted");
        gate.acquireUninterruptibly(ignoresInterrupts ? 1 : 0);
      }
    }
  }

  private final class Blocking extends PartitionActor {
    Blocking() {
      reach("supplier");
    }

    @Override
    public Future<Void> activate(ReadTurn state) {
      reach("activate");
      return Future.succeededFuture();
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      reach("turn");
      turn.put(Buffer.buffer("written"), Buffer.buffer("1")).onCommit(revision -> reach("onCommit"));
      Vertx.currentContext().owner().setTimer(1, fired -> reach("timer"));
      if (!turn.payload().streamNames().isEmpty()) {
        Promise<Payload> read = Promise.promise();
        turn.payload().stream("in").exceptionHandler(read::tryFail).handler(chunk -> {
          reach("request's stream");
          read.tryComplete(Payload.of(null).stream("out", new OneChunk("reply's stream")));
        }).resume();
        return read.future();
      }
      return turn.get(Buffer.buffer("stored")).map(value -> {
        reach("callback");
        return Payload.of("turn");
      });
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      reach("read");
      return Future.succeededFuture(Payload.of("read"));
    }

    @Override
    public void deactivate(Deactivation why) {
      reach("deactivate");
      told.add(why);
    }
  }

  private final class OneChunk implements ReadStream<Buffer> {
    private final String place;

    OneChunk(String place) {
      this.place = place;
    }

    @Override
    public ReadStream<Buffer> handler(Handler<Buffer> handler) {
      if (handler != null) {
        reach(place);
        handler.handle(Buffer.buffer("chunk"));
      }
      return this;
    }

    @Override
    public ReadStream<Buffer> exceptionHandler(Handler<Throwable> handler) {
      return this;
    }

    @Override
    public ReadStream<Buffer> endHandler(Handler<Void> handler) {
      return this;
    }

    @Override
    public ReadStream<Buffer> pause() {
      return this;
    }

    @Override
    public ReadStream<Buffer> resume() {
      return this;
    }

    @Override
    public ReadStream<Buffer> fetch(long amount) {
      return this;
    }
  }

  private void start(Vertx vertx, String place, long turnTimeoutMs) {
    blockIn.set(place.intern()); // it is compared by identity
    node = new ActorNode(vertx, Blocking::new, new ActorOptions().setTurnTimeoutMs(turnTimeoutMs)
        .setConcurrentWhenBlocked(true).setThreadingModel(ThreadingModel.VIRTUAL_THREAD));
  }

  @AfterEach
  void stop() {
    gate.release();
    node.close();
  }

  private ErrorCode failure(Future<Payload> request) {
    return Failures.of(catchThrowable(() -> node.answered(request))).code();
  }

  /** Answers the node's writes until the actor has blocked. */
  private void awaitBlocked() {
    node.answerUntil(() -> !events.isEmpty());
    assertThat(take(events)).isEqualTo("blocked");
  }

  @ParameterizedTest
  @ValueSource(strings = {"supplier", "activate", "turn", "callback", "timer", "onCommit", "read", "deactivate",
      "request's stream", "reply's stream"})
  void otherPartitionsAreServedWhileAnActorBlocks(String place, Vertx vertx) {
    start(vertx, place, LONG_MS);
    if (place.equals("deactivate")) {
      node.answered(node.turn(""));
      node.directWrite++;
    }
    Future<Payload> held = place.equals("read") ? node.read("") : !place.endsWith("stream") ? node.turn("")
        : node.client.request("actor-a", Payload.of("").stream("in", new OneChunk("caller")), new RequestOptions())
            .onSuccess(reply -> reply.stream("out").exceptionHandler(reset -> { }).handler(chunk -> { }).resume());
    awaitBlocked();

    node.answered(node.client.request("actor-b", Payload.of(""), new RequestOptions()));

    assertThat(events).isEmpty();
    gate.release();
    node.answered(held);
  }

  @Test
  void aSecondActorAnswersReadsBesideABlockedTurn(Vertx vertx) {
    start(vertx, "turn", LONG_MS);
    Future<Payload> held = node.turn("");
    awaitBlocked();

    assertThat(node.answered(node.read("")).<String>body()).isEqualTo("read");
    assertThat(held.isComplete()).isFalse();
  }

  @Test
  void aTurnThatBlocksPastItsTimeIsInterruptedAndAnotherActorGoesOn(Vertx vertx) {
    ignoresInterrupts = true;
    start(vertx, "turn", SHORT_MS);

    assertThat(failure(node.turn(""))).isEqualTo(ErrorCode.TURN_FAILED);

    awaitBlocked();
    assertThat(take(events)).isEqualTo("interrupted");
    node.answered(node.turn(""));
    assertThat(told).as("it follows the blocked call").isEmpty();
    gate.release();
    assertThat(take(told)).isEqualTo(Deactivation.FAILED);
    assertThat(node.writes).isEmpty();
  }

  @Test
  void anActorWhoseReadIgnoresItsInterruptIsReplaced(Vertx vertx) {
    ignoresInterrupts = true;
    start(vertx, "read", SHORT_MS);
    node.answered(node.turn(""));

    assertThat(failure(node.read(""))).isEqualTo(ErrorCode.TURN_FAILED);
    awaitBlocked();
    assertThat(take(events)).isEqualTo("interrupted");
    catchThrowable(() -> node.answered(node.read(""))); // it fails unless the first one has ended the actor

    assertThat(node.answered(node.read("")).<String>body()).isEqualTo("read");
  }

  @Test
  void undeployingInterruptsABlockedTurnAndThenDeactivatesItsActor(Vertx vertx) {
    start(vertx, "turn", LONG_MS);
    Future<?> request = node.sendOnce("actor-a", false, LONG_MS);
    awaitBlocked();

    node.undeploy();

    assertThat(ActorNode.failureOf(request)).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(take(events)).isEqualTo("interrupted");
    assertThat(take(told)).isEqualTo(Deactivation.UNDEPLOYED);
    assertThat(node.writes).isEmpty();
  }
}
