package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.history.TimedCounter;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Timers whose time has come while no node ran: {@code borough.timers} of them, after {@code borough.downSeconds}.
 */
@ProcessTest
@LongTest
class TimerBacklogTest {
  private static final int PARTITIONS = 200;
  private static final int TIMERS = Integer.getInteger("borough.timers", 20_000);
  private static final int DOWN_SECONDS = Integer.getInteger("borough.downSeconds", 20);
  private static final int WRITERS = 16;

  @TempDir
  private Path folder;

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void allRunOnceAfterANightAndRequestsGoOnBeside() {
    try (ForkedCluster cluster = new ForkedCluster(folder,
        "--actor", TimedCounter.PATTERN + "=" + TimedCounter.class.getName()).measured().start(3)) {
      Borough client = cluster.client(new BoroughOptions());
      Instant begun = Instant.now();
      Instant due = begun.plusSeconds(DOWN_SECONDS / 2);
      for (int from = 0; from < TIMERS; from += 2_000) {
        List<Future<?>> writes = new ArrayList<>();
        for (int i = from; i < from + 2_000; i++) {
          writes.add(partition(client, i).setTimer("t%08d".formatted(i), due.plusMillis(i / 100), null));
        }
        await(Future.all(writes));
      }
      System.out.println("set in " + Duration.between(begun, Instant.now()));
      cluster.nodes().forEach(ForkedNode::kill);
      Instant restart = Instant.now().plusSeconds(DOWN_SECONDS);
      Awaitility.await().forever().until(() -> Instant.now().isAfter(restart));
      cluster.restore();
      Instant served = Instant.now();
      System.out.println("puts at first: " + putsOf(client, Duration.ofSeconds(12)));
      System.out.println("puts beside: " + putsOf(client, Duration.ofSeconds(8)));
      Awaitility.await().atMost(40, TimeUnit.MINUTES).pollInterval(1, TimeUnit.SECONDS)
          .until(() -> left(client) == 0);
      System.out.println("all ran within " + Duration.between(served, Instant.now()));
      System.out.println("puts alone: " + putsOf(client, Duration.ofSeconds(8)));
      long overtaken = 0;
      for (int i = 0; i < PARTITIONS; i++) {
        List<Entry> ran = await(partition(client, i).scan(new ScanOptions()).collect(Collectors.toList()));
        assertThat(ran).hasSize(TIMERS / PARTITIONS).allMatch(entry -> entry.value().getInt(0) == 1);
        overtaken += IntStream.range(1, ran.size()).filter(n -> ran.get(n).revision() < ran.get(n - 1).revision())
            .count();
      }
      assertThat(overtaken).as("timers that ran before an older one of their partition").isZero();
    }
  }

  private static Partition partition(Borough client, int timer) {
    return client.partition(TimedCounter.PATTERN.replace("*", "-" + timer % PARTITIONS));
  }

  private static long left(Borough client) {
    long left = 0;
    for (int i = 0; i < PARTITIONS; i++) {
      left += await(partition(client, i).timers(null, 1)).size();
    }
    return left;
  }

  private static String putsOf(Borough client, Duration time) {
    ConcurrentLinkedQueue<Long> nanos = new ConcurrentLinkedQueue<>();
    long until = System.nanoTime() + time.toNanos();
    List<Future<?>> writers = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      writers.add(put(client, i, until, nanos));
    }
    await(Future.all(writers));
    long[] sorted = nanos.stream().mapToLong(Long::longValue).sorted().toArray();
    return sorted.length / time.toSeconds() + "/s, p50 " + sorted[sorted.length / 2] / 1_000 + " us, p99 "
        + sorted[sorted.length * 99 / 100] / 1_000 + " us";
  }

  private static Future<?> put(Borough client, int writer, long until, ConcurrentLinkedQueue<Long> nanos) {
    long begun = System.nanoTime();
    return begun - until > 0 ? Future.succeededFuture()
        : client.partition("plain-" + writer).put(Buffer.buffer("k"), Buffer.buffer("v")).compose(revision -> {
          nanos.add(System.nanoTime() - begun);
          return put(client, writer, until, nanos);
        });
  }
}
