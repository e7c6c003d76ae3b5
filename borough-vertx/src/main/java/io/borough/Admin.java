package io.borough;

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
import org.jspecify.annotations.Nullable;

/**
 * Makes and lists the backups of a cluster, resumes one that was restored, finds out which code its stored state still
 * needs, erases partitions, splits shards, and pauses or limits tasks. From {@link Borough#admin}.
 *
 * <p>The target is the data nodes' option {@link io.borough.options.BackupOptions#setTo backup.to}; without it the
 * calls for backups fail with {@code INVALID_OPTION}. Any thread may call; futures complete on the caller's context.
 */
public interface Admin {
  /**
   * Makes a backup, which has every write that was acknowledged before this call, and waits for it.
   *
   * <p>Takes as long as the copying takes. The cluster goes on with it when this node stops, and begins it again when
   * another node fails. Calls that come while a backup runs share the next one.
   *
   * @return the backup. Fails with {@code BACKUP_FAILED}, with {@code CORRUPT_DATA} when no replica of a shard is
   *     intact, or with {@code STORAGE_FAILED} when a node's disk has failed the last attempt; earlier backups stay as
   *     they are. Fails as a read does when the system shard has no leader for a minute
   */
  Future<BackupInfo> backup();

  /**
   * Asks for a backup as {@link #backup} does, without waiting for it.
   *
   * @return the status after the request, whose {@link BackupStatus#wanted} a complete backup or a failure will reach
   */
  Future<BackupStatus> startBackup();

  /**
   * Backs up the log now, without waiting for {@link io.borough.options.BackupOptions#setLogEveryMs its schedule}. The
   * target then has every write that was acknowledged before this call. Calls that come at once share the work.
   *
   * @return the time that can now be restored. Fails with {@code INVALID_OPTION} without {@code backup.logEveryMs}, and
   *     with {@code BACKUP_FAILED}, also when the upload or a full backup that must precede it is still running after a
   *     minute
   */
  Future<Instant> backupLog();

  /**
   * Returns the progress of the running backup, and how the last one has ended. Does not ask the target.
   *
   * @return the status
   */
  Future<BackupStatus> backupStatus();

  /**
   * Lists this cluster's complete backups in the target. One whose manifest is damaged is not complete.
   *
   * @return the backups, the oldest first; fails with {@code BACKUP_FAILED} when the target cannot be read. Waits for
   *     the target for a minute
   */
  Future<List<BackupInfo>> backups();

  /**
   * Lists the times to which the target can take this cluster or a partition back. It goes by the names of the files;
   * {@code borough backup verify} reads them.
   *
   * @return the spans, the oldest first, with a gap between any two; none unless the log is backed up. Fails with
   *     {@code BACKUP_FAILED} when the target cannot be read
   */
  Future<List<BackupSpan>> backupSpans();

  /**
   * Lets the timers, messages, tasks and singletons of a restored cluster run. Does nothing in a cluster that does not
   * {@linkplain io.borough.info.RingInfo#resting rest}. It cannot be undone.
   *
   * @return completes when the cluster has agreed on it
   */
  Future<@Nullable Void> resume();

  /**
   * Counts the timers, messages and tasks that will call the partitions of a pattern, by method and by name.
   *
   * <p>Reads every stored timer, message and task of the cluster, with pauses, and activates no actor. The result is no
   * snapshot: an item that is made, or a message that is refused, during the count may be missing from it.
   *
   * @param pattern a partition's name, or a prefix followed by {@code *}. It need not be deployed
   * @return the counts. Fails with {@code INVALID_ARGUMENT} for a malformed pattern, and as a read does when a shard
   *     has no leader for a minute
   */
  Future<PendingWork> pending(String pattern);

  /**
   * Migrates every partition of a pattern with the default options: see {@link #migrate(String, SweepOptions,
   * Predicate)}.
   *
   * @param pattern that of deployed actors, or a longer one for some of their partitions
   * @return the report of the whole sweep
   */
  default Future<MigrationReport> migrate(String pattern) {
    return migrate(pattern, new SweepOptions(), report -> true);
  }

  /**
   * Visits every partition of a pattern at a bounded rate, migrates it to the version that its leader has deployed, and
   * counts the versions. Leaves out the partitions of longer deployed patterns.
   *
   * <p>A partition that fails is named in the report, and the sweep goes on. The sweep ends when this node stops or the
   * calling verticle is undeployed. It may be repeated, and no migration takes effect twice.
   *
   * @param pattern that of deployed actors, or a longer one for some of their partitions
   * @param options the rate, and whether the sweep only counts
   * @param progress gets the report so far after each step, on the caller's context; false ends the sweep
   * @return the last report. Fails with {@code INVALID_ARGUMENT} for a malformed pattern, with {@code NO_HANDLER} when
   *     no live node has actors for it, and as a read does when a shard's partitions cannot be listed
   */
  Future<MigrationReport> migrate(String pattern, SweepOptions options, Predicate<MigrationReport> progress);

  /**
   * Erases a partition, and waits until no replica's file, stored reply, feed or view has its data. No restore or
   * rewind brings the data back.
   *
   * <p>The partition is dropped at once, and its actor gets no turn. Messages between it and other partitions are still
   * delivered, its name may stay in files, and what is written to it afterwards is kept. The wait takes up to some
   * minutes, and as long as a replica is down. The cluster goes on with the erasure when this call fails after its
   * write.
   *
   * @param partition the name
   * @return the complete erasure, with the backups that still hold bytes. Fails as {@link #startErasure} does, as a
   *     read does when the shard has no leader for a minute, and with {@code STOPPED}
   */
  Future<ErasureInfo> erase(String partition);

