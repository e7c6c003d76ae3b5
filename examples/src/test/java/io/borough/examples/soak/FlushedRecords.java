package io.borough.examples.soak;

import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.storage.format.AppliedState;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadOnlyRocksDb;
import io.borough.verticles.storage.rocks.RocksLibrary;
import io.borough.verticles.storage.stopped.StoreVerifier;
import java.io.File;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;

/**
 * Counts the records of a running cluster in its table files. Those lack what is still in a write buffer, so call this
 * after a backup, which flushes one replica of each shard. Thread: any; blocks on the disk.
 */
final class FlushedRecords {
  private FlushedRecords() {}

  private record Replica(long appliedIndex, Map<KeySpace, Long> records) {}

  /** Returns the records of each key space that has any, in the most recent replica of each shard. */
  static Map<KeySpace, Long> of(List<ForkedNode> nodes) {
    RocksLibrary.prepare();
    Map<String, Replica> newest = new HashMap<>();
    for (ForkedNode node : nodes) {
      for (File group : node.data().resolve("shards").toFile().listFiles(File::isDirectory)) {
        Path database = StoreVerifier.active(group.toPath(), problem -> {
          throw new AssertionError(problem);
        });
        if (database != null) {
          Replica replica = Awaitility.await().pollInSameThread() // a compaction may delete a file during the opening
              .ignoreException(RocksDBException.class).until(() -> read(database), read -> true);
          newest.merge(group.getName(), replica, (one, other) -> one.appliedIndex > other.appliedIndex ? one : other);
        }
      }
    }
    Map<KeySpace, Long> sums = new EnumMap<>(KeySpace.class);
    newest.values().forEach(replica -> replica.records.forEach((space, count) -> sums.merge(space, count, Long::sum)));
    sums.values().removeIf(count -> count == 0);
    return sums;
  }

  private static Replica read(Path database) throws RocksDBException {
    try (Options options = new Options(); ReadOnlyRocksDb db = ReadOnlyRocksDb.open(options, database)) {
      Map<KeySpace, Long> records = new EnumMap<>(KeySpace.class);
      for (KeySpace space : KeySpace.values()) {
        records.put(space, RangeIterator.forEach(db, space.prefix(), each -> {}));
      }
      byte[] applied = db.get(KeyLayout.APPLIED_KEY);
      return new Replica(applied == null ? -1 : AppliedState.read(applied).index(), records);
    }
  }
}
