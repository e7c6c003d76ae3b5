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
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node of level 10 would give a result to {@code taskEnded} in place of its callback. */
@UnitTest
@ExtendWith(VertxExtension.class)
class TypedTaskLevelTest {
  interface Mail {
    Future<Void> send();
  }

  @ParameterizedTest
  @CsvSource({"10,needs feature level 11", "11,has no implementation"})
  void aTypedTaskIsRefusedUntilEveryNodeKnowsCallbacks(int level, String refusal, Vertx vertx) {
    Queue<Throwable> refusals = new ConcurrentLinkedQueue<>();
    ActorNode node = new ActorNode(vertx, () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        refusals.add(catchThrowable(() -> turn.callTask("k", Mail.class, Mail::send)));
        return Future.succeededFuture();
      }
    });
    try {
      Ring ring = node.client.routes().ring();
      node.client.routes().setRing(
          ring.withFeatureLevel(level, ring.nodes().stream().map(each -> each.withFeatureLevel(level)).toList()));
      node.turn("");
      assertThat(ActorNode.take(refusals)).hasMessageContaining(refusal);
    } finally {
      node.close();
    }
  }
}
