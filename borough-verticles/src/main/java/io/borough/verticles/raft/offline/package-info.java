/**
 * Reads the files of a Raft group whose node is stopped: the log, the vote, and the list of the snapshots. Nothing here
 * runs in a node, and only {@code GroupSeed} writes.
 *
 * <p>Thread: the caller's, which blocks on the disk.
 */
package io.borough.verticles.raft.offline;
