package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.all;
import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.clear;
import static io.borough.verticles.storage.StoreFixture.delete;
import static io.borough.verticles.storage.StoreFixture.keys;
import static io.borough.verticles.storage.StoreFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.topology.FeatureLevel;
import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.CommandBatch;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.rocks.NativeDb;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rocksdb.PerfLevel;

/** Each range tombstone makes every read of its shard dearer, so only a large range may get one. */
@UnitTest
class SmallRangesTest extends OpenStore {
  private static String key(int n) {
    return String.format("%08d", n);
  }

  private static Command drop(String partition) {
    return Command.of(partition, new Mutation.Drop());
  }

  private long tombstones() {
    return store.memory().rangeDeletions();
  }

  private List<String> keysOf(String partition) {
    return keys(StoreFixture.read(stores.scans(), store, all(SHARD, partition)));
  }

  private void fill(String partition, int count, String value) {
    apply(0, IntStream.range(0, count).mapToObj(n -> put(partition, key(n), value)).toArray(Command[]::new));
  }

  private long recordsOf(Command command) {
    StoreCounts counts = new StoreCounts(stores, SHARD);
    long before = counts.writes();
    apply(0, command);
    return counts.writes() - before;
  }

  /** Returns how many records RocksDB's iterators step over in the write buffer while the commands are applied. */
  private long stepsOf(Command... commands) {
    return store.onCurrent(current -> current.use("count", db -> {
      NativeDb.of(db).setPerfLevel(PerfLevel.ENABLE_COUNT);
      try {
        NativeDb.of(db).getPerfContext().reset();
        apply(0, commands);
        return NativeDb.of(db).getPerfContext().getNextOnMemtableCount();
      } finally {
        NativeDb.of(db).setPerfLevel(PerfLevel.DISABLE);
      }
    }));
  }

  @Test
  void aDropOfOneEntryWritesWhatADeleteWritesAndAnEmptyRangeWritesNothing() {
    apply(0, put("deleted", "k", "v"), put("dropped", "k", "v"));
    long ofDelete = recordsOf(delete("deleted", "k"));
    assertThat(recordsOf(drop("dropped"))).isEqualTo(ofDelete);
    assertThat(recordsOf(drop("absent"))).isEqualTo(ofDelete - 1);
    assertThat(recordsOf(clear("absent", "a", "z"))).isEqualTo(ofDelete - 1);
    assertThat(keysOf("dropped")).isEmpty();
    assertThat(tombstones()).isZero();
  }

  @Test
  void aClearRemovesWhatItsOwnEntryHasPutBeforeItAndNothingAfterIt() {
    apply(0, put("p", "a", "v"));
    apply(0, put("p", "b", "v"), put("p", "y", "v"), clear("p", "", "x"), put("p", "c", "v"), put("p", "a", "v"),
        clear("p", "", "b"), put("p", "b", "v"));
    assertThat(keysOf("p")).containsExactly("b", "c", "y");
    assertThat(tombstones()).isZero();
  }

  /** The purge may have begun, and would not remove a key that is written once more as a tombstone. */
  @Test
  void aDropAfterAnErasureDoesNotWriteTheErasedKeysAgain() {
    fill("erased", 3, "v");
    byte[] erase = Command.of("erased", new Mutation.Erase()).toBytes();
    apply(new CommandBatch(0, List.of(new CommandBatch.Item(null, erase))).toBytes(FeatureLevel.NEWEST));
    assertThat(keysOf("erased")).isEmpty();
    apply(0, drop("absent"));
    assertThat(recordsOf(drop("erased"))).isEqualTo(recordsOf(drop("absent")));
  }

  @Test
  void aSmallAnchorExpiresKeyByKey() {
    apply(0, put("p", "a1", "v"), put("p", "b", "v"),
        Command.of("p", new Mutation.PutAnchor(bytes("a"), bytes(""), 10)));
    apply(LogEntry.expire(FeatureLevel.NEWEST, 20, 10));
    assertThat(keysOf("p")).containsExactly("b");
    assertThat(tombstones()).isZero();
  }

  @Test
  void aRangeOfManyKeysOrBytesGetsOneTombstoneAndIsNotReadToItsEnd() {
    fill("many", 3_000, "v");
    fill("large", 20, "v".repeat(64 * 1024));
    assertThat(stepsOf(clear("many", "", null))).isLessThan(300);
    assertThat(stepsOf(clear("large", "", null))).isLessThan(5);
    assertThat(tombstones()).isEqualTo(2);
    assertThat(keysOf("many")).isEmpty();
    assertThat(keysOf("large")).isEmpty();
  }

  /** The table keeps its last ten rows, so all rows that it has ever had lie in the range of each clear. */
  @Test
  void aTableThatIsTrimmedInEachTurnDoesNotPassOverItsFormerRows() {
    long steps = 0;
    for (int n = 0; n < 3_000; n++) {
      steps = stepsOf(put("p", key(n + 10), "v"), clear("p", "", key(n + 1)));
    }
    assertThat(steps).isLessThan(5);
    assertThat(tombstones()).isEqualTo(1);
    assertThat(keysOf("p")).hasSize(10);
  }

  @Test
  void aTableIsAlsoTrimmedKeyByKeyWhenManyTurnsShareAnEntry() {
    for (int first = 0; first < 3_000; first += 500) {
      List<Command> turns = new ArrayList<>();
      for (int n = first; n < first + 500; n++) {
        turns.addAll(List.of(put("p", key(n + 10), "v"), clear("p", "", key(n + 1))));
      }
      apply(0, turns.toArray(Command[]::new));
    }
    assertThat(tombstones()).isLessThanOrEqualTo(1);
    assertThat(keysOf("p")).hasSize(10);
  }

  /** What the store remembers as empty, and what has reached files, must not change what a clear removes. */
  @Test
  void randomPutsAndClearsLeaveWhatASortedSetHas() {
    long seed = Seeds.forTest();
    Random random = new Random(seed);
    NavigableSet<String> model = new TreeSet<>();
    for (int round = 0; round < 400; round++) {
      List<Command> commands = new ArrayList<>();
      for (int left = random.nextInt(6); left >= 0; left--) {
        int from = random.nextInt(600);
        int to = from + 1 + random.nextInt(random.nextInt(4) == 0 ? 300 : 6);
        if (random.nextBoolean()) {
          IntStream.range(from, to).mapToObj(SmallRangesTest::key).forEach(key -> {
            commands.add(put("p", key, "v"));
            model.add(key);
          });
        } else {
          int first = random.nextInt(4) == 0 ? 0 : from;
          commands.add(clear("p", key(first), key(to)));
          model.subSet(key(first), key(to)).clear();
        }
      }
      apply(0, commands.toArray(Command[]::new));
      if (random.nextInt(100) == 0) {
        store.onCurrent(current -> current).flush();
      }
      assertThat(keysOf("p")).as("seed %d, round %d", seed, round).isEqualTo(List.copyOf(model));
    }
  }
}
