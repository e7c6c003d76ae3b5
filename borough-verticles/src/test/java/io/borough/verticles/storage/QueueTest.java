package io.borough.verticles.storage;

import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.delete;
import static io.borough.verticles.storage.StoreFixture.entry;
import static io.borough.verticles.storage.StoreFixture.put;
import static io.borough.verticles.storage.StoreFixture.scan;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation.RemoveTimer;
import io.borough.impl.command.Command.Mutation.SetTimer;
import io.borough.impl.command.Command.Mutation.StoreReply;
import io.borough.impl.message.StorageMessages.ScanEntry;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.DueTimersRequest;
import io.borough.impl.message.timer.TimerMessages.TimersRequest;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.ShardId;
import io.borough.options.StorageOptions;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.rocks.NativeDb;
import io.borough.verticles.storage.timer.TimerQueries;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;

/** A queue: entries are added at one end and taken from the other, so that all that was ever taken lies before it. */
@UnitTest
class QueueTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final int LENGTH = 100;
  private static final int TAKEN = 40_000;

  @TempDir
  Path root;

  static String key(int n) {
    return String.format("%08d", n);
  }

  static List<ScanEntry> head(RocksStores stores) {
    return StoreFixture.read(stores.scans(), stores.find(SHARD),
        scan(SHARD, "queue", bytes(""), null, false, 1, 1, false));
  }

  /** Returns how many removed entries a look at the queue's first entry passes over. */
  private static long passedOver(RocksStores stores) {
    return passedOver(stores, () -> assertThat(head(stores)).hasSize(1));
  }

  private static long passedOver(RocksStores stores, Runnable work) {
    return stores.find(SHARD).onCurrent(current -> current.use("count", db -> {
      NativeDb.of(db).setPerfLevel(PerfLevel.ENABLE_COUNT);
      try {
        NativeDb.of(db).getPerfContext().reset();
        work.run();
        return NativeDb.of(db).getPerfContext().getInternalDeleteSkippedCount();
      } finally {
        NativeDb.of(db).setPerfLevel(PerfLevel.DISABLE);
      }
    }));
  }

  /** Otherwise a queue becomes slower with each entry taken from it, until its shard happens to be compacted. */
  @Test
  void whatWasTakenFromAQueueDoesNotSlowItsReaders() {
    try (RocksStores stores = new RocksStores(new StorageOptions())) {
      stores.open(SHARD, root, null);
      RocksStore store = stores.find(SHARD);
      for (int n = 0; n < TAKEN; n += LENGTH) {
        Command[] commands = new Command[2 * LENGTH];
        for (int i = 0; i < LENGTH; i++) {
          commands[2 * i] = put("queue", key(n + i + LENGTH), "an entry");
          commands[2 * i + 1] = delete("queue", key(n + i));
        }
        store.apply(1, 1 + n / LENGTH, entry(commands));
        assertThat(head(stores).get(0).key().toString()).isEqualTo(key(n + LENGTH));
      }
      Awaitility.await().atMost(30, TimeUnit.SECONDS).until(() -> passedOver(stores), count -> count < TAKEN / 10);
    }
  }

  /** Every turn leaves a removed reply behind the timers and their pointers. */
  @Test
  void timersPassNeitherOverExpiredRepliesNorOverFormerTimers() {
    try (RocksStores stores = new RocksStores(new StorageOptions())) {
      stores.open(SHARD, root, null);
      RocksStore store = stores.find(SHARD);
      long index = 0;
      for (int n = 1; n <= LENGTH; n++) {
        store.apply(1, ++index, entry(n, Command.of("p", new StoreReply(bytes(key(n)), bytes("reply"), 1)),
            Command.of("p", new SetTimer(bytes("t"), bytes("timer"), n))));
        store.apply(1, ++index, entry(n, Command.of("p", new RemoveTimer(bytes("t"), n))));
      }
      store.apply(1, ++index, LogEntry.expire(FeatureLevel.NEWEST, 1_000, LENGTH));
      store.apply(1, ++index, entry(1_000, Command.of("p", new SetTimer(bytes("t"), bytes("timer"), 2_000))));
      assertThat(passedOver(stores, () -> {
        DueTimersRequest due = new DueTimersRequest(SHARD, DueTimer.firstAt(0), 2_000, 10, false);
        assertThat(TimerQueries.due(store, due).timers()).hasSize(1);
        assertThat(TimerQueries.list(store, new TimersRequest(SHARD, "p", bytes(""), 10)).entries()).hasSize(1);
      })).isZero();
    }
  }
}
