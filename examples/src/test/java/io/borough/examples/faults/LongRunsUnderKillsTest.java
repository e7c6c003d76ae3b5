package io.borough.examples.faults;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.examples.faults.LongRunsNode.Job;
import io.borough.examples.faults.LongRunsNode.Series;
import io.borough.examples.faults.LongRunsNode.Tally;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A batch in children and a subscription in rounds, side by side on three processes. Both wait at a gate after each
 * quarter of their work, and a kill follows soon after its opening. So each kill hits both, whatever their speeds are.
 */
@ProcessTest
@LongTest
class LongRunsUnderKillsTest {
  private static final String BATCH = "batch/1";
  private static final String SUBSCRIPTION = "subscription/1";
  private static final int KILL_AFTER = 10; // items and months past a gate
  private static final int DIGITS_BYTES = 64; // numbers and times differ in length

  @TempDir
  private Path outside;

  /** What a partition holds. The records are its entries, timers, tasks and messages; the bytes are the entries'. */
  private record Storage(int records, int bytes) {
    static Storage of(Partition partition) {
      List<Entry> entries = await(partition.list(new ScanOptions().setLimit(1_000)));
      return new Storage(entries.size() + await(partition.timers(null, 1_000)).size()
          + await(partition.tasks(null, 1_000)).size() + await(partition.outbox(null, 1_000)).size(),
          entries.stream().mapToInt(entry -> entry.key().length() + entry.value().length()).sum());
    }
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void childrenDoEachItemOnceAndASubscriptionKeepsItsSize(@TempDir Path folder) throws IOException {
    for (Series series : Series.values()) {
      Files.createFile(outside.resolve(series.name()));
    }
    Files.createFile(LongRunsNode.gate(outside, 0));
    try (ForkedCluster cluster = new ForkedCluster(folder.resolve("cluster"), "--shards", "3").onSockets()) {
      cluster.start(Stream.generate(() -> cluster.make().withMain(LongRunsNode.class)
          .given(Map.of(LongRunsNode.OUTSIDE, outside.toString()))).limit(3).toList());
      Borough client = cluster.client(new BoroughOptions().setRequestTimeoutMs(80_000));
      Future<Integer> items = start(client, BATCH, Series.ITEMS.count);
      Future<Integer> months = start(client, SUBSCRIPTION, 1);

      List<Storage> sizes = passGatesWithKills(cluster, client);

      assertThat(await(items)).isEqualTo(Series.ITEMS.count);
      assertThat(await(months)).isEqualTo(Series.MONTHS.count);
      assertThat(await(client.service(Tally.class, LongRunsNode.TALLY, SagasUnderFaultsTest.patient()).countedOnce()))
          .isEqualTo(numbersOf(Series.ITEMS));
      for (Series series : Series.values()) {
        assertEachNumberHasOneIdOfItsOwn(series);
      }
      assertThat(sizes).allSatisfy(size -> {
        assertThat(size.records()).isEqualTo(sizes.get(0).records()).isLessThan(10);
        assertThat(size.bytes()).isLessThan(sizes.get(0).bytes() + DIGITS_BYTES);
      });
    }
  }

  /** Starts a run, and returns its result, whose wait must outlast the kills too. */
  private static Future<Integer> start(Borough client, String partition, int input) {
    await(client.service(Job.class, partition, SagasUnderFaultsTest.patient()).start(input));
    return Workflows.result(client, Job.class, partition);
  }

  /** Kills the batch's leader, the subscription's, and then all nodes. Returns the subscription's size at each gate. */
  private List<Storage> passGatesWithKills(ForkedCluster cluster, Borough client) throws IOException {
    List<Runnable> kills = List.of(
        () -> cluster.leaderOf(await(client.partition(BATCH).info()).shard()).kill(),
        () -> cluster.leaderOf(await(client.partition(SUBSCRIPTION).info()).shard()).kill(),
        () -> ForkedNode.killAll(cluster.nodes()));
    List<Storage> sizes = new ArrayList<>();
    long begun = System.nanoTime();
    for (int stage = 1; stage <= LongRunsNode.STAGES; stage++) {
      awaitAttempts(stage, 0);
      sizes.add(Storage.of(client.partition(SUBSCRIPTION)));
      System.out.printf("month %d after %d s: %s%n", Series.MONTHS.firstOf(stage),
          TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun), sizes.get(stage - 1));
      Files.createFile(LongRunsNode.gate(outside, stage));
      if (stage <= kills.size()) {
        awaitAttempts(stage, KILL_AFTER);
        kills.get(stage - 1).run();
        cluster.restore();
      }
    }
    return sizes;
  }

  private void awaitAttempts(int stage, int pastGate) {
    for (Series series : Series.values()) {
      int number = series.firstOf(stage) + pastGate;
      Awaitility.await(series + " " + number).atMost(Duration.ofMinutes(5))
          .until(() -> Files.readString(outside.resolve(series.name())).contains("\n" + number + " "));
    }
  }

  /** A provider takes each id once, so it has then served each number once. */
  private void assertEachNumberHasOneIdOfItsOwn(Series series) throws IOException {
    List<String> attempts = Files.readAllLines(outside.resolve(series.name()));
    System.out.println(series + ": " + attempts.size() + " attempts");
    List<String[]> tasks = attempts.stream().distinct().map(line -> line.split(" ")).toList();
    assertThat(tasks.stream().map(task -> Integer.valueOf(task[0])).sorted().toList()).isEqualTo(numbersOf(series));
    assertThat(tasks.stream().map(task -> task[1]).distinct().count()).isEqualTo(series.count);
  }

  private static List<Integer> numbersOf(Series series) {
    return IntStream.rangeClosed(1, series.count).boxed().toList();
  }
}
