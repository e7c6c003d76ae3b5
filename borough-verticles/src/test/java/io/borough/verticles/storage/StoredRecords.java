package io.borough.verticles.storage;

import io.borough.impl.topology.ShardId;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.rocks.RangeIterator;
import java.util.EnumMap;
import java.util.Map;

/** Counts the records of an open store. */
public final class StoredRecords {
  private StoredRecords() {}

  /** Returns the number of records in each key space that has any, with the journals' changes written out. */
  public static Map<KeySpace, Long> count(RocksStores stores, ShardId shard) {
    RocksStore store = stores.find(shard);
    store.settle(JournalLayout.values());
    return store.onCurrent(current -> current.use("count the records", db -> {
      Map<KeySpace, Long> counts = new EnumMap<>(KeySpace.class);
      for (KeySpace space : KeySpace.values()) {
        counts.put(space, RangeIterator.forEach(db, space.prefix(), each -> { }));
      }
      counts.values().removeIf(count -> count == 0);
      return counts;
    }));
  }
}
