package io.borough.verticles.floods;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Migration;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.options.BoroughOptions;
import io.borough.options.SweepOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.cli.InProcessCommand;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node with {@code -Xmx256m} migrates many partitions by the command, beside a thousand other turns a second. */
@ProcessTest
@LongTest
class SweepScaleTest {
  private static final int PARTITIONS = Integer.getInteger("borough.partitions", 100_000);
  private static final int RATE = Integer.getInteger("borough.rate", SweepOptions.DEFAULT_RATE);
  private static final int PARTS = 4; // the heap is read between them, since a collection would count as latency
  private static final Buffer KEY = Buffer.buffer("k");
  private static final Buffer VALUE = Buffer.buffer(new byte[100]);

  /** Rewrites its value, in a turn and in a migration. */
  public static final class Rewriter extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turn.put(KEY, VALUE);
      return Future.succeededFuture();
    }

    @Override
    protected Future<Boolean> migrateState(Migration migration) {
      Turn turn = migration.turn();
      return turn.get(KEY).map(value -> turn.put(KEY, value.copy().appendInt(1))).map(true);
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aSweepKeepsTheHeapFlatAndFailsNoOtherTurn(@TempDir Path folder) throws InterruptedException {
    try (ForkedCluster cluster =
        new ForkedCluster(folder, "--actor", "p*=" + Rewriter.class.getName(), "--actor-version", "p*=1").measured()) {
      cluster.onSockets().start(1);
      ForkedNode node = cluster.node(0);
      Borough client = cluster.client(new BoroughOptions().setRequestTimeoutMs(60_000));
      int each = PARTITIONS / PARTS;
      fill(client, each * PARTS);
      long begun = System.nanoTime();
      assertThat(borough(node, "pending", "p*")).contains(" " + each * PARTS + " ");
      System.out.printf("%,d timers counted in %,d ms%n", each * PARTS, (System.nanoTime() - begun) / 1_000_000);

      long[] heapMib = new long[PARTS];
      for (int part = 0; part < PARTS; part++) {
        try (PacedPuts turns = new PacedPuts((name, key) -> client.request(name, Payload.of(null)))) {
          long calmMs = each * 250L / RATE; // a quarter of the part's sweep
          Thread.sleep(part == 0 ? calmMs : calmMs / 4); // warms up
          turns.take();
          Thread.sleep(calmMs);
          System.out.println("turns alone: " + turns.take());
          assertThat(borough(node, "migrate", "p" + part + "/*", "--rate=" + RATE)).endsWith("1        " + each + "\n");
          PacedPuts.Figures beside = turns.take();
          System.out.println("beside the sweep: " + beside);
          assertThat(beside.failures()).isEmpty();
        }
        heapMib[part] = LongStream.generate(() -> FloodTest.heapOf(node)).limit(2).min().orElseThrow();
        System.out.printf("%,d partitions migrated: %d MiB of heap%n", each * (part + 1), heapMib[part]);
      }
      assertThat(heapMib[PARTS - 1]).isLessThan(heapMib[0] + 16);
    }
  }

  /** Writes partitions directly, which leaves them at version 0. */
  private static void fill(Borough client, int partitions) {
    Instant tomorrow = Instant.now().plusSeconds(86_400);
    for (int done = 0; done < partitions; done += 1_000) {
      await(Future.all(IntStream.range(done, Math.min(partitions, done + 1_000))
          .mapToObj(i -> client.partition("p" + i % PARTS + "/" + i))
          .map(partition -> Future.all(partition.put(KEY, VALUE), partition.setTimer("t", tomorrow, null))).toList()));
    }
  }

  private static String borough(ForkedNode node, String... arguments) {
    return InProcessCommand.run(Map.of("BOROUGH_URL", node.url()), List.of(arguments)).out();
  }
}
