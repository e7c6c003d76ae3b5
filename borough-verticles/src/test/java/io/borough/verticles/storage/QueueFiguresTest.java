package io.borough.verticles.storage;

import static io.borough.verticles.storage.OpenStore.SHARD;
import static io.borough.verticles.storage.QueueTest.head;
import static io.borough.verticles.storage.QueueTest.key;
import static io.borough.verticles.storage.StoreFixture.bytes;
import static io.borough.verticles.storage.StoreFixture.clear;
import static io.borough.verticles.storage.StoreFixture.delete;
import static io.borough.verticles.storage.StoreFixture.entry;
import static io.borough.verticles.storage.StoreFixture.put;
import static io.borough.verticles.storage.StoreFixture.putFor;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation.RemoveTimer;
import io.borough.impl.command.Command.Mutation.SetTimer;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.DueTimersRequest;
import io.borough.impl.topology.FeatureLevel;
import io.borough.options.StorageOptions;
import io.borough.testing.LongTest;
import io.borough.testing.UnitTest;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.timer.TimerQueries;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Prints how long a look at the head of a queue of 100 entries takes while a million pass through one store. */
@UnitTest
@LongTest
@Isolated
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class QueueFiguresTest {
  private static final int LENGTH = 100;

  @TempDir
  private Path root;

  /** How entries leave the queue. */
  enum Removal {
    DELETE, TTL, TIMER, CLEAR
  }

  private static Command appending(Removal removal, int n) {
    return switch (removal) {
      case TTL -> putFor(1, "queue", key(n), "an entry");
      case TIMER -> Command.of("queue", new SetTimer(bytes(key(n)), bytes("an entry"), n));
      default -> put("queue", key(n), "an entry");
    };
  }

  /** Returns the log entry that removes what was appended in the round before. */
  private static byte[] removing(Removal removal, int round) {
    IntStream former = IntStream.range((round - 1) * LENGTH, round * LENGTH);
    return switch (removal) {
      case TTL -> LogEntry.expire(FeatureLevel.NEWEST, round, LENGTH);
      case TIMER -> entryOf(round, former, n -> Command.of("queue", new RemoveTimer(bytes(key(n)), n)));
      case DELETE -> entryOf(round, former, n -> delete("queue", key(n)));
      case CLEAR -> entryOf(round, former.filter(n -> n % 10 == 0), n -> clear("queue", key(n), key(n + 10)));
    };
  }

  private static byte[] entryOf(int round, IntStream numbers, IntFunction<Command> command) {
    return entry(round, numbers.mapToObj(command).toArray(Command[]::new));
  }

  @ParameterizedTest
  @EnumSource
  void theHeadIsFoundAfterAMillionEntries(Removal removal) {
    long[] micros = new long[1_000_000 / LENGTH];
    try (RocksStores stores = new RocksStores(new StorageOptions())) {
      stores.open(SHARD, root, null);
      RocksStore store = stores.find(SHARD);
      for (int round = 1; round <= micros.length; round++) {
        IntStream next = IntStream.range(round * LENGTH, (round + 1) * LENGTH);
        store.apply(1, 2L * round - 1, entryOf(round, next, n -> appending(removal, n)));
        store.apply(1, 2L * round, removing(removal, round));
        long begun = System.nanoTime();
        Buffer first = removal != Removal.TIMER ? head(stores).get(0).key()
            : TimerQueries.due(store, new DueTimersRequest(SHARD, DueTimer.firstAt(0), Integer.MAX_VALUE, 1, false))
                .timers().get(0).id();
        micros[round - 1] = (System.nanoTime() - begun) / 1_000;
        assertThat(first).hasToString(key(round * LENGTH));
      }
    }
    System.out.printf("%s: p50 of the first 100 looks %d us, of the last 1,000 %d us; p99 %d us, longest %d us%n",
        removal, percentile(micros, 0, 100, 50), percentile(micros, micros.length - 1_000, micros.length, 50),
        percentile(micros, 1, micros.length, 99), percentile(micros, 1, micros.length, 100)); // the first loads classes
  }

  private static long percentile(long[] values, int from, int to, int percent) {
    return Arrays.stream(values, from, to).sorted().toArray()[(to - from - 1) * percent / 100];
  }
}
