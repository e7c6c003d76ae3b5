package io.borough.verticles.simulation.workload.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingBackups;
import io.borough.impl.topology.RingMoments;
import io.borough.info.BackupInfo;
import io.borough.info.BackupStatus;
import io.borough.options.BackupOptions;
import io.borough.verticles.NodeBackups;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.statemachine.ShardStores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What holds of backups once the faults have ended. A backup succeeds, shares the files of the one before it, and is
 * shown by the status. Its cleanup leaves nothing, its hold ends, and its checkpoints are
 * deleted. Backups and moments come by their schedules, neither later nor more often.
 */
record BackupUpkeep(Users users, BackupHistory history, BackupOptions options) {
  private static final long WORK_MS = 3_500; // for the turns that a hold awaits, and for the disk

  private Ring ring() {
    return users.cluster().ring();
  }

  /** Makes a backup, and checks it and the target. */
  void checkBackup() {
    users.cluster().awaitSettled();
    users.cluster().runUntil("the end of all backups", () -> !ring().backups().isWanted());
    Ring before = ring();
    long askedMs = users.nowMs();
    BackupInfo made = users.await(node -> node.admin().backup());
    assertThat(users.nowMs() - askedMs).as("the milliseconds of a backup without faults").isLessThan(3 * WORK_MS);
    history.checkCleanedBefore(made.number());
    Manifest backup = history.everBackups.get(made.number());
    assertThat(made).isEqualTo(backup.info());
    assertThat(BackupHistory.worldMs(made.timeMs())).as("the backup's time")
        .isBetween(askedMs - WORK_MS, users.nowMs());
    assertThat(backup.redundancy()).isEqualTo(before.redundancy());
    checkSharing(backup, history.everBackups.lowerEntry(made.number()).getValue(), before);
    BackupStatus status = users.await(node -> node.admin().backupStatus());
    assertThat(status.complete()).isGreaterThanOrEqualTo(made.number());
    assertThat(status.failure()).isNull();
    assertThat(status.cleanupFailure()).isNull();
    assertThat(status.log() != null).as("whether the status has a log").isEqualTo(options.getLogEveryMs() > 0);
  }

  /** Checks that a node's metrics say what its ring does. This also holds while faults last. */
  static void checkMetrics(SimulatedNode node, boolean rests) {
    Map<String, Long> metrics = new TreeMap<>();
    NodeBackups.metricsOf(node.borough()).registerMetrics((name, text, value) -> metrics.put(name, value.getAsLong()));
    RingBackups backups = node.routes().ring().backups();
    RingMoments moments = node.routes().ring().moments();
    long nowMs = node.life().clock().wallMs();
    Function<RingBackups.Outcome, Long> age = complete -> Math.max(0, nowMs - complete.timeMs()) / 1_000;
    assertThat(metrics).as("the metrics of %s", node)
        .containsEntry("borough.backup.age.seconds",
            backups.complete().number() == 0 ? -1 : age.apply(backups.complete()))
        .containsEntry("borough.backup.log.age.seconds", moments.hasBase(backups) ? age.apply(moments.complete()) : -1)
        .containsEntry("borough.backup.failed", backups.ended().hasFailed() ? 1L : 0L)
        .containsEntry("borough.backup.log.failed", moments.ended().hasFailed() ? 1L : 0L)
        .containsEntry("borough.backup.cleanup.failed", backups.cleanupFailure().isEmpty() ? 0L : 1L)
        .containsEntry("borough.resting", rests ? 1L : 0L);
  }

  private void checkSharing(Manifest backup, Manifest former, Ring ring) {
    Map<String, String> objects = new TreeMap<>(); // by their hashes
    former.files().forEach(file -> objects.put(file.sha256(), file.object()));
    assertThat(backup.files().stream().filter(file -> objects.containsKey(file.sha256()))
        .filter(file -> file.object().equals(backup.id().file(file.sha256())))).as("files uploaded again").isEmpty();
    Map<String, Long> added = new TreeMap<>();
    backup.files().forEach(file -> added.put(file.object(), file.bytes()));
    former.files().forEach(file -> added.remove(file.object()));
    assertThat(backup.addedBytes()).isEqualTo(added.values().stream().mapToLong(Long::longValue).sum());
    for (Manifest.Shard shard : backup.shards()) {
      former.shards().stream().filter(each -> each.shard().equals(shard.shard())).map(Manifest.Shard::node)
          .filter(ring.shard(shard.shard()).replicas()::contains)
          .forEach(same -> assertThat(shard.node()).as("the source of shard %s", shard.shard()).isEqualTo(same));
    }
  }

