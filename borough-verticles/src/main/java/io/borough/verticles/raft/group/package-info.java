/**
 * Ratis's groups as the logs of a node's replicas.
 *
 * <p>Thread: the Raft verticle's event loop; calls into Ratis run on each group's executor. Start reading at {@code
 * HostedGroup}.
 */
package io.borough.verticles.raft.group;
