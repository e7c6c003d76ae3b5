package io.borough.verticles.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.schema.Tills.HoldActor;
import io.borough.verticles.schema.Tills.Noted;
import io.borough.verticles.schema.Tills.Price;
import io.borough.verticles.schema.Tills.Renamed;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The check of schemas where several nodes deploy at once, or a node starts alone. */
@NodeTest
class SimulatedSchemaGateTest {
  @RegisterExtension
  final Scenario scenario = new Scenario();
  private Function<Borough, Future<?>> foundersTills = priced("till/*");
  private SimulatedCluster cluster;

  private static Function<Borough, Future<?>> priced(String pattern) {
    return Tills.storing(pattern, Price.class, new Price(500), new AtomicInteger());
  }

  private static Future<Void> deploy(SimulatedNode node, Function<Borough, Future<?>> version) {
    return node.call(borough -> version.apply(borough).mapEmpty());
  }

  private Future<?> deployAtStart(SimulatedNode node) {
    return node == cluster.node(0) ? Future.all(foundersTills.apply(node.borough()), HoldActor.deploy(node.borough()))
        : priced("till/*").apply(node.borough());
  }

  private void stopAll() {
    scenario.await(Future.join(cluster.running().stream().map(SimulatedNode::stop).toList()));
  }

  @Test
  void ofTwoConflictingDeploymentsOneWinsAndOnlyKnownCodeStartsWithoutAQuorum() throws IOException {
    cluster = scenario.cluster().onStart(this::deployAtStart)
        .options(options -> options.setShards(1).setRequestTimeoutMs(Futures.PATIENCE.toMillis()));
    SimulatedNode founder = cluster.start(3).node(0);
    cluster.world().expectError("Admission: The deployment is refused: rival");
    List<Future<Void>> rivals = List.of(deploy(cluster.node(1), priced("rival")),
        deploy(cluster.node(2), Tills.storing("rival", Renamed.class, new Renamed(0), new AtomicInteger())));
    Future<?> both = Future.join(rivals);
    scenario.until(both::isComplete);
    assertThat(both.cause()).isInstanceOfSatisfying(BoroughException.class,
        refused -> assertThat(refused.code()).as(refused.toString()).isEqualTo(ErrorCode.INCOMPATIBLE_SCHEMA));
    assertThat(rivals).filteredOn(Future::succeeded).hasSize(1);
    scenario.await(deploy(founder, priced("late/*")));
    stopAll();

    scenario.await(founder.start());
    scenario.await(deploy(founder, priced("late/*")));

    stopAll();
    Files.delete(founder.folder().resolve("schemas")); // so only its replica knows
    scenario.await(founder.start());

    stopAll();
    foundersTills = Tills.storing("till/*", 1, Noted.class, new Noted(5, "x"), new AtomicInteger());
    Future<Void> changed = founder.start();
    scenario.until(() -> scenario.await(founder.call(node -> Future.succeededFuture(node.ring().succeeded()))));
    cluster.runFor(Duration.ofSeconds(5));
    assertThat(changed.isComplete()).isFalse();
    scenario.await(cluster.node(1).start());
    scenario.await(changed);
  }
}
