package io.borough.verticles.actor;

import static io.borough.testing.Futures.await;
import static io.borough.verticles.actor.ActorNode.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Deactivation;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.FireTimer;
import io.borough.impl.message.timer.TimerMessages.StoredTimerRequest;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.options.ActorOptions;
import io.borough.testing.RunningTime;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Undeploying cancels the timers of a context, and with them the deadlines of the calls that actors have open. */
@UnitTest
@ExtendWith(VertxExtension.class)
class UndeployedActorsTest {
  private final Queue<String> hanging = new ConcurrentLinkedQueue<>();
  private final Queue<Deactivation> told = new ConcurrentLinkedQueue<>();

  private final class Hanging extends PartitionActor {
    private final String method;

    Hanging(String method) {
      this.method = method;
    }

    private <T> Future<T> hangIn(String called) {
      if (!called.equals(method)) {
        return Future.succeededFuture();
      }
      hanging.add(called);
      return Promise.<T>promise().future();
    }

    @Override
    public Future<Void> activate(ReadTurn state) {
      return hangIn("activate");
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return hangIn("turn");
    }

    @Override
    public Future<Payload> read(ReadTurn read) {
      return hangIn("read");
    }

    @Override
    public void deactivate(Deactivation why) {
      told.add(why);
    }
  }

  @ParameterizedTest
  @CsvSource({"activate, EVENT_LOOP", "turn, EVENT_LOOP", "read, EVENT_LOOP", "turn, WORKER"})
  void anOpenCallEndsAndItsCallerMayAskAgain(String method, ThreadingModel threads, Vertx vertx) {
    try (ActorNode node = new ActorNode(vertx, () -> new Hanging(method),
        new ActorOptions().setThreadingModel(threads))) {
      if (method.equals("read")) {
        node.answered(node.turn("")); // so that the read is a shared one
      }
      Future<?> request = node.sendOnce("actor-a", method.equals("read"), 60_000);
      take(hanging);
      node.undeploy();
      assertThat(told).containsExactly(Deactivation.UNDEPLOYED);
      assertThat(ActorNode.failureOf(request)).isEqualTo(ErrorCode.UNAVAILABLE);
      assertThat(node.metrics.oldestSeconds(RunningTime.nanos() + TimeUnit.HOURS.toNanos(1))).isZero();
      Awaitility.await().until(() -> node.closedGates.get() == 0);
    }
  }

  /** A partition has one batch of timers at a time, and an undeployed context may never learn of the write. */
  @Test
  void timersWhoseWriteIsOnItsWayAreRefusedSoThatTheyComeAgain(Vertx vertx) {
    try (ActorNode node = new ActorNode(vertx, () -> new Hanging("nothing"))) {
      Messenger messenger = node.client.messenger();
      await(messenger.handle(new MessageDispatcher(Service.STORAGE)
          .on(StoredTimerRequest.class, read -> read.reply(new ReadReply(List.of(new ReadResult(null, 0)))))));
      List<DueTimer> due = List.of(new DueTimer("actor-a", Buffer.buffer("t"), 1));
      Future<?> fired =
          messenger.request(messenger.busId(), new FireTimer(ShardId.of(1), "actor-a", due, 1, false), 60_000);
      take(node.writes);
      node.undeploy();
      assertThat(ActorNode.failureOf(fired)).isEqualTo(ErrorCode.UNAVAILABLE);
    }
  }
}
