package io.borough.verticles.simulation.workload.work;

import static io.borough.verticles.simulation.workload.work.TurnLog.PLANNED;
import static io.borough.verticles.simulation.workload.work.WorkDrills.SLACK_MS;
import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.StartedTask;
import io.borough.Task;
import io.borough.TaskInfo;
import io.borough.TaskResult;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.probe.Probes;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.shard.ShardFeatures;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.borough.verticles.simulation.workload.work.Scripts.Scripted;
import io.borough.verticles.simulation.workload.work.TurnLog.Run;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Turns start, replace and cancel tasks, whose attempts and results' turns may fail. An operator cancels others, and
 * drops one partition. Replaying a partition's turns gives its tasks exactly: each has one id, and ends once, with the
 * outcome of its last attempt. No attempt is made twice in a term, or for a turn that has not taken effect. The limits
 * {@code maxRunning}, {@code maxAttempts} and {@code maxTasks} hold. Without faults all slots are used, and promptly.
 */
public final class Tasks implements Workload {

  private static final List<String> PARTITIONS = IntStream.range(0, 4).mapToObj(number -> "task/" + number).toList();
  private static final String DROPPED = PARTITIONS.get(3);
  private static final int MAX_TASKS = 7;
  private static final int MAX_ATTEMPTS = 12;
  private static final int SLOW_ATTEMPTS = 3;
  private static final long SLOW_PAUSE_MS = 200;

  private final Scripts scripts = new Scripts();
  private final Outcomes orders = new Outcomes();
  private final Map<Integer, Plan> plans = new HashMap<>(); // by script
  private final Map<String, Plan> plansById = new HashMap<>();
  private final Map<Plan, List<Attempt>> attempts = new HashMap<>();
  private final Map<Plan, List<Long>> resultTurnsMs = new HashMap<>();
  private final Map<Plan, Set<Boolean>> successes = new HashMap<>(); // as the turns of results have seen them
  private final Set<String> attemptsInTerms = new HashSet<>();
  private Users users;
  private TurnLog<Step> log;
  private int maxRunning;

  /** A task with an interface. */
  public interface Errands {
    Future<String> run(int script);
  }

  /** A task that runs on a thread of its own. It cannot wait there, since the simulation has one thread. */
  public interface BlockingErrands {
    String run(int script);
  }

  /** The first three are names of functions. The slow one times out, and a node gets the late one late. */
  private enum Kind { QUICK, SLOW, LATE, TYPED, CANCEL }

  private enum Ending { RESULT, PLANNED, UNUSABLE_RESULT }

  /** A change of a task, with the failures of its attempts and of its result's turn, and what that turn changes. */
  private record Plan(int script, String key, Kind kind, int failures, Ending ending, long workMs, int turnFailures,
      List<Plan> next) {}

  /** The turn of an order, which has no result, or that of a result, which has no order. */
  private record Step(long order, Plan ended, TaskResult result, List<Plan> changes) {}

  private record Attempt(Task task, long atMs) {}

  private record Started(Plan plan, Run<Step> run) {}

  @Override
  public void prepare(Users own) {
    users = own;
    log = new TurnLog<>(own);
    maxRunning = own.cluster().world().choices().oneOf("the slots of tasks", List.of(1, 2, 3, 5));
    scripts.onResults(result -> plansById.get(result.id()).script);
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    TaskOptions options = new TaskOptions().setMaxRunning(maxRunning).setMaxAttempts(MAX_ATTEMPTS).setFirstPauseMs(1);
    Function<Task, Future<Payload>> function =
        task -> attempt(node, vertx, task, Scripts.numberIn(task.payload())).map(Payload::of);
    AtomicInteger running = new AtomicInteger();
    node.task(Kind.QUICK.name(), options, task -> {
      require(running.incrementAndGet() <= maxRunning, task + " exceeds maxRunning");
      return function.apply(task).andThen(ended -> running.decrementAndGet());
    });
    node.task(Kind.SLOW.name(),
        new TaskOptions().setMaxAttempts(SLOW_ATTEMPTS).setTimeoutMs(300).setFirstPauseMs(SLOW_PAUSE_MS), function);
    node.tasks(Errands.class, task -> script ->
        script < 0 ? Future.succeededFuture() : attempt(node, vertx, task, script), options);
    node.tasks(BlockingErrands.class, task -> script -> outcomeOf(begin(node, task, script), task), options);
    vertx.setTimer(users.random().nextInt(2_000, 6_000), passed -> node.task(Kind.LATE.name(), options, function));
    return scripts.deploy(node, "task/*", new ActorOptions().setMaxTasks(MAX_TASKS));
  }

