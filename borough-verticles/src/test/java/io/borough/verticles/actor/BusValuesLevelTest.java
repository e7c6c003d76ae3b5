package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.impl.topology.Ring;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node of level 12 would give a stored number to its receiver as bytes. */
@UnitTest
@ExtendWith(VertxExtension.class)
class BusValuesLevelTest {
  @ParameterizedTest
  @ValueSource(strings = {"message", "refusal", "timer"})
  void aNumberIsNotStoredUntilEveryNodeReadsIt(String kind, Vertx vertx) {
    Queue<String> refusals = new ConcurrentLinkedQueue<>();
    ActorNode node = new ActorNode(vertx, () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        refusals.add(String.valueOf(catchThrowable(() -> store(turn, kind, Payload.of(7L)))));
        return Future.succeededFuture();
      }
    });
    try {
      Ring ring = node.client.routes().ring();
      node.client.routes().setRing(
          ring.withFeatureLevel(12, ring.nodes().stream().map(each -> each.withFeatureLevel(12)).toList()));
      node.turn("");
      assertThat(ActorNode.take(refusals)).contains("needs feature level 13");
    } finally {
      node.close();
    }
  }

  private static void store(Turn turn, String kind, Payload number) {
    switch (kind) {
      case "message" -> turn.send("other", number);
      case "refusal" -> turn.send("other", Payload.of("")).onRefusal(number);
      default -> turn.setTimer("id", Duration.ofHours(1), number);
    }
  }
}
