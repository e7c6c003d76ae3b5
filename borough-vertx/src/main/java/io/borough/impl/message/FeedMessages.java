package io.borough.impl.message;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec.Nullable;
import io.borough.impl.wire.RecordMessage;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;

/** The messages of change feeds. Polls go to any replica's store; the others pass the leader's read barrier first. */
public sealed interface FeedMessages extends RecordMessage {
  /**
   * What a feed reads from one shard.
   *
   * @param firstPoint with {@code lastPoint} the arc that the reader takes for the shard's; for one partition its hash
   * @param name of the partition, or the beginning of the partitions' names
   * @param from the first key; empty is a partition's first
   * @param to the key after the last, or null
   */
  record FeedScope(ShardId shard, long firstPoint, long lastPoint, String name, boolean byPrefix, Buffer from,
      @Nullable Buffer to, boolean values) {
    /**
     * What the names of the partitions of views begin with. No feed and no history has them: the rows of a large build
     * would push that build's own cursor out of the history, and it would begin again for ever.
     */
    public static final String VIEW_PREFIX = ".view/";
    /** The partition of the cluster's schemas. No application has asked for it, so no shorter prefix finds it. */
    public static final String SCHEMA_PARTITION = ".schema/";

    /** Returns whether the feeds and lists of a prefix have a partition. */
    public static boolean isFoundBy(String prefix, String partition) {
      return partition.equals(SCHEMA_PARTITION) ? prefix.equals(partition) : partition.startsWith(prefix);
    }

    /** Returns whether a partition is one of the feed's. */
    public boolean has(String partition) {
      return (byPrefix ? isFoundBy(name, partition) : partition.equals(name)) && !partition.startsWith(VIEW_PREFIX);
    }

    /**
     * Throws {@code COMPACTED} unless the shard holds what the reader expects. The changes of a partition that has
     * come from another shard, or has gone to one, would otherwise be skipped.
     *
     * @param arc of the shard; null while it does not know its arc
     */
    public void ensureHeldBy(Arc arc) {
      if (arc != null && !isHeldBy(arc)) {
        throw moved();
      }
    }

    private boolean isHeldBy(Arc arc) {
      if (byPrefix) {
        return arc.first() == firstPoint && arc.last() == lastPoint && arc.in().isEmpty() && arc.out().isEmpty();
      }
      byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
      return arc.contains(firstPoint, bytes, 0, bytes.length);
    }

    /** Returns the failure of a feed whose partitions are not those of the shard any more. */
    public BoroughException moved() {
      return ErrorCode.COMPACTED.failure("shard " + shard + " holds other partitions than when the feed began");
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

  /** Asks the leader for the shard's last revision, linearizably; answered with {@link FeedHead}. */
  record FeedHeadRequest(ShardId shard) implements FeedMessages, ShardRead {}

  /** A shard's last revision. */
  record FeedHead(long revision) implements FeedMessages {}

  /**
   * Opens a scan of the entries that a feed has in a shard; answered with the first {@link StorageMessages.ScanPage}.
   * That page has one item, whose revision is that of the scan's snapshot. In later pages an item without a key has the
   * name of a partition as its value, and the entries of that partition follow it. The scan cannot seek: a {@link
   * StorageMessages.ScanNext} with a key gets an empty page, and only keeps the scan open.
   */
  record FeedSnapshotOpen(FeedScope scope) implements FeedMessages, ShardRead {
    @Override
    public ShardId shard() {
      return scope.shard();
    }
  }
}
