package io.borough.verticles.simulation.workload.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Task;
import io.borough.TaskInfo;
import io.borough.error.RetryLater;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits of tasks as a service outside sees them: over all nodes together. */
@NodeTest
class SimulatedPacingTest {
  private static final int SHARDS = 5;
  private static final int RATE = 30; // a second
  private static final int RUNNING = 10;
  private static final long WORK_MS = 2_000;
  private static final long MEASURED_MS = 8_000;

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final Scripts scripts = new Scripts();
  private final Map<String, List<Long>> beginsMs = new HashMap<>(); // by name
  private SimulatedCluster cluster;
  private Borough client;
  private int running;
  private int mostRunning;

  @BeforeEach
  void deployTheActors() {
    int nothing = scripts.add(script -> script, script -> turn -> Future.succeededFuture());
    scripts.onResults(result -> nothing);
    cluster = scenario.cluster().onStart(node -> scripts.deploy(node.borough(), "paced/*", new ActorOptions()));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void theLimitsHoldThroughElectionsGrowthAndASplitAndABacklogReachesThem(int nodes) {
    register("rated", new TaskOptions().setClusterRate(RATE, Duration.ofSeconds(1)), task -> Future.succeededFuture());
    register("narrow", new TaskOptions().setClusterRunning(RUNNING), task -> {
      running++;
      mostRunning = Math.max(mostRunning, running);
      return Vertx.currentContext().owner().timer(WORK_MS).andThen(ended -> running--);
    });
    start(nodes);
    List<String> partitions = IntStream.range(0, 100).mapToObj(number -> "paced/" + number).toList();
    scenario.await(Future.all(partitions.stream().map(each -> startTasks(each, "rated", 30)).toList()));
    scenario.await(Future.all(partitions.stream().map(each -> startTasks(each, "narrow", 20)).toList()));
    assertTheLimitsAreReached();

    elect(12);
    run(2_000);
    split();
    cluster.join();
    run(2_000);
    assertTheLimitsAreReached();

    List<Long> times = beginsMs.get("rated");
    double least = Double.MAX_VALUE; // of the attempts before one, less those that the rate allows until then
    for (int index = 0; index < times.size(); index++) {
      double ahead = index - RATE * times.get(index) / 1_000.0;
      least = Math.min(least, ahead);
      assertThat(ahead + 1 - least).as("the excess of a window that ends at %d ms", times.get(index))
          .isLessThanOrEqualTo(RATE + 1); // the buckets hold a second; functions are called a little late
    }
  }

  /** A leadership that returns to its preferred node may end a split, which is then asked for again. */
  private void split() {
    for (int attempt = 0; attempt < 10 && cluster.ring().shards().size() == SHARDS + 1; attempt++) {
      scenario.await(cluster.split(ShardId.of(1)).otherwiseEmpty());
      run(500);
    }
    assertThat(cluster.ring().shards()).as("the shards, with the system shard").hasSize(SHARDS + 2);
  }

  private void assertTheLimitsAreReached() {
    int before = beginsMs.get("rated").size();
    run(MEASURED_MS);
    assertThat(beginsMs.get("rated").size() - before).isGreaterThanOrEqualTo((int) (RATE * MEASURED_MS * 9 / 10_000));
    assertThat(mostRunning).as("the attempts that run at once").isEqualTo(RUNNING);
    scenario.until(Duration.ofMillis(WORK_MS), () -> running == RUNNING);
  }

  /** Each node has a backlog, and gets its turns. Attempts outlast the elections, and count until they end. */
  @ParameterizedTest
  @CsvSource({"3, 1", "3, 4", "5, 2"})
  void exactlyTheLimitRunsThroughElectionsAPauseACutAndACrash(int nodes, int limit) {
    List<SimulatedNode> runners = new ArrayList<>(); // one for each attempt that runs
    Set<SimulatedNode> served = new HashSet<>();
    cluster.onStart(node -> Future.succeededFuture(
        node.borough().task("narrow", new TaskOptions().setClusterRunning(limit), task -> {
          runners.add(node);
          served.add(node);
          mostRunning = Math.max(mostRunning, runners.size());
          return node.vertx().timer(WORK_MS).andThen(ended -> runners.remove(node)).mapEmpty();
        })));
    start(nodes);
    startOnEachShard("narrow", 100);
    run((nodes + 1) * WORK_MS);
    assertThat(mostRunning).isEqualTo(limit);
    scenario.until(Duration.ofMillis(2 * nodes * WORK_MS),
        () -> IntStream.rangeClosed(1, SHARDS).mapToObj(ShardId::of).map(cluster::leaderOf).allMatch(served::contains));

    elect(5);
    Supplier<SimulatedNode> busy = () -> {
      scenario.until(Duration.ofSeconds(30), () -> runners.size() == limit);
      return runners.get(limit - 1);
    };
    SimulatedNode paused = busy.get();
    paused.pause();
    run(6_000);
    paused.resume();
    run(3_000);
    cluster.network().isolate(busy.get());
    run(6_000);
    cluster.network().heal();
    run(5_000);
    SimulatedNode crashed = busy.get();
    crashed.crash();
    runners.removeIf(crashed::equals);
    busy.get();
    scenario.await(crashed.start());
    run(2 * WORK_MS);
    assertThat(mostRunning).isEqualTo(limit);
  }

  @Test
  void theFirstTaskOfASlowRateBeginsAtOnceAndNoRestartEarnsAnother() {
    register("slow", new TaskOptions().setClusterRate(10, Duration.ofHours(1)), task -> Future.succeededFuture());
    start(3);
    startOnEachShard("slow", 2);
    run(2_000);
    List<Long> times = beginsMs.get("slow");
    assertThat(times).hasSize(1);

    Buffer stored = scenario.await(client.partition(".schema/").get(Buffer.buffer("attempt/slow")));
    assertThat(stored.getBytes()).hasSize(9).startsWith(1);
    assertThat(scenario.now().toEpochMilli() - stored.getLong(1)).isBetween(0L, 5_000L);

    elect(3);
    cluster.nodes().forEach(SimulatedNode::crash);
    scenario.await(Future.all(cluster.nodes().stream().map(SimulatedNode::start).toList()));
    scenario.until(Duration.ofMinutes(7), () -> times.size() > 1);
    run(5_000);
    assertThat(times).hasSize(2);
    assertThat(times.get(1) - times.get(0)).isBetween(359_000L, 365_000L);
  }

  @Test
  void theTasksOfOnePartitionGetTheWholeRateThatAnOperatorSets() {
    register("slow", new TaskOptions(), task -> Future.succeededFuture());
    start(3);
    scenario.await(startTasks("paced/before", "slow", 1));
    run(1_000);
    scenario.await(client.admin().limitTaskRate("slow", 1, Duration.ofSeconds(4)));
    scenario.await(startTasks("paced/before", "slow", 9));
    run(10_000);
    assertThat(beginsMs.get("slow")).hasSize(1 + 3);
  }

  /** The messages between the nodes must not become the limit. */
  @Test
  void aBacklogReachesAFastRateWithFewSlots() {
    register("fast", new TaskOptions().setClusterRate(300, Duration.ofSeconds(1)).setClusterRunning(20),
        task -> Future.succeededFuture());
    start(3);
    scenario.await(Future.all(IntStream.range(0, 100).mapToObj(each -> startTasks("paced/" + each, "fast", 12))
        .toList()));
    run(2_000);
    assertThat(beginsMs.get("fast").size()).isBetween(800, 1_000);
  }

  private void startOnEachShard(String name, int count) {
    Map<ShardId, String> partitions = new LinkedHashMap<>();
    IntStream.range(0, 100).forEach(number -> partitions.put(cluster.shardOf("paced/" + number), "paced/" + number));
    scenario.await(Future.all(partitions.values().stream().map(each -> startTasks(each, name, count)).toList()));
  }

  private void elect(int elections) {
    for (int election = 0; election < elections; election++) {
      RingShard row = cluster.ring().shard(ShardId.of(1 + election % SHARDS));
      SimulatedNode leader = cluster.leaderOf(row.shard());
      cluster.elect(row.shard(), row.replicas().stream().map(cluster::node).filter(voter -> voter != leader)
          .findFirst().orElseThrow());
      run(500);
    }
  }

  @Test
  void retryLaterHoldsBackOnlyItsNameOnItsNode() {
    register("busy", new TaskOptions(), task -> beginsMs.get("busy").size() > 1 ? Future.succeededFuture()
        : Future.failedFuture(new CompletionException(new RetryLater(Duration.ofSeconds(5), "the bank is busy"))));
    register("other", new TaskOptions(), task -> Future.succeededFuture());
    start(3);
    String first = "paced/first";
    List<String> names = IntStream.range(0, 100).mapToObj(number -> "paced/" + number).toList();
    Map<Boolean, List<String>> byNode = names.stream()
        .collect(Collectors.partitioningBy(each -> cluster.leaderOf(each) == cluster.leaderOf(first)));
    scenario.await(startTasks(first, "busy", 1));
    run(1_000);
    assertThat(scenario.await(client.partition(first).tasks(null, 1))).singleElement()
        .returns(1, TaskInfo::failures).returns(TaskInfo.State.WAITING, TaskInfo::state);

    scenario.await(startTasks(byNode.get(true).get(0), "busy", 1));
    scenario.await(startTasks(first, "other", 1));
    run(1_000);
    assertThat(beginsMs.get("other")).hasSize(1);
    assertThat(beginsMs.get("busy")).hasSize(1);
    scenario.await(startTasks(byNode.get(false).get(0), "busy", 1));
    run(1_000);
    assertThat(beginsMs.get("busy")).as("with the attempt on another node").hasSize(2);

    run(3_000);
    List<Long> times = beginsMs.get("busy");
    assertThat(times).hasSize(4);
    assertThat(times.subList(2, 4)).allSatisfy(time -> assertThat(time - times.get(0)).isBetween(5_000L, 5_500L));
  }

  /** The first task finds a token, and each of the others waits four seconds for one. */
  @Test
  void theCounterHasTheTimeInWhichTasksWaitForTheRate() {
    register("slow", new TaskOptions().setClusterRate(1, Duration.ofSeconds(4)), task -> Future.succeededFuture());
    start(1);
    run(5_000);
    scenario.await(startTasks("paced/slow", "slow", 4));
    run(20_000);

    Map<String, LongSupplier> metrics = new HashMap<>();
    cluster.node(0).shards().registerMetrics((name, description, value) -> metrics.put(name, value));
    assertThat(metrics.get("borough.tasks.throttled.seconds.total").getAsLong()).isBetween(11L, 12L);
  }

  private void register(String name, TaskOptions options, Function<Task, Future<?>> function) {
    beginsMs.put(name, new ArrayList<>());
    cluster.onStart(node -> {
      node.borough().task(name, options, task -> {
        beginsMs.get(name).add(nowMs());
        return function.apply(task).mapEmpty();
      });
      return Future.succeededFuture();
    });
  }

  private void start(int nodes) {
    cluster.options(options -> options.setShards(SHARDS)).start(nodes);
    client = scenario.borough(cluster.addClient());
    run(2_000);
  }

  private Future<Void> startTasks(String partition, String name, int count) {
    return scripts.request(client, partition, new RequestOptions(), turn -> {
      IntStream.range(0, count).forEach(number -> turn.startTask(name + number, name, null));
      return Future.succeededFuture();
    });
  }

  private void run(long ms) {
    cluster.runFor(Duration.ofMillis(ms));
  }

  private long nowMs() {
    return cluster.world().nowMs();
  }
}
