package io.borough.verticles.simulation.workload.work;

import static io.borough.verticles.simulation.workload.work.TurnLog.CLOCK_ERROR_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Cron;
import io.borough.Payload;
import io.borough.Task;
import io.borough.error.HandlerException;
import io.borough.info.ScheduleInfo;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.NodeSchedules;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.simulation.loop.Choices;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Nodes declare the cluster's schedules at each start, and change the times of one. A run is for a declared time, is
 * never early, has one id, and begins only when the former one has ended. A start loses no run, a time at which a run
 * is open is skipped, and the list shows all this. Only a schedule that no node has can be removed. The schedules run
 * each minute, in zones that shift them to a second of the faults. {@link Timers} has the schedules of actors.
 */
public final class Schedules implements Workload {

  private static final String PREFIX = ".schedule/";
  private static final String RETIRED = "retired"; // as a former version of the application has left it
  private static final long MINUTE_MS = 60_000;
  private static final long FAULTS_MS = 22_000; // the longest time for which faults delay a declaration

  private final Schedule steady = new Schedule("steady");
  private final Schedule moving = new Schedule("moving");
  private Users users;
  private boolean outlastsAMinute;
  private boolean hasRetired;
  private long lastStartMs;
  private boolean ended;

  /** The calls for one time of a schedule. */
  private final class Run {
    private String id;
    private boolean hasEnded;
  }

  private final class Schedule {
    private final String name;
    private final List<Long> declaredMs = new ArrayList<>(); // the first time of each expression
    private final NavigableMap<Long, Run> runs = new TreeMap<>(); // by their times in the world
    private final NavigableMap<Long, Run> restoredRuns = new TreeMap<>();

    Schedule(String name) {
      this.name = name;
    }

    long lastDeclaredMs() {
      return declaredMs.get(declaredMs.size() - 1);
    }

    void declare(Borough node, Vertx vertx) {
      node.schedule(name, cronAt(lastDeclaredMs()), new TaskOptions().setFirstPauseMs(200).setTimeoutMs(2 * MINUTE_MS),
          task -> call(vertx, task));
    }

    private Future<?> call(Vertx vertx, Task task) {
      long ms = worldMs(Instant.parse(task.key()));
      Run run = (ended ? restoredRuns : runs).computeIfAbsent(ms, first -> new Run());
      try {
        assertThat(users.nowMs()).as("the time of %s", task).isGreaterThan(ms - CLOCK_ERROR_MS);
        assertThat(declaredMs).as("the times of %s", task).anyMatch(first -> (ms - first) % MINUTE_MS == 0);
        assertThat(run.id).as("the former id of %s", task).isIn(null, task.id());
        assertThat(ended || runs.headMap(ms).values().stream().allMatch(former -> former.hasEnded))
            .as("the runs before %s have ended", task).isTrue();
      } catch (AssertionError broken) { // a function's failure would only be retried
        users.cluster().world().fail(broken);
      }
      run.id = task.id();
      if (task.attempt() == 1 && ms % 3_000 == 0) {
        return Future.failedFuture("the first attempt fails");
      }
      boolean isLong = outlastsAMinute && this == steady && ms == lastDeclaredMs() && !ended;
      long workMs = isLong ? ms + MINUTE_MS + 2 * CLOCK_ERROR_MS - users.nowMs() : 1L << users.random().nextInt(12);
      return vertx.timer(Math.max(1, workMs)).compose(worked -> {
        run.hasEnded = true;
        return isRefused(ms) ? Future.failedFuture(new HandlerException(409, "REFUSED", "refused"))
            : Future.succeededFuture();
      });
    }

    /** Waits until no run is due or open, and checks what the list says then. */
    ScheduleInfo check() {
      List<ScheduleInfo> listed = new ArrayList<>();
      users.eventually(() -> {
        Instant now = Life.EPOCH.plusMillis(users.nowMs());
        listed.add(0, users.await(node -> node.admin().schedules(PREFIX + name, null, 1)).get(0));
        assertThat(listed.get(0)).matches(info -> !info.runs().open() && info.next().isAfter(now.plusSeconds(2)));
      });
      ScheduleInfo info = listed.get(0);
      assertThat(declaredMs).as("%s", info).anyMatch(first -> (worldMs(info.next()) - first) % MINUTE_MS == 0);
      assertThat(info.runs().last()).as("%s", info)
          .isEqualTo(runs.isEmpty() ? null : Life.EPOCH.plusMillis(runs.lastKey()));
      assertThat(info.failure() != null).as("%s", info).isEqualTo(!runs.isEmpty() && isRefused(runs.lastKey()));
      return info;
    }

    /** Ends the schedule's runs, although the nodes have it. */
    void end(Users at) {
      at.eventually(() -> assertThat(at.cluster().running()).as("the nodes, whose late declaration would set the timer")
          .allMatch(node -> !NodeSchedules.undeclaredOf(node.borough()).contains(name)));
      at.await(node -> node.partition(PREFIX + name).cancelTimer(name));
      at.awaitIdle(PREFIX + name);
    }
  }

  private static boolean isRefused(long runMs) {
    return runMs % 2_000 == 0;
  }

  private static Cron cronAt(long worldMs) {
    return Cron.parse("* * * * *", ZoneOffset.ofTotalSeconds((int) (-worldMs / 1_000 % 60)));
  }

