package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.ScanOptions;
import io.borough.Subscription;
import io.borough.options.RequestOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.LossyClient;
import io.borough.verticles.kit.history.Diary;
import io.borough.verticles.kit.history.Diary.Page;
import io.borough.verticles.kit.history.Linearizability;
import io.borough.verticles.kit.history.Linearizability.Verdict;
import io.borough.verticles.kit.history.RegisterActor;
import io.borough.verticles.kit.history.Registers;
import io.borough.verticles.kit.history.TimedCounter;
import io.borough.verticles.kit.history.TurnCounters;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The turns of requests and of timers take effect once, though the leaders of their partitions end in the middle. */
@ProcessTest
@LongTest
class TurnsUnderKillsTest {
  private static final int PARTITIONS = 20; // with timers
  private static final int TIMERS = 100; // of each partition

  @TempDir
  private Path folder;

  private LossyClient caller;

  private enum Fault { KILL, PAUSE, LOST_REPLIES, ROLLING_RESTART, JOIN_AND_LEAVE }

  private interface Faults {
    void run(ForkedCluster cluster, Borough client, Random random);
  }

  private void run(String pattern, Class<? extends PartitionActor> actor, Faults test) {
    long seed = Seeds.forTest();
    System.out.println("seed " + seed);
    try (ForkedCluster cluster = new ForkedCluster(folder, "--actor", pattern + "=" + actor.getName()).start(3);
        LossyClient client = new LossyClient(cluster)) {
      caller = client;
      test.run(cluster, client.borough(), new Random(seed));
    }
  }

  private static int rounds(int usual) {
    return Integer.getInteger("borough.rounds", usual);
  }

  /**
   * Has every fault happen, in an order by chance.
   *
   * @param shard returns the shard whose leader is hit
   * @param progress returns when the clients have got some more replies
   */
  private void disturb(ForkedCluster cluster, Random random, IntSupplier shard, Runnable progress) {
    List<Fault> faults = Arrays.asList(Fault.values());
    Collections.shuffle(faults, random);
    for (int i = 0; i < rounds(3 * faults.size()); i++) {
      progress.run();
      Fault fault = faults.get(i % faults.size());
      System.out.println("fault " + fault);
      happen(fault, cluster, cluster.leaderOf(shard.getAsInt()), progress);
      progress.run();
      cluster.restore();
    }
  }

  private void happen(Fault fault, ForkedCluster cluster, ForkedNode leader, Runnable progress) {
    switch (fault) {
      case KILL -> leader.kill();
      case PAUSE -> {
        leader.pause();
        progress.run();
        leader.resume();
      }
      case LOST_REPLIES -> {
        for (int i = 0; i < 5; i++) {
          caller.loseFrame();
          progress.run();
        }
      }
      case ROLLING_RESTART -> cluster.nodes().forEach(node -> {
        node.stop(); // hands over what it leads
        cluster.restore();
      });
      default -> {
        cluster.launch(cluster.make()).awaitReady();
        cluster.awaitSettled();
        leader.api().send("POST", "/nodes/" + leader.nodeId() + "/leave", null);
        Awaitility.await().atMost(120, TimeUnit.SECONDS).until(() -> !leader.isAlive());
        cluster.nodes().remove(leader);
      }
    }
  }

  /** Fifty clients count through every {@link Fault}. */
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void everyRequestCountsOnceThoughItsLeadersEnd() {
    run(TurnCounters.PATTERN, TurnCounters.Counter.class, (cluster, client, random) -> {
      TurnCounters counters = new TurnCounters(client, 5).start();
      int shard = await(client.partition(counters.partition()).info()).shard();
      disturb(cluster, random, () -> shard, () -> counters.awaitReplies(100));
      counters.stop();
    });
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void turnsReadsAndDirectWritesAreLinearizableTogether() {
    run(RegisterActor.PATTERN, RegisterActor.class, (cluster, client, random) -> {
      Registers workload = new Registers(client, random.nextLong(), 40).withActors().start(24);
      disturb(cluster, random, () -> 1 + random.nextInt(3), () -> {
        int before = workload.ended();
        Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> workload.ended() > before + 300);
      });
      workload.stop();
      System.out.printf("%d operations, %d of them unknown%n", workload.ended(), workload.history().unknown());
      Verdict verdict = Linearizability.check(workload.history().operations());
      assertThat(verdict.kind()).as("%s", verdict).isEqualTo(Verdict.Kind.LINEARIZABLE);
      assertThat(workload.failures()).isEmpty();
    });
  }

