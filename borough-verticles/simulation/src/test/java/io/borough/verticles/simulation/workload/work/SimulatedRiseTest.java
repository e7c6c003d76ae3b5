package io.borough.verticles.simulation.workload.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ServiceActor;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.RingBackups;
import io.borough.impl.topology.ShardId;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.offline.Restore;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.workflows.Flow;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.vertx.core.Future;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restores across the rise to level 15. A stored message starts each order, so a restored cluster starts the orders
 * again that its backup lacks. The parameter is the level at which the cluster was founded.
 */
@NodeTest
class SimulatedRiseTest {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final Duration DELAY = Duration.ofSeconds(30);

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final Map<String, String> paid = new HashMap<>(); // the first payee of each key
  private final List<String> attempts = new ArrayList<>(); // their payees, since the last restore
  private int quote = 480;
  private boolean hasTarget = true;
  private SimulatedCluster cluster;

  interface Order extends Workflow<String, Void> {}

  interface Shop {
    Future<Void> orderLater(String payee);
  }

  interface Bank {
    Future<Void> card(String payee);

    Future<Void> transfer(String payee);
  }

  private final class Teller implements Bank {
    private final String key;

    Teller(String key) {
      this.key = key;
    }

    @Override
    public Future<Void> card(String payee) {
      paid.putIfAbsent(key, payee);
      attempts.add(payee);
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> transfer(String payee) {
      return card(payee);
    }
  }

  private static final class ShopActor extends ServiceActor implements Shop {
    @Override
    public Future<Void> orderLater(String payee) {
      turn().sendAfter(DELAY, Order.class, "order/" + payee, order -> order.start(payee));
      return Future.succeededFuture();
    }
  }

  private final class OrderActor extends WorkflowActor<String, Void> implements Order {
    OrderActor() {
      super(WorkflowDeclaration.named(String.class, Void.class, SimulatedRiseTest.this::pay));
    }
  }

  private Void pay(Flow flow, String payee) {
    return flow.callTask("pay", Bank.class, bank -> quote < 500 ? bank.card(payee) : bank.transfer(payee)).await();
  }

  private void found(int foundingLevel, int nodes) {
    cluster = scenario.cluster().running(new SimulatedCluster.Release(FeatureLevel.LEVEL_14, foundingLevel));
    String backups = backups();
    cluster.options(options -> options.setShards(1).getBackup().setTo(hasTarget ? backups : "")).onStart(node -> {
      Borough borough = node.borough();
      borough.tasks(Bank.class, task -> new Teller(task.id()), new TaskOptions());
      return Future.all(borough.deployService("shop", Shop.class, ShopActor::new, new ActorOptions()),
          borough.deployService("order/*", Order.class, OrderActor::new, new ActorOptions()));
    }).start(nodes);
  }

  private String backups() {
    return cluster.folder().resolve("backups").toString();
  }

  private <T> T call(Function<Borough, Future<T>> call) {
    return cluster.await(cluster.running().getFirst().call(call));
  }

  private void order(String payee) {
    call(node -> node.service(Shop.class, "shop").orderLater(payee));
  }

  private void awaitPayment(String payee) {
    scenario.until(PATIENCE, () -> attempts.contains(payee));
    cluster.runFor(Duration.ofSeconds(1));
  }

  private BackupId backUp() {
    return BackupId.parse(call(node -> node.admin().backup()).id());
  }

  private BackupId awaitBackupAfter(long number) {
    scenario.until(PATIENCE, () -> cluster.ring().backups().complete().number() > number);
    return BackupId.of(cluster.ring().clusterId(), cluster.ring().backups().complete().number());
  }

  private void upgrade(SimulatedNode node) {
    cluster.running(new SimulatedCluster.Release(FeatureLevel.NEWEST, 0));
    cluster.await(node.stop());
    node.start();
  }

  private void rise() {
    upgrade(cluster.node(0));
    cluster.runUntil("the rise", () -> cluster.ring().featureLevel() == FeatureLevel.LEVEL_15);
  }

