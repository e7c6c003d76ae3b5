package io.borough.junit5;

import static java.time.ZoneOffset.UTC;
import static java.time.temporal.ChronoUnit.DAYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Cron;
import io.borough.Payload;
import io.borough.Task;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.info.ScheduleInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link Borough#schedule} on the kit's clock. */
@NodeTest
@BoroughTest(perTest = true, callSeconds = 60, strict = true)
class ClusterSchedulesTest {
  private static final Duration DAY = Duration.ofDays(1);
  private static final String PARTITION = ".schedule/job";

  private final Queue<Task> calls = new ConcurrentLinkedQueue<>();

  @Configure
  static void configure(BoroughOptions options) {
    options.setShards(1).setRequestTimeoutMs(60_000);
    options.getRaft().setPollMs(50); // each jump of the clock waits for a poll
  }

  /** Returns a full hour that lies some hours ahead, so that only jumps of the clock reach it. */
  private static Instant inHours(BoroughCluster cluster, int hours) {
    Instant then = cluster.clock().now().plus(Duration.ofHours(hours));
    return then.truncatedTo(DAYS).plus(Duration.ofHours(then.atZone(UTC).getHour()));
  }

  private static Cron dailyFrom(Instant first) {
    return Cron.parse("0 " + LocalTime.ofInstant(first, UTC).getHour() + " * * *", UTC);
  }

  private Future<Void> note(Task task) {
    calls.add(task);
    return Future.succeededFuture();
  }

  private Function<Borough, Future<?>> withJob(Instant first) {
    return node -> Future.succeededFuture(node.schedule("job", dailyFrom(first), this::note));
  }

  private List<Instant> times() {
    return calls.stream().map(task -> Instant.parse(task.key())).distinct().toList();
  }

  private static ScheduleInfo job(Borough borough) {
    List<ScheduleInfo> all = borough.admin().schedules("", null, 10).await();
    assertThat(all).hasSize(1);
    return all.get(0);
  }

  private static void assertFails(ErrorCode code, String text, ThrowingCallable call) {
    assertThatThrownBy(call).hasMessageContaining(text)
        .isInstanceOfSatisfying(BoroughException.class, failure -> assertThat(failure.code()).isEqualTo(code));
  }

  @Test
  @Tag("long")
  @BoroughTest(nodes = 3, callSeconds = 60)
  void aYearWithCrashesHasOneRunEachDay(BoroughCluster cluster) {
    runWithCrashes(cluster, 365, 23);
  }

  /** The leader crashes while the function runs, and every other time before the day's time. */
  private void runWithCrashes(BoroughCluster cluster, int days, int crashEvery) {
    Instant first = inHours(cluster, 12);
    AtomicReference<Instant> hanging = new AtomicReference<>();
    cluster.borough().schedule("job", dailyFrom(first), new TaskOptions().setTimeoutMs(DAY.toMillis()), task -> {
      boolean hangs = Instant.parse(task.key()).equals(hanging.get());
      return note(task).compose(noted -> hangs ? Promise.promise().future() : Future.succeededFuture());
    });
    for (int day = 0; day < days; day++) {
      Instant time = first.plus(day, DAYS);
      if (day % crashEvery != 1) {
        cluster.clock().advance(Duration.between(cluster.clock().now(), time.plusSeconds(60)));
      } else if (day / crashEvery % 2 == 0) {
        hanging.set(time);
        cluster.clock().advance(Duration.between(cluster.clock().now(), time.minusSeconds(60)));
        crashDuringRun(cluster, time, hanging);
      } else {
        TestNode crashed = cluster.leaderOf(PARTITION).crash();
        cluster.clock().advance(Duration.between(cluster.clock().now(), time.plusSeconds(60)));
        crashed.restart();
      }
      cluster.awaitDrained();
    }

    assertThat(times()).isEqualTo(IntStream.range(0, days).mapToObj(day -> first.plus(day, DAYS)).toList());
    assertThat(calls.stream().collect(Collectors.groupingBy(Task::key,
        Collectors.mapping(Task::id, Collectors.toSet()))).values()).allMatch(ids -> ids.size() == 1);
    assertThat(calls.stream().map(Task::id).distinct()).hasSize(days);
    assertThat(calls).as("with the attempts that a crash has ended").hasSizeGreaterThan(days);
    assertThat(job(cluster.borough()).runs()).isEqualTo(new ScheduleInfo.Runs(first.plus(days - 1, DAYS), false, 0));
  }

