package io.borough.verticles.storage;

import io.borough.impl.topology.PartitionHash;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.OutboxLayout;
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
    for (byte space : KeyLayout.contentSpaces()) {
      for (long point : points) {
        search.addKeys(OutboxLayout.inSpace(space, KeyLayout.from(point)));
      }
    }
    search.addPointers(KeyLayout.Expiring.ENTRIES, points);
    search.addPointers(KeyLayout.Expiring.TIMERS, points);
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
    try (RangeIterator range = RangeIterator.toEndOfSpace(db, kind.pointersFrom(0))) {
      RocksIterator pointers = range.first();
      for (; pointers.isValid(); pointers.next()) {
        String name = KeyLayout.partition(kind.pointedTo(pointers.key()));
        if (points.contains(PartitionHash.of(name))) {
          names.add(name);
        }
      }
      pointers.status();
    }
  }
}
