package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.info.ShardInfo;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.Pace;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a handler that blocks for a minute costs the partitions beside it, on each node of three in turn. */
@ProcessTest
@LongTest
class BlockingHandlerFiguresTest {
  private static final long BLOCK_MS = 60_000;
  private static final int PARTITIONS = 32;
  private static final long PAUSE_MS = 20; // of each client after an operation: the processors are the nodes'
  private static final Buffer KEY = Buffer.buffer("key");

  @TempDir
  private Path folder;

  private volatile Phase phase;
  private volatile boolean over;

  /** Sleeps for as long as it is told. */
  public static final class Sleeper extends RequestVerticle {
    /** Called by the node that deploys it. */
    public Sleeper() {}

    @Override
    protected Future<Payload> handle(Request request) {
      try {
        Thread.sleep(Long.parseLong(request.payload().body()));
      } catch (InterruptedException e) {
        return Future.failedFuture(e);
      }
      return Future.succeededFuture();
    }
  }

  /** The operations that begin between two moments: their times in nanoseconds, and the failures. */
  private record Phase(int blockedShard, ConcurrentLinkedQueue<Long> own, ConcurrentLinkedQueue<Long> others,
      ConcurrentLinkedQueue<String> failures) {
    Phase(int blockedShard) {
      this(blockedShard, new ConcurrentLinkedQueue<>(), new ConcurrentLinkedQueue<>(), new ConcurrentLinkedQueue<>());
    }

    static double p99Ms(ConcurrentLinkedQueue<Long> times) {
      long[] sorted = times.stream().mapToLong(Long::longValue).sorted().toArray();
      return sorted[(int) (sorted.length * 0.99)] / 1e6;
    }
  }

  private void load(Partition partition, int shard, boolean put) {
    if (over) {
      return;
    }
    Phase now = phase;
    long begun = System.nanoTime();
    Future<?> operation = put ? partition.put(KEY, KEY) : partition.get(KEY);
    operation.onComplete(done -> {
      (shard == now.blockedShard ? now.own : now.others).add(System.nanoTime() - begun);
      if (done.failed()) {
        now.failures.add(partition.name() + ": " + done.cause());
      }
      Pace.after(PAUSE_MS, () -> load(partition, shard, put));
    });
  }

  private Phase measured(int blockedShard) {
    Phase measured = new Phase(blockedShard);
    phase = measured;
    Awaitility.await().pollDelay(BLOCK_MS, TimeUnit.MILLISECONDS).atMost(2 * BLOCK_MS, TimeUnit.MILLISECONDS)
        .until(() -> true);
    return measured;
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void aHandlerThatBlocksForAMinuteDelaysNoReadAndNoWrite() {
    try (ForkedCluster cluster = new ForkedCluster(folder, "--handler", Sleeper.class.getName()).measured().start(3)) {
      Borough client = cluster.client(new BoroughOptions());
      try {
        List<Partition> partitions = IntStream.range(0, PARTITIONS).mapToObj(i -> client.partition("p" + i)).toList();
        List<Integer> shards = new ArrayList<>();
        phase = new Phase(-1);
        for (Partition partition : partitions) {
          int shard = await(partition.info()).shard();
          shards.add(shard);
          load(partition, shard, true);
          load(partition, shard, false);
        }
        measured(-1); // the JVMs warm up
        double before = Phase.p99Ms(measured(-1).others);
        for (ForkedNode node : cluster.nodes()) {
          List<Integer> led = await(client.ring()).shards().stream()
              .filter(shard -> node.nodeId().equals(shard.leader())).map(ShardInfo::shard).toList();
          int blocked =
              IntStream.range(0, PARTITIONS).filter(i -> led.contains(shards.get(i))).findFirst().orElseThrow();
          client.request(partitions.get(blocked).name(), Payload.of(Long.toString(BLOCK_MS)));
          Phase during = measured(shards.get(blocked));
          double own = Phase.p99Ms(during.own);
          double others = Phase.p99Ms(during.others);
          System.out.printf("p99 of other shards %.1f ms before and %.1f ms during, of its own shard %.1f ms%n",
              before, others, own);
          assertThat(during.failures).isEmpty();
          assertThat(others).isLessThan(2 * before);
          assertThat(own).isLessThan(2 * before);
          assertThat(node.errors()).contains("has been blocked for"); // Vert.x names the handler's thread
        }
      } finally {
        over = true;
      }
    }
  }
}
