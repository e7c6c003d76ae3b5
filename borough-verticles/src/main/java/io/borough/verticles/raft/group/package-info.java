/**
 * The Raft groups that a node hosts: opening and closing them, their roles, and who leads them.
 *
 * <p>Thread: the Raft verticle's event loop; calls into Ratis run on each group's executor. Start reading at {@code
 * HostedGroup}.
 */
package io.borough.verticles.raft.group;
