package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.WriteBatch;
import io.borough.codec.Codec;
import io.borough.error.UnavailableException;
import io.borough.impl.topology.PartitionHash;
import io.borough.info.RingInfo;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Prints the figures of a growing cluster for docs/reference/performance.md. It asserts none of them. */
@ProcessTest
@LongTest
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class SplitFiguresTest {
  private static final int ENTRIES = Integer.getInteger("borough.entries", 1_000_000);
  private static final int MOST_NODES = Integer.getInteger("borough.nodes", 6);
  private static final int PER_PARTITION = 100;
  private static final int TIMERS = 100_000;
  private static final int TURNS = 100_000;
  private static final Buffer KEY = Buffer.buffer("k");

  @TempDir
  private Path folder;

  /** Sets timers for tomorrow, or notes the longest time between two runs of a periodic one. */
  public static final class Clock extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      if ("fill".equals(turn.payload().body())) {
        IntStream.range(0, PER_PARTITION).forEach(id -> turn.setTimer("t" + id, Duration.ofDays(1), Payload.of(null)));
      } else {
        turn.as(Codec.string(), Codec.int64()).put("last", System.currentTimeMillis()).put("gap", 0L);
        turn.setTimer("tick", Duration.ZERO, Payload.of(null));
      }
      return Future.succeededFuture(Payload.of(null));
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      long nowMs = System.currentTimeMillis();
      turn.setTimer("tick", Duration.ZERO, Payload.of(null));
      return turn.as(Codec.string(), Codec.int64()).get("last").compose(last -> turn.as(Codec.string(), Codec.int64())
          .put("last", nowMs).update("gap", gap -> Math.max(gap, nowMs - last))).mapEmpty();
    }
  }

  @Test
  void thePausesOfASplit() {
    try (ForkedCluster cluster = new ForkedCluster(folder, "--shards", "1", "--actor",
        "clock/*=" + Clock.class.getName()).measured().onSockets().start(3)) {
      Borough client = cluster.client(new BoroughOptions().setRequestTimeoutMs(120_000));
      each(ENTRIES / PER_PARTITION, 16, number -> {
        WriteBatch batch = client.partition("data/" + number).batch();
        Buffer value = Buffer.buffer(new byte[100]);
        IntStream.range(0, PER_PARTITION).forEach(key -> batch.put(Buffer.buffer("k" + key), value));
        return batch.write();
      });
      each(TIMERS / PER_PARTITION, 16, number -> client.request("clock/" + number, Payload.of("fill")));
      String clock = upper("clock/ticking-");
      await(client.request(clock, Payload.of(null)));

      Partition moving = client.partition(upper("probe/"));
      Future<Integer> split = split(client, 5);
      long longestNanos = 0;
      for (int after = 0; after < 200; after += split.isComplete() ? 1 : 0) {
        long began = System.nanoTime();
        await(moving.put(KEY, KEY));
        longestNanos = Math.max(longestNanos, System.nanoTime() - began);
      }
      assertThat(await(split)).isEqualTo(2);
      long splitMs = System.currentTimeMillis();
      patiently().until(() -> await(client.partition(clock).as(Codec.string(), Codec.int64()).get("last")) > splitMs);
      long gapMs = await(client.partition(clock).as(Codec.string(), Codec.int64()).get("gap"));
      System.out.printf("%,d entries, %,d timers: the longest put took %d ms, and timers paused for %d ms%n", ENTRIES,
          TIMERS, longestNanos / 1_000_000, gapMs);
    }
  }

  /** A stall of the machine abandons a split. Its pause counts too. */
  private static Future<Integer> split(Borough client, int tries) {
    return client.admin().split(1).recover(cause -> tries > 1 && cause instanceof UnavailableException
        ? split(client, tries - 1) : Future.failedFuture(cause));
  }

  /** Returns a name in the upper half of the circle. */
  private static String upper(String prefix) {
    return Stream.iterate(0, number -> number + 1).map(number -> prefix + number)
        .filter(name -> PartitionHash.of(name) < 0).findFirst().orElseThrow();
  }

  @Test
  void eachNodesShareOfTheWork() {
    try (ForkedCluster cluster = new ForkedCluster(folder, "--actor", "count/*=" + CountingActor.class.getName())
        .measured().onSockets().with("placement", JsonObject.of("tickMs", 500, "splitAfterMs", 1_000)).start(3)) {
      Borough client = cluster.client(new BoroughOptions().setRequestTimeoutMs(120_000));
      for (int size = 3; size <= MOST_NODES; size *= 2) {
        int nodes = size;
        while (cluster.nodes().size() < nodes) {
          cluster.launch(cluster.make()).awaitReady();
        }
        patiently().until(() -> isSpread(await(client.ring()), nodes));
        IntFunction<Future<?>> turn = number -> client.request("count/" + number % 1_000, Payload.of(null));
        each(TURNS, 128 * nodes, turn); // warms the nodes up
        long[] turns = cluster.nodes().stream().mapToLong(GrowthTest::turns).toArray();
        long[] micros = cluster.nodes().stream().mapToLong(SplitFiguresTest::processorMicros).toArray();
        each(TURNS, 128 * nodes, turn);
        Arrays.setAll(micros, node -> (processorMicros(cluster.node(node)) - micros[node]) / TURNS);
        Arrays.setAll(turns, node -> GrowthTest.turns(cluster.node(node)) - turns[node]);
        assertThat(turns).doesNotContain(0);
        System.out.printf("%d nodes: turns %s, microseconds of a processor for each turn of the cluster %s%n", nodes,
            Arrays.toString(turns), Arrays.toString(micros));
      }
    }
  }

  private static boolean isSpread(RingInfo ring, int nodes) {
    return ring.isSettled() && ring.shards().stream().filter(shard -> shard.shard() > 0)
        .map(shard -> shard.leader()).distinct().count() == nodes;
  }

  private static long processorMicros(ForkedNode node) {
    return ProcessHandle.of(node.pid()).orElseThrow().info().totalCpuDuration().orElseThrow().toNanos() / 1_000;
  }

  /** Makes so many calls, in rounds of a width. */
  private static void each(int count, int width, IntFunction<Future<?>> call) {
    for (int first = 0; first < count; first += width) {
      await(Future.all(IntStream.range(first, Math.min(count, first + width)).mapToObj(call).toList()));
    }
  }

  private static ConditionFactory patiently() {
    return Awaitility.await().pollInSameThread().pollInterval(Duration.ofMillis(250)).atMost(Duration.ofMinutes(8));
  }
}
