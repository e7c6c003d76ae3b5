package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Partition;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.buffer.Buffer;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NodeTest
@LongTest
class StoppedReaderTest {
  private static final int READERS = 100;
  private static final int VALUE_BYTES = 64 << 10;
  private static final int WRITTEN_BYTES = 128 << 20;

  @TempDir
  private Path folder;

  /** A buffer for the readers would hold all that is written, even if they shared it. */
  @Test
  void stoppedReadersLeaveTheHeapFlatAndGoOnFromTheFiles() {
    try (LocalCluster cluster = new LocalCluster(folder).withShards(1)) {
      BoroughOptions options = cluster.options(0);
      options.getFeed().setWindowBytes(1 << 20).setHistoryBytes(4L * WRITTEN_BYTES);
      Partition partition = cluster.add(options).partition("read");
      AtomicInteger delivered = new AtomicInteger();
      List<ChangeStream> readers = Stream.generate(() -> partition.changes(new ChangeOptions()).pause()
          .handler(change -> delivered.incrementAndGet())).limit(READERS).toList();
      readers.forEach(reader -> await(reader.started()));

      write(partition); // fills each reader's page, and the caches of the log
      long before = usedHeapBytes();
      write(partition);
      long grown = usedHeapBytes() - before;

      System.out.printf("the heap has grown by %,d bytes from %,d, by writes of %,d%n", grown, before, WRITTEN_BYTES);
      assertThat(grown).isLessThan(WRITTEN_BYTES / 4);
      readers.get(0).resume();
      Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> delivered.get() == 2 * WRITTEN_BYTES / VALUE_BYTES);
    }
  }

  private static void write(Partition partition) {
    for (int i = 0; i < WRITTEN_BYTES / VALUE_BYTES; i++) {
      await(partition.put(Buffer.buffer("k" + i % 16), Buffer.buffer(new byte[VALUE_BYTES])));
    }
  }

  private static long usedHeapBytes() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
