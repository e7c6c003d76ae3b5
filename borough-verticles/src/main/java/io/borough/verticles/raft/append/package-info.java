/**
 * The steady flow of entries to followers that are in step. The appends of all groups share one stream to each peer,
 * and pass none of Ratis's sender threads. Heartbeats, votes, snapshots, catching up and every failure stay with the
 * streams that Ratis keeps for each group.
 *
 * <p>The leader's side begins at {@link io.borough.verticles.raft.append.SharedAppender}, the follower's side at
 * {@link io.borough.verticles.raft.append.StreamSplitter}.
 */
package io.borough.verticles.raft.append;
