package io.borough.verticles.simulation.workload.work;

import static io.borough.verticles.simulation.workload.work.TurnLog.CLOCK_ERROR_MS;
import static io.borough.verticles.simulation.workload.work.TurnLog.PLANNED;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Cron;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.impl.probe.Probes;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.verticles.shard.ShardFeatures;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.work.Scripts.Scripted;
import io.borough.verticles.simulation.workload.work.TurnLog.Run;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Turns set, replace and cancel timers of every kind, of which some fail. An operator sets and cancels others, and
 * drops one partition. Replaying a partition's turns gives its timers exactly: each runs once for each of its times,
 * never early, the oldest first, and with its payload, its principal and its failures. Missed times are coalesced.
 * Timers wait for actors that are deployed late. Without faults a timer is prompt, whatever other partitions do.
 */
public final class Timers implements Workload {

  private static final List<String> PARTITIONS = IntStream.range(0, 6).mapToObj(number -> "timer/" + number).toList();
  private static final String DROPPED = PARTITIONS.get(5);
  private static final String LATE = "late-timer/0";
  private static final long MAX_LATE_MS = 500;
  private static final long FIRST_MEDIAN_MS = 3_000; // until a resumed cluster has compared its clocks

  private final Scripts scripts = new Scripts();
  private final Outcomes orders = new Outcomes();
  private final Outcomes direct = new Outcomes();
  private final Map<Plan, Long> acknowledgedMs = new HashMap<>();
  private Users users;
  private TurnLog<Step> log;
  private long restoredMs = Long.MAX_VALUE;
  private long resumedMs = Long.MAX_VALUE;

  private enum Kind { AFTER, AT, EVERY, CRON, FAR, CANCEL, DIRECT }

  /**
   * A change of a timer.
   *
   * @param ms a delay, a period, or a time of the world
   * @param failures how often the timer's turn fails before each success
   * @param next what the timer's turn changes
   */
  private record Plan(int script, String id, Kind kind, long ms, int failures, long workMs, List<Plan> next) {

    /** Returns a schedule for each minute, whose zone shifts it to the second of the plan's time. */
    Cron cron() {
      return Cron.parse("* * * * *", ZoneOffset.ofTotalSeconds((int) (-ms / 1_000 % 60)));
    }
  }

  /** The turn of an order, which has no timer, or that of a timer, which has no order. */
  private record Step(long order, Plan fired, Timer timer, Instant now, List<Plan> changes) {}

  /**
   * A timer of the model, with the run that has set it or that it had last.
   *
   * @param due null if it is not known
   * @param armedMs when it has got its time, which setting the same schedule again does not change
   * @param lastWasRestored whether its last run counts as its first one in a restored cluster
   */
  private record Armed(Plan plan, Run<Step> since, Instant due, Timer last, long armedMs, boolean lastWasRestored) {
    Armed(Plan plan, Run<Step> since, Instant due) {
      this(plan, since, due, null, since.atMs(), false);
    }
  }

  @Override
  public void prepare(Users own) {
    users = own;
    log = new TurnLog<>(own);
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    scripts.deployLate(users, node, vertx, LATE);
    return scripts.deploy(node, "timer/*", new ActorOptions().setMaxOutbox(1));
  }

