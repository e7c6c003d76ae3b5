package io.borough.verticles.floods;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.info.BackupInfo;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.cli.BoroughCommand;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.kit.ForkedCluster;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes take puts at full load, and a command with a heap smaller than their log replays a tenth of it, and all.
 * It prints the figures of docs/reference/performance.md, and asserts only what does not depend on the machine's speed.
 */
@ProcessTest
@LongTest
class ReplayScaleTest {
  private static final int PUTS = Integer.getInteger("borough.entries", 2_000_000);
  private static final int IN_FLIGHT = Integer.getInteger("borough.inflight", 256);
  private static final int PARTITIONS = 100;
  private static final int KEYS = 1_000;

  @TempDir
  private Path folder;

  @TempDir
  private Path scratch;

  private record Stage(int puts, long writtenMs, Instant time) {}

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void tenTimesTheLogFitsTheSameHeapAndAStoppedCommandLeavesNoFiles() throws Exception {
    for (Stage stage : writeLog()) {
      long begun = System.nanoTime();
      assertThat(command("restore", "--at=" + stage.time(), "--data=" + folder.resolve("data-" + stage.puts()))
          .waitFor()).isZero();
      System.out.printf("%,d puts: written in %d ms, restored in %d ms%n", stage.puts(), stage.writtenMs(),
          since(begun));
    }

    Process export = command("export", "p0", "--scratch=" + scratch); // it stalls when its output fills the pipe
    try {
      Awaitility.await().atMost(Duration.ofMinutes(1))
          .until(() -> DurableFiles.list(scratch).stream().anyMatch(own -> Files.exists(own.resolve("db/active"))));
    } finally {
      export.toHandle().destroy();
    }
    assertThat(export.waitFor()).isNotZero();
    assertThat(scratch).isEmptyDirectory();
  }

  private List<Stage> writeLog() throws InterruptedException {
    List<Stage> stages = new ArrayList<>();
    try (ForkedCluster cluster = new ForkedCluster(folder.resolve("cluster"), "--backup-to",
        folder.resolve("target").toString(), "--backup-every", "1d", "--backup-log-every", "1m").onSockets().start(3)) {
      Borough client = cluster.client(new BoroughOptions().setRequestTimeoutMs(60_000));
      BackupInfo base = await(client.admin().backup());
      int written = 0;
      long writtenMs = 0;
      for (int puts : List.of(0, PUTS / 10, PUTS)) {
        long begun = System.nanoTime();
        put(client, puts - written);
        written = puts;
        writtenMs += since(begun);
        stages.add(new Stage(puts, writtenMs, await(client.admin().backupLog())));
      }
      assertThat(await(client.admin().backups())).as("all puts are only in the log").last().isEqualTo(base);
    }
    return stages;
  }

  private static void put(Borough client, int count) throws InterruptedException {
    Random random = new Random(count);
    Semaphore slots = new Semaphore(IN_FLIGHT);
    AtomicReference<Throwable> failure = new AtomicReference<>();
    byte[] value = new byte[100];
    for (int i = 0; i < count && failure.get() == null; i++) {
      slots.acquire();
      random.nextBytes(value);
      client.partition("p" + random.nextInt(PARTITIONS))
          .put(Buffer.buffer().appendInt(random.nextInt(KEYS)), Buffer.buffer(value))
          .onFailure(failure::set).onComplete(done -> slots.release());
    }
    slots.acquire(IN_FLIGHT);
    assertThat(failure.get()).isNull();
  }

  private Process command(String... arguments) throws IOException {
    List<String> line = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx48m", "-cp", System.getProperty("java.class.path"), BoroughCommand.class.getName()));
    line.addAll(List.of(arguments));
    line.add("--from=" + folder.resolve("target"));
    return new ProcessBuilder(line).redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  private static long since(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }
}
