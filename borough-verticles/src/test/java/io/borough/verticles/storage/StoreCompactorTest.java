package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.clear;
import static io.borough.verticles.storage.StoreFixture.delete;
import static io.borough.verticles.storage.StoreFixture.entry;
import static io.borough.verticles.storage.StoreFixture.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.topology.ShardId;
import io.borough.options.StorageOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.statemachine.ShardStore.Reclaimed;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Snapshot;

/** A store with 4 MiB in a few large values, and as much in many small ones. */
@UnitTest
class StoreCompactorTest {
  private static final int MIB = 1 << 20;
  private static final int LARGE = 16;
  private static final int SMALL = 16_384;

  private final Random random = new Random(1); // only so that values cannot be compressed
  private final RocksStores stores = new RocksStores(new StorageOptions());
  private RocksStore store;

  @BeforeEach
  void fill(@TempDir Path folder) {
    store = (RocksStore) stores.open(ShardId.of(1), folder, null);
    apply(IntStream.range(0, LARGE).mapToObj(i -> put("large" + i, 4 * MIB / LARGE)).toArray(Command[]::new));
    apply(IntStream.range(0, SMALL).mapToObj(i -> put("small" + i, 4 * MIB / SMALL)).toArray(Command[]::new));
    store.compact("p", bytes(""), null);
  }

  @AfterEach
  void close() {
    stores.close();
  }

  private Command put(String key, int length) {
    byte[] value = new byte[length];
    random.nextBytes(value);
    return Command.of("p", new Mutation.Put(bytes(key), Buffer.buffer(value)));
  }

  private void apply(Command... commands) {
    store.apply(1, store.appliedIndex() + 1, entry(commands));
  }

  /** Returns the steps of two passes: a new table is examined in the second. */
  private List<Reclaimed> reclaim() {
    List<Reclaimed> steps = new ArrayList<>();
    for (int passes = 0; passes < 2;) {
      Reclaimed step = store.reclaim(Long.MAX_VALUE, false);
      steps.add(step);
      passes += step == Reclaimed.NOTHING ? 1 : 0;
    }
    return steps;
  }

  private long tableBytes() {
    return store.tableBytes().values().stream().mapToLong(Long::longValue).sum();
  }

  @Test
  void liveTablesAreExaminedOnceAndNeverCompacted() {
    assertThat(reclaim()).contains(Reclaimed.EXAMINED).doesNotContain(Reclaimed.COMPACTED);
    assertThat(reclaim()).containsOnly(Reclaimed.NOTHING);
  }

  /** By their number the deletions are one key in a thousand. */
  @Test
  void aFewDeletionsOfLargeValuesAreWorthACompaction() {
    reclaim();
    apply(IntStream.range(0, LARGE).mapToObj(i -> delete("p", "large" + i)).toArray(Command[]::new));
    reclaim();
    assertThat(tableBytes()).isBetween(4L * MIB, 5L * MIB);
    assertThat(get(store, "p", "small7").value()).isNotNull();
  }

  @Test
  void valuesThatWereOverwrittenWithOthersOfTheirSizeGo() {
    apply(IntStream.range(0, SMALL).mapToObj(i -> put("small" + i, 4 * MIB / SMALL)).toArray(Command[]::new));
    assertThat(reclaim()).contains(Reclaimed.COMPACTED);
    assertThat(tableBytes()).isLessThan(9L * MIB);
  }

  /** A compaction would keep what the scan can read, and be repeated in every pass. */
  @Test
  void whatAnOpenScanReadsGoesAfterTheScan() {
    Snapshot scanned = store.onCurrent(GuardedRocksDb::pin);
    apply(clear("p", "", null));
    assertThat(reclaim()).doesNotContain(Reclaimed.COMPACTED);
    store.onCurrent(current -> current).release(scanned);
    reclaim();
    assertThat(tableBytes()).isLessThan(MIB);
  }
}
