package io.borough.examples.faults;

import static io.borough.examples.faults.SagasUnderFaultsTest.LIMIT;
import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import io.borough.verticles.cli.InProcessCommand;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.Pace;
import io.borough.verticles.kit.history.Bank;
import io.borough.verticles.kit.history.Ledger.Payment;
import io.borough.verticles.kit.history.LedgerActor;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A bank's log is backed up each second while processes are killed and replicas move. Then all nodes are lost. */
@ProcessTest
class MomentsUnderFaultsTest {
  private static final int LEDGERS = 12;

  @TempDir
  private Path folder;

  private final Random random = new Random(Seeds.forTest());
  private final NavigableMap<Instant, Call> asked = new TreeMap<>(); // by the time of the moment

  /** When a moment was asked for, by the test's clock. Moments have the clock of timers, which may be behind it. */
  private record Call(Instant begun, Instant ended) {}

  private enum Event { KILL_COORDINATOR, KILL_LEADER, MOVE, FULL_BACKUP }

  @Test
  void aRestoreToAnyTimeHasTheSumAndWhatWasAcknowledgedBeforeItsMoment() {
    restoreAfter(List.of(Event.KILL_COORDINATOR), 1);
  }

  @Test
  @LongTest
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void soHaveTwentyThroughKillsMovesAndFullBackups() {
    List<Event> events = new ArrayList<>();
    Collections.nCopies(Integer.getInteger("borough.rounds", 3), List.of(Event.values())).forEach(events::addAll);
    Collections.shuffle(events, random);
    restoreAfter(events, 20);
  }

  private void restoreAfter(List<Event> events, int restores) {
    Bank bank;
    long fromMs;
    long toMs;
    try (ForkedCluster cluster = new ForkedCluster(folder.resolve("cluster"), "--backup-to", target(),
        "--backup-log-every", "1s", "--actor", "ledger/*=" + LedgerActor.class.getName()).onSockets()) {
      cluster.start(Stream.generate(() -> node(cluster)).limit(3).toList());
      Borough client = cluster.client(new BoroughOptions().setRequestTimeoutMs(80_000));
      bank = new Bank(client, "ledger/", LEDGERS);
      awaitMoment(client);
      try (Callers callers = new Callers(random.nextLong())) {
        callers.add(4, 40, bank::pay);
        callers.awaitReplies(20);
        fromMs = awaitMoment(client).toEpochMilli();
        for (Event event : events) {
          if (!cluster.nodes().stream().allMatch(ForkedNode::isAlive)) {
            Pace.duringStart(cluster::restore);
          }
          callers.awaitReplies(20 + random.nextInt(60)); // so that the event meets any step of a moment
          System.out.println(Instant.now() + ": " + event);
          happen(event, cluster, client, bank.busyAccount(random));
          callers.awaitReplies(40);
          awaitMoment(client);
        }
        callers.finish();
      }
      toMs = awaitMoment(client).toEpochMilli();
      assertThat(await(client.admin().backupSpans())).as("a log without a gap").hasSize(1);
      ForkedNode.killAll(cluster.nodes());
    }
    for (int i = 0; i < restores; i++) {
      restoreAndAudit(bank, Instant.ofEpochMilli(random.nextLong(fromMs, toMs)));
    }
    restoreAndAudit(bank, null);
  }

  private static ForkedNode node(ForkedCluster cluster) {
    return cluster.make().given(Map.of("BOROUGH_BACKUP_KEEP", "1000"));
  }

  private String target() {
    return folder.resolve("target").toString();
  }

  private Instant awaitMoment(Borough client) {
    Instant begun = Instant.now();
    Instant time = Awaitility.await().atMost(LIMIT).ignoreExceptions()
        .until(() -> await(client.admin().backupLog()), Objects::nonNull);
    asked.put(time, new Call(begun, Instant.now()));
    return time;
  }

  private static void happen(Event event, ForkedCluster cluster, Borough client, String account) {
    ForkedNode leader = cluster.leaderOf(await(client.partition(account).info()).shard());
    switch (event) {
      case KILL_COORDINATOR -> cluster.leaderOf(0).kill();
      case KILL_LEADER -> leader.kill();
      case FULL_BACKUP -> await(client.admin().startBackup());
      default -> SagasUnderFaultsTest.replace(cluster, leader, node(cluster));
    }
  }

  /** Restores to a time, or without one to the last moment. */
  private void restoreAndAudit(Bank bank, Instant at) {
    Path restored = folder.resolve("restored");
    List<String> command = new ArrayList<>(
        List.of("restore", "--from", target(), "--data", restored.resolve("node-0").toString(), "-o", "json"));
    if (at != null) {
      command.addAll(List.of("--at", at.toString()));
    }
    InProcessCommand run = InProcessCommand.run(Map.of(), command);
    assertThat(run.exitCode()).as("%s", command).isZero();
    Instant reached = Instant.parse(new JsonObject(run.out()).getString("time"));
    Call before = (at == null ? asked.lastEntry() : asked.floorEntry(at)).getValue();
    Set<Payment> required = bank.acknowledgedBefore(Collections.max(List.of(reached, before.begun())));
    System.out.printf("--at %s reaches %s, with at least %d payments%n", at, reached, required.size());
    assertThat(required).isNotEmpty();
    Set<Payment> found = BackupsUnderFaultsTest.audit(restored, 1, bank, required);
    if (at != null) {
      assertThat(reached).isBeforeOrEqualTo(at);
      Instant newest = found.stream().map(bank::beginOf).max(Instant::compareTo).orElseThrow();
      System.out.println("its newest payment began at " + newest);
      assertThat(newest).isBefore(asked.higherEntry(at).getValue().ended());
    }
  }
}
