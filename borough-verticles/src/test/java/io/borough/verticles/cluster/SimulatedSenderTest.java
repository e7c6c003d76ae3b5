package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionSender;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.ShardId;
import io.borough.options.BusOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client's messages take effect once and in order, while their shard loses its leader and is split. */
@NodeTest
class SimulatedSenderTest {
  private static final int COUNT = 600;
  private static final Buffer KEY = Buffer.buffer("numbers");

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private int turns;

  @ParameterizedTest
  @ValueSource(strings = {"a sender", "a sequential address"})
  void theOrderHoldsAcrossAFailoverAndASplit(String way) {
    SimulatedCluster cluster = scenario.cluster().options(options -> options.setShards(1).setRedundancy(2))
        .onStart(node -> Future.succeededFuture(node.borough().turns("log/*", this::append))).start(3);
    SimulatedNode client = cluster.addClient();
    cluster.await(client.started());
    cluster.awaitSettled();
    List<String> halves = List.of(nameInHalf(0), nameInHalf(1));
    Future<?> written = client.call(borough -> Future.all(halves.stream()
        .map(name -> way.equals("a sender") ? write(borough, name) : send(borough, client.vertx(), name)).toList()));

    cluster.runUntil("some turns have run", () -> turns > 40);
    SimulatedNode leader = cluster.leaderOf(halves.get(0));
    leader.crash();
    cluster.runUntil("another node leads", () -> turns > 80);
    cluster.await(leader.start());
    cluster.runFor(Duration.ofSeconds(3)); // a split needs every replica
    assertThat(cluster.await(cluster.split(ShardId.of(1))).failure()).isEmpty();
    assertThat(written.isComplete()).as("the writes have outlasted the split").isFalse();
    cluster.await(written);

    for (String name : halves) {
      assertThat(scenario.await(scenario.borough(client).partition(name).get(KEY)))
          .hasToString(IntStream.range(0, COUNT).mapToObj(number -> number + " ").collect(Collectors.joining()));
    }
  }

  private static Future<?> write(Borough borough, String partition) {
    PartitionSender<Integer> sender = borough.sender(partition);
    IntStream.range(0, COUNT).forEach(sender::write);
    return sender.close();
  }

  private static Future<?> send(Borough borough, Vertx vertx, String partition) {
    return borough.expose(partition, partition, new BusOptions().setSequential(true)).compose(exposed -> {
      IntStream.range(0, COUNT - 1).forEach(number -> vertx.eventBus().send(partition, number));
      return vertx.eventBus().request(partition, COUNT - 1, new DeliveryOptions().setSendTimeout(600_000));
    });
  }

  private Future<Payload> append(Turn turn) {
    turns++;
    return Vertx.currentContext().owner().timer(30).compose(waited -> turn.get(KEY)).map(before -> {
      turn.put(KEY, Buffer.buffer(Objects.toString(before, "") + turn.payload().<Integer>body() + " "));
      return Payload.of(null);
    });
  }

  private static String nameInHalf(int half) {
    return IntStream.iterate(0, i -> i + 1).mapToObj(i -> "log/" + i)
        .filter(name -> PartitionHash.of(name) >>> 63 == half).findFirst().orElseThrow();
  }
}