  /** Fails the run from a function, whose own failure would only be retried. */
  private void require(boolean holds, String otherwise) {
    if (!holds) {
      users.cluster().world().fail(new AssertionError(otherwise));
    }
  }

  private Future<String> attempt(Borough node, Vertx vertx, Task task, int script) {
    Plan plan = begin(node, task, script);
    boolean fails = task.attempt() <= plan.failures;
    long ms = fails && plan.kind == Kind.SLOW && plan.workMs > 0 ? 400 : plan.workMs; // outlasts the timeout
    return (ms == 0 ? users.perhapsLater(Future.succeededFuture()) : vertx.timer(ms))
        .map(worked -> outcomeOf(plan, task));
  }

  private Plan begin(Borough node, Task task, int script) {
    Plan plan = plans.get(script);
    attempts.computeIfAbsent(plan, first -> new ArrayList<>()).add(new Attempt(task, users.nowMs()));
    require(plansById.computeIfAbsent(task.id(), first -> plan) == plan, task + " has the id of another task");
    require(task.attempt() <= maxAttemptsOf(plan), task + " exceeds maxAttempts");
    users.cluster().running().stream().filter(each -> each.borough() == node)
        .flatMap(own -> own.shards().replicas().all().stream()).filter(replica -> serves(replica, task.partition()))
        .map(replica -> task.id() + task.attempt() + "/" + replica.servingTerm() + replica.store().arc())
        .forEach(inTerm -> require(attemptsInTerms.add(inTerm), task + " is attempted twice in a term"));
    return plan;
  }

  private static String outcomeOf(Plan plan, Task task) {
    if (task.attempt() <= plan.failures) {
      throw VertxException.noStackTrace(PLANNED + task.attempt());
    } else if (plan.ending == Ending.PLANNED) {
      throw new HandlerException(409, plan.ending.name(), "refused");
    }
    return plan.script + (plan.ending == Ending.RESULT ? "" : " ".repeat(65 * 1_024));
  }

  private static boolean serves(Replica replica, String partition) {
    return !replica.shard().isSystem() && replica.servingTerm() != Replica.NO_TERM && !replica.isUntrimmed()
        && replica.store().arc() != null && replica.store().arc().contains(partition);
  }

  private static int maxAttemptsOf(Plan plan) {
    return plan.kind == Kind.SLOW ? SLOW_ATTEMPTS : MAX_ATTEMPTS;
  }

  @Override
  public void start(Users own) {
    Random random = users.random();
    users.repeat("tasks", 300, (node, id) -> {
      String partition = PARTITIONS.get(random.nextInt(PARTITIONS.size()));
      boolean jams = random.nextInt(6) == 0; // so that stored outcomes queue
      List<Plan> changes = Stream.generate(() -> randomPlan(id, jams, true))
          .limit(jams ? 5 : 1 + random.nextInt(3)).toList();
      Future<Void> call = order(node, partition, id, changes);
      return (partition.equals(DROPPED) ? call : orders.note(id, call)).map(partition + " " + changes);
    });
    users.repeat("late task", 1_500, (node, id) -> order(node, PARTITIONS.get(2), 0,
        List.of(plan("late", Kind.LATE, 8, Ending.RESULT, 50, 0, List.of()))), ErrorCode.INVALID_ARGUMENT);
    users.repeat("task's cancellation", 700, (node, id) -> {
      String partition = PARTITIONS.get(0);
      String key = recentKey(id);
      return node.partition(partition).tasks(null, MAX_TASKS)
          .compose(listed -> log.cancel(partition + key, () -> node.partition(partition).cancelTask(key)));
    });
    users.repeat("drop of tasks", 1_200, (node, id) -> node.partition(DROPPED).drop());
  }

  private String recentKey(long call) {
    return "k" + (call / 8 + users.random().nextInt(8));
  }

