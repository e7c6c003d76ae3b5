package io.borough.impl.message.feed;

import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.message.feed.FeedMessages.FeedSnapshotOpen;
import io.borough.impl.topology.PartitionHash;
import io.vertx.core.buffer.Buffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Where the unread entries of an arc begin. A store orders its entries by the partition's hash, the length of the
 * partition's name, that name, and the key.
 *
 * @param point the first hash that has unread entries
 * @param partition with {@code key} the last entry that was read; both are null when nothing of that hash was read
 */
public record ScanStart(long point, String partition, Buffer key) {
  /** Returns the start before all entries of a hash. */
  public static ScanStart at(long point) {
    return new ScanStart(point, null, null);
  }

  /** Returns the start right after an entry. */
  public static ScanStart after(String partition, Buffer key) {
    return new ScanStart(PartitionHash.of(partition), partition, key);
  }

  /** Returns this start, or the beginning of a partition's hash if that is later. */
  public ScanStart reaching(String other) {
    long otherPoint = PartitionHash.of(other);
    return Long.compareUnsigned(otherPoint, point) > 0 ? at(otherPoint) : this;
  }

  /** Returns where the unread entries of a part of the arc begin, or null when that part has none. */
  public ScanStart within(FeedScope part) {
    if (Long.compareUnsigned(point, part.lastPoint()) > 0) {
      return null;
    }
    return Long.compareUnsigned(point, part.firstPoint()) < 0 ? at(part.firstPoint()) : this;
  }

  /** Returns whether an entry of this hash or a later one is unread. */
  public boolean precedes(String otherPartition, Buffer otherKey) {
    if (partition == null || PartitionHash.of(otherPartition) != point) {
      return true;
    }
    byte[] name = partition.getBytes(StandardCharsets.UTF_8);
    byte[] other = otherPartition.getBytes(StandardCharsets.UTF_8);
    int order = name.length != other.length ? name.length - other.length : Arrays.compareUnsigned(name, other);
    return (order != 0 ? order : Arrays.compareUnsigned(key.getBytes(), otherKey.getBytes())) < 0;
  }

  /** Returns the request for the unread entries of a scope. */
  public FeedSnapshotOpen request(FeedScope scope) {
    return new FeedSnapshotOpen(new FeedScope(scope.shard(), point, scope.lastPoint(), scope.name(), scope.byPrefix(),
        scope.from(), scope.to(), scope.values(), scope.followsSplits()), partition, key);
  }
}
