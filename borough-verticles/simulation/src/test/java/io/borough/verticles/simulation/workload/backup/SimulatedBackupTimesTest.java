package io.borough.verticles.simulation.workload.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.info.BackupInfo;
import io.borough.testing.NodeTest;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A cluster is backed up while its clock of timers goes back. */
@NodeTest
class SimulatedBackupTimesTest {
  @RegisterExtension
  private final Scenario scenario = new Scenario();

  @Test
  void aBackupIsNotDatedBeforeItsCutWhenTheClockFallsDuringItsCheckpoints() {
    SimulatedCluster cluster = scenario.cluster();
    String to = cluster.folder().resolve("backups").toString();
    cluster.options(options -> options.setShards(1).getBackup().setTo(to).setLogEveryMs(3_600_000)).start(1);
    SimulatedNode node = cluster.node(0);
    ShardStore store = node.shards().replicas().of(cluster.ring().shardOf("any").groupId()).store();
    cluster.await(node.call(borough -> borough.admin().backupLog()));
    node.skew(60_000);
    cluster.runUntil("the lag's rise", () -> store.clockLagMs() > 50_000);

    node.life().block(Set.of("backup-disk")); // a checkpoint waits for its folder
    Future<BackupInfo> backup = node.call(borough -> borough.admin().backup());
    cluster.runUntil("the cut", () -> store.hold().step() == 1);
    node.skew(0);
    cluster.runUntil("the lag's fall", () -> store.clockLagMs() < 1_000);
    assertThat(store.hold().step()).as("the step of the hold").isEqualTo(1);
    node.life().block(Set.of());
    BackupId id = BackupId.parse(cluster.await(backup).id());

    try (BackupTarget target = new BackupTarget(BackupStores.open("backup.to", to))) {
      Moment moment = target.log().newest(id);
      assertThat(moment.number()).isEqualTo(id.number());
      assertThat(moment.cuts()).map(Moment.Cut::timeMs).allMatch(timeMs -> timeMs > moment.timeMs());
    }
  }
}
