package io.borough.verticles.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.error.ErrorCode;
import io.borough.impl.topology.Activity;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingBackups.Outcome;
import io.borough.impl.topology.RingMoments;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.info.NodeState;
import io.borough.testing.UnitTest;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The next step of a backup and of a log backup. The rings follow the first backup, which begins at the time 0. */
@UnitTest
class BackupStepsTest {
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;
  private static final RingNode NODE =
      new RingNode(new NodeId("n"), "i", "h", 1, 2, 3, 4, "", 1, NodeState.UP, FeatureLevel.NEWEST);
  private static final Ring NEW = Ring.founded("c", "id", NODE, UUID.randomUUID(), 1, UUID::randomUUID);
  private static final Ring WANTED = NEW.withBackups(NEW.backups().want());
  private static final Ring UPLOADING =
      RingMoments.end(RingMoments.beginBackup(WANTED, 1), Outcome.complete(1, 0), 1, List.of());
  private static final Ring COMPLETE = UPLOADING.withBackups(UPLOADING.backups().end(Outcome.complete(1, 0)));
  private static final Ring FAILED =
      UPLOADING.withBackups(UPLOADING.backups().end(Outcome.failed(1, 0, ErrorCode.BACKUP_FAILED.failure("full"))));

  private static BackupStep backup(Ring ring, long nowMs, Activity... present) {
    return BackupStep.of(ring, Set.of(present), HOUR, MINUTE, nowMs);
  }

  private static LogBackupStep log(Ring ring, boolean isRequested, long nowMs, Activity... present) {
    return LogBackupStep.of(ring, Set.of(present), isRequested, ring.shards(), MINUTE, nowMs);
  }

  @Test
  void aBackupIsWantedByTheScheduleOrByAChainWithoutABase() {
    assertThat(backup(COMPLETE, HOUR - 1)).isEqualTo(BackupStep.NOT_DUE);
    assertThat(backup(COMPLETE, HOUR)).isEqualTo(BackupStep.WANT);
    assertThat(BackupStep.of(NEW, Set.of(), 0, 0, 0)).isEqualTo(BackupStep.NOT_DUE);
    assertThat(BackupStep.of(NEW, Set.of(), 0, MINUTE, 0)).isEqualTo(BackupStep.WANT);
  }

  @Test
  void aWantedBackupIsAttemptedAlsoWhenAnotherLeaderHasBegunIt() {
    assertThat(backup(WANTED, 0)).isEqualTo(BackupStep.ATTEMPT);
    assertThat(backup(UPLOADING, 0)).isEqualTo(BackupStep.ATTEMPT);
  }

  @Test
  void bothJobsWaitForWhatTheTableOfExclusionsSays() {
    assertThat(backup(WANTED, 0, Activity.RUNNING_LOG_BACKUP)).isEqualTo(BackupStep.EXCLUDED);
    assertThat(backup(COMPLETE, HOUR, Activity.OPEN_SPLIT)).isEqualTo(BackupStep.EXCLUDED);
    assertThat(log(COMPLETE, true, 0, Activity.BACKUP_CUT)).isEqualTo(LogBackupStep.EXCLUDED);
    assertThat(log(COMPLETE, true, 0, Activity.WANTED_BACKUP, Activity.MOVE)).isEqualTo(LogBackupStep.ATTEMPT);
  }

  @Test
  void aLogBackupIsAttemptedByTheScheduleOnRequestAndWhenReplicasMoveAway() {
    RingShard row = COMPLETE.shard(ShardId.of(1));
    RingShard elsewhere =
        new RingShard(row.shard(), 0, row.groupId(), 1, row.founder(), List.of(new NodeId("gone")), null);

    assertThat(log(COMPLETE, false, MINUTE - 1)).isEqualTo(LogBackupStep.NOT_DUE);
    assertThat(log(COMPLETE, false, MINUTE)).isEqualTo(LogBackupStep.ATTEMPT);
    assertThat(log(COMPLETE, true, 0)).isEqualTo(LogBackupStep.ATTEMPT);
    assertThat(LogBackupStep.of(COMPLETE, Set.of(), false, List.of(elsewhere), MINUTE, 0))
        .isEqualTo(LogBackupStep.ATTEMPT);
    assertThat(LogBackupStep.of(COMPLETE, Set.of(), true, List.of(), 0, HOUR)).isEqualTo(LogBackupStep.OFF);
  }

  @Test
  void withoutABaseARequestWaitsForABackupAndIsRefusedIfThatHasFailed() {
    assertThat(log(NEW, true, 0)).isEqualTo(LogBackupStep.NO_BASE);
    assertThat(log(UPLOADING, true, 0)).isEqualTo(LogBackupStep.NO_BASE);
    assertThat(log(UPLOADING, false, MINUTE)).isEqualTo(LogBackupStep.ATTEMPT);
    assertThat(log(FAILED, true, 0)).isEqualTo(LogBackupStep.REFUSE);
    assertThat(log(FAILED, false, 0)).isEqualTo(LogBackupStep.NO_BASE);
  }
}
