package io.borough.verticles.shard.replica;

import io.borough.options.RaftOptions;
import io.borough.verticles.shard.write.WriteLoad;
import java.util.function.BiConsumer;

/**
 * What the shards of a node use of their machine.
 *
 * @param load tells whether the node is busy, so that entries wait for more writes
 * @param disk reads the free space of the replicas' disk
 * @param directBytes the JVM's limit of direct memory
 * @param workers make checkpoints and purge, and hold up no write
 * @param threads starts a named task that may hang for ever, such as the opening of a log
 */
public record ShardResources(WriteLoad load, DiskSpaceGuard.Source disk, long directBytes, Workers workers,
    BiConsumer<String, Runnable> threads) {
  /** Returns how many replicas fit into a limit of direct memory, of which connections need a quarter. */
  public static long maxReplicas(RaftOptions options, long directBytes) {
    return (directBytes - directBytes / 4) / options.getMaxEntryBytes();
  }
}
