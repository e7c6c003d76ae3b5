package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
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
import io.borough.impl.message.RaftMessages.ConfirmReads;
import io.borough.impl.message.RaftMessages.ReadsConfirmed;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.StoredReplyRequest;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** An actor on a virtual thread that awaits a future for ever does not hold up its partition. */
@UnitTest
@ExtendWith(VertxExtension.class)
@ParameterizedClass
@ValueSource(booleans = {false, true})
class AwaitingActorsTest {
  private static final long SHORT_MS = 1_000;

  private final AtomicReference<String> awaitIn = new AtomicReference<>(); // the method that awaits, once
  private final Queue<String> awaiting = new ConcurrentLinkedQueue<>();
  private final Queue<Deactivation> told = new ConcurrentLinkedQueue<>();
  private ActorNode node;

  @Parameter
  private boolean concurrent;

  private final class Awaiting extends PartitionActor {
    private <T> Future<T> called(String method) {
      if (awaitIn.compareAndSet(method, null)) {
        awaiting.add(method);
        Promise.promise().future().await();
      }
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> activate(ReadTurn state) {
      return called("activate");
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      turn.onCommit(revision -> called("onCommit"));
      return called("turn");
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return called("read");
    }

    @Override
    public void deactivate(Deactivation why) {
      told.add(why);
      called("deactivate");
    }
  }

  private void start(Vertx vertx, String method, long turnTimeoutMs) {
    awaitIn.set(method);
    node = new ActorNode(vertx, Awaiting::new, options(turnTimeoutMs));
  }

