package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.impl.client.outbox.StoredMessage;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.Command;
import io.borough.impl.command.OutboxChange;
import io.borough.testing.UnitTest;
import io.borough.verticles.actor.data.TurnData;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The ids of a turn's work follow from its salt and its cause. */
@UnitTest
@ExtendWith(VertxExtension.class)
class MessageSaltTest {
  @Test
  void aMessageHasASaltAndACauseAndATimerHasAnOrigin(Vertx vertx) {
    Queue<Command> commands = new ConcurrentLinkedQueue<>();
    ActorNode node = new ActorNode(vertx, () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        turn.setTimer("t", Duration.ofHours(1), null).sendAfter(Duration.ofHours(1), "actor-b", Payload.of("text"));
        commands.add(((TurnData) turn).command(1));
        return Future.succeededFuture();
      }
    });
    try {
      node.turn("");
      List<Command.Mutation> writes = ActorNode.take(commands).mutations();
      StoredMessage message = StoredMessage.of(((OutboxChange.Send) writes.get(1)).message());
      assertThat(message.salt()).isNotZero();
      assertThat(message.cause()).isNotNull();
      assertThat(StoredTimer.of(((Command.Mutation.SetTimer) writes.get(0)).timer()).origin()).isNotNull();
    } finally {
      node.close();
    }
  }
}
