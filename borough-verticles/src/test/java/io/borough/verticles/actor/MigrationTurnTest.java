package io.borough.verticles.actor;

import static io.borough.verticles.actor.ActorNode.failureOf;
import static io.borough.verticles.actor.ActorNode.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.message.Service;
import io.borough.impl.message.StorageMessages.ReadReply;
import io.borough.impl.message.timer.TimerMessages.StoredTimerRequest;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.options.ActorOptions;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@UnitTest
@ExtendWith(VertxExtension.class)
class MigrationTurnTest {
  private static final class Echo extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return Future.succeededFuture(turn.payload());
    }
  }

  @Test
  void aStepOfUnknownOutcomeTellsTheCallerThatItsOwnRequestHadNoEffect(Vertx vertx) {
    try (ActorNode node = nodeOf(vertx)) {
      Future<?> request = node.sendOnce("actor-a", false, 60_000);

      take(node.writes).fail(ErrorCode.LEADERSHIP_LOST.failure("another node leads"));

      assertThat(failureOf(request)).isEqualTo(ErrorCode.UNAVAILABLE);
      assertThat(node.metric("migrations.failed.total")).isZero();
      assertThat(node.metric("actors")).isZero();
    }
  }

  @Test
  void aStepThatTheShardHasNoRoomForIsReported(Vertx vertx) {
    try (ActorNode node = nodeOf(vertx)) {
      Future<?> request = node.sendOnce("actor-a", false, 60_000);

      take(node.writes).fail(ErrorCode.OVERLOADED.failure("the partition would have too many tasks"));

      assertThat(failureOf(request)).isEqualTo(ErrorCode.OVERLOADED);
      assertThat(node.metrics.versions().failedPartitions().partitions()).containsExactly("actor-a");
    }
  }

  private static ActorNode nodeOf(Vertx vertx) {
    ActorNode node = new ActorNode(vertx, Echo::new, new ActorOptions().setVersion(2));
    node.stored = "{\"boroughVersion\":1}";
    node.client.messenger().handle(new MessageDispatcher(Service.STORAGE)
        .on(StoredTimerRequest.class, timers -> timers.reply(new ReadReply(List.of())))).await();
    return node;
  }
}
