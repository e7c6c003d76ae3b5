package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.borough.Listing;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Subscribers;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.FireTimer;
import io.borough.impl.message.timer.TimerMessages.StoredTimerRequest;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.options.RequestOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import io.vertx.junit5.VertxTestContext;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What reaches a turn, and for how long turns keep their partition. */
@UnitTest
@ExtendWith(VertxExtension.class)
class TurnInputTest {
  private static final Buffer KEY = Buffer.buffer("key");

  private final Queue<Buffer> received = new ConcurrentLinkedQueue<>();
  private final Subscribers<Buffer> file = new Subscribers<>();
  private Context caller;
  private ActorNode node;

  /** Writes, and then reads the request's stream if there is one. */
  private final class Uploads extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turn.put(KEY, Buffer.buffer(new byte["large".equals(turn.payload().body()) ? 1 << 20 : 1]));
      Promise<Void> ended = Promise.promise();
      if (turn.payload().streamNames().isEmpty()) {
        ended.complete();
      } else {
        turn.payload().stream("file").exceptionHandler(ended::fail).endHandler(ended::complete).handler(received::add);
      }
      return ended.future().mapEmpty();
    }
  }

  @BeforeEach
  void start(Vertx vertx) {
    node = new ActorNode(vertx, Uploads::new);
    caller = vertx.getOrCreateContext();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  /** Begins an upload, which fails after its first bytes if {@code breaks}. */
  private Future<Payload> upload(boolean breaks) {
    return Future.future(reply -> caller.runOnContext(now -> node.client.request("actor-a",
        Payload.of("").stream("file", file.add(new Listing<>(List.of(KEY), breaks), 1)), new RequestOptions())
        .onComplete(reply)));
  }

  @Test
  void aRequestsStreamFlowsIntoItsTurnWhoseWriteWaitsForTheEnd() {
    Future<Payload> reply = upload(false);
    assertThat(ActorNode.take(received)).isEqualTo(KEY);
    assertThat(node.writes).isEmpty();
    caller.runOnContext(now -> file.end());
    assertThat(node.answered(reply).headers().get(HandlerReply.REVISION)).isEqualTo("2");
  }

  @Test
  void aTurnWhoseStreamBreaksWritesNothing(VertxTestContext test) {
    upload(true).onComplete(test.failing(cause -> test.verify(() -> {
      assertThat(Failures.of(cause).code()).isEqualTo(ErrorCode.TURN_FAILED);
      assertThat(node.writes).isEmpty();
      test.completeNow();
    })));
  }

  /** Direct writes to the partition would wait for as long as turns keep coming. */
  @Test
  void pipelinedTurnsGiveThePartitionUpAfterSomeMegabytes() {
    upload(false);
    ActorNode.take(received);
    IntStream.range(0, 8).forEach(each -> node.turn("large"));
    Awaitility.await().until(() -> node.metric("turns.waiting") == 8);
    caller.runOnContext(now -> file.end());
    Awaitility.await().until(() -> node.writes.stream().anyMatch(write -> write.message().nextMs() == 0));
    assertThat(node.writes.stream().skip(1).limit(6).map(write -> write.message().nextMs())).contains(0L);
  }

  /** An actor for all names would write to the partition that holds the ring. */
  @Test
  void noRequestReachesAnActorInTheSystemShard(VertxTestContext test) {
    node.client.routes().setLeader(new LeaderHint(ShardId.SYSTEM, new NodeId("n1"), 7));
    BusId own = node.client.messenger().busId();
    HandlerRequest request = new HandlerRequest(ShardId.SYSTEM, "actor-a",
        node.client.callers().payloadStreams(own).send(Payload.of("")), KEY, false, true, List.of(), 7);
    node.client.messenger().request(own, request, 5_000).onComplete(test.failing(cause -> test.verify(() -> {
      assertThat(Failures.of(cause).code()).isEqualTo(ErrorCode.PARTITION_MOVED);
      test.completeNow();
    })));
  }

  @Test
  void anOpenTurnsWritesCountInTheBudgetAndThoseThatDoNotFitAreRefused(Vertx vertx) {
    node.close();
    Promise<Payload> slow = Promise.promise();
    node = new ActorNode(vertx, () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        turn.put(KEY, Buffer.buffer(new byte[1 << 20]));
        return slow.future();
      }
    });
    ByteBudget budget = node.client.budget();
    Future<Payload> open = node.turn("");
    Awaitility.await().until(() -> budget.reserved() >= 1 << 20);
    long others = budget.maxBytes() - budget.reserved() - 100_000;
    budget.account(1).reserve(others);
    Future<Payload> refused = node.client.request("actor-b", Payload.of(""), new RequestOptions());
    Awaitility.await().until(refused::isComplete);
    assertThat(Failures.of(refused.cause()).code()).isEqualTo(ErrorCode.OVERLOADED);
    slow.complete();
    node.answered(open);
    Awaitility.await().until(() -> budget.reserved() == others);
  }

  @Test
  void undeployingReleasesTheWritesOfATurnThatNeverEnds(Vertx vertx) {
    node.close();
    node = new ActorNode(vertx, () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        turn.put(KEY, Buffer.buffer(new byte[1 << 20]));
        return Promise.<Payload>promise().future();
      }
    });
    node.turn("");
    Awaitility.await().until(() -> node.client.budget().reserved() >= 1 << 20);
    node.undeploy();
    Awaitility.await().until(() -> node.client.budget().reserved() == 0);
  }

  @Test
  void anActorThatIgnoresARefusedWriteOfItsTimerIsGivenUp(Vertx vertx) {
    node.close();
    node = new ActorNode(vertx, () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        return Future.succeededFuture();
      }

      @Override
      public Future<Void> timer(Turn turn, Timer timer) {
        catchThrowable(() -> turn.put(KEY, Buffer.buffer(new byte[1 << 20])));
        return Future.succeededFuture();
      }
    });
    Messenger messenger = node.client.messenger();
    Buffer timer = new StoredTimer(0, 0, 0, null,
        node.client.callers().payloadStreams(messenger.busId()).send(Payload.of(null))).toBuffer();
    await(messenger.handle(new MessageDispatcher(Service.STORAGE)
        .on(StoredTimerRequest.class, read -> read.reply(new ReadReply(List.of(new ReadResult(timer, 1, 1)))))));
    node.client.budget().account(1).reserve(node.client.budget().maxBytes() - 100_000);
    FireTimer due = new FireTimer(ShardId.of(1), "actor-a", List.of(new DueTimer("actor-a", KEY, 1)), 1, false);
    Throwable refusal = catchThrowable(() -> await(messenger.request(messenger.busId(), due, 60_000)));
    assertThat(Failures.of(refusal).code()).as("%s", refusal).isEqualTo(ErrorCode.OVERLOADED);
    Awaitility.await().until(() -> node.metrics.actors() == 0);
  }
}
