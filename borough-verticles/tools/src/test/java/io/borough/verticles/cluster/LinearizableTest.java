package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.options.RaftOptions;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.Network;
import io.borough.verticles.kit.history.Counters;
import io.borough.verticles.kit.history.Linearizability;
import io.borough.verticles.kit.history.Linearizability.Verdict;
import io.borough.verticles.kit.history.RegisterActor;
import io.borough.verticles.kit.history.Registers;
import io.borough.verticles.kit.history.TurnCounters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What clients see of real processes while something is done to them: in every case, one register a key.
 *
 * <p>The faults come in an order that chance decides, and the seed is printed with the result. A test goes on with the
 * cluster of the test before, if that has the nodes that it needs. The long tests run on the event bus with the
 * default election timeout; the others run on sockets with a shorter one, to which their faults are scaled.
 */
@ProcessTest
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class LinearizableTest {
  private static final int CLIENTS = 24;
  private static final long SHORT_ELECTION_MS = 600;
  private static final long SHORT_FAULT_MS = 7 * SHORT_ELECTION_MS / 2; // three times what an election takes at most
  private static final long SHORT_PAUSE_MS = 80; // of each client after an operation: the processors are the nodes'
  private static final long COUNTER_PAUSE_MS = 400;
  private static final long COUNTER_OPERATION_MS = 15_000; // an increment outlasts every fault of the short tests
  private static final long LONG_MS = 60_000;
  private static final long OPERATION_MS = 4_000;
  private static final String[] ACTORS = {"--actor", RegisterActor.PATTERN + "=" + RegisterActor.class.getName(),
      "--actor", TurnCounters.PATTERN + "=" + TurnCounters.Counter.class.getName()};

  @TempDir
  private static Path folder;

  private static int clusters;
  private static Network network; // null when all is on the loopback
  private static ForkedCluster cluster;
  private static boolean hasDefaults; // the cluster is one for the long tests

  private final long seed = Seeds.forTest();
  private final Random random = new Random(seed);
  private final List<Borough> clients = new ArrayList<>();
  private Borough client;
  private boolean hasActors; // turns and actors' reads are among the operations

  /** Something that is done to the cluster and then undone. */
  private interface Fault {
    void happen() throws Exception;
  }

  @BeforeEach
  void stopClusterOfOtherKind(TestInfo test) {
    boolean isLong = test.getTestMethod().orElseThrow().isAnnotationPresent(LongTest.class);
    if (isLong != hasDefaults) {
      stopCluster();
      hasDefaults = isLong;
    }
  }

  @AfterEach
  void stopClients() {
    clients.forEach(each -> await(each.stop()));
  }

  @AfterAll
  static void stopCluster() {
    if (cluster != null) {
      cluster.close();
      cluster = null;
    }
    if (network != null) {
      network.close();
      network = null;
    }
  }

  private static ForkedCluster newCluster() {
    ForkedCluster made = new ForkedCluster(folder.resolve("cluster-" + clusters++), ACTORS);
    return hasDefaults ? made : made.onSockets().withElectionTimeoutMs(SHORT_ELECTION_MS);
  }

  private static long electionMs() {
    return hasDefaults ? RaftOptions.DEFAULT_ELECTION_TIMEOUT_MS : SHORT_ELECTION_MS;
  }

  /** Has a cluster of so many nodes on the loopback. */
  private void start(int count) {
    if (cluster == null || network != null || cluster.nodes().size() != count) {
      stopCluster();
      cluster = newCluster().start(count);
    }
    connect();
  }

  /** Has a cluster of so many nodes, each in a network namespace of its own; not on a machine that forbids them. */
  private void startInNetwork(int count) {
    if (!startInNetworkIfPossible(count)) {
      Assumptions.abort("network namespaces cannot be made here");
    }
  }

  private boolean startInNetworkIfPossible(int count) {
    if (cluster == null || network == null || cluster.nodes().size() != count) {
      stopCluster();
      network = Network.of(count).orElse(null);
      if (network == null) {
        return false;
      }
      ForkedCluster made = newCluster();
      cluster = made;
      made.start(IntStream.range(0, count)
          .mapToObj(i -> made.make("--insecure", "--host", network.address(i)).startedBy(network.command(i))).toList());
    }
    connect();
    return true;
  }

  private void connect() {
    cluster.restore();
    client = client(OPERATION_MS);
  }

  private Borough client(long timeoutMs) {
    Borough made = cluster.client(new BoroughOptions().setRequestTimeoutMs(timeoutMs)
        .setHost(network == null ? "127.0.0.1" : network.own()));
    clients.add(made);
    return made;
  }

  /** A node that leads a shard with data, by chance. */
  private int aLeader() {
    return cluster.nodes().indexOf(cluster.leaderOf(1 + random.nextInt(3)));
  }

  private int another(int than) {
    return (than + 1 + random.nextInt(cluster.nodes().size() - 1)) % cluster.nodes().size();
  }

  /** How long a fault lasts is part of it, and no wait for anything. */
  private static void last(long ms) {
    long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
    while (System.nanoTime() - until < 0) {
      LockSupport.parkNanos(until - System.nanoTime());
    }
  }

  /** Has the fault happen again and again for so long. */
  private void checkFor(long ms, String what, Fault fault) throws Exception {
    long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
    check(what, 0, faults -> faults < 2 || System.nanoTime() - until < 0, fault);
  }

  private void check(String what, long pauseMs, IntPredicate more, Fault fault) throws Exception {
    Registers made = new Registers(client, seed, pauseMs);
    Registers workload = (hasActors ? made.withActors() : made).start(CLIENTS);
    int faults = 0;
    while (more.test(faults)) {
      int before = workload.ended();
      Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> workload.ended() > before + 200);
      fault.happen();
      faults++;
    }
    workload.stop();
    Verdict verdict = Linearizability.check(workload.history().operations());
    System.out.printf("%s, %d faults: %d operations, %d of them unknown; seed %d%n", what, faults, workload.ended(),
        workload.history().unknown(), seed);
    if (verdict.kind() != Verdict.Kind.LINEARIZABLE) {
      Path kept = Files.createTempFile("history-", ".txt");
      Files.write(kept, workload.history().operations().stream().map(Object::toString).toList());
      throw new AssertionError(what + ", seed " + seed + ": " + verdict + ", the history is in " + kept);
    }
    assertThat(workload.failures()).as("seed %d", seed).isEmpty();
  }

  private void kill(int victim) {
    cluster.node(victim).kill();
    last(electionMs() + random.nextLong(3 * electionMs()));
    cluster.node(victim).launch().awaitReady();
  }

  private void pause(int victim, long ms) {
    cluster.node(victim).pause();
    last(ms);
    cluster.node(victim).resume();
    last(electionMs() / 2);
  }

  private void isolate(int victim, long ms) {
    for (int i = 0; i < cluster.nodes().size(); i++) {
      if (i != victim) {
        network.cutBothWays(victim, i);
      }
    }
    last(ms);
    network.heal();
    last(electionMs());
  }

  /**
   * One leader is killed, and one is paused: its reads and writes are queued in its sockets, and it believes to lead
   * when it wakes. Chance decides which comes first. Other clients count meanwhile, and no increment may count twice.
   */
  @Test
  void linearizableAndCountedOnceWhileLeadersAreKilledAndPaused() throws Exception {
    if (!startInNetworkIfPossible(3)) {
      start(3);
    }
    hasActors = true;
    Borough patient = client(COUNTER_OPERATION_MS);
    TurnCounters turns = new TurnCounters(patient, COUNTER_PAUSE_MS).start();
    int shard = await(patient.partition(turns.partition()).info()).shard();
    Counters counters = Stream.iterate(seed, n -> n + 1).map(n -> new Counters(patient, n + "-", COUNTER_PAUSE_MS))
        .filter(each -> await(each.partition().info()).shard() == shard).findFirst().orElseThrow().start();
    int paused = random.nextInt(2);
    int[] next = {0};
    check("a leader killed, one paused", SHORT_PAUSE_MS, faults -> faults < 2, () -> {
      counters.awaitIncrements(20);
      int leader = cluster.nodes().indexOf(cluster.leaderOf(shard));
      if (next[0]++ == paused) {
        pause(leader, SHORT_FAULT_MS);
      } else {
        kill(leader);
      }
    });
    counters.stop();
    turns.stop();
  }

  /** The clients reach it still, and it does not know yet that it is deposed. */
  @Test
  void linearizableWhileLeadersAreCutOff() throws Exception {
    startInNetwork(3);
    check("a leader cut off", SHORT_PAUSE_MS, faults -> faults < 2, () -> isolate(aLeader(), SHORT_FAULT_MS));
  }

  @Test
  @LongTest
  void linearizableForLongWhileLeadersAreKilled() throws Exception {
    start(3);
    checkFor(LONG_MS, "a leader killed", () -> kill(aLeader()));
  }

  @Test
  @LongTest
  void linearizableForLongWhileFollowersAreKilled() throws Exception {
    start(3);
    checkFor(LONG_MS, "a node killed", () -> kill(another(aLeader())));
  }

  @Test
  @LongTest
  void linearizableForLongWhileLeadersArePausedAndWake() throws Exception {
    start(3);
    checkFor(LONG_MS, "a leader paused for 15 s", () -> pause(aLeader(), 15_000));
  }

  @Test
  @LongTest
  void linearizableForLongWhileLeadersAreCutOff() throws Exception {
    startInNetwork(3);
    checkFor(LONG_MS, "a leader cut off", () -> isolate(aLeader(), 5_000 + random.nextInt(10_000)));
  }

  @Test
  @LongTest
  void linearizableForLongWhileALeaderIsNotHeardOrDoesNotHear() throws Exception {
    startInNetwork(3);
    checkFor(LONG_MS, "a link cut one way", () -> {
      int leader = aLeader();
      int other = another(leader);
      boolean out = random.nextBoolean();
      network.cut(out ? leader : other, out ? other : leader);
      last(3_000 + random.nextInt(7_000));
      network.heal();
      last(1_000);
    });
  }

  @Test
  @LongTest
  void linearizableForLongWhileTwoOfFiveAreSplitOff() throws Exception {
    startInNetwork(5);
    checkFor(LONG_MS, "two of five split off", () -> {
      int one = aLeader();
      int two = another(one);
      for (int i = 0; i < cluster.nodes().size(); i++) {
        if (i != one && i != two) {
          network.cutBothWays(one, i);
          network.cutBothWays(two, i);
        }
      }
      last(5_000 + random.nextInt(5_000));
      network.heal();
      last(2_000);
    });
  }

  @Test
  @LongTest
  void linearizableForLongWhileALinkFlaps() throws Exception {
    startInNetwork(3);
    checkFor(LONG_MS, "a link that flaps", () -> {
      int leader = aLeader();
      int other = another(leader);
      for (int i = 0; i < 10; i++) {
        network.cutBothWays(leader, other);
        last(100 + random.nextInt(900));
        network.heal();
        last(100 + random.nextInt(900));
      }
    });
  }

  @Test
  @LongTest
  void linearizableForLongOverLinksThatLoseAndDelay() throws Exception {
    startInNetwork(3);
    Assumptions.assumeTrue(network.shapes(), "packets cannot be lost or delayed here");
    checkFor(LONG_MS, "a link that loses or delays", () -> {
      int victim = random.nextBoolean() ? aLeader() : random.nextInt(3);
      if (random.nextBoolean()) {
        network.lose(victim, 0.02 + random.nextDouble() * 0.3);
      } else {
        network.delay(victim, 500 + random.nextInt(4_000), 200 + random.nextInt(600));
      }
      last(3_000 + random.nextInt(5_000));
      network.smooth();
      last(500);
    });
  }

  /** A node joins and leaves again, while one of those that take its replicas over is killed. */
  @Test
  @LongTest
  void linearizableForLongWhileNodesComeAndGoAndAreKilled() throws Exception {
    start(3);
    checkFor(LONG_MS, "a node that came and went under kills", () -> {
      ForkedNode guest = cluster.launch(cluster.make()).awaitReady();
      kill(random.nextInt(3));
      cluster.node(0).api().send("POST", "/nodes/" + guest.nodeId() + "/leave", null);
      kill(random.nextInt(3));
      Awaitility.await().atMost(120, TimeUnit.SECONDS).until(() -> !guest.isAlive());
      cluster.nodes().remove(guest);
    });
  }
}
