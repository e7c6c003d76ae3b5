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
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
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
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes take puts at full load, and a command with a heap smaller than their log replays a tenth of it, and all.
 * Another finds the damaged ones among 100,000 partitions. The test prints the figures of
 * docs/reference/performance.md, and asserts only what does not depend on the machine's speed.
 */
@ProcessTest
@LongTest
class ReplayScaleTest {
  private static final int PUTS = Integer.getInteger("borough.entries", 2_000_000);
  private static final int IN_FLIGHT = Integer.getInteger("borough.inflight", 256);
  private static final int PARTITIONS = 100;
  private static final int KEYS = 1_000;
  private static final int ORDERS = 100_000;
  private static final int DAMAGED = 50;

  @TempDir
  private Path folder;

  @TempDir
  private Path scratch;

  private record Stage(int puts, long writtenMs, Instant time) {}

  private interface Load {
    void put(Borough client, int count) throws InterruptedException;
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void tenTimesTheLogFitsTheSameHeapAndAStoppedCommandLeavesNoFiles() throws Exception {
    for (Stage stage : writeLog(ReplayScaleTest::putRandomly)) {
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

  /** Each stage damages the same orders with its first puts, and its later puts may overwrite the damage. */
  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void aSearchFindsTheDamagedPartitionsAndListsAllInTheSameHeap() throws Exception {
    List<Stage> stages = writeLog((client, count) -> put(count, i -> client.partition("order/" + i % ORDERS)
        .put(Buffer.buffer(":order"), JsonObject.of("cents", i < DAMAGED ? -1 : i, "to", "x".repeat(75)).toBuffer())));
    for (Stage stage : stages) {
      String until = "--until=" + stage.time();
      long begun = System.nanoTime();
      assertThat(linesOf(command("history", "order/*", until, "--of-key=:order", "--contains=-1")))
          .containsExactlyInAnyOrderElementsOf(orders(stage.puts() == 0 ? 0 : DAMAGED));
      System.out.printf("%,d puts: written in %d ms, searched in %d ms%n", stage.puts(), stage.writtenMs(),
          since(begun));
    }
    long begun = System.nanoTime();
    List<String> all = linesOf(command("history", "order/*", "--names"));
    System.out.printf("%,d partitions listed in %d ms%n", all.size(), since(begun));
    assertThat(all.stream().sorted().toList()).isEqualTo(orders(Math.min(ORDERS, PUTS - PUTS / 10)));
  }

  private static List<String> orders(int count) {
    return IntStream.range(0, count).mapToObj(i -> "order/" + i).sorted().toList();
  }

  private static List<String> linesOf(Process command) throws InterruptedException {
    List<String> lines = command.inputReader().lines().toList();
    assertThat(command.waitFor()).isZero();
    return lines;
  }

  private List<Stage> writeLog(Load load) throws InterruptedException {
    List<Stage> stages = new ArrayList<>();
    try (ForkedCluster cluster = new ForkedCluster(folder.resolve("cluster"), "--backup-to",
        folder.resolve("target").toString(), "--backup-every", "1d", "--backup-log-every", "1m")
        .measured().onSockets().start(3)) {
      Borough client = cluster.client(new BoroughOptions().setRequestTimeoutMs(60_000));
      BackupInfo base = await(client.admin().backup());
      int written = 0;
      long writtenMs = 0;
      for (int puts : List.of(0, PUTS / 10, PUTS)) {
        long begun = System.nanoTime();
        load.put(client, puts - written);
        written = puts;
        writtenMs += since(begun);
        stages.add(new Stage(puts, writtenMs, await(client.admin().backupLog())));
      }
      assertThat(await(client.admin().backups())).as("all puts are only in the log").last().isEqualTo(base);
    }
    return stages;
  }

  private static void putRandomly(Borough client, int count) throws InterruptedException {
    Random random = new Random(count);
    byte[] value = new byte[100];
    put(count, i -> {
      random.nextBytes(value);
      return client.partition("p" + random.nextInt(PARTITIONS))
          .put(Buffer.buffer().appendInt(random.nextInt(KEYS)), Buffer.buffer(value));
    });
  }

  private static void put(int count, IntFunction<Future<?>> write) throws InterruptedException {
    Semaphore slots = new Semaphore(IN_FLIGHT);
    AtomicReference<Throwable> failure = new AtomicReference<>();
    for (int i = 0; i < count && failure.get() == null; i++) {
      slots.acquire();
      write.apply(i).onFailure(failure::set).onComplete(done -> slots.release());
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
