package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.UnavailableException;
import io.borough.info.ShardInfo;
import io.borough.options.ActorOptions;
import io.borough.testing.NodeTest;
import io.borough.testing.Seeds;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.SteadyLoad;
import io.borough.verticles.kit.history.Ledger;
import io.borough.verticles.kit.history.LedgerActor;
import io.borough.verticles.kit.history.Payments;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Splits on Ratis. The simulation has their orders of events. */
@NodeTest
class SplitTest {
  @TempDir
  private Path folder;

  private final Payments payments = new Payments("ledger/", 24, Seeds.forTest());

  @Test
  void theChildrenOfThreeNodesServeRestartAndMove() {
    try (LocalCluster cluster = new LocalCluster(folder).withShards(1).start(3)) {
      cluster.nodes().forEach(SplitTest::deploy);
      splitUnderPayments(cluster, 1, 2);

      await(Future.all(cluster.nodes().stream().map(Borough::stop).toList()));
      await(Future.all(cluster.nodes().stream().map(Borough::start).toList()));
      Borough added = cluster.add(cluster.options(3));
      cluster.nodes().forEach(SplitTest::deploy);
      await(cluster.nodes().remove(2).leave());
      cluster.awaitSettled();

      assertThat(await(added.ring()).shards()).hasSize(4).map(ShardInfo::replicas)
          .allSatisfy(replicas -> assertThat(replicas).contains(added.nodeId()));
      payments.audit(added, payments.awaitCalls());
    }
  }

  @Test
  void theOnlyNodeOfAClusterSplitsItsShard() {
    try (LocalCluster cluster = new LocalCluster(folder).withShards(1).start(1)) {
      deploy(cluster.node(0));
      splitUnderPayments(cluster, 1);
      payments.audit(cluster.node(0), payments.awaitCalls());
    }
  }

  private static void deploy(Borough node) {
    await(node.deployService("ledger/*", Ledger.class, LedgerActor::new, new ActorOptions()));
  }

  private void splitUnderPayments(LocalCluster cluster, int... shards) {
    try (SteadyLoad load = new SteadyLoad()) {
      for (int payer = 0; payer < 6; payer++) {
        Borough caller = cluster.node(payer % cluster.nodes().size());
        load.add("payment", number -> payments.pay(caller));
      }
      for (int shard : shards) {
        load.awaitServed(40);
        Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(2)) // a stall abandons a split
            .ignoreExceptionsInstanceOf(UnavailableException.class)
            .until(() -> await(cluster.node(0).admin().split(shard)) == shard + 1);
      }
      load.awaitServed(40);
    }
    payments.awaitCalls();
  }
}
