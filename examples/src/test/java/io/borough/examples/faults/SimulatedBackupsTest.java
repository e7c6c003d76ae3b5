package io.borough.examples.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.info.BackupInfo;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Backups whose target fails. */
@NodeTest
class SimulatedBackupsTest {
  @RegisterExtension
  private final Scenario scenario = new Scenario();

  @Test
  void aFullTargetFailsTheBackupByItsCauseAndHarmsNothing(@TempDir Path scratch) {
    SimulatedCluster cluster = scenario.cluster();
    Path target = cluster.folder().resolve("backups");
    cluster.options(options -> options.setShards(3).getBackup().setTo("stepped://0" + target).setKeep(2)).start(3);
    Borough client = scenario.borough(cluster.addClient());
    scenario.await(client.admin().backup());
    BackupInfo before = scenario.await(client.admin().backup());
    scenario.await(client.partition("more").put(Buffer.buffer("k"), Buffer.buffer("v")));
    SteppedStores.failAt("put files/", new IOException("No space left on device"));

    assertThatThrownBy(() -> scenario.await(client.admin().backup()))
        .hasMessageContaining("No space left on device")
        .isInstanceOfSatisfying(BoroughException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.BACKUP_FAILED));
    assertThat(scenario.await(client.admin().backupStatus()).failure().message()).contains("No space left on device");
    assertThat(scenario.await(client.admin().backups())).endsWith(before);
    BackupsUnderFaultsTest.assertAllIntact(target, scratch);
    assertThat(scenario.await(client.admin().backup()).number()).isEqualTo(before.number() + 2);
    assertThat(scenario.await(client.admin().backupStatus()).failure()).isNull();
  }
}
