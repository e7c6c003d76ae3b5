package io.borough.impl.message.feed;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.ShardRead;
import io.borough.impl.message.StorageMessages;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.OwnPartitions;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec.Added;
import io.borough.impl.wire.RecordCodec.Nullable;
import io.borough.impl.wire.RecordMessage;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The messages of change feeds. Polls go to any replica's store; the others pass the leader's read barrier first. */
public sealed interface FeedMessages extends RecordMessage {
  /**
   * What a feed reads from one shard.
   *
   * @param firstPoint with {@code lastPoint} the hashes that are read; for one partition its hash
   * @param name of the partition, or the beginning of the partitions' names
   * @param from the first key; empty is a partition's first
   * @param to the key after the last, or null
   * @param followsSplits whether the reader finds the partitions that have left the shard; false before level 11
   */
  record FeedScope(ShardId shard, long firstPoint, long lastPoint, String name, boolean byPrefix, Buffer from,
      @Nullable Buffer to, boolean values, @Added boolean followsSplits) {
    /** The partition of the cluster's schemas. */
    public static final String SCHEMA_PARTITION = OwnPartitions.SCHEMAS.prefix();

    /**
     * Returns whether a partition is read. A shard that has split also has entries and history of the other half.
     *
     * <p>No feed and no history has views: the rows of a large build would push that build's own cursor out of the
     * history, and it would begin again for ever. The reader leaves out shared data and schedules.
     */
    public boolean has(String partition) {
      if (!byPrefix) {
        return partition.equals(name) && !OwnPartitions.VIEWS.covers(partition);
      }
      return partition.startsWith(name) && hasPoint(PartitionHash.of(partition))
          && !OwnPartitions.VIEWS.covers(partition)
          && (!OwnPartitions.SCHEMAS.covers(partition) || OwnPartitions.isListed(name, partition));
    }

    private boolean hasPoint(long point) {
      return Long.compareUnsigned(firstPoint, point) <= 0 && Long.compareUnsigned(point, lastPoint) <= 0;
    }

    /** Returns whether a ring gives all of this scope to its shard. */
    public boolean agreesWith(Ring ring) {
      return ring.shardAt(firstPoint).shard().equals(shard) && ring.shardAt(lastPoint).shard().equals(shard);
    }

    /** Returns what each shard of a ring holds of this scope, in the order of the arcs. */
    public List<FeedScope> partsIn(Ring ring) {
      List<FeedScope> parts = new ArrayList<>();
      ShardId lastHolder = ring.shardAt(lastPoint).shard();
      long last = firstPoint - 1;
      do {
        long first = last + 1;
        ShardId holder = ring.shardAt(first).shard();
        last = holder.equals(lastHolder) ? lastPoint : ring.arcOf(holder).last();
        parts.add(new FeedScope(holder, first, last, name, byPrefix, from, to, values, followsSplits));
      } while (last != lastPoint);
      return parts;
    }

    /**
     * Throws {@link #moved} unless the shard holds all that is read. So no reader passes the revision of a split in the
     * parent for a partition of the child, where the later revisions are other writes.
     *
     * @param arc of the shard; null while it does not know its arc
     */
    public void ensureHeldBy(Arc arc) {
      if (!isHeldBy(arc)) {
        throw moved();
      }
    }

    /** Returns whether {@link #ensureHeldBy} would return. */
    public boolean isHeldBy(Arc arc) {
      if (arc == null) {
        return true;
      } else if (byPrefix) {
        return Long.compareUnsigned(arc.first(), firstPoint) <= 0 && Long.compareUnsigned(lastPoint, arc.last()) <= 0
            && arc.in().isEmpty() && arc.out().isEmpty();
      }
      byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
      return arc.contains(firstPoint, bytes, 0, bytes.length);
    }

    /** Returns {@code PARTITION_MOVED}, or {@code COMPACTED} for a reader that would ask the same shard for ever. */
    public BoroughException moved() {
      return (followsSplits ? ErrorCode.PARTITION_MOVED : ErrorCode.COMPACTED)
          .failure("shard " + shard + " holds other partitions than when the feed began");
    }
  }

  /**
   * Asks a replica for the changes after a revision; answered with {@link FeedPage}. Fails with {@code COMPACTED} when
   * this replica lacks some of them, and with {@code UNSUPPORTED} when it keeps no history.
   *
   * @param waitMs how long the replica may wait for a change
   * @param maxBytes of the page's changes
   * @param mayExceed whether the page has its first write also when that is larger
   * @param progress whether the reader wants to know soon of revisions without a change
   */
  record FeedPoll(FeedScope scope, long after, int waitMs, int maxBytes, boolean mayExceed, boolean progress)
      implements FeedMessages {}

  /**
   * Whole writes, in their order.
   *
   * @param changes as {@link ChangeWriter} encodes them
   * @param revision up to which the page has every change; not below the poll's
   * @param applied the replica's last revision; below the poll's when the replica is behind the reader
   */
  record FeedPage(Buffer changes, long revision, long applied) implements FeedMessages {
    @Override
    public int heldBytes() {
      return changes.length();
    }
  }

  /**
   * Asks the leader for the shard's last revision, linearizably; answered with {@link FeedHead}.
   *
   * @param scope what the shard must hold; null from a reader before level 11
   */
  record FeedHeadRequest(ShardId shard, @Added @Nullable FeedScope scope) implements FeedMessages, ShardRead {}

  /** Asks the leader for a partition's last writes that it has in memory; answered with {@link RecentWrites}. */
  record RecentWritesRequest(ShardId shard, String partition, int limit) implements FeedMessages, ShardRead {}

  /**
   * A write with at least one change, and what its command tells of the turn that has made it.
   *
   * @param changes as {@link ChangeWriter} encodes them; those of a large write lack their values
   * @param timer the id of the timer that the write has ended
   * @param sender of the message that the write has taken
   * @param task the key of the task whose result the write has taken
   */
  record RecentWrite(Buffer changes, @Nullable String timer, @Nullable String sender, @Nullable String task) {}

  /**
   * A partition's last writes, without a gap, and the oldest first.
   *
   * @param sinceMs the time of the shard's oldest write that was examined; null if there was none
   */
  record RecentWrites(List<RecentWrite> writes, @Nullable Long sinceMs) implements FeedMessages {
    @Override
    public int heldBytes() {
      return writes.stream().mapToInt(each -> StorageMessages.ITEM_BYTES + each.changes().length()).sum();
    }
  }

  /** A shard's last revision. */
  record FeedHead(long revision) implements FeedMessages {}

  /**
   * Opens a scan of the entries that a feed has in a shard; answered with the first {@link StorageMessages.ScanPage}.
   * That page has one item, whose revision is that of the scan's snapshot. In later pages an item without a key has the
   * name of a partition as its value, and the entries of that partition follow it. The scan cannot seek: a {@link
   * StorageMessages.ScanNext} with a key gets an empty page, and only keeps the scan open. A page without entries may
   * name the partition that the scan has come to.
   *
   * @param afterPartition with {@code afterKey} an entry of the scope's first hash, after which the scan begins; or
   *     null. A node before level 13 ignores both
   */
  record FeedSnapshotOpen(FeedScope scope, @Added @Nullable String afterPartition, @Added @Nullable Buffer afterKey)
      implements FeedMessages, ShardRead {
    @Override
    public ShardId shard() {
      return scope.shard();
    }
  }
}