  private void crashDuringRun(BoroughCluster cluster, Instant time, AtomicReference<Instant> hanging) {
    skipTo(cluster, time);
    cluster.waiter().until("the run", () -> times().contains(time) ? List.of() : List.of("it has not begun"));
    TestNode leader = cluster.leaderOf(PARTITION);
    hanging.set(null);
    leader.crash().restart();
  }

  /** Passes a time without waiting for its run, as {@code advance} would. */
  private static void skipTo(BoroughCluster cluster, Instant time) {
    cluster.prepareJump();
    cluster.clock().skip(Duration.between(cluster.clock().now(), time.plusSeconds(1)));
  }

  @Test
  void aTimeIsSkippedWhileTheFormerRunIsOpenAndNotAfterItWasCancelled(Borough borough, BoroughCluster cluster) {
    Instant first = inHours(cluster, 12);
    borough.schedule("job", dailyFrom(first), new TaskOptions().setTimeoutMs(DAY.toMillis()),
        task -> times().isEmpty() ? note(task).compose(noted -> Promise.promise().future()) : note(task));
    cluster.awaitDrained();
    skipTo(cluster, first);
    cluster.waiter().until("the run", () -> times().isEmpty() ? List.of("it has not begun") : List.of());

    cluster.clock().advance(DAY);
    assertThat(job(borough).runs()).isEqualTo(new ScheduleInfo.Runs(first, true, 1));

    borough.partition(PARTITION).cancelTask(first.toString()).await();
    cluster.clock().advance(DAY);
    assertThat(times()).containsExactly(first, first.plus(2, DAYS));
  }

  @Test
  void aFailureIsListedUntilTheNextRun(Borough borough, BoroughCluster cluster) {
    Instant first = inHours(cluster, 12);
    borough.schedule("job", dailyFrom(first), task -> Instant.parse(task.key()).equals(first)
        ? Future.failedFuture(new HandlerException(409, "LOCKED", "the archive is locked")) : note(task));

    cluster.clock().advance(DAY);
    assertThat(job(borough)).isEqualTo(new ScheduleInfo(PARTITION, "job", dailyFrom(first).expression(), "Z",
        first.plus(DAY), "the archive is locked", new ScheduleInfo.Runs(first, false, 0)));

    cluster.clock().advance(DAY);
    assertThat(job(borough).failure()).isNull();
  }

  @Test
  void aStartKeepsAnOverdueRunAndSetsChangedTimes(Borough borough, BoroughCluster cluster) {
    Instant first = inHours(cluster, 12);
    Instant other = first.plus(Duration.ofHours(6));
    TestNode node = cluster.node(0).restart(withJob(first));
    assertThat(cluster.node(0).controlled().undeclaredSchedules()).as("when a start has returned").isEmpty();

    node.stop();
    cluster.clock().advance(DAY.multipliedBy(3));
    node.restart(withJob(first));
    cluster.awaitDrained();
    assertThat(times()).containsExactly(first);

    node.restart(withJob(other));
    cluster.awaitDrained();
    assertThat(job(borough).next()).isEqualTo(other.plus(3, DAYS));
  }