  /** Twenty readers follow a diary that is written while the nodes that keep it are killed, stopped, and paused. */
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void whoFollowsAStreamMissesNothingThoughItsLeadersEnd() {
    run(Diary.PATTERN, Diary.Keeper.class, (cluster, client, random) -> {
      String partition = Diary.PATTERN.replace("*", "1");
      Diary diary = client.service(Diary.class, partition, new RequestOptions().setTimeoutMs(60_000));
      List<Queue<Long>> heard = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        heard.add(new ConcurrentLinkedQueue<>());
      }
      List<Subscription<Page>> readers = heard.stream().map(numbers ->
          client.follow(0L, diary::after, Page::number).handler(page -> numbers.add(page.number()))).toList();
      long last = 0;
      for (int i = 0; i < rounds(8); i++) {
        List<Future<Long>> writes = new ArrayList<>();
        for (int page = 0; page < 50; page++) {
          writes.add(diary.write("dear diary"));
        }
        ForkedNode leader = cluster.leaderOf(await(client.partition(partition).info()).shard());
        switch (random.nextInt(3)) {
          case 0 -> leader.kill();
          case 1 -> leader.stop();
          default -> leader.pause();
        }
        writes.add(diary.write("good night"));
        last = writes.stream().mapToLong(write -> await(write)).max().orElseThrow();
        if (leader.isAlive()) {
          leader.resume();
        }
        cluster.restore();
      }
      assertThat(last).isEqualTo(51L * rounds(8));
      List<Long> all = LongStream.rangeClosed(1, last).boxed().toList();
      for (Queue<Long> numbers : heard) {
        Awaitility.await().atMost(120, TimeUnit.SECONDS).until(() -> numbers.size() >= all.size());
        assertThat(numbers).containsExactlyElementsOf(all);
      }
      readers.forEach(reader -> await(reader.close()));
    });
  }

  /** Leaders are killed between the time at which timers are due and the end of their turns. */
  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void everyTimerTakesEffectOnceThoughItsLeadersEnd() {
    run(TimedCounter.PATTERN, TimedCounter.class, (cluster, client, random) -> {
      for (int round = 0; round < rounds(6); round++) {
        List<Partition> partitions = set(client, round, Instant.now().plusMillis(500 + random.nextInt(1_000)));
        Partition one = partitions.get(random.nextInt(PARTITIONS));
        Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> !entries(one).isEmpty()); // they have begun
        ForkedNode leader = cluster.leaderOf(await(one.info()).shard());
        leader.kill();
        for (Partition partition : partitions) {
          Awaitility.await().atMost(120, TimeUnit.SECONDS).until(() -> entries(partition).size() == TIMERS);
          Awaitility.await().atMost(120, TimeUnit.SECONDS).until(() -> await(partition.timers(null, 1)).isEmpty());
          assertThat(entries(partition)).allMatch(entry -> entry.value().getInt(0) == 1);
        }
        cluster.restore();
      }
    });
  }

  private static List<Partition> set(Borough client, int round, Instant due) {
    List<Partition> partitions = new ArrayList<>();
    List<Future<?>> writes = new ArrayList<>();
    for (int i = 0; i < PARTITIONS; i++) {
      Partition partition = client.partition(TimedCounter.PATTERN.replace("*", round + "-" + i));
      partitions.add(partition);
      for (int timer = 0; timer < TIMERS; timer++) {
        writes.add(partition.setTimer("t" + timer, due, null));
      }
    }
    await(Future.all(writes));
    return partitions;
  }

  private static List<Entry> entries(Partition partition) {
    return await(partition.scan(new ScanOptions()).collect(Collectors.toList()));
  }
}
