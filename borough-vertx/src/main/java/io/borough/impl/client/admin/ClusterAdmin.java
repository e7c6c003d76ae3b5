package io.borough.impl.client.admin;

import io.borough.Admin;
import io.borough.info.BackupInfo;
import io.borough.info.BackupSpan;
import io.borough.info.BackupStatus;
import io.borough.info.ErasureInfo;
import io.borough.info.MigrationReport;
import io.borough.info.PendingWork;
import io.borough.info.ScheduleInfo;
import io.borough.info.TaskLimits;
import io.borough.options.SweepOptions;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/** Passes each call of {@link Admin} to the client that sends it. Thread: any. */
public record ClusterAdmin(BackupClient ofBackups, SweepClient sweeps, ErasureClient ofErasures, SplitClient splits,
    ScheduleClient ofSchedules, TaskLimitsClient ofTasks) implements Admin {

  private static final long PAGE_TIMEOUT_MS = 60_000; // a long count outlasts elections

  @Override
  public Future<BackupInfo> backup() {
    return ofBackups.backup();
  }

  @Override
  public Future<BackupStatus> startBackup() {
    return ofBackups.startBackup();
  }

  @Override
  public Future<Instant> backupLog() {
    return ofBackups.backupLog();
  }

  @Override
  public Future<BackupStatus> backupStatus() {
    return ofBackups.backupStatus();
  }

  @Override
  public Future<List<BackupInfo>> backups() {
    return ofBackups.backups();
  }

  @Override
  public Future<List<BackupSpan>> backupSpans() {
    return ofBackups.backupSpans();
  }

  @Override
  public Future<Void> resume() {
    return ofBackups.resume();
  }

  @Override
  public Future<PendingWork> pending(String pattern) {
    return sweeps.pending(pattern, List.of(), PAGE_TIMEOUT_MS, () -> true);
  }

  @Override
  public Future<MigrationReport> migrate(String pattern, SweepOptions options, Predicate<MigrationReport> progress) {
    return sweeps.migrate(pattern, options, progress);
  }

  @Override
  public Future<ErasureInfo> erase(String partition) {
    return ofErasures.erase(partition);
  }

  @Override
  public Future<Long> startErasure(String partition) {
    return ofErasures.start(partition);
  }

  @Override
  public Future<List<ErasureInfo>> erasures() {
    return ofErasures.list();
  }

  @Override
  public Future<List<ErasureInfo>> erasures(String partition) {
    return ofErasures.list(partition);
  }

  @Override
  public Future<Integer> split(int shard) {
    return splits.split(shard);
  }

  @Override
  public Future<List<ScheduleInfo>> schedules(String prefix, String after, int limit) {
    return ofSchedules.list(prefix, after, limit, () -> true);
  }

  @Override
  public Future<Void> removeSchedule(String name) {
    return ofSchedules.remove(name).mapEmpty();
  }

  @Override
  public Future<List<TaskLimits>> taskLimits() {
    return ofTasks.list();
  }

  @Override
  public Future<List<String>> pauseTasks(String name) {
    return ofTasks.setPaused(name, true);
  }

  @Override
  public Future<List<String>> resumeTasks(String name) {
    return ofTasks.setPaused(name, false);
  }

  @Override
  public Future<List<String>> limitTaskRate(String name, int attempts, Duration per) {
    return ofTasks.limitRate(name, attempts, per);
  }

  @Override
  public Future<List<String>> limitRunningTasks(String name, int attempts) {
    return ofTasks.limitRunning(name, attempts);
  }

  @Override
  public Future<List<String>> resetTaskLimits(String name) {
    return ofTasks.reset(name);
  }
}
