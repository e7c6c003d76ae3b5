package io.borough.verticles.shard;

import io.borough.impl.memory.MemoryPlan;
import java.util.function.IntSupplier;

/**
 * Bounds the writes, or the reads, that wait for all shards of a node together. The budget does not count small ones,
 * and a bound for each shard would let them grow with the number of shards.
 *
 * <p>A queue may always have its even share, so that busy shards cannot keep the others out. Twice the limit is
 * therefore never exceeded.
 *
 * @param together the waiting calls from which only queues below their share grow
 */
record ShardQueueLimit(long together) {
  private static final int FULL_QUEUES = 3; // the default number of shards

  /** Returns the limit of a node whose shards each queue so many calls at most. */
  static ShardQueueLimit of(int perShard, MemoryPlan memory) {
    return new ShardQueueLimit(Math.max((long) FULL_QUEUES * perShard, memory.waitingMessages()));
  }

  /**
   * Returns whether a queue must not grow.
   *
   * @param own the calls in that queue
   * @param all returns the calls in all queues; asked only for a long queue
   */
  boolean isReached(int own, int queues, IntSupplier all) {
    return (long) own * queues >= together && all.getAsInt() >= together;
  }
}
