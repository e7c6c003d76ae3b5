package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Orders of events that must stay tested, although the seeds that lead to them change with the code. */
@NodeTest
@SmokeTest
class ScenariosTest {
  @Test
  void aReadOfAnActorWaitsWhileTheClientReachesNoNode() {
    Simulation.run(cluster -> {
      cluster.onStart(node -> node.borough().deployActor("a/*", Greeter::new, new ActorOptions())).start(1);
      SimulatedNode client = cluster.addClient();
      cluster.await(client.started());
      cluster.await(cluster.node(0).stop());
      cluster.runFor(Duration.ofSeconds(15));

      Future<Payload> read = client.call(node ->
          node.request("a/1", Payload.of(null), new RequestOptions().setRead(true).setTimeoutMs(30_000)));
      cluster.runFor(Duration.ofSeconds(1));
      cluster.node(0).start();
      assertThat(cluster.await(read).<String>body()).isEqualTo("hello");
    });
  }

  private static final class Greeter extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return read(turn);
    }

    @Override
    public Future<Payload> read(ReadTurn turn) {
      return Future.succeededFuture(Payload.of("hello"));
    }
  }
}
