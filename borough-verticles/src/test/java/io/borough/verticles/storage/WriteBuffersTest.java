package io.borough.verticles.storage;

import static io.borough.verticles.metrics.MetricValues.valueOf;
import static io.borough.verticles.storage.StoreFixture.entry;
import static io.borough.verticles.storage.StoreFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.ShardId;
import io.borough.options.StorageOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.storage.rocks.NativeDb;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many stores share the memory for written data. */
@UnitTest
class WriteBuffersTest {
  private static final int MIB = 1 << 20;

  @TempDir
  Path folder;

  private RocksStores stores;

  private List<RocksStore> open(int count, long writeBufferBytes) {
    stores = new RocksStores(new StorageOptions().setWriteBufferBytes(writeBufferBytes));
    return IntStream.rangeClosed(1, count)
        .mapToObj(shard -> (RocksStore) stores.open(ShardId.of(shard), folder.resolve("s" + shard), null)).toList();
  }

  @AfterEach
  void close() {
    stores.close();
  }

  private static void write(RocksStore store, int kibibytes) {
    for (int i = 0; i < kibibytes; i++) {
      long index = store.appliedIndex() + 1;
      store.apply(1, index, entry(put("p", "k" + index, "v".repeat(1_000))));
    }
  }

  /** Counts switches of the write buffer, which every flush begins with. */
  private static long version(RocksStore store) {
    return Long.parseLong(store.reads().property("rocksdb.current-super-version-number"));
  }

  @Test
  void sixtyFourIdleStoresCauseNoFileInTheOneThatIsWritten() {
    List<RocksStore> all = open(65, 64 * MIB);
    all.forEach(store -> write(store, 4));
    long before = version(all.get(0));
    write(all.get(0), 1_000);
    assertThat(version(all.get(0))).isEqualTo(before);
  }

  /** The store that is written would otherwise write a file for each entry, and free nothing by it. */
  @Test
  void idleStoresWithFullBuffersAreFlushedForTheOneThatIsWritten() {
    List<RocksStore> all = open(13, 8 * MIB);
    for (RocksStore idle : all.subList(1, 13)) {
      write(idle, 700);
      version(idle); // drains the overlay, which could otherwise keep so much that the written buffer is the largest
    }
    long before = version(all.get(0));
    write(all.get(0), 500);
    assertThat(version(all.get(0))).isEqualTo(before);
    Awaitility.await().untilAsserted(() ->
        assertThat(valueOf(stores, "borough.storage.memory.bytes")).isLessThan(8 * MIB));
  }

  /** Nodes of different versions send each other tables. */
  @Test
  void tablesHaveTheFormatThatEveryReleaseReads() {
    RocksStore store = open(1, MIB).get(0);
    write(store, 1);
    store.checkpoint(folder.resolve("checkpoint"));
    assertThat(store.onCurrent(current -> current.use("read", db -> NativeDb.of(db).getPropertiesOfAllTables()))
        .values()).singleElement().satisfies(table -> assertThat(table.getFormatVersion()).isEqualTo(7));
  }
}