  private Plan randomPlan(long call, boolean jams, boolean mayContinue) {
    Random random = users.random();
    Kind kind = List.of(Kind.QUICK, Kind.QUICK, Kind.QUICK, Kind.SLOW, Kind.TYPED, Kind.CANCEL).get(random.nextInt(6));
    int failures = random.nextInt(3) == 0 ? 1 + random.nextInt(3) : 0;
    Ending ending = Ending.values()[Math.max(0, random.nextInt(-7, 3))];
    long workMs = random.nextBoolean() ? 0 : 1L << random.nextInt(8);
    int turnFailures = jams ? 1 : Math.max(0, random.nextInt(-12, 3));
    return plan(recentKey(call), kind, failures, ending, workMs, turnFailures,
        mayContinue && random.nextInt(4) == 0 ? List.of(randomPlan(call, false, false)) : List.of());
  }

  private Plan plan(String key, Kind kind, int failures, Ending ending, long workMs, int turnFailures,
      List<Plan> next) {
    Plan added = scripts.add(script -> new Plan(script, key, kind, failures, ending, workMs, turnFailures, next),
        plan -> turn -> end(turn, plan));
    plans.put(added.script, added);
    return added;
  }

  private Future<Void> order(Borough node, String partition, long id, List<Plan> changes) {
    return scripts.request(node, partition, users.deadline().setPrincipal(Principal.of("user " + id)),
        turn -> change(turn, id, null, changes));
  }

  private Future<Void> change(Turn turn, long order, Plan ended, List<Plan> changes) {
    for (Plan plan : changes) {
      if (plan.kind == Kind.CANCEL) {
        turn.cancelTask(plan.key);
      } else if (plan.kind != Kind.TYPED) {
        turn.startTask(plan.key, plan.kind.name(), Payload.of(Integer.toString(plan.script)));
      } else {
        StartedTask<String> task = plan.workMs == 0 && plan.script % 2 == 0
            ? turn.callBlockingTask(plan.key, BlockingErrands.class, errands -> errands.run(plan.script))
            : turn.callTask(plan.key, Errands.class, errands -> errands.run(plan.script));
        if (plan.script % 3 > 0) {
          task.onSuccess(Scripted.class, (self, result) -> self.succeeded(result, plan.script))
              .onFailure(Scripted.class, (self, failure) -> self.failed(failure, plan.script));
        }
      }
    }
    return log.note(turn, new Step(order, ended, turn.taskResult(), changes));
  }

  private Future<Void> end(Turn turn, Plan plan) {
    List<Long> turnsMs = resultTurnsMs.computeIfAbsent(plan, first -> new ArrayList<>());
    turnsMs.add(users.nowMs());
    successes.computeIfAbsent(plan, first -> new HashSet<>()).add(turn.taskResult().succeeded());
    require(turn.id().equals(turn.taskResult().id()), "a result's turn has another id than its task");
    if (turnsMs.size() > plan.turnFailures) {
      Future<Void> changed = change(turn, 0, plan, plan.next);
      return plan.workMs != 128 ? changed // or so slowly that the leader stores the outcome
          : changed.compose(done -> Vertx.currentContext().owner().timer(800));
    } else if (plan.script % 3 > 0) {
      return log.fail(turn, "of the result", plan.script % 3 == 1);
    }
    IntStream.rangeClosed(0, MAX_TASKS).forEach(each -> turn.startTask("excess " + each, Kind.QUICK.name(), null));
    return log.note(turn, null);
  }

  /** Checks a partition's turns and its listing, and returns the tasks that it has ever started. */
  private List<Started> replay(Users at, String partition) {
    Map<String, Started> open = new TreeMap<>();
    List<Started> all = new ArrayList<>();
    for (Run<Step> run : log.committed(at, partition)) {
      if (run.event().result != null) {
        check(partition, open.remove(run.event().result.key()), run);
      }
      for (Plan plan : run.event().changes) {
        all.add(new Started(plan, run));
        open.compute(plan.key, (key, former) -> plan.kind == Kind.CANCEL ? null : new Started(plan, run));
      }
      assertThat(open.values().stream().filter(task -> !log.mayBeCancelled(partition + task.plan.key, task.run)))
          .as("the tasks after %s", run).hasSizeLessThanOrEqualTo(MAX_TASKS);
    }
    for (TaskInfo listed : list(at, partition)) {
      Started started = open.remove(listed.key());
      assertThat(started).as("what has started %s", listed).isNotNull();
      assertThat(attemptsOf(started.plan)).as("%s", listed).allMatch(each -> each.task.id().equals(listed.id()));
    }
    assertThat(open.values()).as("the tasks that %s has lost", partition)
        .allMatch(task -> log.mayBeCancelled(partition + task.plan.key, task.run));
    return all;
  }

