package io.borough.verticles.shard;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Environment;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.options.ActorOptions;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Transport;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.testing.RunningTime;
import io.borough.verticles.NodeProvider;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose eight shards could each queue 500 writes, and whose heap allows 2,048 waiting ones. */
@NodeTest
class ManyQueuesTest {
  private static final int PARTITIONS = 80;
  private static final int WRITES = 50; // of each partition
  private static final Buffer KEY = Buffer.buffer("k");

  private final Promise<Payload> end = Promise.promise();
  private final AtomicInteger turns = new AtomicInteger();
  private Borough node;

  private static final class SmallHeap implements Ticker, Environment {
    @Override
    public long nanos() {
      return RunningTime.TICKER.nanos();
    }

    @Override
    public Environment environment() {
      return this;
    }

    @Override
    public long heapBytes() {
      return 16 << 20;
    }
  }

  private final class Waiting extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      turns.incrementAndGet();
      return end.future();
    }
  }

  @AfterEach
  void stop() {
    await(node.stop());
  }

  @Test
  void theWritesThatWaitForAllShardsAreBoundedByTheHeap(@TempDir Path folder) {
    BoroughOptions options = new BoroughOptions().setDataDir(folder.toString()).setTransport(Transport.SOCKETS)
        .setPort(0).setShards(8).setRequestTimeoutMs(120_000).setStartTimeoutMs(120_000);
    options.getRaft().setFsync(false).setMaxQueuedCommands(500);
    node = NodeProvider.dataNode(null, options, new SmallHeap(), NodeClock.SYSTEM);
    await(node.start());
    await(node.deployActor("slow-*", Waiting::new, new ActorOptions().setTurnTimeoutMs(120_000)));
    await(Future.all(IntStream.range(0, PARTITIONS).mapToObj(i -> put("slow-" + i)).toList()));
    IntStream.range(0, PARTITIONS)
        .forEach(i -> node.request("slow-" + i, Payload.of(null), new RequestOptions().setTimeoutMs(120_000)));
    Awaitility.await().atMost(Futures.PATIENCE).until(() -> turns.get() == PARTITIONS);

    List<Future<Long>> puts = new ArrayList<>();
    IntStream.range(0, WRITES * PARTITIONS).forEach(i -> puts.add(put("slow-" + i % PARTITIONS)));
    for (int i = 0; i < PARTITIONS; i++) {
      await(put("other-" + i));
    }
    end.complete(Payload.of(null));
    await(Future.join(puts).otherwiseEmpty());

    assertThat(puts.stream().filter(Future::succeeded).count()).isBetween(2_000L, 2_500L);
    assertThat(puts).filteredOn(Future::failed)
        .allMatch(put -> ((BoroughException) put.cause()).code() == ErrorCode.OVERLOADED);
  }

  private Future<Long> put(String partition) {
    return node.partition(partition).put(KEY, KEY);
  }
}
