package io.borough.verticles.cluster;

import static java.time.ZoneOffset.UTC;
import static java.time.temporal.ChronoUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Cron;
import io.borough.Task;
import io.borough.info.ScheduleInfo;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A schedule of three nodes whose leader changes. */
@NodeTest
class SimulatedSchedulesTest {
  private static final String PARTITION = ".schedule/job";
  private static final int RUNS = 9;

  @RegisterExtension
  final Scenario scenario = new Scenario();
  private final List<Task> calls = new ArrayList<>();
  private SimulatedCluster cluster;
  private boolean hangs;

  @BeforeEach
  void configure() {
    cluster = scenario.cluster().options(options -> options.setShards(1));
  }

  private Future<Void> note(Task task) {
    calls.add(task);
    return hangs ? Promise.<Void>promise().future() : Future.succeededFuture();
  }

  private List<Instant> times() {
    return calls.stream().map(task -> Instant.parse(task.key())).distinct().toList();
  }

  private Instant inMinutes(int minutes) {
    return scenario.now().truncatedTo(MINUTES).plus(minutes, MINUTES);
  }

  private void runTo(Instant time) {
    cluster.runFor(Duration.between(scenario.now(), time));
  }

  /** Declares the job for a time, and for two minutes later. */
  private void declareTwice(SimulatedNode node, Instant first) {
    int minute = first.atZone(UTC).getMinute();
    Cron cron = Cron.parse(minute + "," + (minute + 2) % 60 + " * * * *", UTC);
    scenario.await(node.call(borough -> Future.succeededFuture(borough.schedule("job", cron, this::note))));
  }

  /** The leader crashes once while the function runs, and once before a time. */
  @Test
  void timesWithCrashesHaveOneRunEach() {
    TaskOptions patient = new TaskOptions().setTimeoutMs(Duration.ofDays(1).toMillis());
    cluster.onStart(node -> Future.succeededFuture(
        node.borough().schedule("job", Cron.parse("* * * * *", UTC), patient, this::note))).start(3);
    Instant first = inMinutes(1);
    List<Instant> expected = IntStream.range(0, RUNS).mapToObj(run -> first.plus(run, MINUTES)).toList();

    runTo(expected.get(1).minusSeconds(5));
    hangs = true;
    scenario.until(() -> times().contains(expected.get(1)));
    hangs = false;
    SimulatedNode leader = cluster.leaderOf(PARTITION);
    leader.crash();
    scenario.await(leader.start());

    runTo(expected.get(5).minusSeconds(1));
    leader = cluster.leaderOf(PARTITION);
    leader.crash();
    runTo(expected.get(5).plusSeconds(30));
    scenario.await(leader.start());
    runTo(expected.get(RUNS - 1).plusSeconds(30));

    assertThat(times()).isEqualTo(expected);
    assertThat(calls.stream().collect(Collectors.groupingBy(Task::key,
        Collectors.mapping(Task::id, Collectors.toSet()))).values()).allMatch(ids -> ids.size() == 1);
    assertThat(calls.stream().map(Task::id).distinct()).hasSize(RUNS);
    assertThat(calls).as("with the attempt that a crash has ended").hasSizeGreaterThan(RUNS);
    List<ScheduleInfo> all = scenario.await(cluster.node(0).call(node -> node.admin().schedules("", null, 10)));
    assertThat(all).map(ScheduleInfo::runs).containsExactly(new ScheduleInfo.Runs(expected.get(RUNS - 1), false, 0));
  }

  @Test
  void aLeaderWithoutTheScheduleYieldsAndTheLastCallSetsTheTimes() {
    SimulatedNode lacking = cluster.start(3).leaderOf(PARTITION);
    Instant first = inMinutes(2);
    Instant other = first.plus(1, MINUTES);
    cluster.nodes().stream().filter(node -> node != lacking).forEach(node -> declareTwice(node, first));
    runTo(other.plusSeconds(10));
    assertThat(times()).containsExactly(first);

    declareTwice(lacking, other);
    runTo(other.plus(2, MINUTES).plusSeconds(30));
    assertThat(times()).containsExactly(first, other.plus(2, MINUTES));
  }
}
