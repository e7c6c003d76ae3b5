package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.testing.RunningTime;
import io.borough.testing.UnitTest;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.junit5.VertxExtension;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A turn that blocks its thread also holds up the timer that would end it. */
@UnitTest
@ExtendWith(VertxExtension.class)
class BlockingTurnTest {
  private static final Duration LEAST_TIME = Duration.ofSeconds(5); // of a turn

  private final Queue<Turn> blocking = new ConcurrentLinkedQueue<>();
  private volatile boolean returned;

  private final class Blocker extends PartitionActor {
    private int turns;

    @Override
    public Future<Payload> turn(Turn turn) {
      turns++;
      if (turn.payload().body().equals("block")) {
        turn.put(Buffer.buffer("key"), Buffer.buffer("late"));
        blocking.add(turn);
        long until = RunningTime.TICKER.nanos() + LEAST_TIME.toNanos();
        Awaitility.await().dontCatchUncaughtExceptions().forever()
            .until(() -> RunningTime.TICKER.nanos() - until > 0);
        returned = true;
      }
      return Future.succeededFuture(Payload.of("turn " + turns));
    }
  }

  @Test
  void aTurnThatBlocksPastItsTimeHasWrittenNothingAndThePartitionGoesOn(Vertx vertx) {
    DeploymentOptions worker = new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER);
    try (ActorNode node = new ActorNode(vertx, Blocker::new, worker)) {
      node.impatient("block", false, blocking);
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> returned);
      Future<Payload> next = node.turn("next");
      Awaitility.await().until(() -> next.isComplete() || !node.writes.isEmpty());
      assertThat(node.writes).isEmpty();
      assertThat(node.answered(next).<String>body()).as("by another actor").isEqualTo("turn 1");
    }
  }
}
