package io.borough.verticles.storage;

import io.borough.error.BoroughException;
import io.borough.impl.client.task.TaskSettings;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.format.KeySpace.Trait;
import io.borough.verticles.storage.query.PartitionWalk;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Finds whether a node's stores hold anything that the node would not write again by itself. It looks again when each
 * store closes, because only then can no further write be acknowledged. Thread: any.
 */
public final class DataCheck {
  private static final List<KeySpace> STATE = List.of(KeySpace.ENTRY, KeySpace.TIMER, KeySpace.REPLY);
  private static final List<KeySpace> WORK =
      KeySpace.where(space -> space.isByPartition() && space.is(Trait.CONTENT) && !STATE.contains(space));

  private final RocksStores stores;
  private final Predicate<String> isDerived;
  private final Map<ShardId, Optional<String>> atClose = new ConcurrentHashMap<>();

  /**
   * Creates a check that has not looked yet.
   *
   * @param isDerived whether the node writes a partition again by itself, so that only its tasks and messages count
   */
  public DataCheck(RocksStores stores, Predicate<String> isDerived) {
    this.stores = stores;
    this.isDerived = isDerived;
  }

  /** Returns why open shards may hold data. If they hold none, watches their stores close. Blocks. */
  public Optional<String> whileOpen(List<ShardId> shards) {
    Optional<String> found = shards.stream().flatMap(shard -> dataOf(shard).stream()).findFirst();
    if (found.isEmpty()) {
      stores.beforeEachClose(shard -> atClose.merge(shard, dataOf(shard), (first, next) -> first.or(() -> next)));
    }
    return found;
  }

  /** Returns why shards that have closed since {@link #whileOpen} may hold data. */
  public Optional<String> whenClosed(List<ShardId> shards) {
    return shards.stream() // a store may have been opened again, and have outlasted the time limit of the stop
        .map(shard -> stores.find(shard) != null ? unread(shard) : atClose.getOrDefault(shard, unread(shard)))
        .flatMap(Optional::stream).findFirst();
  }

  private Optional<String> dataOf(ShardId shard) {
    RocksStore store = stores.find(shard);
    if (store == null) {
      return unread(shard);
    }
    try {
      store.settle(JournalLayout.values());
      return store.onCurrent(current -> current.use("look for data in shard " + shard, this::dataIn));
    } catch (BoroughException e) {
      return unread(shard).map(why -> why + ": " + e.getMessage());
    }
  }

  private Optional<String> dataIn(ReadableDb db) throws RocksDBException {
    if (hasAny(db, KeySpace.OPEN_ERASURE) || hasAny(db, KeySpace.COMPLETE_ERASURE)) {
      return Optional.of("the node holds the record of an erasure");
    }
    byte[] settings = db.get(KeyLayout.key(KeyLayout.prefix(TaskSettings.PARTITION), TaskSettings.key()));
    if (settings != null && !TaskSettings.of(KeyLayout.userValue(settings)).byName().isEmpty()) {
      return Optional.of("the node holds a pause or a limit of tasks, which resetTaskLimits removes");
    }
    Optional<String> state = firstOf(db, STATE, isDerived);
    return state.isPresent() ? state : firstOf(db, WORK, partition -> false);
  }

  private static boolean hasAny(ReadableDb db, KeySpace space) throws RocksDBException {
    try (RangeIterator range = RangeIterator.toEndOfSpace(db, space.prefix())) {
      RocksIterator first = range.first();
      first.status(); // throws after a failure, which looks like the end
      return first.isValid();
    }
  }

  private static Optional<String> firstOf(ReadableDb db, List<KeySpace> spaces, Predicate<String> isSkipped)
      throws RocksDBException {
    try (PartitionWalk partitions = new PartitionWalk(db, spaces, 0, null)) {
      for (byte[] key = partitions.next(); key != null; key = partitions.next()) {
        if (!isSkipped.test(KeyLayout.partition(key))) {
          return Optional.of(holding(KeyLayout.partition(key)));
        }
      }
      return Optional.empty();
    }
  }

  /** Returns the reason for a partition that has data. */
  public static String holding(String partition) {
    return "the node holds data, as in the partition " + partition;
  }

  private static Optional<String> unread(ShardId shard) {
    return Optional.of("the node may hold data, because shard " + shard + " was not read");
  }
}
