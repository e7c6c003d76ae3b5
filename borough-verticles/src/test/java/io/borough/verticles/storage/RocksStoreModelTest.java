package io.borough.verticles.storage;

import static io.borough.testing.Ids.busId;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.Command;
import io.borough.impl.message.StorageMessages.ReadResult;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.StorageMessages.ScanNext;
import io.borough.impl.message.StorageMessages.ScanOpen;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.options.StorageOptions;
import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.format.KeyLayout;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store does what maps do, whatever comes in whatever order. */
@UnitTest
class RocksStoreModelTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final int ENTRIES = 1_500;

  @TempDir
  Path root;

  @Test
  void aStoreIsWhatItsEntriesMakeOfIt() throws Exception {
    long seed = Seeds.forTest();
    Random random = new Random(seed);
    StoreModel model = new StoreModel();
    StorageOptions options = StoreFixture.options().setScanPageBytes(2_000);
    RocksStores stores = new RocksStores(options);
    try {
      stores.open(SHARD, root, null);
      int checkpoints = 0;
      for (int index = 1; index <= ENTRIES; index++) {
        long term = 1 + index / 100;
        List<Command> commands = model.commands(random, term);
        byte[] entry = StoreFixture.entry(model.later(random), commands.toArray(new Command[0]));
        assertThat(stores.find(SHARD).apply(term, index, entry))
            .as("entry %d of seed %d", index, seed).isEqualTo(model.apply(term, commands));
        if (random.nextInt(10) == 0) {
          byte[] expiry = LogEntry.expire(FeatureLevel.NEWEST, model.later(random), 1_000);
          index++;
          assertThat(stores.find(SHARD).apply(term, index, expiry))
              .as("entry %d of seed %d", index, seed).containsExactly(model.expire());
        }
        if (random.nextInt(10) == 0) {
          compareReads(stores, model, random, seed);
        }
        switch (random.nextInt(150)) {
          case 0 -> stores.find(SHARD).compact(StoreModel.PARTITIONS[random.nextInt(5)], Buffer.buffer(), null);
          case 1 -> {
            stores.close();
            stores = new RocksStores(options);
            stores.open(SHARD, root, null);
          }
          case 2 -> {
            Path checkpoint = root.resolve("checkpoint-" + checkpoints++);
            stores.find(SHARD).checkpoint(checkpoint);
            stores.find(SHARD).install(checkpoint);
          }
          default -> { }
        }
      }
      compareReads(stores, model, random, seed);
      assertThat(stores.scans().count()).isZero();
    } finally {
      stores.close();
    }
  }

  private static void compareReads(RocksStores stores, StoreModel model, Random random, long seed) {
    RocksStore store = stores.find(SHARD);
    for (String partition : StoreModel.PARTITIONS) {
      NavigableMap<Buffer, ReadResult> expected = model.partition(partition);
      byte[] prefix = KeyLayout.prefix(partition);
      List<Buffer> keys = new ArrayList<>();
      for (int i = random.nextInt(8); i > 0; i--) {
        keys.add(StoreModel.key(random));
      }
      assertThat(store.reads().getMany(keys.stream().map(key -> KeyLayout.key(prefix, key)).toList()))
          .as("seed %d", seed)
          .isEqualTo(keys.stream().map(key -> expected.getOrDefault(key, new ReadResult(null, 0))).toList());
      Buffer from = StoreModel.key(random);
      Buffer to = random.nextBoolean() ? null : StoreModel.key(random);
      ScanOpen request = new ScanOpen(SHARD, true, partition, from, to, random.nextBoolean(),
          random.nextBoolean() ? -1 : random.nextInt(20), random.nextBoolean(), random.nextBoolean(),
          1 + random.nextInt(10), random.nextBoolean(), 0, false);
      assertThat(StoreFixture.read(stores.scans(), store, request)).as("seed %d, %s", seed, request)
          .isEqualTo(expected(expected, request));
      compareSeeks(stores, expected, request, random, seed);
    }
  }

  private static void compareSeeks(RocksStores stores, NavigableMap<Buffer, ReadResult> entries, ScanOpen scan,
      Random random, long seed) {
    ScanOpen request = new ScanOpen(SHARD, true, scan.partition(), scan.from(), scan.to(), scan.reverse(), -1, true,
        true, scan.pageEntries(), true, 0, false);
    ScanPage page = stores.scans().open(stores.find(SHARD), request, busId("reader"));
    for (int i = 0; i < 4; i++) {
      Buffer seek = StoreModel.key(random);
      page = stores.scans().next(new ScanNext(page.scanId(), seek));
      List<ScanEntry> rest = expected(entries, request).stream().filter(entry -> {
        int order = Arrays.compareUnsigned(entry.key().getBytes(), seek.getBytes());
        return request.reverse() ? order <= 0 : order >= 0;
      }).toList();
      assertThat(page.entries()).as("seed %d, %s, seek %s", seed, request, Arrays.toString(seek.getBytes()))
          .isEqualTo(rest.subList(0, page.entries().size()));
      assertThat(page.last()).isEqualTo(page.entries().size() == rest.size());
      assertThat(page.entries().isEmpty()).isEqualTo(rest.isEmpty());
    }
    stores.scans().close(page.scanId());
  }

  private static List<ScanEntry> expected(NavigableMap<Buffer, ReadResult> entries, ScanOpen request) {
    NavigableMap<Buffer, ReadResult> range = StoreModel.range(entries, request.from(), request.to());
    List<ScanEntry> expected = new ArrayList<>();
    (request.reverse() ? range.descendingMap() : range).forEach((key, found) -> {
      if (request.limit() < 0 || expected.size() < request.limit()) {
        expected.add(new ScanEntry(request.keys() ? key : null, request.values() ? found.value() : null,
            found.revision(), found.expiresMs()));
      }
    });
    return expected;
  }

  /** The same log gives the same bytes everywhere, or a checkpoint of one replica would not fit another's log. */
  @Test
  void theSameEntriesGiveTheSameBytes() throws Exception {
    long seed = Seeds.forTest();
    try (RocksStores stores = new RocksStores(StoreFixture.options())) {
      for (int shard = 1; shard <= 2; shard++) {
        stores.open(ShardId.of(shard), root.resolve("s" + shard), null);
        Random random = new Random(seed);
        StoreModel model = new StoreModel();
        for (int index = 1; index <= 500; index++) {
          List<Command> commands = model.commands(random, 1);
          model.apply(1, commands);
          long timeMs = model.later(random);
          stores.find(ShardId.of(shard)).apply(1, index, index % 10 == 0
              ? LogEntry.expire(FeatureLevel.NEWEST, timeMs, 5)
              : StoreFixture.entry(timeMs, commands.toArray(new Command[0])));
          if (shard == 2 && index % 100 == 0) { // what one replica does to its files is its own affair
            stores.find(ShardId.of(shard)).checkpoint(root.resolve("between-" + index));
            stores.find(ShardId.of(shard)).compact("a", Buffer.buffer(), null);
          }
        }
        stores.find(ShardId.of(shard)).checkpoint(root.resolve("c" + shard));
      }
      assertThat(StoreFixture.contents(root.resolve("c2"))).as("seed %d", seed)
          .isEqualTo(StoreFixture.contents(root.resolve("c1"))).hasSizeGreaterThan(20);
    }
  }
}
