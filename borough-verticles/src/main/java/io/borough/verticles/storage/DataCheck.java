package io.borough.verticles.storage;

import io.borough.error.BoroughException;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.format.KeySpace.Trait;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Finds whether a node's stores hold an entry, a timer, a task or a message. It looks again when each store closes,
 * because only then can no further write be acknowledged. Thread: any.
 */
public final class DataCheck {
  private static final List<KeySpace> DATA =
      KeySpace.where(space -> space.isByPartition() && space.is(Trait.CONTENT) && space != KeySpace.REPLY);

  private final RocksStores stores;
  private final Predicate<String> isDerived;
  private final Map<ShardId, Optional<String>> atClose = new ConcurrentHashMap<>();

  /**
   * Creates a check that has not looked yet.
   *
   * @param isDerived whether the node writes a partition again by itself, so that it does not count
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
    return shards.stream().flatMap(shard -> atClose.getOrDefault(shard, unread(shard)).stream()).findFirst();
  }

  private Optional<String> dataOf(ShardId shard) {
    RocksStore store = stores.find(shard);
    if (store == null) {
      return unread(shard);
    }
    try {
      store.settle(JournalLayout.values());
      return store.onCurrent(current -> current.use("look for data in shard " + shard, db -> {
        try (PartitionWalk partitions = new PartitionWalk(db, DATA, 0, null)) {
          for (byte[] key = partitions.next(); key != null; key = partitions.next()) {
            if (!isDerived.test(KeyLayout.partition(key))) {
              return Optional.of(holding(KeyLayout.partition(key)));
            }
          }
          return Optional.empty();
        }
      }));
    } catch (BoroughException e) {
      return unread(shard).map(why -> why + ": " + e.getMessage());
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
