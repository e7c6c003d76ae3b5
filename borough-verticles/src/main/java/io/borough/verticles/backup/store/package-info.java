/**
 * The target of backups: where objects are kept, and which of them make a backup. Used by nodes, and by the commands
 * that verify and restore. Everything here blocks. The format is in docs/reference/formats.md.
 *
 * <p>Threads: the caller's, which is never an event loop, and those that {@code BackupTarget} starts.
 */
package io.borough.verticles.backup.store;