  @Override
  public void start(Users own) {
    Random random = users.random();
    users.repeat("timers", 300, (node, id) -> {
      String partition = PARTITIONS.get(random.nextInt(random.nextBoolean() ? 2 : PARTITIONS.size()));
      long sharedMs = (users.nowMs() / 2_000 + random.nextInt(3)) * 2_000; // so that timers are due together
      List<Plan> plans = Stream.generate(() -> randomPlan(partition, id, sharedMs, true))
          .limit(1 + random.nextInt(random.nextInt(4) == 0 ? 8 : 2)).toList();
      Future<Void> call = order(node, partition, id, plans);
      return (partition.equals(DROPPED) ? call : orders.note(id, call)).map(partition + " " + plans);
    });
    users.repeat("direct timer", 900, (node, id) -> {
      Plan plan = plan("direct " + id, Kind.DIRECT, users.nowMs() + random.nextInt(-2_000, 1_000), 0, 0, List.of());
      String partition = random.nextInt(5) == 0 ? LATE : PARTITIONS.get(random.nextInt(3));
      return direct.note(plan.script, node.partition(partition).setTimer(plan.id, timeOf(plan.ms), payloadOf(plan)));
    });
    users.repeat("timer's cancellation", 900, (node, id) -> {
      String partition = PARTITIONS.get(random.nextInt(2));
      String timer = recentId(id);
      return log.cancel(partition + timer, () -> node.partition(partition).cancelTimer(timer));
    });
    users.repeat("drop of timers", 1_500, (node, id) -> node.partition(DROPPED).drop());
  }

  private String recentId(long call) {
    return "t" + (call / 2 + users.random().nextInt(6));
  }

  private Plan randomPlan(String partition, long call, long sharedMs, boolean mayContinue) {
    Random random = users.random();
    String id = recentId(call);
    int failures = random.nextInt(6) == 0 ? 1 + random.nextInt(2) : 0;
    List<Plan> next =
        mayContinue && random.nextInt(4) == 0 ? List.of(randomPlan(partition, call, sharedMs, false)) : List.of();
    // A drop leaves the times of its timers in the store, which must be empty soon after the run.
    return switch (random.nextInt(partition.equals(DROPPED) ? 9 : 12)) {
      case 0, 1 -> plan(id, Kind.AFTER, random.nextInt(4) * random.nextInt(900), failures, 0, next);
      case 2 -> plan(id, Kind.EVERY, random.nextInt(100, 700), failures / 2, 0, List.of(cancellation(id)));
      case 3 -> cancellation(random.nextInt(4) == 0 ? "cron" : id);
      case 9, 10 -> plan("cron", Kind.CRON, sharedMs + 2_000, (int) (sharedMs / 2_000 % 3 / 2), 0, List.of());
      case 11 -> plan("far " + call + "/" + random.nextLong(), Kind.FAR, TimeUnit.DAYS.toMillis(1), 0, 0, List.of());
      default -> plan(id, Kind.AT, sharedMs + random.nextInt(3), failures, random.nextInt(8) == 0 ? 150 : 0, next);
    };
  }

  private Plan cancellation(String id) {
    return plan(id, Kind.CANCEL, 0, 0, 0, List.of());
  }

  private Plan plan(String id, Kind kind, long ms, int failures, long workMs, List<Plan> next) {
    return scripts.add(script -> new Plan(script, id, kind, ms, failures, workMs, next),
        plan -> turn -> fire(turn, plan));
  }

  private Future<Void> order(Borough node, String partition, long id, List<Plan> plans) {
    return scripts.request(node, partition, users.deadline().setPrincipal(Principal.of("user " + id)),
        turn -> change(turn, id, null, plans))
        .onSuccess(done -> plans.forEach(plan -> acknowledgedMs.put(plan, users.nowMs())));
  }

  private Future<Void> change(Turn turn, long order, Plan fired, List<Plan> plans) {
    // A turn may have its node's wrong clock, and the run cannot wait for a schedule that begins in an hour.
    boolean isAhead = turn.now().isAfter(timeOf(users.nowMs() + CLOCK_ERROR_MS));
    List<Plan> changes = plans.stream().filter(plan -> plan.kind != Kind.CRON || !isAhead).toList();
    for (Plan plan : changes) {
      switch (plan.kind) {
        case AFTER, FAR -> turn.setTimer(plan.id, Duration.ofMillis(plan.ms), payloadOf(plan));
        case AT -> turn.setTimer(plan.id, timeOf(plan.ms), Scripted.class, self -> self.run(plan.script));
        case EVERY -> turn.setPeriodic(plan.id, Duration.ofMillis(plan.ms), payloadOf(plan));
        case CRON -> turn.setCron(plan.id, plan.cron(), payloadOf(plan));
        default -> turn.cancelTimer(plan.id);
      }
    }
    return log.note(turn, new Step(order, fired, turn.timer(), turn.now(), changes));
  }