  private void check(String partition, Started started, Run<Step> run) {
    TaskResult result = run.event().result;
    Plan plan = run.event().ended;
    assertThat(started).as("what has started the task of %s", run).isNotNull();
    assertThat(plan).as("the task of %s", run).isEqualTo(started.plan);
    assertThat(log.isCancelled(partition + plan.key, started.run, run)).as("%s was cancelled", run).isFalse();
    assertThat(run.principal()).as("the principal of %s", run).isEqualTo(started.run.principal());
    // A task that has timed out may succeed after a restore, and its success is another cause than its failure.
    boolean hasTwoCauses = successes.getOrDefault(started.run.event().ended, Set.of()).size() > 1;
    assertThat(attemptsOf(plan)).as("the attempts of %s", run).allMatch(each -> run.principal().equals(
        each.task.principal()) && (hasTwoCauses || each.task.id().equals(result.id())));
    Probes.reached("a task is attempted again after a change of leaders", attemptsOf(plan).size() > result.attempts());
    String reason = result.succeeded() ? Ending.RESULT.name() : result.failure().reason();
    if (reason.equals(TaskResult.TOO_MANY_FAILURES)) {
      assertThat(result.attempts()).as("the attempts of %s", run).isEqualTo(maxAttemptsOf(plan));
      assertThat(plan.failures >= result.attempts() || !result.failure().getMessage().contains(PLANNED))
          .as("the last attempt of %s has failed", run).isTrue();
    } else {
      assertThat(reason).as("the outcome of %s", run).isEqualTo(plan.ending.name());
      assertThat(result.attempts()).as("the attempts of %s", run).isGreaterThan(plan.failures)
          .isIn(attemptsOf(plan).stream().map(each -> each.task.attempt()).toList());
      assertThat(!result.succeeded() || Scripts.numberIn(result.payload()) == plan.script).as("%s", run).isTrue();
    }
  }

  private List<Attempt> attemptsOf(Plan plan) {
    return attempts.getOrDefault(plan, List.of());
  }

  private static List<TaskInfo> list(Users at, String partition) {
    List<TaskInfo> first = at.await(node -> node.partition(partition).tasks(null, 2));
    return first.size() < 2 ? first : Stream.concat(first.stream(),
        at.await(node -> node.partition(partition).tasks(first.get(1).key(), 99)).stream()).toList();
  }

  /** Fills a partition with tasks, which use every slot of their node, one after the other without a pause. */
  private void drillSlots(WorkDrills drills, String partition) {
    List<Plan> full = IntStream.range(0, MAX_TASKS)
        .mapToObj(each -> plan("full " + each, Kind.QUICK, 0, Ending.RESULT, 150, 0, List.of())).toList();
    users.await(node -> order(node, partition, 0, full));
    long startedMs = users.nowMs();
    users.cluster().runFor(Duration.ofMillis(SLACK_MS));
    assertThat(list(users, partition)).hasSize(MAX_TASKS)
        .filteredOn(task -> task.state() == TaskInfo.State.RUNNING).hasSize(maxRunning);
    assertThat(drills.metric("borough.tasks.running")).isGreaterThanOrEqualTo(maxRunning);
    scripts.assertRefused(users, partition, ErrorCode.OVERLOADED, turn -> turn.startTask("more", "QUICK", null));
    Plan last = plan(full.get(MAX_TASKS - 1).key, Kind.QUICK, 0, Ending.RESULT, 0, 0, List.of());
    users.await(node -> order(node, partition, 0, List.of(last))); // a replacement fits
    drills.awaitMetric("borough.tasks.waiting", maxRunning < 3 ? 1 : 0);
    drills.await("the last task ends", () -> resultTurnsMs.containsKey(last));
    assertThat(users.nowMs() - startedMs).as("the time of %d tasks in %d slots", MAX_TASKS, maxRunning)
        .isLessThan((MAX_TASKS - 1) / maxRunning * (150 + SLACK_MS) + 2 * SLACK_MS);
  }

