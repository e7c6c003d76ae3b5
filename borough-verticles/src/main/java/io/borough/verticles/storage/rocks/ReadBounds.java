package io.borough.verticles.storage.rocks;

import io.borough.impl.memory.MemoryPlan;

/**
 * Bounds the values that a node's readers hold in memory.
 *
 * @param maxReplyBytes of the values that one read of several keys finds; a larger reply fails with {@code
 *     BATCH_TOO_LARGE}
 * @param valuesAtOnce how many values a worker reads before it checks their bytes or gives them away; 1 or more
 * @param smallValuesAtOnce the same while the store's recent values were small
 */
public record ReadBounds(long maxReplyBytes, int valuesAtOnce, int smallValuesAtOnce) {
  /** Reads of one shard that a worker takes together: more would not be cheaper, and two workers share a batch. */
  public static final int READS_A_TASK = 24;

  /** For reads of the node's own, whose values are small. */
  public static final ReadBounds NONE = new ReadBounds(Long.MAX_VALUE, READS_A_TASK);

  /** Creates bounds that do not depend on recent values. */
  public ReadBounds(long maxReplyBytes, int valuesAtOnce) {
    this(maxReplyBytes, valuesAtOnce, valuesAtOnce);
  }

  /** Returns the bounds of a node that may hold that many bytes for its callers, when all values are of the largest. */
  public static ReadBounds of(long maxReplyBytes, long maxValueBytes, long budgetBytes) {
    return new ReadBounds(maxReplyBytes, valuesIn(MemoryPlan.uncountedReadBytes(budgetBytes), maxValueBytes),
        valuesIn(MemoryPlan.unexpectedReadBytes(budgetBytes), maxValueBytes));
  }

  private static int valuesIn(long bytes, long maxValueBytes) {
    return (int) Math.max(1, Math.min(READS_A_TASK, bytes / maxValueBytes));
  }
}
