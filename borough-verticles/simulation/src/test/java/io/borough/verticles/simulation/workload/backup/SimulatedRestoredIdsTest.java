package io.borough.verticles.simulation.workload.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Cron;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.HandlerException;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.offline.Restore;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Work that comes again after a restore has its id, and no other work has that id. */
@NodeTest
class SimulatedRestoredIdsTest {
  private static final String FIRST = "shop/1";
  private static final String SECOND = "shop/2";
  private static final String TASK = "charge";
  private static final Duration DELAY = Duration.ofSeconds(20); // outlasts a backup
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final Map<String, String> ids = new TreeMap<>(); // of the present cluster's work, by its name
  private final List<String> refusedIds = new ArrayList<>();
  private SimulatedCluster cluster;
  private String target;
  private Cron schedule; // null for none

  /** A timer sends messages, their turns start tasks, a result starts a task, and its result sets a timer. */
  private final class Shop extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      String step = turn.payload().body();
      switch (step) {
        case "begin" -> turn.setTimer("chain", DELAY, null).sendAfter(DELAY, SECOND, Payload.of("delayed"));
        case "send" -> turn.send(SECOND, Payload.of("refuse"));
        case "a, b" -> step(step(turn, "a"), "b").setCause(null).startTask("unnamed", TASK, null);
        case "b, a" -> step(step(turn, "b"), "a").setCause(null).startTask("unnamed", TASK, null);
        case "refuse" -> {
          refusedIds.add(turn.id());
          throw new HandlerException(409, "NO", "no");
        }
        default -> {
          ids.put("message " + step, turn.id());
          turn.startTask(step, TASK, null);
        }
      }
      return Future.succeededFuture(Payload.of(null));
    }

    private Turn step(Turn turn, String name) {
      turn.setCause("run 1, step " + name).send(SECOND, Payload.of("sent by " + name));
      return turn.startTask(name, TASK, null).setTimer("timer of " + name, Duration.ofSeconds(1), null);
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      if (timer.id().equals("chain")) {
        List.of("one", "two").forEach(step -> turn.send(SECOND, Payload.of(step)));
      } else {
        turn.startTask(timer.id(), TASK, null);
      }
      return Future.succeededFuture();
    }

    @Override
    public Future<Void> taskEnded(Turn turn, TaskResult result) {
      if (result.key().equals("one")) {
        turn.startTask("after a result", TASK, null);
      } else if (result.key().equals("after a result")) {
        turn.setTimer("last", Duration.ofSeconds(1), null);
      }
      return Future.succeededFuture();
    }
  }

  @BeforeEach
  void describe() {
    cluster = scenario.cluster();
    target = cluster.folder().resolve("backups").toString();
    cluster.options(options -> options.getBackup().setTo(target)).onStart(node -> {
      node.borough().task(TASK, new TaskOptions(), task -> note(task.key(), task.id()));
      if (schedule != null) {
        node.borough().schedule("minutely", schedule, new TaskOptions(), task -> note(task.key(), task.id()));
      }
      return node.borough().deployActor("shop/*", Shop::new, new ActorOptions());
    });
  }

  private Future<Payload> note(String work, String id) {
    ids.put(work, id);
    return Future.succeededFuture(Payload.of(null));
  }

  private <T> T call(Function<Borough, Future<T>> call) {
    return cluster.await(cluster.node(0).call(call));
  }

  private String backUp() {
    return call(node -> node.admin().backup()).id();
  }

  /** Replaces the cluster by one that rests. */
  private void restore(String backup) throws IOException {
    cluster = cluster.replace();
    try (BackupTarget from = new BackupTarget(BackupStores.open("--from", target))) {
      Chain.Route route = Chain.Route.of(from.manifest(BackupId.parse(backup)));
      new Restore(from, route, bytes -> { }, cluster.world().start("restore").ticker().environment())
          .into(cluster.firstDataFolder(), route.base().clusterName());
    }
    cluster.start(1);
  }

  /** Returns the ids of the next pieces of work. */
  private Map<String, String> take(int count) {
    scenario.until(PATIENCE, () -> ids.size() >= count);
    Map<String, String> taken = new TreeMap<>(ids);
    ids.clear();
    return taken;
  }

  private Map<String, String> resume(int count) {
    call(node -> node.admin().resume());
    return take(count);
  }

  @Test
  void aChainHasItsIdsAfterARestoreAndAfterARestoreOfTheRestoredCluster() throws IOException {
    cluster.start(1);
    call(node -> node.request(FIRST, Payload.of("begin")));
    call(node -> node.partition(FIRST).setTimer("from outside", scenario.now().plus(DELAY), null));
    String backup = backUp();
    Map<String, String> first = take(9);
    assertThat(first.values()).doesNotHaveDuplicates().allMatch(id -> id.matches("[0-9a-f]{64}"));

    restore(backup);
    String ofRestored = backUp();
    assertThat(resume(9)).isEqualTo(first);
    restore(ofRestored);
    assertThat(resume(9)).isEqualTo(first);

    call(node -> node.request(FIRST, Payload.of("begin")));
    call(node -> node.partition(FIRST).setTimer("from outside", scenario.now(), null));
    assertThat(take(9).values()).as("the ids of new work").doesNotContainAnyElementsOf(first.values());
  }

  /** The provider ignores the run that comes again, so that run cannot make up for the times that were missed. */
  @Test
  void aScheduleRepeatsItsRunWithItsIdAndThenMakesUpForMissedTimes() throws IOException {
    int seconds = (int) ((scenario.now().getEpochSecond() + 40) % 60); // so that the first run is in 40 seconds
    schedule = Cron.parse("* * * * *", ZoneOffset.ofTotalSeconds(-seconds));
    cluster.start(1);
    scenario.until(PATIENCE, () -> !call(node -> node.admin().schedules("", null, 1)).isEmpty());
    String backup = backUp();
    Map.Entry<String, String> first = take(1).entrySet().iterator().next();

    restore(backup);
    Instant missed = Instant.parse(first.getKey()).plusSeconds(120);
    cluster.runFor(Duration.between(scenario.now(), missed.plusSeconds(5)));
    Map<String, String> again = resume(3);
    assertThat(again).contains(first)
        .containsOnlyKeys(first.getKey(), missed.toString(), missed.plusSeconds(60).toString());
    assertThat(again.values()).doesNotHaveDuplicates();
  }

  /** Without a median, timers run by the log's clock, which lacks the outage and so has missed no time yet. */
  @Test
  void aScheduleMakesUpForItsLastMissedTimeWhenTheMedianComesAfterItsFirstRun() throws IOException {
    Instant first = scenario.now().plusSeconds(50).truncatedTo(ChronoUnit.SECONDS);
    schedule = Cron.parse("* * * * *", ZoneOffset.ofTotalSeconds((int) -(first.getEpochSecond() % 60)));
    cluster.start(1);
    scenario.until(PATIENCE, () -> !call(node -> node.admin().schedules("", null, 1)).isEmpty());
    restore(backUp());
    cluster.await(Future.all(cluster.join().started(), cluster.join().started()));
    cluster.awaitSettled();
    cluster.nodes().forEach(SimulatedNode::crash);
    cluster.runFor(Duration.ofMinutes(10));
    cluster.node(1).skew(Duration.ofDays(1).toMillis());
    cluster.await(Future.all(cluster.node(0).start(), cluster.node(1).start()));
    cluster.runFor(Duration.ofSeconds(15));
    assertThat(resume(1)).containsOnlyKeys(first.toString());

    Instant missed = first.plus(Duration.between(first, scenario.now()).toMinutes() + 1, ChronoUnit.MINUTES);
    cluster.runFor(Duration.between(scenario.now(), missed.plusSeconds(1)));
    cluster.node(1).skew(0);
    scenario.until(PATIENCE, () -> ids.containsKey(missed.plusSeconds(60).toString()));
    assertThat(ids).containsKey(missed.toString());
  }

  /** A restored cluster cannot tell this request from one whose id is used again after its reply has expired. */
  @Test
  void aNamedRequestThatTheBackupLacksIsNewWork() throws IOException {
    cluster.start(1);
    String backup = backUp();
    Function<Borough, Future<Payload>> pay =
        node -> node.request(FIRST, Payload.of("pay"), new RequestOptions().setRequestId("daily"));
    call(pay);
    String first = take(2).get("pay");

    restore(backup);
    call(pay);
    assertThat(resume(2).get("pay")).isNotEqualTo(first);
  }

  @Test
  void workOfANamedCauseHasItsIdsWhicheverRequestBeginsItAfterARestore() throws IOException {
    cluster.start(1);
    String backup = backUp();
    call(node -> node.request(FIRST, Payload.of("a, b")));
    Map<String, String> first = take(9);
    assertThat(first.values()).doesNotHaveDuplicates();

    restore(backup);
    call(node -> node.request(FIRST, Payload.of("b, a")));
    Map<String, String> again = resume(9);
    assertThat(again.remove("unnamed")).isNotEqualTo(first.remove("unnamed"));
    assertThat(again).isEqualTo(first);

    call(node -> node.request("shop/3", Payload.of("a, b")));
    assertThat(take(9).values()).as("the ids of another partition").doesNotContainAnyElementsOf(first.values());
  }

  @Test
  void aRetriedDeadLetterHasANewIdEachTime() {
    cluster.start(1);
    call(node -> node.request(FIRST, Payload.of("send")));
    for (int retry = 0; retry < 2; retry++) {
      scenario.until(PATIENCE, () -> !call(node -> node.partition(FIRST).deadLetters(0, 1)).isEmpty());
      long number = call(node -> node.partition(FIRST).deadLetters(0, 1)).get(0).number();
      call(node -> node.partition(FIRST).retryDeadLetter(number));
    }
    scenario.until(PATIENCE, () -> refusedIds.size() == 3);
    assertThat(refusedIds).doesNotHaveDuplicates();
  }
}