  private Future<Void> fire(Turn turn, Plan plan) {
    int failures = turn.timer().failures();
    if (failures < plan.failures && plan.script % 3 == 0) { // exceeds maxOutbox
      Scripts.flood(turn, 2);
      return log.note(turn, null);
    } else if (failures < plan.failures) {
      return log.fail(turn, failures + 1 + ".", plan.script % 3 == 1);
    }
    boolean continues = plan.kind == Kind.EVERY && users.random().nextInt(3) > 0;
    Future<Void> changed = change(turn, 0, plan, continues ? List.of() : plan.next);
    return plan.workMs == 0 ? changed : changed.compose(done -> Vertx.currentContext().owner().timer(plan.workMs));
  }

  private static Payload payloadOf(Plan plan) {
    return Payload.of(Integer.toString(plan.script));
  }

  private static Instant timeOf(long worldMs) {
    return Life.EPOCH.plusMillis(worldMs);
  }

  /** Checks each turn of a partition against the timers that its former turns have left, and returns those left. */
  private Map<String, Armed> replay(String partition, List<Run<Step>> runs) {
    Map<String, Armed> timers = new TreeMap<>();
    Instant passed = Instant.MIN;
    for (Run<Step> run : runs) {
      Step step = run.event();
      Timer timer = step.timer;
      if (timer != null) {
        assertThat(timeOf(run.atMs() + CLOCK_ERROR_MS)).as("the time of %s", run).isAfterOrEqualTo(timer.next());
        Long setMs = acknowledgedMs.get(step.fired);
        if (setMs != null && timeOf(setMs + CLOCK_ERROR_MS).isBefore(timer.next()) && step.fired.kind == Kind.AT
            && timer.failures() == 0) { // it was in the store before any later timer was due
          assertThat(timer.next()).as("the time of %s, and that of a former turn", run).isAfterOrEqualTo(passed);
        }
        passed = passed.isAfter(timer.next()) ? passed : timer.next();
      }
      if (timer != null && step.fired.kind != Kind.DIRECT) {
        Armed armed = timers.remove(timer.id());
        check(partition, armed, run);
        if (step.fired.kind == Kind.EVERY || step.fired.kind == Kind.CRON) {
          timers.put(timer.id(), new Armed(step.fired, run, null, timer, run.atMs(), isFirstAfterRestore(armed, run)));
        }
      }
      step.changes.forEach(plan -> timers.compute(plan.id, (id, former) -> changed(former, plan, run)));
    }
    return timers;
  }

  /** The run after a first one is a first one too, if the shard could not tell yet how long the outage was. */
  private boolean isFirstAfterRestore(Armed armed, Run<Step> run) {
    return run.atMs() >= restoredMs
        && (armed.armedMs < restoredMs || armed.lastWasRestored && armed.armedMs - resumedMs < FIRST_MEDIAN_MS);
  }

  private static Armed changed(Armed former, Plan plan, Run<Step> run) {
    return switch (plan.kind) {
      case CANCEL -> null;
      case AT -> new Armed(plan, run, timeOf(plan.ms));
      case CRON -> former != null && former.plan.cron().equals(plan.cron())
          ? new Armed(plan, run, former.due, former.last, former.armedMs, former.lastWasRestored)
          : new Armed(plan, run, plan.cron().next(run.event().now));
      default -> new Armed(plan, run, null);
    };
  }

