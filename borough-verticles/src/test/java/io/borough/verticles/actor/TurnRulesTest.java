package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static io.borough.verticles.actor.ActorNode.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Turn;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.command.EncodedCommand;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.HandlerMessages.StreamRef;
import io.borough.impl.message.RaftMessages.WriteRequest;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.StoredReplyRequest;
import io.borough.impl.spi.KeyUpdates;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.actor.reply.StoredReply;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The bounds of {@link ActorOptions}, and what a turn may ask of its {@link Turn}. */
@UnitTest
@ExtendWith(VertxExtension.class)
class TurnRulesTest {
  private static final Buffer KEY = Buffer.buffer("key");

  private final Queue<Promise<Payload>> held = new ConcurrentLinkedQueue<>();
  private final ExecutorService racers = Executors.newSingleThreadExecutor();
  private final Queue<Throwable> refusals = new ConcurrentLinkedQueue<>();
  private final AtomicInteger accepted = new AtomicInteger();
  private ActorNode node;

  /** A service that no turn reaches. */
  interface Echo {
    Future<String> echo();
  }

  private final class Actor extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      switch (turn.payload().<String>body()) {
        case "write" -> turn.put(KEY, KEY);
        case "abort" -> turn.put(KEY, KEY).abort(new HandlerException(409, "NO", "aborted"));
        case "hold" -> {
          Promise<Payload> reply = Promise.promise();
          held.add(reply);
          return reply.future();
        }
        case "race" -> {
          return Future.future(reply -> racers.execute(() -> putUntilRefused(turn, reply)));
        }
        case "race behind updates" -> {
          return Future.future(reply -> racers.execute(() -> updateAndPutUntilRefused(turn, reply)));
        }
        case "pass on" -> {
          return turn.request("actor-b", Payload.of("write"), new RequestOptions());
        }
        case "circle" -> {
          return turn.service(Echo.class, turn.partition(), new RequestOptions()).echo()
              .otherwise(cause -> Failures.of(cause).code().name()).map(Payload::of);
        }
        default -> { }
      }
      return read(turn);
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return Future.succeededFuture(
          Payload.of(new JsonObject().put("now", read.now().toEpochMilli()).put("revision", read.revision())));
    }
  }

  @AfterEach
  void stop() {
    racers.shutdown();
    node.close();
  }

  /** Ends the turn after the first put, and goes on. */
  private void putUntilRefused(Turn turn, Promise<Payload> reply) {
    refusals.add(catchThrowable(() -> {
      for (int i = 0; ; i++) {
        turn.put(Buffer.buffer("key " + i % 1_000), KEY);
        accepted.incrementAndGet();
        reply.tryComplete(Payload.of(null));
        if (i > 20_000) { // the actor's thread is slow, and the turn must not grow too large
          LockSupport.parkNanos(1_000_000);
        }
      }
    }));
  }

  /** Ends the turn after the first put, and goes on with puts that wait for updates. */
  private void updateAndPutUntilRefused(Turn turn, Promise<Payload> reply) {
    refusals.add(catchThrowable(() -> {
      for (int i = 0; ; i++) {
        turn.put(i == 0 ? KEY : Buffer.buffer("key " + i), KEY);
        accepted.incrementAndGet();
        reply.tryComplete(Payload.of(null));
        ((KeyUpdates) turn).update(List.of(KEY), value -> value);
        if (i > 2_000) {
          LockSupport.parkNanos(1_000_000);
        }
      }
    }));
  }

  @Test
  void aPutThatWaitsForAnUpdateOnAnotherThreadIsPartOfItsTurnOrIsRefused(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new);
    for (int round = 0; round < 100; round++) {
      Future<Payload> reply = node.turn("race behind updates");
      Awaitility.await().pollInterval(Duration.ofMillis(1)).until(() -> !node.writes.isEmpty() || reply.failed());
      assertThat(reply.cause()).isNull();
      assertThat(Failures.of(take(refusals)).code()).isEqualTo(ErrorCode.TURN_OVER);
      assertThat(EncodedCommand.checked(node.writes.element().message().command()).mutations())
          .as("the puts and the stored reply").isEqualTo(accepted.getAndSet(0) + 1);
      node.answered(reply);
    }
  }

  @Test
  void aPutOnAnotherThreadIsPartOfItsTurnOrIsRefused(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new);
    for (int round = 0; round < 30; round++) {
      Future<Payload> reply = node.turn("race");
      Awaitility.await().until(() -> !node.writes.isEmpty() || reply.failed());
      assertThat(reply.cause()).isNull();
      assertThat(Failures.of(take(refusals)).code()).isEqualTo(ErrorCode.TURN_OVER);
      assertThat(EncodedCommand.checked(node.writes.element().message().command()).mutations())
          .as("the puts and the stored reply").isEqualTo(accepted.getAndSet(0) + 1);
      node.answered(reply);
    }
  }

  private ErrorCode failure(Future<Payload> request) {
    return ((BoroughException) catchThrowable(() -> node.answered(request))).code();
  }

  @Test
  void aFullQueueRefusesAndTheRequestsInItAreAnswered(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new, new ActorOptions().setMaxQueued(1));
    node.turn("hold");
    Promise<Payload> open = take(held);
    Future<Payload> queued = node.turn("");
    assertThat(failure(node.turn(""))).isEqualTo(ErrorCode.OVERLOADED);
    open.complete();
    node.answered(queued);
  }

  @Test
  void aPatientCallerDoesNotLetATurnHoldItsPartition(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new, new ActorOptions().setTurnTimeoutMs(50));
    assertThat(failure(node.client.request("actor-a", Payload.of("hold"), new RequestOptions().setTimeoutMs(600_000))))
        .isEqualTo(ErrorCode.TURN_FAILED);
  }

  @Test
  void anActorIsGivenUpAfterItsIdleTime(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new, new ActorOptions().setIdleMs(10));
    node.answered(node.turn(""));
    Awaitility.await().until(() -> node.metric("actors.idle.total") == 1);
  }

  @Test
  void actorsBeyondTheirNumberAreGivenUp(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new, new ActorOptions().setMaxActive(1));
    node.answered(node.turn("pass on"));
    Awaitility.await().until(() -> node.metric("actors.idle.total") == 1 && node.metrics.actors() == 1);
  }

  @Test
  void anAbortedTurnWritesNothingThoughItsFutureSucceeds(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new);
    assertThat(catchThrowable(() -> await(node.turn("abort")))).isInstanceOf(HandlerException.class);
    assertThat(node.writes).isEmpty();
  }

  @Test
  void turnsAndReadsHaveTheShardsTimeAndRevision(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new);
    JsonObject turn = node.answered(node.turn("write")).body();
    JsonObject read = node.answered(node.read("")).body();
    assertThat(List.of(ActorNode.NOW_MS, turn.getLong("now"), read.getLong("now"), 2 * ActorNode.NOW_MS)).isSorted();
    assertThat(List.of(turn.getLong("revision"), read.getLong("revision"))).containsExactly(1L, 2L);
  }

  /** The caller's node would take the turn for one that has written, and that no other attempt can repeat. */
  @Test
  void aReplyThatIsPassedOnLosesTheOtherPartitionsRevision(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new);
    assertThat(node.answered(node.turn("pass on")).headers().get("borough-revision")).isNull();
  }

  @Test
  void aCircleOfTypedCallsIsToldAtOnce(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new);
    assertThat(node.answered(node.turn("circle")).<String>body()).isEqualTo("WOULD_DEADLOCK");
  }

  @Test
  void aLostWriteDoesNotFailTheReadsOfTheNextActor(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new);
    node.turn("hold");
    Promise<Payload> first = take(held);
    Future<Payload> lost = node.turn("write");
    node.turn("hold");
    Awaitility.await().until(() -> node.metric("turns.waiting") == 2);
    first.complete();
    Inbound<WriteRequest> write = take(node.writes);
    Promise<Payload> open = take(held);
    Future<Payload> next = node.turn("");
    Awaitility.await().until(() -> node.metric("turns.waiting") == 1);
    write.fail(ErrorCode.BATCH_TOO_LARGE.failure("lost on purpose"));
    assertThat(failure(lost)).isEqualTo(ErrorCode.BATCH_TOO_LARGE);
    open.complete();
    node.answered(next);
    node.answered(node.read(""));
  }

  @Test
  void aNodeRefusesABodyBeyondItsOwnBoundWhateverTheCallersIs(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new);
    PayloadParts large = new PayloadParts(
        BodyCodec.KIND_STRING, "", Buffer.buffer(new byte[node.client.callers().maxBodyBytes() + 1]), List.of(),
        List.of());
    assertThat(failure(node.client.messenger().request(node.client.messenger().busId(),
        new HandlerRequest(ShardId.of(1), "actor-a", large, KEY, false, true, List.of(), 7), 10_000).mapEmpty()))
        .isEqualTo(ErrorCode.PAYLOAD_TOO_LARGE);
  }

  @Test
  void anActorOnAVirtualThreadMayAwait(Vertx vertx) {
    node = new ActorNode(vertx, () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        vertx.timer(1).await();
        return Future.succeededFuture(Payload.of(turn.put(KEY, KEY).get(KEY).await()));
      }
    }, new ActorOptions().setThreadingModel(ThreadingModel.VIRTUAL_THREAD));
    List.of(node.turn(""), node.turn(""))
        .forEach(each -> assertThat(node.answered(each).<Buffer>body()).isEqualTo(KEY));
  }

  @Test
  void aReplayOfAReplyWithStreamsFailsWithTheStoredBody(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new);
    PayloadParts first = new PayloadParts(BodyCodec.KIND_STRING, "", KEY, List.of(), List.of(new StreamRef("news", 1)));
    HandlerRequest asked = new HandlerRequest(ShardId.of(1), "actor-a", first, KEY, true, true, List.of());
    ReadResult stored = new ReadResult(StoredReply.of(asked, List.of(), first, 1).reply(), 4);
    await(node.client.messenger().handle(new MessageDispatcher(Service.STORAGE)
        .on(StoredReplyRequest.class, read -> read.reply(new ReadReply(List.of(stored))))));
    Future<Payload> again = node.client.request("actor-a", Payload.of("key"), new RequestOptions().setRequestId("key"));
    assertThat(failure(again)).isEqualTo(ErrorCode.REPLY_HAD_STREAMS);
    assertThat(((RejectedException) again.cause()).storedBody()).contains(KEY);
  }

  sealed interface Order {
    record Soup(int bowls) implements Order {}
  }

  /** The second attempt has the body of release 14, which lacks the variant's name. */
  @Test
  void aRefusedRepetitionDoesNotRunWhenTheStoredReplyExpiresBeforeItsSecondAttempt(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new);
    PayloadParts body = new PayloadParts(BodyCodec.KIND_STRING, "", KEY, List.of(), List.of());
    HandlerRequest other = new HandlerRequest(ShardId.of(1), "actor-a", body, KEY, true, true, List.of());
    Buffer stored = StoredReply.of(other, List.of(), body, 1).reply();
    AtomicInteger reads = new AtomicInteger();
    await(node.client.messenger().handle(new MessageDispatcher(Service.STORAGE).on(StoredReplyRequest.class,
        read -> read.reply(new ReadReply(List.of(new ReadResult(reads.incrementAndGet() == 1 ? stored : null, 4)))))));
    assertThat(failure(node.client.request("actor-a", Payload.of(new Order.Soup(1)),
        new RequestOptions().setRequestId("key")))).isEqualTo(ErrorCode.REQUEST_ID_REUSED);
    assertThat(reads).hasValueGreaterThan(1);
  }

  @Test
  void aStoredReplyDoesNotWaitInAnOverdrawnBudgetAndIsAskedForAgain(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new);
    node.answered(node.turn("write"));
    PayloadParts body = new PayloadParts(BodyCodec.KIND_STRING, "", KEY, List.of(), List.of());
    PayloadParts large =
        new PayloadParts(BodyCodec.KIND_BUFFER, "", Buffer.buffer(new byte[2_000]), List.of(), List.of());
    HandlerRequest asked = new HandlerRequest(ShardId.of(1), "actor-a", body, KEY, true, true, List.of());
    ReadResult stored = new ReadResult(StoredReply.of(asked, List.of(), large, 1).reply(), 4);
    AtomicInteger reads = new AtomicInteger();
    await(node.client.messenger().handle(new MessageDispatcher(Service.STORAGE).on(StoredReplyRequest.class, read -> {
      reads.incrementAndGet();
      read.reply(new ReadReply(List.of(stored)));
    })));
    ByteBudget.Account others = node.client.budget().account(1);
    others.reserve(2 * others.maxBytes());

    Future<Payload> again = node.client.request("actor-a", Payload.of("key"),
        new RequestOptions().setRequestId("key").setTimeoutMs(60_000));
    Awaitility.await().until(() -> reads.get() > 1);
    assertThat(node.metric("turns.replayed.total")).isZero();
    others.release(2 * others.maxBytes());
    assertThat(node.answered(again).<Buffer>body().length()).isEqualTo(2_000);
  }
}
