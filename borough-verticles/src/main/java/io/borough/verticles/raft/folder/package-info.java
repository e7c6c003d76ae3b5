/**
 * The folders of a node's replicas: finding, checking and deleting them, and the free space of their disk.
 *
 * <p>Thread: workers; most methods block on the disk. Start reading at {@code ReplicaFolders}.
 */
package io.borough.verticles.raft.folder;
