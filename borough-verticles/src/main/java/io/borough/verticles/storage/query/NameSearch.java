package io.borough.verticles.storage.query;

import io.borough.impl.topology.PartitionHash;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.format.KeySpace.Trait;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Finds the names of partitions by their points on the ring, or by their beginning. One thread; blocks on the disk. */
public final class NameSearch {
  private final ReadableDb db;
  private final Set<String> names = new TreeSet<>();

  private NameSearch(ReadableDb db) {
    this.db = db;
  }

  /** Returns the partitions at some points that have any content, or a pointer to content that was removed. */
  public static Set<String> at(ReadableDb db, Set<Long> points) throws RocksDBException {
    NameSearch search = new NameSearch(db);
    for (KeySpace space : KeySpace.where(each -> each.is(Trait.CONTENT) && each.isByPartition())) {
      for (long point : points) {
        search.addKeys(space.key(KeyLayout.from(point)), name -> true);
      }
    }
    for (KeyLayout.Expiring kind : KeyLayout.Expiring.values()) {
      if (kind.pointers().is(Trait.CONTENT)) {
        search.addPointers(kind, points);
      }
    }
    return search.names;
  }

  /** Returns the partitions that have entries, and whose names begin with a text. */
  public static Set<String> of(ReadableDb db, String beginning) throws RocksDBException {
    NameSearch search = new NameSearch(db);
    search.addKeys(KeySpace.ENTRY.prefix(), name -> name.startsWith(beginning));
    return search.names;
  }

  private void addKeys(byte[] prefix, Predicate<String> isWanted) throws RocksDBException {
    try (RangeIterator range = new RangeIterator(db, prefix, KeyLayout.afterAll(prefix), null)) {
      RocksIterator keys = range.first();
      for (; keys.isValid(); keys.seek(KeyLayout.afterAll(KeyLayout.prefixOf(keys.key())))) {
        String name = KeyLayout.partition(keys.key());
        if (isWanted.test(name)) {
          names.add(name);
        }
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