  private DeploymentOptions options(long turnTimeoutMs) {
    return new ActorOptions().setTurnTimeoutMs(turnTimeoutMs).setConcurrentWhenBlocked(concurrent)
        .setThreadingModel(ThreadingModel.VIRTUAL_THREAD);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private ErrorCode failure(Future<Payload> request) {
    return Failures.of(catchThrowable(() -> node.answered(request))).code();
  }

  @Test
  void aTurnEndsAtItsTime(Vertx vertx) {
    start(vertx, "turn", SHORT_MS);
    assertThat(failure(node.turn(""))).isEqualTo(ErrorCode.TURN_FAILED);
    node.answered(node.turn(""));
  }

  @Test
  void aReadEndsAtItsTime(Vertx vertx) {
    start(vertx, "read", SHORT_MS);
    node.answered(node.turn(""));
    assertThat(failure(node.read(""))).isEqualTo(ErrorCode.TURN_FAILED);
    node.answered(node.turn(""));
  }

  @Test
  void anActivationEndsAtItsTime(Vertx vertx) {
    start(vertx, "activate", SHORT_MS);
    assertThat(failure(node.turn(""))).isEqualTo(ErrorCode.ACTIVATION_FAILED);
  }

  /** Its activation reads the pending write, so its fields would keep what the log has lost. */
  @Test
  void anActorEndsIfAPendingWriteFailsWhileItsSupplierWaits(Vertx vertx) {
    Promise<Payload> firstTurn = Promise.promise();
    Promise<Void> supplied = Promise.promise();
    AtomicInteger made = new AtomicInteger();
    Queue<Inbound<StoredReplyRequest>> lookUps = new ConcurrentLinkedQueue<>();
    node = new ActorNode(vertx, () -> {
      if (made.incrementAndGet() == 2) {
        awaiting.add("supplier");
        supplied.future().await();
      }
      return new PartitionActor() {
        private String field;

        @Override
        public Future<Void> activate(ReadTurn state) {
          return state.get(Buffer.buffer("key")).map(value -> field = value == null ? "empty" : "written").mapEmpty();
        }

        @Override
        public Future<Payload> read(ReadTurn read) {
          return Future.succeededFuture(Payload.of(field));
        }

        @Override
        public Future<Payload> turn(Turn turn) {
          turn.put(Buffer.buffer("key"), Buffer.buffer("lost"));
          awaiting.add("turn");
          return firstTurn.future();
        }
      };
    }, options(ActorOptions.DEFAULT_TURN_TIMEOUT_MS));
    node.freezeTime();
    await(node.client.messenger()
        .handle(new MessageDispatcher(Service.STORAGE).on(StoredReplyRequest.class, lookUps::add)));
    node.answered(node.read(""));
    Future<Payload> read = node.read("");
    Inbound<ConfirmReads> question = take(node.questions);
    Future<?> lost = node.sendOnce("actor-a", false, 60_000);
    take(awaiting);
    node.client.request("actor-a", Payload.of(""), new RequestOptions().setRequestId("joins"));
    Awaitility.await().until(() -> node.metric("turns.waiting") == 1);
    firstTurn.complete();

    Inbound<StoredReplyRequest> lookUp = take(lookUps); // the second turn has joined
    question.reply(new ReadsConfirmed(List.of(1L))); // ends the first actor, and queues the read again
    Awaitility.await().until(() -> node.metric("actors") == 0);
    ReadReply absent = new ReadReply(List.of(new ReadResult(null, 0)));
    lookUp.reply(absent);
    take(lookUps).reply(absent); // for the id's other spelling
    take(awaiting);
    take(node.writes).fail(ErrorCode.NOT_LEADER.failure("not proposed"));
    ActorNode.failureOf(lost);
    supplied.complete();

    assertThat(node.answered(read).<String>body()).isEqualTo("empty");
  }

  /** The late actor was never activated: with its empty fields it could overwrite what is stored. */
  @Test
  void anActorThatIsMadeTooLateGetsNoTurn(Vertx vertx) {
    Promise<Void> made = Promise.promise();
    AtomicInteger actors = new AtomicInteger();
    node = new ActorNode(vertx, () -> {
      int number = actors.incrementAndGet();
      if (number == 1) {
        node.directWrite++; // so that the next activation is tried at once
        while (!made.future().isComplete()) {
          catchThrowable(made.future()::await); // it ignores its interrupt
        }
        awaiting.add("made");
      }
      return new PartitionActor() {
        @Override
        public Future<Payload> turn(Turn turn) {
          awaiting.add("turn of actor " + number);
          return Future.succeededFuture();
        }
      };
    }, options(SHORT_MS));
    Future<Payload> first = node.turn("");
    Future<Payload> queued = node.turn("");
    assertThat(failure(first)).isEqualTo(ErrorCode.ACTIVATION_FAILED);
    node.answered(queued);
    made.complete();
    assertThat(List.of(take(awaiting), take(awaiting))).containsExactly("turn of actor 2", "made");
    node.answered(node.turn(""));
    assertThat(take(awaiting)).isEqualTo("turn of actor 2");
  }

  @Test
  void readsRunBesideAReadThatAwaits(Vertx vertx) {
    start(vertx, "read", 60_000);
    node.answered(node.turn(""));
    Future<?> first = node.sendOnce("actor-a", true, 60_000);
    take(awaiting);
    node.answered(node.read(""));
    assertThat(first.isComplete()).isFalse();
  }

  @Test
  void aCommitHandlerHoldsUpNoReplyAndNoTurn(Vertx vertx) {
    start(vertx, "onCommit", 60_000);
    node.answered(node.turn(""));
    take(awaiting);
    node.answered(node.turn(""));
  }

  @Test
  void aDeactivationDoesNotHoldUpTheNextActor(Vertx vertx) {
    start(vertx, "deactivate", 60_000);
    node.answered(node.turn(""));
    node.directWrite++;
    node.answered(node.turn(""));
    take(awaiting);
  }

  @Test
  void undeployingEndsATurnThatAwaits(Vertx vertx) {
    start(vertx, "turn", 60_000);
    Future<?> request = node.sendOnce("actor-a", false, 60_000);
    take(awaiting);
    node.undeploy();
    assertThat(told).containsExactly(Deactivation.UNDEPLOYED);
    assertThat(ActorNode.failureOf(request)).isEqualTo(ErrorCode.UNAVAILABLE);
  }
}
