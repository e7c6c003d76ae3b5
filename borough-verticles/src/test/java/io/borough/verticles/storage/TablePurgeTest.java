package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.delete;
import static io.borough.verticles.storage.StoreFixture.put;
import static io.borough.verticles.storage.StoreFixture.putFor;
import static io.borough.verticles.storage.StoreFixture.text;
import static java.util.Comparator.comparing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.TaskChange;
import io.borough.impl.command.erasure.ErasureStep;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.message.PurgeReason;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.PartitionHash;
import io.borough.options.StorageOptions;
import io.borough.testing.LongTest;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.kit.RandomMarkers;
import io.borough.verticles.statemachine.ShardStore.Purge;
import io.borough.verticles.storage.compaction.TablePurge;
import io.borough.verticles.storage.format.JournalLayout;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.borough.verticles.storage.rocks.NativeDb;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Snapshot;

/** What a store's files hold after a purge. Each test first finds the markers that must go. */
@UnitTest
class TablePurgeTest extends OpenStore {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final String TABLES = ".*\\.sst";
  private static final long LATER_MS = 1_000_000;

  private final RandomMarkers markers = new RandomMarkers();

  private GuardedRocksDb database() {
    return store.onCurrent(current -> current);
  }

  private void compactAll() {
    database().rewrite(new byte[1], new byte[] {-1});
  }

  private Buffer marker(String name) {
    return bytes(markers.of(name));
  }

  private void erase(String partition) {
    apply(0, Command.of(partition, new Mutation.Erase()));
    while (!store.erasures().stream().allMatch(erasure -> erasure.isSwept())) {
      apply(LogEntry.erasure(FeatureLevel.NEWEST, 0, ErasureStep.SWEEP));
    }
  }

  private static void finish(Purge purge) {
    await().atMost(PATIENCE).pollInterval(Duration.ofMillis(5))
        .untilAsserted(() -> assertThat(purge.advance()).isNull());
  }

  @Test
  void noKeySpaceAndNoManifestKeepsWhatWasErased() throws IOException {
    apply(0, put("p", markers.of("key"), markers.of("value")), put("other", "k", "stays"),
        putFor(LATER_MS, "p", markers.of("expiring key"), ""));
    for (Mutation change : List.of(
        new Mutation.StoreReply(bytes("id"), marker("reply"), LATER_MS),
        new Mutation.SetTimer(marker("timer's id"), marker("timer"), LATER_MS),
        new TaskChange.Start(markers.of("task's key"), "task", marker("task's input")),
        new OutboxChange.Send("other", marker("message"), 0),
        new OutboxChange.AddDeadLetter(1, "other", marker("dead letter"), bytes("")))) {
      apply(0, Command.of("p", change));
    }
    store.settle(JournalLayout.values());
    compactAll();
    apply(0, put("p", "k", markers.of("young value")),
        Command.of("p", new OutboxChange.RemoveArrived("other", Long.MAX_VALUE - 1)));
    database().flush();
    assertThat(markers.in(root, TABLES)).containsOnlyKeys(markers.names());
    assertThat(markers.in(root, "MANIFEST.*")).containsKey("timer's id");

    erase("p");
    apply(0, put("p", "k", "new"));
    finish(store.purge(List.of("p")));

    assertThat(markers.in(root)).isEmpty();
    close();
    open();
    assertThat(text(store, "other", "k")).isEqualTo("stays");
    assertThat(text(store, "p", "k")).isEqualTo("new");
  }

  @Test
  void noJournalKeepsTheMessagesAndTasksThatNeverLeftIt() throws IOException {
    apply(0, Command.of("p", new OutboxChange.Send("other", marker("message"), 0)),
        Command.of("p", new TaskChange.Start("k", "task", marker("task's input"))));
    apply(0, Command.of("p", new OutboxChange.RemoveArrived("other", Long.MAX_VALUE - 1)));
    database().flush();
    assertThat(markers.in(root, TABLES)).containsOnlyKeys(markers.names());

    erase("p");
    finish(store.purge(List.of("p")));

    assertThat(markers.in(root)).isEmpty();
  }

  /** The rows of a view go in this way. A deletion has the key too. */
  @Test
  void deletedKeysAndOverwrittenValuesGoFromManyPartitionsThatLiveOn() throws IOException {
    List<String> partitions = List.of("a", "b", "c");
    partitions.forEach(each -> apply(0, put(each, markers.of(each + " key"), ""), put(each, "k", markers.of(each))));
    compactAll();
    partitions.forEach(each -> apply(0, delete(each, markers.of(each + " key")), put(each, "k", "new")));
    assertThat(markers.in(root, TABLES)).containsOnlyKeys(markers.names());

    finish(store.purge(partitions));

    assertThat(markers.in(root)).isEmpty();
    partitions.forEach(each -> assertThat(text(store, each, "k")).isEqualTo("new"));
  }

  /** A compaction beside the scan has left the values and their deletion in one table of the lowest level. */
  @Test
  void aPurgeWaitsForOlderScansAndNotForYoungerOnes() throws IOException {
    apply(0, put("p", "k", markers.of("value")));
    Snapshot older = database().pin();
    erase("p");
    compactAll();
    Purge purge = store.purge(List.of("p"));
    database().pin();
    assertThat(purge.advance().reason()).isEqualTo(PurgeReason.OLDER_SCAN);
    assertThat(markers.in(root, TABLES)).containsKey("value");

    database().release(older);
    finish(purge);

    assertThat(markers.in(root)).isEmpty();
  }

