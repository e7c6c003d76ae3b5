package io.borough.verticles;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.borough.WriteBatch;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A view of a real size, whose build lasts several times as long as the history. */
@NodeTest
@LongTest
class LargeViewTest {
  private static final int ENTRIES = Integer.getInteger("borough.entries", 400_000);
  private static final int PARTITIONS = 400;
  private static final int WINDOW_BYTES = 2 << 20;
  private static final int OTHER_BYTES = 50_000; // in each round
  private static final long ROUND_MS = 50; // twenty writes a second to the view's partitions, and 1 MB to others
  private static final Buffer VALUE = Buffer.buffer(new byte[100]);

  private record Key(int number) {}

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void itIsBuiltOnceWhileItFollowsWritesAndOtherPartitionsFillTheHistory(@TempDir Path folder)
      throws InterruptedException {
    try (LocalCluster cluster = new LocalCluster(folder).withShards(3).withRequestTimeoutMs(60_000)) {
      BoroughOptions options = cluster.options(0);
      options.getFeed().setWindowBytes(WINDOW_BYTES);
      Borough node = cluster.add(options);
      for (int partition = 0; partition < PARTITIONS; partition++) {
        WriteBatch batch = node.partition("order/" + partition).batch();
        for (int entry = 0; entry < ENTRIES / PARTITIONS; entry++) {
          batch.put(Buffer.buffer().appendInt(entry), VALUE);
        }
        await(batch.write());
      }

      AtomicInteger calls = new AtomicInteger(); // for the first entries
      ViewFunction function = (partition, entry) -> {
        calls.addAndGet(entry.key().getInt(0) >= 0 ? 1 : 0);
        return List.of(ViewRow.of(new Key(partition.hashCode() % 16), entry.value()));
      };
      long begunNanos = System.nanoTime();
      View view = node.view("large", 1, "order/*", function.withTotals(Key.class));
      Future<Void> built = view.awaitCurrent(Duration.ofMinutes(20));
      List<Future<Long>> writes = new ArrayList<>();
      int rounds = 0;
      for (; !built.isComplete() && calls.get() <= ENTRIES; rounds++) {
        writes.add(node.partition("order/" + rounds % PARTITIONS).put(Buffer.buffer().appendInt(-1 - rounds), VALUE));
        writes.add(node.partition("other/" + rounds % 10).put(VALUE, Buffer.buffer(new byte[OTHER_BYTES])));
        Thread.sleep(ROUND_MS); // the pace of the load, which must not wait for the node; nothing is awaited here
      }
      System.out.printf("%d entries in %d ms, beside %d times the history%n", calls.get(),
          TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begunNanos), (long) rounds * OTHER_BYTES / WINDOW_BYTES);

      assertThat(calls).as("the function's calls").hasValue(ENTRIES);
      await(Future.all(writes));
      await(view.awaitCurrent(Duration.ofMinutes(1)));
      assertThat(await(view.totals(List.of())).count()).isEqualTo(ENTRIES + rounds);
    }
  }
}