  private void check(String partition, Armed armed, Run<Step> run) {
    Timer timer = run.event().timer;
    assertThat(armed).as("what has set the timer of %s", run).isNotNull();
    assertThat(run.event().fired).as("the timer of %s", run).isEqualTo(armed.plan);
    assertThat(log.isCancelled(partition + timer.id(), armed.since, run)).as("%s was cancelled", run).isFalse();
    assertThat(run.principal()).as("the principal of %s", run).isEqualTo(armed.since.principal());
    assertThat(timer.lastFailure() == null).as("%s has no last failure", run).isEqualTo(timer.failures() == 0);
    if (timer.failures() > 0 && timer.lastFailure().contains(PLANNED)) {
      assertThat(timer.lastFailure()).as("the last failure of %s", run).contains(PLANNED + timer.failures() + ".");
    }
    checkTime(armed, timer);
  }

  private void checkTime(Armed armed, Timer timer) {
    long periodMs = armed.plan.kind == Kind.CRON ? 60_000 : armed.plan.ms;
    String time = "the time of " + timer + " after " + armed;
    if (armed.due != null) {
      assertThat(timer.due()).as(time).isEqualTo(armed.due);
    } else if (armed.last == null) {
      assertThat(timer.due()).as(time).isAfterOrEqualTo(timeOf(armed.since.atMs() + periodMs - CLOCK_ERROR_MS));
    } else {
      long gapMs = Duration.between(armed.last.due(), timer.due()).toMillis();
      Probes.reached("one run of a periodic timer makes up for several", gapMs > periodMs);
      assertThat(gapMs % periodMs).as(time).isZero();
      // A timer's first run in a restored cluster makes up for no other time, so the next may be one that has passed.
      assertThat(timer.due()).as(time).isAfter(armed.lastWasRestored ? armed.last.due() : armed.last.next())
          .isBeforeOrEqualTo(timeOf(armed.since.atMs() + periodMs + CLOCK_ERROR_MS));
    }
  }

  /** Reads a partition's timers in small pages. */
  private static List<Timer> list(Users at, String partition, String after) {
    List<Timer> timers = new ArrayList<>(at.await(node -> node.partition(partition).timers(after, 7)));
    if (timers.size() == 7) {
      timers.addAll(list(at, partition, timers.get(6).id()));
    }
    return timers;
  }

  /** Checks that a partition lists the timers of the model, unless one of them runs meanwhile. */
  private void checkListing(Users at, String partition) {
    List<Run<Step>> runs = log.committed(at, partition);
    List<Timer> listed = list(at, partition, null);
    if (!runs.equals(log.committed(at, partition))) {
      checkListing(at, partition);
      return;
    }
    Map<String, Armed> timers = replay(partition, runs);
    for (Timer timer : listed.stream().filter(each -> !each.id().startsWith("direct")).toList()) {
      Armed armed = timers.remove(timer.id());
      assertThat(armed).as("what has set the listed %s", timer).isNotNull();
      assertThat(Scripts.numberIn(timer.payload())).as("the payload of %s", timer).isEqualTo(armed.plan.script);
      checkTime(armed, timer);
    }
    assertThat(timers.values()).as("the timers that %s has lost", partition)
        .allMatch(armed -> log.mayBeCancelled(partition + armed.plan.id, armed.since));
  }

  /** Lets the near timers run, checks all partitions, and cancels the far timers. */
  private void drain(Users at) {
    for (String partition : PARTITIONS) {
      at.eventually(() -> assertThat(list(at, partition, null)).as("the timers of %s", partition)
          .allMatch(timer -> timer.id().startsWith("far")
              || timer.cron() != null && timer.due().isAfter(timeOf(at.nowMs()))));
      checkListing(at, partition);
      List<Plan> ends = list(at, partition, null).stream().map(timer -> cancellation(timer.id())).toList();
      at.await(node -> scripts.request(node, partition, new RequestOptions(), turn -> change(turn, 0, null, ends)));
    }
    at.awaitIdle("timer/*");
  }