  @Test
  void otherCodeNeitherGetsNorCallsAScheduleWhichStaysUntilItIsRemoved(Borough borough, BoroughCluster cluster) {
    Queue<String> caught = new ConcurrentLinkedQueue<>();
    Function<Borough, Future<?>> catchAll = node -> Future.succeededFuture(node.turns("*", turn -> {
      caught.add(turn.partition());
      turn.send(PARTITION, Payload.of("run"));
      return Future.succeededFuture();
    }));
    Instant first = inHours(cluster, 12);
    cluster.node(0).restart(node -> Future.all(catchAll.apply(node), withJob(first).apply(node)));
    cluster.clock().advance(DAY);

    assertThatThrownBy(() -> borough.request(PARTITION, Payload.of("")).await()).hasMessageContaining("takes no");
    borough.request("sender", Payload.of("")).await();
    cluster.awaitDrained();
    assertThat(borough.partition("sender").deadLetters(0, 10).await()).hasSize(1);
    assertFails(ErrorCode.INVALID_ARGUMENT, "a running node has", () -> borough.admin().removeSchedule("job").await());

    cluster.node(0).restart(catchAll); // which the check of schemas accepts, although the timer is pending
    cluster.clock().advance(DAY);
    assertThat(job(borough).failure()).contains("no node has the schedule");
    assertThat(job(borough).next()).isEqualTo(first.plus(DAY));
    borough.admin().removeSchedule("job").await();

    assertThat(borough.admin().schedules("", null, 10).await()).isEmpty();
    assertFails(ErrorCode.NOT_FOUND, "\"job\"", () -> borough.admin().removeSchedule("job").await());
    assertThat(times()).containsExactly(first);
    assertThat(caught).containsOnly("sender");
  }

  @Test
  void anApplicationKeepsItsOwnPartitionsOfSuchNames(Borough borough, BoroughCluster cluster) {
    Queue<String> caught = new ConcurrentLinkedQueue<>();
    List<String> names = List.of(".schedule/mine", ".schedule/own/1");
    List.of("*", ".schedule/own/*").forEach(pattern -> borough.turns(pattern, turn -> {
      if (turn.timer() == null) {
        turn.setTimer("mine", DAY, null).put(Buffer.buffer("key"), Buffer.buffer("value"));
      } else {
        caught.add(turn.partition());
      }
      return Future.succeededFuture();
    }));
    names.forEach(name -> borough.request(name, Payload.of("")).await());

    assertFails(ErrorCode.NOT_FOUND, "\"mine\"", () -> borough.admin().removeSchedule("mine").await());
    cluster.clock().advance(DAY.multipliedBy(2));

    assertThat(caught).containsExactlyInAnyOrderElementsOf(names);
    assertThat(borough.partitions("").collect(Collectors.toList()).await()).containsAll(names);
  }

  @Test
  void theResultOfARunReachesNoOtherPattern(Borough borough, BoroughCluster cluster) {
    Queue<String> caught = new ConcurrentLinkedQueue<>();
    borough.task("job", new TaskOptions(), task -> Future.succeededFuture());
    borough.turns("*", turn -> {
      caught.add(turn.taskResult() == null ? "request" : "result");
      turn.startTask("2027-01-01T02:30:00Z", "job", null); // as a node with the schedule does
      return Future.succeededFuture();
    });

    borough.request(PARTITION, Payload.of("")).await();

    cluster.waiter().until("the result's turn", () -> caught.size() > 1
        || borough.partition(PARTITION).tasks(null, 1).await().get(0).failures() > 0 ? List.of() : List.of("none"));
    assertThat(caught).containsExactly("request");
    borough.partition(PARTITION).drop().await();
  }

  @Test
  void badArgumentsAreRefusedAndRegisterNothing(BoroughCluster cluster) {
    Borough node = cluster.node(0).borough();
    Cron cron = dailyFrom(inHours(cluster, 12));
    node.task("taken", new TaskOptions(), task -> Future.succeededFuture());

    assertFails(ErrorCode.INVALID_ARGUMENT, "\"a/b\" of a schedule", () -> node.schedule("a/b", cron, this::note));
    assertFails(ErrorCode.INVALID_ARGUMENT, "\"taken\" already", () -> node.schedule("taken", cron, this::note));
    assertFails(ErrorCode.INVALID_ARGUMENT, "are null", () -> node.schedule("job", null, this::note));
    node.turns(".schedule/served", turn -> Future.succeededFuture());
    assertFails(ErrorCode.INVALID_ARGUMENT, "has actors", () -> node.schedule("served", cron, this::note));
    node.task("served", new TaskOptions(), task -> Future.succeededFuture());
    node.schedule("job", cron, this::note);
    assertFails(ErrorCode.INVALID_ARGUMENT, "\"job\" already", () -> node.schedule("job", cron, this::note));

    cluster.awaitDrained();
    assertThat(job(node).name()).isEqualTo("job");
  }
}
