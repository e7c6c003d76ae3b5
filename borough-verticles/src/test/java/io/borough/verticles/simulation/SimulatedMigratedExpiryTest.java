package io.borough.verticles.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.borough.Entry;
import io.borough.Migration;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Table;
import io.borough.Turn;
import io.borough.codec.Codec;
import io.borough.options.ActorOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rows expire by the log's clock, which differs from a turn's time after the nodes' clocks were stepped. */
@NodeTest
class SimulatedMigratedExpiryTest {
  private static final Buffer ROW = Buffer.buffer(":seats/1");

  @RegisterExtension
  final Scenario scenario = new Scenario();

  private static final class Hall extends PartitionActor {
    @Override
    protected Future<Boolean> migrateState(Migration step) {
      Table<String, String> seats = step.table("seats", Codec.string(), Codec.string());
      return step.forEachRow(seats, (seat, state) -> seats.put(seat, "still " + state));
    }

    @Override
    public Future<Payload> turn(Turn turn) {
      return Future.succeededFuture(Payload.of(null));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {10, -10})
  void aConvertedRowKeepsItsExpiryWhileTheLogsClockLags(int stepMinutes) {
    SimulatedCluster cluster = scenario.cluster().start(1);
    SimulatedNode node = cluster.node(0);
    cluster.await(node.call(borough -> borough.partition("hall").put(ROW, Buffer.buffer("held"), Duration.ofHours(1))));
    Entry before = cluster.await(node.call(borough -> borough.partition("hall").getEntry(ROW)));
    node.skew(Duration.ofMinutes(stepMinutes).toMillis());
    cluster.runFor(Duration.ofSeconds(2));

    cluster.await(node.call(borough -> borough.deployActor("hall", Hall::new, new ActorOptions().setVersion(1))));
    cluster.await(node.call(borough -> borough.request("hall", Payload.of(null))));

    Entry after = cluster.await(node.call(borough -> borough.partition("hall").getEntry(ROW)));
    assertThat(after.value()).hasToString("still held");
    assertThat(after.expiresAt()).isCloseTo(before.expiresAt(), within(Duration.ofSeconds(1)));
  }
}