  private static long worldMs(Instant time) {
    return Duration.between(Life.EPOCH, time).toMillis();
  }

  private long secondWithin(int seconds) {
    return (users.nowMs() / 1_000 + 2 + users.random().nextInt(seconds)) * 1_000;
  }

  @Override
  public void prepare(Users own) {
    users = own;
    Choices choices = own.cluster().world().choices();
    outlastsAMinute = choices.isOn("a run of a schedule outlasts a minute", 0.15);
    hasRetired = choices.isOn("a retired schedule", 0.3);
    steady.declaredMs.add(secondWithin(14) + 4_000);
    moving.declaredMs.add(secondWithin(3));
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    lastStartMs = users.nowMs();
    if (!ended) {
      if (users.nowMs() > moving.lastDeclaredMs() - users.random().nextInt(2) * CLOCK_ERROR_MS) {
        moving.declaredMs.add(secondWithin(3));
      }
      List.of(steady, moving).forEach(schedule -> schedule.declare(node, vertx));
    }
    return Future.succeededFuture();
  }

  @Override
  public void start(Users own) {
    users.eventually(() -> assertThat(list(users, PREFIX + steady.name)).as("the declared schedule").isNotEmpty());
    if (hasRetired) {
      users.await(node -> node.partition(PREFIX + RETIRED).setCron(RETIRED, cronAt(secondWithin(5)), null));
    }
    users.repeat("list of schedules", 1_000, (node, id) -> node.admin().schedules(PREFIX, null, 9).map(listed -> {
      assertThat(listed).extracting(ScheduleInfo::name).contains(steady.name).doesNotHaveDuplicates();
      return listed.size();
    }));
  }

  private static List<ScheduleInfo> list(Users at, String prefix) {
    return at.await(node -> node.admin().schedules(prefix, null, 9));
  }

  private void assertFails(String text, Function<Borough, Future<?>> call) {
    Throwable failure = users.await(node -> call.apply(node).transform(done -> Future.succeededFuture(done.cause())));
    assertThat(failure).hasMessageContaining(text);
  }

  @Override
  public String verify(Users own) {
    // A node whose declaration has met a fault repeats it after the call's deadline and a second.
    long declaredMs = Math.min(lastStartMs + FAULTS_MS, users.nowMs()) + RequestOptions.DEFAULT_TIMEOUT_MS + 1_500;
    users.cluster().runFor(Duration.ofMillis(Math.max(0, declaredMs - users.nowMs())));
    ScheduleInfo info = steady.check();
    long firstMs = steady.lastDeclaredMs();
    long nextMs = worldMs(info.next());
    assertThat(nextMs).as("the next time of %s", info).isLessThan(users.nowMs() + MINUTE_MS + CLOCK_ERROR_MS);
    assertThat(steady.runs.size() + info.runs().skipped()).as("the times of %s, with the runs %s", info,
        steady.runs.keySet()).isEqualTo((nextMs - firstMs) / MINUTE_MS);
    moving.check();
    assertFails("takes no calls", node -> node.request(PREFIX + steady.name, Payload.of(null)));
    assertFails("a running node has", node -> node.admin().removeSchedule(steady.name));
    if (hasRetired) {
      assertThat(list(users, PREFIX + RETIRED)).singleElement().matches(retired -> retired.runs().last() == null);
      users.await(node -> node.admin().removeSchedule(RETIRED));
    }
    assertFails("has no schedule", node -> node.admin().removeSchedule(RETIRED));
    List.of(steady, moving).forEach(schedule -> schedule.end(users));
    ended = true;
    assertThat(list(users, PREFIX)).as("the schedules that are left").isEmpty();
    return "runs at " + steady.runs.keySet() + " and " + moving.runs.keySet();
  }

  /** The nodes have started without the schedules, which have outlived the code. */
  @Override
  public void verifyResting(Restored restored) {
    for (SimulatedNode each : restored.users().cluster().running()) {
      restored.users().cluster().await(each.call(node -> {
        List.of(steady, moving).forEach(schedule -> schedule.declare(node, each.vertx()));
        return Future.succeededFuture();
      }));
    }
    List.of(steady, moving).forEach(schedule -> schedule.restoredRuns.clear());
    restored.users().eventually(() -> assertThat(list(restored.users(), PREFIX)).extracting(ScheduleInfo::name)
        .contains(steady.name, moving.name));
    assertThat(steady.restoredRuns).as("the runs of a cluster that rests").isEmpty();
  }

  @Override
  public void verifyResumed(Restored restored) {
    Users at = restored.users();
    at.eventually(() -> assertThat(list(at, PREFIX + steady.name)).as("the schedule has caught up")
        .allMatch(info -> worldMs(info.next()) > at.nowMs()));
    List.of(steady, moving).forEach(schedule -> schedule.end(at));
    steady.restoredRuns.forEach((ms, again) -> {
      Run first = steady.runs.getOrDefault(ms, again);
      assertThat(again.id).as("the id of the run for %d ms after a restore", ms).isEqualTo(first.id);
    });
    if (!list(at, PREFIX + RETIRED).isEmpty()) {
      at.await(node -> node.admin().removeSchedule(RETIRED));
    }
  }
}
