/**
 * Backups and log backups of a serving cluster. A backup copies a checkpoint of each shard to the target. A log backup,
 * which formats and class names call a moment, copies the log entries since the previous one.
 *
 * <p>The node that leads the system shard decides when either begins, makes the cut through all shards, and writes the
 * manifest. The node of one replica of each shard uploads the files. Start at {@code BackupStep} and
 * {@code LogBackupStep}, or at docs/internals/backups.md and docs/internals/log-backups.md.
 *
 * <p>Threads: the event loop of the {@code BackupVerticle}. Calls of the target block, and have threads of their own.
 */
package io.borough.verticles.backup;
