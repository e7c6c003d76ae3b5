package io.borough.verticles.storage;

import io.borough.impl.topology.PartitionHash;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.format.KeySpace.Trait;
import io.borough.verticles.storage.rocks.RangeIterator;
import java.util.Set;
import java.util.TreeSet;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Finds the names of partitions of which only the points on the ring are known. One thread; blocks on the disk. */
final class NameSearch {
  private final RocksDB db;
  private final Set<String> names = new TreeSet<>();

  private NameSearch(RocksDB db) {
    this.db = db;
  }

  /** Returns the partitions at some points that have any content, or a pointer to content that was removed. */
  static Set<String> at(RocksDB db, Set<Long> points) throws RocksDBException {
    NameSearch search = new NameSearch(db);
    for (KeySpace space : KeySpace.where(each -> each.is(Trait.CONTENT) && each.isByPartition())) {
      for (long point : points) {
        search.addKeys(space.key(KeyLayout.from(point)));
      }
    }
    for (KeyLayout.Expiring kind : KeyLayout.Expiring.values()) {
      if (kind.pointers().is(Trait.CONTENT)) {
        search.addPointers(kind, points);
      }
    }
    return search.names;
  }

  private void addKeys(byte[] prefix) throws RocksDBException {
    try (RangeIterator range = new RangeIterator(db, prefix, KeyLayout.afterAll(prefix), null)) {
      RocksIterator keys = range.first();
      for (; keys.isValid(); keys.seek(KeyLayout.afterAll(KeyLayout.prefixOf(keys.key())))) {
        names.add(KeyLayout.partition(keys.key()));
      }
      keys.status(); // throws after a failure, which looks like the end
    }
  }

  private void addPointers(KeyLayout.Expiring kind, Set<Long> points) throws RocksDBException {
    RangeIterator.forEach(db, kind.pointers().prefix(), pointer -> {
      String name = KeyLayout.partition(kind.pointedTo(pointer.key()));
      if (points.contains(PartitionHash.of(name))) {
        names.add(name);
      }
    });
  }
}
