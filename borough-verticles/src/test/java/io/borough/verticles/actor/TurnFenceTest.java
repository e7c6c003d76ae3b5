package io.borough.verticles.actor;

import static io.borough.verticles.actor.ActorNode.take;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.impl.command.EncodedCommand;
import io.borough.testing.UnitTest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The term in a turn's write. The leader's own checks come first, so this fence decides only in a race that random
 * faults rarely meet: a write that was queued in one term is appended in a later one.
 */
@UnitTest
@ExtendWith(VertxExtension.class)
class TurnFenceTest {
  private final Queue<Promise<Payload>> open = new ConcurrentLinkedQueue<>();
  private ActorNode node;

  private final class Actor extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turn.put(Buffer.buffer("key"), Buffer.buffer("value"));
      Promise<Payload> reply = Promise.promise();
      open.add(reply);
      return reply.future();
    }
  }

  @BeforeEach
  void start(Vertx vertx) {
    node = new ActorNode(vertx, Actor::new);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private EncodedCommand endTurn() {
    take(open).complete();
    return EncodedCommand.checked(take(node.writes).message().command());
  }

  /** {@code RocksStoreApplyTest} shows that a store refuses such a command in another term. */
  @Test
  void theWriteOfATurnIsFencedByItsTerm() {
    node.sendOnce("actor-a", false, 30_000);
    assertThat(endTurn().term()).isEqualTo(7);
  }
}
