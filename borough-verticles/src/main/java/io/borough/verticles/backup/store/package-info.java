/**
 * The target of backups: where objects are kept, and which of them make a backup. Used by nodes, and by the commands
 * that verify and restore. Everything here blocks. The format is in docs/reference/formats.md.
 */
package io.borough.verticles.backup.store;
