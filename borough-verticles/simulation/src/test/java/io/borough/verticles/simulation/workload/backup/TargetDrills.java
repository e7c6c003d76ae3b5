package io.borough.verticles.simulation.workload.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.borough.Admin;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.topology.RingBackups;
import io.borough.info.BackupStatus;
import io.borough.options.BackupOptions;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.simulation.cluster.SimulatedTarget;
import io.borough.verticles.simulation.workload.Users;
import io.vertx.core.Future;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Lets the target fail in one way while nothing else does, so that the outcome is certain. A backup or a moment fails
 * at once and says why, a failed cleanup fails no backup, and a full target is freed of a failed backup's files.
 */
record TargetDrills(Users users, BackupHistory history, BackupOptions options) {
  private static final long FAILURE_MS = 8_000; // one attempt, after a moment that is under way

  /** Runs a drill that the seed chooses, and leaves the target well. */
  void run(Random random) {
    SimulatedTarget target = users.cluster().target();
    List<Runnable> drills = List.of(() -> away(target), () -> appendOnly(target), () -> full(target));
    users.cluster().awaitSettled();
    users.cluster().runUntil("the end of all backups", () -> !users.cluster().ring().backups().isWanted());
    drills.get(random.nextInt(drills.size())).run();
    target.set(SimulatedTarget.Health.WELL);
    users.cluster().runUntil("the end of all backups", () -> !users.cluster().ring().backups().isWanted());
  }

  private void away(SimulatedTarget target) {
    target.set(SimulatedTarget.Health.AWAY);
    assertThat(failureOf(Admin::backups)).contains("does not answer");
    assertThat(failureOf(Admin::backup)).contains("does not answer");
    BackupStatus status = users.await(node -> node.admin().backupStatus());
    assertThat(status.failure().number()).as("the failed backup").isGreaterThan(status.complete());
    if (options.getLogEveryMs() > 0) {
      assertThat(failureOf(Admin::backupLog)).contains("does not answer");
      BackupStatus.Log log = users.await(node -> node.admin().backupStatus()).log();
      assertThat(log.failure()).as("the failure of the log").isNotNull();
      assertThat(log.time()).as("the time that the log still reaches").isNotNull();
    }
  }

  private void appendOnly(SimulatedTarget target) {
    target.set(SimulatedTarget.Health.APPEND_ONLY);
    assertThat(failureOf(Admin::backup)).as("the failure of a backup whose cleanup fails").isNull();
    if (history.kept(history.backups).size() < history.backups.size()) {
      assertThat(users.await(node -> node.admin().backupStatus()).cleanupFailure()).contains("deletion is refused");
    }
  }

  private void full(SimulatedTarget target) {
    target.set(SimulatedTarget.Health.FULL);
    String failure = failureOf(Admin::backup);
    RingBackups backups = users.cluster().ring().backups();
    if (failure != null && backups.ended().hasFailed()) {
      assertThat(failure).contains("quota exceeded");
      users.await(node -> node.admin().backups()); // waits for the cleanup
      Set<String> needed = history.neededFiles().map(BackupFile::object).collect(Collectors.toSet());
      assertThat(history.list("files/" + new BackupId(history.any.cluster(), backups.ended().number()) + "/").keySet())
          .as("the files of a backup that has found the target full").isSubsetOf(needed);
    }
  }

  /** Returns the message with which a call fails, or null when it succeeds. */
  private String failureOf(Function<Admin, Future<?>> call) {
    long askedMs = users.nowMs();
    BoroughException failure = catchThrowableOfType(BoroughException.class,
        () -> users.await(node -> call.apply(node.admin()).mapEmpty()));
    assertThat(users.nowMs() - askedMs).as("the milliseconds until the target's failure shows").isLessThan(FAILURE_MS);
    assertThat(failure == null ? ErrorCode.BACKUP_FAILED : failure.code()).isEqualTo(ErrorCode.BACKUP_FAILED);
    return failure == null ? null : failure.getMessage();
  }
}
