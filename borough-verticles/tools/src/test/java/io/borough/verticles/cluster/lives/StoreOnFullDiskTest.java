package io.borough.verticles.cluster.lives;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.topology.ShardId;
import io.borough.options.StorageOptions;
import io.borough.testing.ProcessTest;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.kit.PowerCutDisk;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.storage.RocksStores;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store of 36 MiB whose compaction is due, on a real disk that has no room for it. */
@ProcessTest
class StoreOnFullDiskTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final int MIB = 1 << 20;
  private static final int VALUES_PER_TABLE = 12;

  private final Random random = new Random(1); // only so that values cannot be compressed
  private final RocksStores stores = new RocksStores(options());
  private Machine.Disk disk;
  private Path snapshot;
  private ShardStore store;

  /** Writes four tables, the last by closing the store. The writer never finds room to compact them. */
  @BeforeEach
  void fill(@TempDir Path folder) {
    disk = new Machine.Disk(folder.resolve("disk"), PowerCutDisk.of(folder.resolve("disk"), 128 * MIB).orElse(null));
    assumeTrue(disk.powerCut() != null, "file systems cannot be made here");
    try (RocksStores writer = new RocksStores(options().setMinFreeBytes(128 * MIB))) {
      writer.open(SHARD, disk.data(), null).close(); // only an existing store opens with its compactions paused
      store = writer.open(SHARD, disk.data(), null);
      for (int table = 0; table < 3; table++) {
        for (int value = 0; value < VALUES_PER_TABLE; value++) {
          put(value + "-" + table, MIB);
        }
        snapshot = disk.data().resolve("1_" + store.appliedIndex());
        store.checkpoint(snapshot);
      }
      disk.fill(16 * MIB);
      put("last", 1);
      store.close();
    }
  }

  private static StorageOptions options() {
    return new StorageOptions().setMinFreeBytes(0).setWriteBufferBytes(256 * MIB); // no flush by size
  }

  @AfterEach
  void close() {
    stores.close();
    if (disk.powerCut() != null) {
      disk.powerCut().close();
    }
  }

  /** Each opening would begin the compaction, which would take the space that the rest of the opening needs. */
  @Test
  void itOpensAndCompactsByItselfOnlyWhenThereIsRoom() {
    store = stores.open(SHARD, disk.data(), snapshot);
    assertThat(store.appliedIndex()).isEqualTo(3 * VALUES_PER_TABLE);
    store.checkpoint(disk.data().resolve("renewed"));
    assertThat(store.tableBytes().values()).filteredOn(bytes -> bytes > VALUES_PER_TABLE * MIB).hasSize(3);

    disk.free();
    store.reclaim(0, false);
    Awaitility.await().atMost(1, TimeUnit.MINUTES)
        .until(() -> store.tableBytes().values().stream().allMatch(bytes -> bytes < VALUES_PER_TABLE * MIB));
  }

  /** Space that a compaction took in advance, by the size of its input, would be missing for the Raft log. */
  @Test
  void removedValuesGoWithoutFillingTheDisk() throws IOException {
    store = stores.open(SHARD, disk.data(), snapshot);
    apply(new Mutation.Clear(Buffer.buffer("1"), null)); // three values remain
    FileStore space = Files.getFileStore(disk.folder());
    CompletableFuture<Void> reclaimed = CompletableFuture.runAsync(() -> Awaitility.await()
        .atMost(1, TimeUnit.MINUTES).until(() -> store.reclaim(14 * MIB, true) == ShardStore.Reclaimed.COMPACTED));
    long leastBytes = Long.MAX_VALUE;
    while (!reclaimed.isDone()) {
      leastBytes = Math.min(leastBytes, space.getUsableSpace());
    }
    reclaimed.join();
    assertThat(leastBytes).isGreaterThan(4 * MIB);
    assertThat(store.tableBytes().values().stream().mapToLong(Long::longValue).sum()).isLessThan(4 * MIB);
  }

  private void put(String key, int length) {
    byte[] value = new byte[length];
    random.nextBytes(value);
    apply(new Mutation.Put(Buffer.buffer(key), Buffer.buffer(value)));
  }

  private void apply(Mutation mutation) {
    CommandBatch.Item command = new CommandBatch.Item(null, Command.of("p", mutation).toBytes());
    store.apply(1, store.appliedIndex() + 1, new CommandBatch(0, List.of(command)).toBytes());
  }
}
