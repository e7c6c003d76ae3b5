package io.borough.verticles.floods;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.WriteBatch;
import io.borough.info.BackupInfo;
import io.borough.options.BoroughOptions;
import io.borough.testing.Futures;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.cli.BoroughCommand;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.Pace;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes with {@code -Xmx256m} are backed up and restored with a tenth of their entries, and with all. It prints
 * the figures of docs/reference/performance.md, and asserts only what does not depend on the machine's speed.
 */
@ProcessTest
@LongTest
class BackupScaleTest {
  private static final int ENTRIES = Integer.getInteger("borough.entries", 5_000_000);
  private static final int ROUNDS = 3;
  private static final int INCREMENTS = 6; // the fourth flush at the latest starts a compaction
  private static final int BATCH = 1_000;
  private static final int PARTITIONS = 100;
  private static final int PUTS_PER_SECOND = 2_000;
  private static final long QUIET_MS = 8_000;

  @TempDir
  private Path folder;

  private final Random random = new Random(1);
  private Borough client;
  private Path target;
  private int entries;

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void tenTimesTheDataFitsTheSameHeapAndALaterBackupIsSmall() throws Exception {
    target = folder.resolve("target");
    try (ForkedCluster cluster = new ForkedCluster(folder.resolve("cluster"), "--backup-to", target.toString())
        .measured().onSockets().start(3)) {
      client = cluster.client(new BoroughOptions().setRequestTimeoutMs(60_000));
      for (int size : List.of(ENTRIES / 10, ENTRIES)) {
        append(size - entries);
        long begun = System.nanoTime();
        BackupInfo full = await(fullBackup());
        System.out.printf("%,d entries: %,d bytes in %d ms, heaps %s MiB%n", size, full.bytes(), since(begun),
            cluster.nodes().stream().map(FloodTest::heapOf).toList());
        restore(size);
      }
      assertThat(IntStream.range(0, INCREMENTS).mapToDouble(round -> addedShare()).min().orElseThrow())
          .as("the share of a backup before which no compaction has rewritten a shard").isLessThan(0.1);

      p99Until(quiet()); // warms the nodes up
      for (int round = 0; round < ROUNDS; round++) {
        System.out.printf("p99 of puts: %.1f ms alone, %.1f ms beside a full backup%n", p99Until(quiet()),
            p99Until(fullBackup()));
      }
    }
  }

  private double addedShare() {
    append(ENTRIES / 100);
    BackupInfo backup = await(client.admin().backup());
    System.out.printf("after 1 %% more entries: %,d of %,d bytes%n", backup.addedBytes(), backup.bytes());
    return (double) backup.addedBytes() / backup.bytes();
  }

  private Future<BackupInfo> fullBackup() throws IOException {
    DurableFiles.delete(target);
    return client.admin().backup();
  }

  private static Future<Void> quiet() {
    return Future.future(over -> Pace.after(QUIET_MS, over::complete));
  }

  private Buffer value() {
    byte[] value = new byte[100];
    random.nextBytes(value);
    return Buffer.buffer(value);
  }

  private void append(int count) {
    Deque<Future<Long>> open = new ArrayDeque<>();
    for (int end = entries + count; entries < end; entries += BATCH) {
      WriteBatch batch = client.partition("p" + entries / BATCH % PARTITIONS).batch();
      IntStream.range(entries, entries + BATCH).forEach(key -> batch.put(Buffer.buffer().appendInt(key), value()));
      open.add(batch.write());
      if (open.size() > 16) {
        await(open.remove());
      }
    }
    open.forEach(Futures::await);
  }

  /** Sends puts at a fixed rate, and counts each one's time from when it was due. */
  private double p99Until(Future<?> end) {
    Histogram micros = new ConcurrentHistogram(3);
    List<Future<Long>> puts = new ArrayList<>();
    for (long next = System.nanoTime(); !end.isComplete(); next += TimeUnit.SECONDS.toNanos(1) / PUTS_PER_SECOND) {
      long due = next;
      LockSupport.parkNanos(due - System.nanoTime());
      puts.add(client.partition("p" + random.nextInt(PARTITIONS)).put(Buffer.buffer("hot"), value())
          .onSuccess(done -> micros.recordValue(Math.max(0, (System.nanoTime() - due) / 1_000))));
    }
    await(end);
    await(Future.all(puts));
    return micros.getValueAtPercentile(99) / 1e3;
  }

  private void restore(int size) throws IOException, InterruptedException {
    Path own = Files.createDirectory(folder.resolve("restored"));
    long copyMs = run("sh", "-c", "cp -r \"$0\" \"$1\" && find \"$0\" -type f -exec sha256sum {} +", target.toString(),
        own.resolve("copy").toString());
    DurableFiles.delete(own.resolve("copy"));
    long restoreMs = run(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx48m", "-cp",
        System.getProperty("java.class.path"), BoroughCommand.class.getName(), "restore", "--from", target.toString(),
        "--data", own.resolve("data").toString());
    List<String> flags = List.of("--http-port", "0", "--transport", "sockets");
    try (ForkedNode node = new ForkedNode(own, List.of("-Xmx256m", "-da:io.borough..."), flags)) {
      long begun = System.nanoTime();
      HttpApi api = node.launch().awaitReady().api();
      Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> api.put("p0", "k", "v").status() == 204);
      System.out.printf("%,d entries: restore %d ms, start %d ms; cp -r and sha256sum %d ms%n", size, restoreMs,
          since(begun), copyMs);
    }
    DurableFiles.delete(own);
  }

  private static long run(String... command) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    assertThat(new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.INHERIT).start().waitFor()).isZero();
    return since(begun);
  }

  private static long since(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }
}
