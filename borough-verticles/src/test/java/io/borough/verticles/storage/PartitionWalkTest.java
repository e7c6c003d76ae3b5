package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation.SetTimer;
import io.borough.impl.message.StorageMessages.PartitionsRequest;
import io.borough.impl.topology.PartitionHash;
import io.borough.testing.ManualTicker;
import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.borough.verticles.storage.query.PartitionQueries;
import io.borough.verticles.storage.rocks.NativeDb;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rocksdb.PerfLevel;

/** A seek costs many steps, so a list of partitions steps over small partitions, and seeks only over large ones. */
@UnitTest
class PartitionWalkTest extends OpenStore {
  private record Work(List<String> names, long seeks, long steps) {}

  private void fill(int partitions, int entries, String value) {
    apply(0, IntStream.range(0, partitions * entries)
        .mapToObj(n -> put("cart/" + n / entries, "k" + n % entries, value)).toArray(Command[]::new));
  }

  private Work list(String prefix) {
    return store.onCurrent(current -> current.use("count", db -> {
      NativeDb.of(db).setPerfLevel(PerfLevel.ENABLE_COUNT);
      try {
        NativeDb.of(db).getPerfContext().reset();
        List<String> names = PartitionQueries.list(
            store, new PartitionsRequest(SHARD, 0, null, prefix, 1_000, 0), new ManualTicker()).names();
        return new Work(names, NativeDb.of(db).getPerfContext().getSeekOnMemtableCount(),
            NativeDb.of(db).getPerfContext().getNextOnMemtableCount());
      } finally {
        NativeDb.of(db).setPerfLevel(PerfLevel.DISABLE);
      }
    }));
  }

  @Test
  void smallPartitionsCostNoSeek() {
    fill(1_000, 2, "v");
    Work work = list("cart/99");
    assertThat(work.names()).hasSize(11);
    assertThat(work.seeks()).as("one for each key space").isEqualTo(3);
  }

  @Test
  void aPartitionOfManyEntriesCostsOneSeekAndAFewSteps() {
    fill(10, 200, "v");
    Work work = list("");
    assertThat(work.names()).hasSize(10);
    assertThat(work.seeks()).isEqualTo(3 + 10);
    assertThat(work.steps()).isLessThanOrEqualTo(10 * 10);
  }

  /** Each step over a large value would read it from the disk. */
  @Test
  void theWalkDoesNotStepOverLargeValues() {
    fill(3, 6, "v".repeat(8 * 1024));
    Work work = list("");
    assertThat(work.names()).hasSize(3);
    assertThat(work.steps()).isZero();
  }

  @Test
  void partitionsOfAnySizeAreListedOnceInTheOrderOfTheirHashes() {
    long seed = Seeds.forTest();
    Random random = new Random(seed);
    List<String> names = new ArrayList<>();
    List<Command> commands = new ArrayList<>();
    for (int n = 0; n < 200; n++) {
      String name = "p" + n;
      int entries = random.nextInt(14);
      int timers = random.nextBoolean() ? 0 : random.nextInt(14);
      IntStream.range(0, entries).forEach(i -> commands.add(put(name, "k".repeat(i), "v".repeat(random.nextInt(600)))));
      IntStream.range(0, timers).forEach(i -> commands.add(
          Command.of(name, new SetTimer(bytes("t" + i), bytes("timer"), 9_000))));
      if (entries + timers > 0) {
        names.add(name);
      }
    }
    apply(0, commands.toArray(Command[]::new));
    names.sort(Comparator.comparing(name -> PartitionHash.of(name), Long::compareUnsigned));
    assertThat(list("").names()).as("seed %d", seed).isEqualTo(names);
  }
}
