package io.borough.verticles.storage.query;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.StorageMessages.PartitionsPage;
import io.borough.impl.message.StorageMessages.PartitionsRequest;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.OwnPartitions;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.format.KeySpace.Trait;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.rocksdb.RocksDBException;

/** Lists the partitions of a store that have an entry, a timer or a task, by reading every name. Any thread. */
public final class PartitionQueries {
  private static final int MAX_LOOKED_AT = 10_000; // for one page: some hundredths of a second when they are in memory
  private static final long MAX_NANOS = 100_000_000; // for one page from a slow disk: its caller waits 1.5 s at most
  private static final List<KeySpace> LISTED = KeySpace.where(space -> space.is(Trait.LISTED));

  private PartitionQueries() {}

  /** Returns the next names; with a rare prefix perhaps none, although there are more. */
  public static PartitionsPage list(ReadableStore store, PartitionsRequest request, Ticker ticker) {
    long wanted = TimeUnit.MILLISECONDS.toNanos(request.searchMs());
    return list(store, request, ticker.nanos() + (wanted > 0 ? Math.min(wanted, MAX_NANOS) : MAX_NANOS), ticker);
  }

  /** Returns the next names, at least one that was examined, and as many as can be found by a time. */
  public static PartitionsPage list(ReadableStore store, PartitionsRequest request, long untilNanos, Ticker ticker) {
    store.settle(JournalLayout.TASKS);
    return withinArc(store, request.shard(), request.point(), arc ->
        store.onCurrent(current -> current.use("list partitions", db -> list(db, arc, request, untilNanos, ticker))));
  }

  private static PartitionsPage list(ReadableDb db, Arc arc, PartitionsRequest request, long untilNanos, Ticker ticker)
      throws RocksDBException {
    Long end = arc == null ? null : arc.last();
    List<String> names = new ArrayList<>();
    String last = null;
    try (PartitionWalk partitions = new PartitionWalk(db, LISTED, request.point(), request.after())) {
      for (int looked = 0; looked < MAX_LOOKED_AT && names.size() < request.limit()
          && (looked == 0 || ticker.nanos() - untilNanos < 0); looked++) {
        byte[] next = partitions.next();
        if (next == null || KeyLayout.isBehind(arc, next)) {
          return new PartitionsPage(request.shard(), names, null, end);
        }
        last = KeyLayout.partition(next);
        if (OwnPartitions.isListed(request.prefix(), last) && (arc == null || KeyLayout.isWithin(arc, next))) {
          names.add(last);
        }
      }
    }
    return new PartitionsPage(request.shard(), names, last, end);
  }

  /**
   * Reads a page of the store's arc, which is null while the store has none. Throws {@code PARTITION_MOVED} for a hash
   * outside the arc, and when the arc has changed during the read, since a split may have removed records of the page.
   */
  public static <T> T withinArc(ReadableStore store, ShardId shard, long point, Function<Arc, T> reading) {
    Arc arc = store.arc();
    if (arc != null && (Long.compareUnsigned(point, arc.first()) < 0 || Long.compareUnsigned(point, arc.last()) > 0)) {
      throw ErrorCode.PARTITION_MOVED.failure("these partitions do not belong to shard " + shard);
    }
    T page = reading.apply(arc);
    if (!Objects.equals(arc, store.arc())) {
      throw ErrorCode.PARTITION_MOVED.failure("the arc of shard " + shard + " has just changed");
    }
    return page;
  }
}
