package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Channel;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.error.UnknownOutcomeException;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A repeated request gets its stored reply only when its stream has been compared with that of the first one. */
@NodeTest
class SimulatedRepeatedUploadTest {
  private static final String PARTITION = "uploads";
  private static final Buffer BYTES = Buffer.buffer("bytes");

  @RegisterExtension
  final Scenario scenario = new Scenario();

  private int calls;

  private final class Receiver extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return turn.payload().stream("file").collect(Collectors.counting()).map(read -> {
        turn.put(BYTES, BYTES);
        return Payload.of(++calls);
      });
    }
  }

  // On any other thread the end of the call would race with the runner's other calls, which an assertion reports.
  @Test
  void aRepetitionWhoseStreamStallsEndsOnTheActorsThread() {
    SimulatedCluster cluster = scenario.cluster();
    SimulatedNode node = cluster
        .onStart(each -> each.borough().deployActor(PARTITION, Receiver::new, new ActorOptions())).start(1).node(0);
    cluster.await(node.call(borough -> upload(borough, true)));

    Throwable stalled = cluster.await(node.call(borough ->
        upload(borough, false).transform(done -> Future.succeededFuture(done.cause()))));
    cluster.runFor(Duration.ofSeconds(1));

    assertThat(stalled).isInstanceOf(UnknownOutcomeException.class);
    assertThat(cluster.await(node.call(borough -> upload(borough, true))).body(Integer.class)).isOne();
  }

  private static Future<Payload> upload(Borough borough, boolean ends) {
    Channel<Buffer> file = Channel.create();
    file.write(BYTES);
    if (ends) {
      file.end();
    }
    return borough.request(PARTITION, Payload.of(null).stream("file", file.reader()),
        new RequestOptions().setRequestId("once").setTimeoutMs(2_000));
  }
}
