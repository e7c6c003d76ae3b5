package io.borough;

import io.borough.info.BackupInfo;
import io.borough.info.BackupStatus;
import io.vertx.core.Future;
import java.util.List;

/**
 * Makes and lists the backups of a cluster, and resumes one that was restored. From {@link Borough#admin}.
 *
 * <p>The target is the data nodes' option {@link io.borough.options.BackupOptions#setTo backup.to}; without it the
 * calls for backups fail with {@code INVALID_OPTION}. They need feature level 10, and fail with {@code UNSUPPORTED}
 * below it. Any thread may call; futures complete on the caller's context.
 */
public interface Admin {
  /**
   * Makes a backup, which has every write that was acknowledged before this call, and waits for it.
   *
   * <p>Takes as long as the copying takes. The cluster goes on with it when this node stops, and begins it again when
   * another node fails. Calls that come while a backup runs share the next one.
   *
   * @return the backup. Fails with {@code BACKUP_FAILED}, or with {@code CORRUPT_DATA} when no replica of a shard is
   *     intact; earlier backups stay as they are. Fails as a read does when the system shard has no leader for a minute
   */
  Future<BackupInfo> backup();

  /**
   * Asks for a backup as {@link #backup} does, without waiting for it.
   *
   * @return the status after the request, whose {@link BackupStatus#wanted} a complete backup or a failure will reach
   */
  Future<BackupStatus> startBackup();

  /**
   * Returns the progress of the running backup, and how the last one has ended. Does not ask the target.
   *
   * @return the status
   */
  Future<BackupStatus> backupStatus();

  /**
   * Lists this cluster's complete backups in the target. One whose manifest is damaged is not complete.
   *
   * @return the backups, the oldest first; fails with {@code BACKUP_FAILED} when the target cannot be read
   */
  Future<List<BackupInfo>> backups();

  /**
   * Lets the timers, messages and tasks of a restored cluster run. Does nothing in a cluster that does not
   * {@linkplain io.borough.info.RingInfo#resting rest}. It cannot be undone.
   *
   * @return completes when the cluster has agreed on it
   */
  Future<Void> resume();
}