  /**
   * Begins an erasure as {@link #erase} does, without waiting for its completion.
   *
   * @param partition the name
   * @return the erasure's revision. Fails as a write does, with {@code NAME_INVALID}, and with {@code OVERLOADED} while
   *     the shard has 1,000 erasures that are not complete
   */
  Future<Long> startErasure(String partition);

  /**
   * Lists the erasures that are not complete, and the last 100 complete ones of each shard.
   *
   * @return the erasures, the oldest first. Fails as a read does
   */
  Future<List<ErasureInfo>> erasures();

  /**
   * Lists the erasures of one partition, as {@link #erasures()} does. A shard remembers its last 10,000 complete ones.
   *
   * @param partition the name
   * @return the erasures, the oldest first
   */
  Future<List<ErasureInfo>> erasures(String partition);

  /**
   * Splits a shard while it serves. The lower half of its arc stays, and the upper half becomes a new shard on the same
   * nodes. Calls for the upper half wait meanwhile. A split cannot be undone.
   *
   * @param shard its number
   * @return the number of the new shard, when the ring has it. These failures change nothing: {@code NOT_FOUND} for an
   *     unknown shard; {@code INVALID_ARGUMENT} for the system shard, or beyond the bound on shards; {@code
   *     UNAVAILABLE} beside another split, a move or a backup, while a replica is down, or when the split was
   *     abandoned. After an {@link io.borough.error.UnknownOutcomeException} the split may go on, and {@link
   *     Borough#ring} shows its end
   */
  Future<Integer> split(int shard);

  /**
   * Lists the {@linkplain Borough#schedule schedules of the cluster} and {@linkplain Turn#setCron those of actors}, in
   * the order of their partitions' hashes. Reads the cluster's timers with pauses until the list is full, and activates
   * no actor.
   *
   * @param prefix of the partitions' names: empty for all schedules, {@code .schedule/} for those of the cluster
   * @param after the {@link ScheduleInfo#cursor} behind which the list begins, or null
   * @param limit 1 to 1,000; {@link Listing#isCut(List)} tells whether more follow
   * @return the schedules. Fails with {@code INVALID_ARGUMENT}, and as a read does
   */
  Future<List<ScheduleInfo>> schedules(String prefix, @Nullable String after, int limit);

  /**
   * Removes a {@linkplain Borough#schedule schedule of the cluster} that the code no longer has, and its open run.
   *
   * @param name of the schedule
   * @return completes when it is removed. Fails with {@code INVALID_ARGUMENT} while a running node has the schedule,
   *     with {@code NOT_FOUND}, and as a write does
   */
  Future<@Nullable Void> removeSchedule(String name);

  /**
   * Lists each name of tasks that has a function, a task or an operator's setting. The counts are the sums over the
   * data nodes that answer within three seconds.
   *
   * @return the names in their order. Fails as a read does
   */
  Future<List<TaskLimits>> taskLimits();

  /**
   * Begins no further attempt of a name until {@link #resumeTasks} or {@link #resetTaskLimits}. Running attempts end,
   * and their results are delivered. The other tasks wait and use no attempts, and turns go on starting tasks.
   *
   * <p>Like the limits below, a pause is stored in the cluster, so it survives restarts, and backups have it.
   *
   * @param name as {@link #taskLimits} lists it
   * @return the ids of the ring's nodes that have not confirmed the stored setting within three seconds. It is in force
   *     on all others, and these follow within seconds of reaching the cluster. Fails with {@code NOT_FOUND} for a name
   *     that is not listed, with {@code INVALID_ARGUMENT} for a malformed one, and as a write does; the call may then
   *     be repeated
   */
  Future<List<String>> pauseTasks(String name);

  /**
   * Ends the pause of a name, and keeps its limits. Does nothing to a name that is not paused.
   *
   * @param name as {@link #taskLimits} lists it
   * @return completes and fails as {@link #pauseTasks} does
   */
  Future<List<String>> resumeTasks(String name);

  /**
   * Sets how many attempts of a name the whole cluster begins in a period, in place of the rate in the code.
   *
   * @param name as {@link #taskLimits} lists it
   * @param attempts at least 1
   * @param per a millisecond to a day
   * @return completes and fails as {@link #pauseTasks} does; fails with {@code INVALID_ARGUMENT} out of these ranges
   */
  Future<List<String>> limitTaskRate(String name, int attempts, Duration per);

  /**
   * Sets how many attempts of a name run at once in the whole cluster, in place of that limit in the code. Each node's
   * {@link io.borough.options.TaskOptions#setMaxRunning maxRunning} still holds.
   *
   * @param name as {@link #taskLimits} lists it
   * @param attempts at least 1
   * @return completes and fails as {@link #pauseTasks} does; fails with {@code INVALID_ARGUMENT} below 1
   */
  Future<List<String>> limitRunningTasks(String name, int attempts);

  /**
   * Removes the pause and the limits that operators have set for a name, so that the limits in the code apply.
   *
   * @param name as {@link #taskLimits} lists it; the code need not have it any more
   * @return completes and fails as {@link #pauseTasks} does
   */
  Future<List<String>> resetTaskLimits(String name);
}
