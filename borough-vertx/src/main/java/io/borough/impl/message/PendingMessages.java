package io.borough.impl.message;

import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec.Nullable;
import io.borough.impl.wire.RecordMessage;
import io.borough.info.PendingWork.Kind;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/** What callers and leaders exchange to count {@link io.borough.info.PendingWork}. */
public sealed interface PendingMessages extends RecordMessage {

  /**
   * Asks for the counts of a shard's next records; answered with {@link PendingPage}.
   *
   * @param point the first hash of the partitions whose records are read
   * @param from {@link PendingPage#next} of the page before, or null
   * @param pattern of the partitions that the counted records call
   * @param patterns those by which the counts are grouped
   */
  record PendingRequest(ShardId shard, long point, @Nullable Buffer from, String pattern, List<String> patterns)
      implements PendingMessages, ShardRead {}

  /** What the items of one row have in common. */
  record PendingGroup(String pattern, Kind kind, @Nullable String name) {}

  /** How many items a group has, and a partition that stores one. */
  record PendingCount(PendingGroup group, long count, String example) {

    public PendingCount plus(PendingCount other) {
      return new PendingCount(group, count + other.count, example);
    }
  }

  /**
   * The counts of some records.
   *
   * @param next the stored key at which the shard's next page begins; null when this page is its last
   * @param end the shard's last hash; null while the shard does not know it
   */
  record PendingPage(ShardId shard, List<PendingCount> counts, @Nullable Buffer next, @Nullable Long end)
      implements PendingMessages {}
}