  /** Times a timer that fails, and timers that are set in the past while the turn of another partition's is slow. */
  private void drill(WorkDrills drills) {
    int first = log.size();
    long dueMs = users.nowMs() + 300;
    long lateMs = MAX_LATE_MS + drills.driftMs(PARTITIONS.get(1));
    int failures = drills.hasShortPauses() ? Timer.STUCK_FAILURES + 3 : 1;
    Plan failing = plan("failing", Kind.AFTER, 300, failures, 0, List.of());
    Plan slow = plan("slow", Kind.AFTER, 0, 0, 1_500, List.of());
    users.await(node -> order(node, PARTITIONS.get(1), 0, List.of(failing)));
    users.await(node -> order(node, PARTITIONS.get(0), 0, List.of(slow)));
    firing(drills, first, slow);
    long ended = drills.metric("borough.timers.ended.total");
    drills.awaitMetric("borough.timers.due", 1);
    for (String partition : PARTITIONS.subList(2, 5)) {
      long setMs = users.nowMs();
      Plan past = plan("past", Kind.AT, Math.max(0, setMs - 2_000), 0, 0, List.of());
      users.await(node -> order(node, partition, 0, List.of(past)));
      assertThat(firing(drills, first, past).atMs() - setMs).as("the delay of a past timer").isLessThan(MAX_LATE_MS);
    }
    if (drills.hasShortPauses()) {
      drills.awaitNamed(PARTITIONS.get(1), true, ShardFeatures::stuckTimers);
    }
    Run<Step> run = firing(drills, first, failing);
    Timer timer = run.event().timer;
    long pausesMs = IntStream.range(0, failures).mapToLong(drills::pauseMs).sum();
    assertThat(timer.failures()).as("the failures of %s", timer).isEqualTo(failures);
    assertThat(timer.due()).isBetween(timeOf(dueMs - CLOCK_ERROR_MS), timeOf(dueMs + lateMs));
    assertThat(Duration.between(timer.due(), timer.next()).toMillis()).as("the pauses of %s", timer)
        .isBetween(pausesMs * 3 / 4, pausesMs * 4 / 3 + failures * lateMs);
    assertThat(Duration.between(timer.next(), run.event().now).toMillis()).as("how late %s is", timer)
        .isBetween(-WorkDrills.SLACK_MS, lateMs);
    drills.awaitNamed(PARTITIONS.get(1), false, ShardFeatures::stuckTimers);
    drills.awaitMetric("borough.timers.ended.total", ended + 4);
  }

  private Run<Step> firing(WorkDrills drills, int first, Plan plan) {
    Supplier<Optional<Run<Step>>> run =
        () -> log.since(first).stream().filter(each -> each.event().fired == plan).findFirst();
    drills.await(plan + " runs", () -> run.get().isPresent());
    return run.get().orElseThrow();
  }

  @Override
  public String verify(Users own) {
    drain(users);
    users.awaitIdle(LATE);
    WorkDrills drills = new WorkDrills(users);
    drills.run(() -> drill(drills));
    users.awaitIdle("timer/*");
    List<Step> steps = Stream.concat(PARTITIONS.stream().filter(each -> !each.equals(DROPPED)), Stream.of(LATE))
        .flatMap(partition -> log.committed(users, partition).stream()).map(Run::event).toList();
    orders.check("orders of timers", steps.stream().map(Step::order).filter(order -> order != 0).toList());
    direct.check("direct timers", steps.stream().map(Step::fired)
        .filter(plan -> plan != null && plan.kind == Kind.DIRECT).map(plan -> (long) plan.script).toList());
    return steps.size() + " turns";
  }

  @Override
  public void verifyResting(Restored restored) {
    restoredMs = users.nowMs();
    log.doubtCancellations();
    int runs = log.size();
    PARTITIONS.forEach(partition -> checkListing(restored.users(), partition));
    assertThat(log.since(runs)).as("the turns of a cluster that rests").isEmpty();
  }

  @Override
  public void verifyResumed(Restored restored) {
    resumedMs = restored.resumedMs().getAsLong();
    drain(restored.users());
    restored.users().awaitIdle(LATE);
  }
}
