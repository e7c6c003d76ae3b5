package io.borough.verticles.simulation.workload.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingMoments;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.info.BackupInfo;
import io.borough.testing.NodeTest;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.cluster.SimulatedTarget;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.work.Transfers;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A bank is backed up at chosen steps of a split. */
@NodeTest
class SimulatedSplitBackupsTest {
  private static final String PREFIX = "saved/";
  private static final ShardId FIRST = ShardId.of(1);

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final Transfers transfers = new Transfers(PREFIX);
  private SimulatedCluster cluster;
  private BackupTarget target;
  private Users users;
  private BackupId first;

  @BeforeEach
  void start() {
    cluster = scenario.cluster();
    String to = cluster.folder().resolve("backups").toString();
    target = new BackupTarget(BackupStores.open("backup.to", to));
    cluster.options(options -> options.setShards(2).setRedundancy(2).getBackup().setTo(to).setLogEveryMs(3_600_000))
        .onStart(node -> transfers.deploy(node.borough(), node.vertx())).start(3);
    cluster.await(cluster.addClient().started());
    users = new Users(cluster, "bank");
    transfers.prepare(users);
    transfers.start(users);
    users.await(node -> node.admin().backupLog());
    first = target.ids().get(0);
    cluster.runFor(Duration.ofSeconds(1));
  }

  @AfterEach
  void close() {
    target.close();
  }

  private Chain chain() {
    return target.log().chain(first);
  }

  private void audit(Chain.Route route, List<Long> acknowledged) {
    SavedBank bank =
        new SavedBank(PREFIX, target, route.base().id(), route.moments(), cluster.folder().resolve("download"));
    bank.deliverMessages();
    assertThat(bank.journals().audit()).map(payment -> payment.id()).containsAll(acknowledged);
  }

  private void assertNoFailureWasShown() {
    assertThat(cluster.ring().backups().ended().hasFailed()).isFalse();
    assertThat(cluster.ring().moments().ended().hasFailed()).isFalse();
  }

  private SimulatedNode follower() {
    return cluster.nodes().stream()
        .filter(node -> node != cluster.leaderOf(FIRST) && node != cluster.leaderOf(ShardId.SYSTEM)).findFirst().get();
  }

  /** Begins a split, and runs until its parent's leader has logged it. */
  private Future<RingSplit> beginSplit() {
    SimulatedNode leader = cluster.leaderOf(FIRST);
    Future<RingSplit> split = cluster.split(FIRST);
    cluster.runUntil("the split's entry", () -> leader.stores().arc(FIRST).last() != Long.MAX_VALUE);
    return split;
  }

  @Test
  void aBackupWaitsForAnOpenSplitWithoutAnAttemptAndHasBothHalves() {
    SimulatedNode slow = follower();
    cluster.logs().slowApply(slow.nodeId(), Duration.ofSeconds(1)); // its seed keeps the split open
    Future<RingSplit> split = beginSplit();
    List<Long> acknowledged = transfers.acknowledged();
    Future<BackupInfo> backup = cluster.clients().get(0).call(node -> node.admin().backup());
    cluster.runUntil("the request", () -> cluster.ring().backups().isWanted());
    cluster.runFor(Duration.ofMillis(500));
    assertThat(cluster.ring().split().isOpen()).isTrue();
    assertThat(cluster.ring().backups().attempts()).isZero();
    cluster.logs().calm();

    assertThat(scenario.await(split).failure()).isEmpty();
    assertThat(scenario.await(backup).shards()).isEqualTo(3);
    assertNoFailureWasShown();
    audit(chain().toNewest(), acknowledged);
  }

  /** Without the check of the hold's arc, the moment would continue the chain with the lower half alone. */
  @Test
  void aMomentThatASplitOvertakesBeginsAgainWithBothHalves() {
    long attempt = cluster.ring().lastAttempt() + 1;
    Future<Instant> moment = cluster.clients().get(0).call(node -> node.admin().backupLog());
    cluster.runUntil("the moment begins", () -> cluster.ring().lastAttempt() == attempt);
    cluster.logs().slowSubmit(cluster.leaderOf(ShardId.of(2)).nodeId(), Duration.ofSeconds(3)); // the hold's first step
    cluster.runFor(Duration.ofMillis(200));
    cluster.logs().calm();
    Future<RingSplit> split = cluster.split(FIRST);

    assertThat(scenario.await(split).failure()).isEmpty();
    List<Long> acknowledged = transfers.acknowledged();
    scenario.await(moment);
    assertThat(target.ids()).containsExactly(first);
    assertNoFailureWasShown();
    audit(chain().toNewest(), acknowledged);
  }

  /** The new nodes would take all replicas of some shards, and with them the entries that the target lacks. */
  @Test
  void splitsAndMovesDuringAnOutageOfTheTargetLeaveNoGap() {
    cluster.target().set(SimulatedTarget.Health.AWAY);
    for (int shard : List.of(1, 3, 1)) {
      cluster.awaitSettled();
      assertThat(scenario.await(cluster.split(ShardId.of(shard))).failure()).isEmpty();
    }
    List<Long> acknowledged = transfers.acknowledged();
    List<NodeId> holders = cluster.nodes().stream().map(SimulatedNode::nodeId).toList();
    IntStream.range(0, 6).forEach(added -> cluster.await(cluster.join().started()));
    List<RingShard> rows = List.of();
    for (int round = 0; round < 20 && !rows.equals(cluster.ring().shards()); round++) {
      cluster.awaitSettled();
      rows = cluster.ring().shards();
      cluster.runFor(Duration.ofSeconds(3));
    }
    assertThat(rows).filteredOn(row -> !row.shard().isSystem())
        .allSatisfy(row -> assertThat(row.replicas()).containsAnyElementsOf(holders));
    assertThat(RingMoments.atRisk(cluster.ring())).as("the shards whose moves wait").isNotEmpty();
    cluster.target().set(SimulatedTarget.Health.WELL);
    users.await(node -> node.admin().backupLog());

    assertThat(target.ids()).containsExactly(first);
    assertThat(chain().spans()).hasSize(1);
    audit(chain().toNewest(), acknowledged);
  }

  @Test
  void theChainContinuesOverAnAbandonedSplit() {
    SimulatedNode lost = follower();
    Future<RingSplit> split = beginSplit();
    lost.crash();
    List<Long> acknowledged = transfers.acknowledged();
    Future<Instant> during = cluster.clients().get(0).call(node -> node.admin().backupLog());

    assertThat(scenario.await(split).failure()).isNotEmpty();
    scenario.await(during);
    audit(chain().toNewest(), acknowledged);
    cluster.runFor(Duration.ofSeconds(1));
    acknowledged = transfers.acknowledged();
    users.await(node -> node.admin().backupLog());
    assertThat(target.ids()).containsExactly(first);
    assertNoFailureWasShown();
    audit(chain().toNewest(), acknowledged);
  }
}
