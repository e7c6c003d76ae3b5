package io.borough.verticles.handler.turn;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.impl.client.request.StoredMessage;
import io.borough.impl.command.Command;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.topology.Ring;
import io.borough.testing.UnitTest;
import io.borough.verticles.handler.turn.view.TurnView;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node of an earlier version ignores a message's salt, and would give the message another id. */
@UnitTest
@ExtendWith(VertxExtension.class)
class MessageSaltTest {
  @ParameterizedTest
  @CsvSource({"10,false", "11,true"})
  void aMessageHasASaltOnlyWhenEveryNodeReadsIt(int level, boolean salted, Vertx vertx) {
    Queue<Command> commands = new ConcurrentLinkedQueue<>();
    ActorNode node = new ActorNode(vertx, () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        turn.sendAfter(Duration.ofHours(1), "actor-b", Payload.of("text"));
        commands.add(((TurnView) turn).command(1));
        return Future.succeededFuture();
      }
    });
    try {
      Ring ring = node.client.routes().ring();
      node.client.routes().setRing(
          ring.withFeatureLevel(level, ring.nodes().stream().map(each -> each.withFeatureLevel(level)).toList()));
      node.turn("");
      OutboxChange.Send send = (OutboxChange.Send) ActorNode.take(commands).mutations().get(0);
      assertThat(StoredMessage.of(send.message()).salt() != 0).isEqualTo(salted);
    } finally {
      node.close();
    }
  }
}