  /** The files of a small store cannot show this, because any compaction rewrites its only table. */
  @Test
  void aPurgeAfterASplitCompactsTheEntriesOnBothSidesOfTheArcAndNotThoseWithin() throws IOException {
    List<String> names = Stream.of("a", "b", "c").sorted(comparing(PartitionHash::of, Long::compareUnsigned)).toList();
    long point = PartitionHash.of(names.get(1));
    List<String> compacted = new ArrayList<>();

    new TablePurge(database(), stores.settings(), List.of(OpenErasure.FOREIGN),
        new Arc(point, point, 1, List.of(), List.of()), (first, last) -> names.stream()
            .filter(name -> Arrays.compareUnsigned(first, KeyLayout.prefix(name)) <= 0)
            .filter(name -> Arrays.compareUnsigned(KeyLayout.prefix(name), last) <= 0).forEach(compacted::add))
        .advance();

    assertThat(compacted).containsExactly(names.get(0), names.get(2));
  }

  /** The store begins with one large table, as the release with feature level 11 leaves it. */
  @Test
  void aPurgeCutsALargeTableAndTheNextRewritesOnlyThePiecesAroundItsPartition() throws IOException {
    Random random = new Random(1); // only so that values cannot be compressed
    byte[] value = new byte[256 << 10];
    database().use("make tables large", db -> {
      NativeDb.of(db).setOptions(MutableColumnFamilyOptions.builder().setTargetFileSizeBase(64 << 20)
          .setMaxBytesForLevelBase(256 << 20).setDisableAutoCompactions(true).build());
      for (int partition = 0; partition < 80; partition++) {
        random.nextBytes(value);
        db.put(stores.settings().writes(), KeyLayout.prefix("p/" + partition), value);
      }
      return null;
    });
    apply(0, put("first", "k", markers.of("first")), put("second", "k", markers.of("second")));
    compactAll();
    assertThat(store.tableBytes().values()).anyMatch(bytes -> bytes > 20 << 20);
    close();
    open();

    erase("first");
    finish(store.purge(List.of("first")));
    assertThat(markers.in(root)).containsOnlyKeys("second");
    Map<String, Long> replaced = new HashMap<>(store.tableBytes());
    erase("second");
    finish(store.purge(List.of("second")));

    assertThat(markers.in(root)).isEmpty();
    replaced.keySet().removeAll(store.tableBytes().keySet());
    assertThat(replaced.values().stream().mapToLong(Long::longValue).sum()).isLessThan(5 << 20);
  }

  /** Prints the bytes that each erasure rewrites. Partitions of ten entries are written in no order. */
  @Test
  @LongTest
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void anErasureRewritesAPartOfALargeShard() throws IOException {
    close();
    stores = new RocksStores(new StorageOptions().setWriteBufferBytes(64 << 20));
    store = (RocksStore) stores.open(SHARD, root.resolve("large"), null);
    int partitions = Integer.getInteger("borough.entries", 5_000_000) / 10;
    int rounds = 5;
    for (int round = 0; round < rounds; round++) {
      apply(0, put("erased/" + round, "k", markers.of("value " + round)));
    }
    long loadNanos = System.nanoTime();
    fill(0, partitions);
    System.out.printf("filled in %,d ms, %,.0f bytes written, %d tables%n",
        (System.nanoTime() - loadNanos) / 1_000_000, written(), store.tableBytes().size());
    assertThat(markers.in(root, TABLES)).containsOnlyKeys(markers.names());
    for (int round = 0; round < rounds; round++) {
      long bytes = store.tableBytes().values().stream().mapToLong(Long::longValue).sum();
      double before = written();
      long begun = System.nanoTime();
      erase("erased/" + round);
      finish(store.purge(List.of("erased/" + round)));
      long ms = (System.nanoTime() - begun) / 1_000_000;
      System.out.printf("purged in %,d ms, %.3f of %,d bytes written%n", ms, (written() - before) / bytes, bytes);
      fill(partitions + round * (partitions / 100), partitions / 100);
    }
    assertThat(markers.in(root)).isEmpty();
  }

  private void fill(int first, int partitions) {
    Random random = new Random(first); // only so that values cannot be compressed
    byte[] value = new byte[100];
    for (int partition = first; partition < first + partitions; partition++) {
      Command.Builder command = new Command.Builder("p/" + partition);
      for (int key = 0; key < 10; key++) {
        random.nextBytes(value);
        command.add(new Mutation.Put(bytes("k" + key), Buffer.buffer(value)));
      }
      apply(0, command.build());
    }
  }

  /** Returns the bytes of all flushes and compactions so far, once RocksDB has no more to do. */
  private double written() {
    await().atMost(PATIENCE).until(() -> List.of("compaction-pending", "num-running-compactions", "num-running-flushes")
        .stream().allMatch(name -> store.reads().property("rocksdb." + name).equals("0")));
    return (1 << 30) * Double.parseDouble(database()
        .use("measure", db -> NativeDb.of(db).getMapProperty("rocksdb.cfstats")).get("compaction.Sum.WriteGB"));
  }
}