  private void restore(BackupId backup, boolean withLog) throws IOException {
    try (BackupTarget from = new BackupTarget(BackupStores.open("--from", backups()))) {
      cluster = cluster.replace();
      Chain.Route route = withLog ? from.log().chain(backup).toNewest() : Chain.Route.of(from.manifest(backup));
      new Restore(from, route, bytes -> { }, cluster.world().start("restore").ticker().environment())
          .into(cluster.firstDataFolder(), route.base().clusterName());
    }
    attempts.clear();
    cluster.start(1);
  }

  private void resume() {
    call(node -> node.admin().resume());
  }

  /** Only keys by name bear a quote that chooses the other method. */
  private void assertPaidOnceWithAnotherQuote(BackupId backup, String payee) throws IOException {
    awaitPayment(payee);
    quote = 520;
    restore(backup, false);
    resume();
    awaitPayment(payee);
    assertThat(paid.values()).containsOnlyOnce(payee);
  }

  @ParameterizedTest
  @ValueSource(ints = {12, 13, 14})
  void nobodyIsPaidTwiceAfterTheRestoreOfABackupFromBeforeTheRiseAndOfTheRestoredClustersBackups(int foundingLevel)
      throws IOException {
    found(foundingLevel, 1);
    order("ann");
    BackupId old = backUp();
    awaitPayment("ann");
    rise();

    restore(old, false);
    BackupId resting = backUp();
    resume();
    awaitPayment("ann");
    assertThat(paid.values()).containsExactly("ann");

    restore(resting, false);
    resume();
    awaitPayment("ann");
    assertThat(paid.values()).containsExactly("ann");

    order("bob");
    assertPaidOnceWithAnotherQuote(backUp(), "bob");
  }

  @ParameterizedTest
  @ValueSource(ints = {13, 14})
  void theRiseBeginsABackupAlsoIfItsCoordinatorDiesAndLaterRunsHaveKeysByName(int foundingLevel) throws IOException {
    found(foundingLevel, 3);
    long before = backUp().number();
    cluster.nodes().subList(0, 2).forEach(node -> {
      upgrade(node);
      cluster.await(node.started());
      cluster.awaitSettled();
    });
    assertThat(cluster.ring().featureLevel()).isEqualTo(FeatureLevel.LEVEL_14);
    order("ann");
    upgrade(cluster.node(2));
    cluster.runUntil("the rise", () -> cluster.ring().featureLevel() == FeatureLevel.LEVEL_15);
    assertThat(cluster.ring().backups().complete().number()).isEqualTo(before);
    SimulatedNode coordinator = cluster.leaderOf(ShardId.SYSTEM);
    coordinator.crash();
    cluster.await(coordinator.start());

    BackupId risen = awaitBackupAfter(before);

    assertThat(attempts).as("the payments before the backup").isEmpty();
    assertPaidOnceWithAnotherQuote(risen, "ann");
  }

  @Test
  void withoutATargetTheRiseWantsNoBackup() {
    hasTarget = false;
    found(13, 1);

    rise();

    assertThat(cluster.ring().backups()).isEqualTo(RingBackups.NONE);
  }

  /** Such a cluster takes a backup at its start, and its log backups continue that one. */
  @Test
  void aRestoredClusterWithSchedulesKeepsTheFormerKeysWhileItCatchesUpAndThenGivesKeysByName() throws IOException {
    found(13, 1);
    order("ann");
    BackupId old = backUp();
    awaitPayment("ann");
    cluster.options(options -> options.getBackup().setEveryMs(60_000).setLogEveryMs(10_000));

    restore(old, false);
    BackupId first = awaitBackupAfter(0);
    scenario.until(PATIENCE, () -> cluster.ring().moments().complete().number() > first.number());
    restore(first, true);
    resume();
    awaitPayment("ann");
    assertThat(paid.values()).containsExactly("ann");

    awaitBackupAfter(awaitBackupAfter(0).number());
    cluster.runFor(Duration.ofSeconds(45));
    order("bob"); // its run begins after the next scheduled backup
    BackupId scheduled = awaitBackupAfter(cluster.ring().backups().complete().number());
    assertThat(attempts).doesNotContain("bob");
    assertPaidOnceWithAnotherQuote(scheduled, "bob");
  }
}
