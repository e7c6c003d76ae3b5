package io.borough.verticles.storage;

import io.borough.impl.topology.ShardId;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.borough.verticles.storage.rocks.NativeDb;
import org.rocksdb.PerfLevel;

/** What the replica of a shard has asked of RocksDB so far. Only the difference between two counts has a meaning. */
public record StoreCounts(RocksStores stores, ShardId shard) {
  public long entries() {
    return stores.find(shard).appliedIndex();
  }

  /** Returns the records that were put or deleted. */
  public long writes() {
    return stores.find(shard).onCurrent(GuardedRocksDb::records);
  }

  /** Returns the gets and seeks of the calling thread since its first call, in all databases: RocksDB counts so. */
  public long readsOfThread() {
    return stores.find(shard).onCurrent(current -> current.use("count", db -> {
      NativeDb.of(db).setPerfLevel(PerfLevel.ENABLE_COUNT);
      return NativeDb.of(db).getPerfContext().getFromMemtableCount()
          + NativeDb.of(db).getPerfContext().getSeekOnMemtableCount();
    }));
  }
}