  /** Times the pauses of a task and of its result's turn, while another task gets stuck and gives up. */
  private void drillFailures(WorkDrills drills) {
    long ended = drills.metric("borough.tasks.ended.total");
    long failures = drills.metric("borough.tasks.failures.total");
    long lateMs = SLACK_MS + drills.driftMs(PARTITIONS.get(1));
    Plan failing = plan("failing", Kind.SLOW, 2, Ending.RESULT, 0, 2, List.of());
    Plan stuck = plan("stuck", Kind.QUICK, MAX_ATTEMPTS, Ending.RESULT, 0, 0, List.of());
    users.await(node -> order(node, PARTITIONS.get(1), 0, List.of(failing, stuck)));
    drills.await("the result's turn fails", () -> resultTurnsMs.containsKey(failing));
    users.cluster().runFor(Duration.ofMillis(SLACK_MS));
    assertThat(list(users, PARTITIONS.get(1))).first().extracting(TaskInfo::state, TaskInfo::failures)
        .containsExactly(TaskInfo.State.ENDED, 1);
    drills.awaitNamed(PARTITIONS.get(1), true, ShardFeatures::stuckTasks);
    drills.await("both end", () -> resultTurnsMs.get(failing).size() == 3 && resultTurnsMs.containsKey(stuck));
    assertThat(attemptsOf(stuck)).hasSize(MAX_ATTEMPTS);
    assertThat(attemptsOf(failing)).hasSize(SLOW_ATTEMPTS);
    for (int i = 0; i < 2; i++) {
      assertThat(attemptsOf(failing).get(i + 1).atMs - attemptsOf(failing).get(i).atMs).as("a task's pause")
          .isBetween((SLOW_PAUSE_MS << i) * 3 / 4 - 5, (SLOW_PAUSE_MS << i) + lateMs);
      List<Long> turnsMs = resultTurnsMs.get(failing);
      drills.assertPause(turnsMs.get(i + 1) - turnsMs.get(i), i, lateMs + SLACK_MS);
    }
    drills.awaitMetric("borough.tasks.ended.total", ended + 2);
    drills.awaitMetric("borough.tasks.failures.total", failures + MAX_ATTEMPTS + 4);
    drills.awaitNamed(PARTITIONS.get(1), false, ShardFeatures::stuckTasks);
  }

  @Override
  public String verify(Users own) {
    WorkDrills drills = new WorkDrills(users);
    users.awaitIdle("task/*");
    drills.run(() -> drillSlots(drills, PARTITIONS.get(0)));
    drills.run(() -> drillFailures(drills));
    drills.run(() -> drillSlots(drills, DROPPED));
    scripts.assertRefused(users, DROPPED, ErrorCode.INVALID_ARGUMENT, turn -> turn.startTask("key", "unknown", null));
    scripts.assertRefused(users, DROPPED, ErrorCode.INVALID_ARGUMENT, turn -> turn.cancelTask("k".repeat(65)));
    scripts.assertRefused(users, DROPPED, ErrorCode.INVALID_ARGUMENT,
        turn -> turn.callTask("key", Scripted.class, unregistered -> unregistered.run(0)));
    scripts.assertRefused(users, DROPPED, ErrorCode.BATCH_TOO_LARGE,
        turn -> IntStream.rangeClosed(0, 1_024).forEach(each -> turn.startTask("k" + each, "QUICK", null)));
    users.await(node -> scripts.request(node, DROPPED, new RequestOptions(), turn -> {
      turn.callTask("no result", Errands.class, errands -> errands.run(-1)); // ends without calling the actor
      return Future.succeededFuture();
    }));
    users.awaitIdle("task/*");
    replay(users, DROPPED);
    List<Started> all = PARTITIONS.subList(0, 3).stream().flatMap(each -> replay(users, each).stream()).toList();
    orders.check("orders of tasks",
        all.stream().map(Started::run).distinct().map(run -> run.event().order).filter(order -> order != 0).toList());
    Set<Plan> started = all.stream().map(Started::plan).collect(Collectors.toSet());
    assertThat(plans.values().stream().filter(not(started::contains)).map(this::attemptsOf).flatMap(List::stream))
        .as("the attempts of tasks that no turn has started").allMatch(each -> each.task.partition().equals(DROPPED));
    return all.size() + " changes of tasks";
  }

  @Override
  public void verifyResting(Restored restored) {
    log.doubtCancellations();
    long sinceMs = users.nowMs();
    PARTITIONS.forEach(partition -> replay(restored.users(), partition));
    assertThat(attempts.values().stream().flatMap(List::stream).filter(each -> each.atMs > sinceMs).count())
        .as("the attempts of a cluster that rests").isZero();
  }

  @Override
  public void verifyResumed(Restored restored) {
    restored.users().awaitIdle("task/*");
    PARTITIONS.forEach(partition -> replay(restored.users(), partition));
  }
}