  /** Waits for the next moment and the next backup of the schedules. No user may ask for one meanwhile. */
  void checkSchedules() {
    await("backup", options.getEveryMs(), () -> ring().backups().complete(), false);
    long backups = history.everBackups.size();
    // The request of a purge can outlast the purge, and wait behind backups. One moment serves all such requests.
    await("moment", options.getLogEveryMs(), () -> ring().moments().complete(), true);
    if (options.getEveryMs() == 0) {
      assertThat(history.everBackups).as("the backups without a schedule").hasSize((int) backups);
    }
    if (options.getLogEveryMs() > 0) {
      assertThat(ring().moments().positions()).as("how far the replicas may purge their logs")
          .usingRecursiveFieldByFieldElementComparatorIgnoringFields("replicas") // leaders may have been reordered
          .isEqualTo(history.everMoments.get(ring().moments().complete().number()).cuts().stream()
              .map(cut -> RingMoments.LogPosition.of(ring(), cut.shard(), cut.index())).toList());
    }
    assertThat(users.cluster().world().runUntil(this::isReleased, Duration.ofMillis(WORK_MS)))
        .as("whether all holds have ended").isTrue();
    users.eventually(() -> users.cluster().nodes().forEach(node ->
        Stream.of(ShardStores.BACKUP_FOLDER, ShardStores.MOMENT_FOLDER).forEach(name ->
            assertThat(node.folder().resolve("shards").resolve(name).toFile().list()).as("%s of %s", name, node)
                .isNullOrEmpty())));
  }

  private void await(String kind, long everyMs, Supplier<RingBackups.Outcome> complete, boolean mayBeRequested) {
    if (everyMs == 0) {
      return;
    }
    RingBackups.Outcome last = complete.get();
    users.cluster().world().runUntil(() -> complete.get().number() > last.number(),
        Duration.ofMillis(everyMs + 2 * WORK_MS));
    RingBackups.Outcome next = complete.get();
    assertThat(next.number()).as("the next scheduled %s", kind).isGreaterThan(last.number());
    boolean comesWithBackup = kind.equals("moment") && ring().backups().begun() == next.number();
    if (mayBeRequested && !comesWithBackup && next.timeMs() - last.timeMs() < everyMs) {
      await(kind, everyMs, complete, false);
      return;
    }
    assertThat(next.timeMs() - last.timeMs()).as("the milliseconds between one %s and the next", kind)
        .isBetween(comesWithBackup ? 0 : everyMs, everyMs + WORK_MS);
  }

  private boolean isReleased() {
    return users.cluster().nodes().stream().flatMap(node -> node.shards().replicas().all().stream())
        .map(Replica::store).allMatch(store -> store.hold().untilMs() <= store.timeMs());
  }

  /** Takes files from the cluster's own target. The next backups make up for them, and spare other clusters' files. */
  void checkLosses() {
    List<BackupId> others = history.target.ids().stream().filter(id -> !id.cluster().equals(history.any.cluster()))
        .toList();
    BackupId first = BackupId.parse(users.await(node -> node.admin().backup()).id());
    users.cluster().runUntil("the end of a moment",
        () -> options.getLogEveryMs() == 0 || ring().moments().ended().number() == ring().lastAttempt());
    Manifest damaged = history.target.manifest(first);
    delete(damaged.files().stream().filter(file -> file.name().endsWith(".sst")).findFirst()
        .orElse(damaged.files().get(0)).object());
    history.momentIds().forEach(id -> delete(id.manifest()));
    if (options.getLogEveryMs() > 0) {
      users.await(node -> node.admin().backupLog());
      assertThat(history.target.log().chain(first).isWhole()).as("whether a backup leads to the log's end").isTrue();
    } else {
      users.await(node -> node.admin().backup());
    }
    Manifest next = history.target.manifest(history.target.idsLike(first).get(0));
    assertThat(history.list("files/").keySet()).containsAll(next.files().stream().map(BackupFile::object).toList());
    assertThat(history.target.ids()).as("the backups of all clusters").containsAll(others);
  }

  private void delete(String object) {
    try {
      history.store.delete(object);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
