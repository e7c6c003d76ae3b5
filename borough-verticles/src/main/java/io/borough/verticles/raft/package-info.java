/**
 * Replicates each shard's log with Apache Ratis. Only this package and its sub-packages import Ratis.
 *
 * <p>{@link io.borough.verticles.raft.RaftVerticle} owns everything on one event loop, which never blocks. Calls to
 * Ratis that can wait go through a {@code SerialExecutor} of worker threads, in order. Reports that Ratis makes on its
 * own threads are passed to the event loop with {@code runOnContext} and handled there. The exception is {@code
 * ShardStateMachine}: its methods run on Ratis's threads, one updater per group, and write to the {@code ShardStore}
 * there.
 *
 * <p>Start with {@code RaftVerticle}, which hosts the {@code ShardService}, and with {@code HostedGroup}, which is the
 * {@code ShardLog} of a replica. {@code DeadLeaders} replaces leaders whose process has ended, and
 * {@code StuckReplicas} repairs replicas in which Ratis has stopped. {@code RatisServer} opens groups,
 * {@code snapshot.SnapshotStore} keeps their snapshots.
 */
package io.borough.verticles.raft;
