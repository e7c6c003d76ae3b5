package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.clear;
import static io.borough.verticles.storage.StoreFixture.delete;
import static io.borough.verticles.storage.StoreFixture.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.impl.async.Ticker;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.message.StorageMessages.PartitionsPage;
import io.borough.impl.message.StorageMessages.PartitionsRequest;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.ShardId;
import io.borough.options.StorageOptions;
import io.borough.testing.LongTest;
import io.borough.testing.UnitTest;
import io.borough.verticles.storage.query.PartitionQueries;
import io.vertx.core.buffer.Buffer;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;

/**
 * Prints what clears, drops, a search of names and blobs cost in one store with the default options. The properties
 * {@code borough.partitions}, {@code borough.storeMib} and {@code borough.blobMib} set the sizes.
 */
@UnitTest
@LongTest
class StoreCostsTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final int ENTRY_COMMANDS = 1_000;
  private static final int CHUNKS_PER_MIB = 16;

  private RocksStores stores;
  private Statistics statistics;
  private RocksStore store;
  private long index;

  @BeforeEach
  void open(@TempDir Path root) {
    stores = new RocksStores(new StorageOptions());
    statistics = new Statistics();
    stores.settings().fresh().setStatistics(statistics);
    stores.open(SHARD, root, null);
    store = stores.find(SHARD);
  }

  @AfterEach
  void close() {
    stores.close();
    statistics.close();
  }

  private static long threadMicros() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1_000;
  }

  private void apply(Command... commands) {
    store.apply(1, ++index, StoreFixture.entry(commands));
  }

  private void applyAll(int count, IntFunction<Command> commands) {
    for (int first = 0; first < count; first += ENTRY_COMMANDS) {
      apply(IntStream.range(first, Math.min(count, first + ENTRY_COMMANDS)).mapToObj(commands).toArray(Command[]::new));
    }
  }

  private void awaitCompactions() {
    await().atMost(Duration.ofMinutes(5)).pollInterval(Duration.ofMillis(5)).until(() ->
        List.of("num-running-flushes", "compaction-pending", "num-running-compactions").stream()
            .allMatch(name -> store.reads().property("rocksdb." + name).equals("0")));
  }

  /** Returns the bytes that flushes and compactions have written, once they have ended. */
  private long writtenBytes() {
    store.onCurrent(current -> current).flush();
    awaitCompactions();
    return statistics.getTickerCount(TickerType.FLUSH_WRITE_BYTES)
        + statistics.getTickerCount(TickerType.COMPACT_WRITE_BYTES);
  }

  /** Returns the processor time of entries that each add a row and remove one, and of a scan after each. */
  private long microsOfTurns(String table, boolean clears) {
    long before = threadMicros();
    for (int n = 0; n < 10_000; n++) {
      apply(put(table, QueueTest.key(n + 10), "row"),
          clears ? clear(table, "", QueueTest.key(n + 1)) : delete(table, QueueTest.key(n)));
      assertThat(StoreFixture.read(stores.scans(), store, StoreFixture.all(SHARD, "other"))).hasSize(1);
    }
    return threadMicros() - before;
  }

  @Test
  void aClearInEachTurnCostsAboutAsMuchAsADelete() {
    apply(put("other", "k", "v"));
    microsOfTurns("warm-up", true);
    long ofDeletes = microsOfTurns("deleted", false);
    double ratio = (double) microsOfTurns("cleared", true) / ofDeletes;
    System.out.printf("a clear and another partition's scan take %.2f times as long as with a delete%n", ratio);
    assertThat(ratio).isLessThan(2);
  }

  @Test
  void aDropOfASmallPartitionWritesAboutAsMuchAsADelete() {
    int count = 20_000;
    applyAll(5 * count, n -> put("cart/" + n, "k", "value " + n));
    long filled = writtenBytes();
    applyAll(count, n -> delete("cart/" + n, "k"));
    long deleted = writtenBytes();
    applyAll(count, n -> Command.of("cart/" + (count + n), new Mutation.Drop()));
    double ratio = (double) (writtenBytes() - deleted) / (deleted - filled);
    System.out.printf("a drop writes %.2f times the bytes of a delete%n", ratio);
    assertThat(ratio).isLessThan(2);
  }

  @Test
  void aSearchFindsTenNamesAmongMany() {
    int count = Integer.getInteger("borough.partitions", 2_000_000);
    applyAll(count, n -> put((n < 10 ? "rare/" : "cart/") + n, "k", "value " + n));
    awaitCompactions();
    long before = threadMicros();
    List<String> names = new ArrayList<>();
    String after = null;
    do {
      PartitionsPage page = PartitionQueries.list(store,
          new PartitionsRequest(SHARD, after == null ? 0 : PartitionHash.of(after), after, "rare/", 99, 0),
          Ticker.SYSTEM);
      names.addAll(page.names());
      after = page.last();
    } while (after != null);
    System.out.printf("ten names among %,d take %,d ms of a processor%n", count, (threadMicros() - before) / 1_000);
    assertThat(names).hasSize(10);
  }

  @Test
  void blobsAreStoredWhole() {
    int storeMib = Integer.getInteger("borough.storeMib", 2_048);
    int blobMib = Integer.getInteger("borough.blobMib", 16);
    byte[] chunk = new byte[(1 << 20) / CHUNKS_PER_MIB];
    new Random(1).nextBytes(chunk); // each chunk is compressed by itself
    for (int mib = 0; mib < storeMib; mib++) {
      Command.Builder chunks = new Command.Builder("blob/" + mib / blobMib);
      for (int n = mib * CHUNKS_PER_MIB; n < (mib + 1) * CHUNKS_PER_MIB; n++) {
        chunks.add(new Mutation.Put(bytes(QueueTest.key(n)), Buffer.buffer(chunk)));
      }
      apply(chunks.build());
      if (mib % 8 == 0) {
        awaitCompactions(); // as when uploads are slower than the disk
      }
    }
    double times = (double) writtenBytes() / ((long) storeMib << 20);
    System.out.printf("%,d MiB in blobs of %d MiB are written %.1f times by RocksDB%n", storeMib, blobMib, times);
    assertThat(store.approximateBytes()).isGreaterThanOrEqualTo((long) storeMib << 20);
  }
}
