package io.borough.verticles.simulation.workload.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ScanOptions;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.options.ActorOptions;
import io.borough.options.RequestOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.simulation.workload.Outcomes;
import io.borough.verticles.simulation.workload.Restored;
import io.borough.verticles.simulation.workload.Users;
import io.borough.verticles.simulation.workload.Workload;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A job sets a timer, whose turn starts a task, whose result ends the job. Each step takes effect once, and none after
 * a cancellation. No timer is early. A task is called only if its turn has committed, and always with the same id,
 * also after a restore.
 */
public final class Jobs implements Workload {

  private static final int PARTITIONS = 4;
  private static final long CLOCK_ERROR_MS = 1_000; // of a delay after an outage
  private static final String TASK = "work";
  private static final Pattern STEPS = Pattern.compile("(cancelled )*(set (fired ended |(fired )?cancelled ))?"
      + "(cancelled )*");

  private final Outcomes outcomes = new Outcomes();
  private final List<Long> begun = new ArrayList<>();
  private final Map<Long, Set<String>> taskIds = new TreeMap<>(); // by job
  private final Map<Long, Long> dueMs = new HashMap<>(); // by job
  private LongSupplier nowMs;

  /** Appends each step to the job's entry. */
  private final class Actor extends PartitionActor {

    @Override
    public Future<Payload> turn(Turn turn) {
      String job = turn.payload().body();
      String delayMs = turn.payload().headers().get("delay");
      return (delayMs == null ? append(turn.cancelTimer(job).cancelTask(job), job, "cancelled")
          : append(turn.setTimer(job, Duration.ofMillis(Long.parseLong(delayMs)), Payload.of(job)), job, "set"))
          .map(Payload.of(null));
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      long earlyMs = dueMs.get(Long.valueOf(timer.id())) - nowMs.getAsLong();
      turn.startTask(timer.id(), TASK, timer.payload());
      return timer.id().endsWith("1") && timer.failures() == 0 ? Future.failedFuture("the first attempt fails")
          : append(turn, timer.id(), earlyMs > CLOCK_ERROR_MS ? "fired " + earlyMs + " ms early" : "fired");
    }

    @Override
    public Future<Void> taskEnded(Turn turn, TaskResult result) {
      boolean right = result.succeeded() && result.key().equals(result.payload().body());
      return append(turn, result.key(), right ? "ended" : result.toString());
    }

    private static Future<Void> append(Turn turn, String job, String step) {
      Buffer key = Buffer.buffer(job);
      return turn.get(key).map(steps -> turn.put(key, Buffer.buffer(Objects.toString(steps, "") + step + " ")))
          .mapEmpty();
    }
  }

  @Override
  public Future<?> deploy(Borough node, Vertx vertx) {
    node.task(TASK, new TaskOptions().setMaxRunning(4).setFirstPauseMs(100), task -> {
      long job = Long.parseLong(task.key());
      taskIds.computeIfAbsent(job, first -> new TreeSet<>()).add(task.id());
      return vertx.timer(1L << job % 11).compose(slept -> job % 5 == 0 && task.attempt() == 1
          ? Future.failedFuture("the first attempt fails") : Future.succeededFuture(task.payload()));
    });
    return node.deployActor("job/*", Actor::new, new ActorOptions());
  }

  @Override
  public void start(Users users) {
    nowMs = users::nowMs;
    users.repeat("job", 150, (node, id) -> {
      long delayMs = users.random().nextInt(2_500);
      begun.add(id);
      dueMs.put(id, users.nowMs() + delayMs);
      return outcomes.note(id, ask(node, id, users.deadline().addHeader("delay", Long.toString(delayMs))));
    });
    users.repeat("cancellation", 800, (node, id) ->
        ask(node, begun.isEmpty() ? id : users.recent(begun), users.deadline()));
  }

  private static Future<String> ask(Borough node, long job, RequestOptions options) {
    String partition = "job/" + job % PARTITIONS;
    return node.request(partition, Payload.of(Long.toString(job)), options).map(job + " in " + partition);
  }

  @Override
  public String verify(Users users) {
    users.awaitIdle("job/*");
    users.awaitIdle("job/*"); // one count may miss a task that is started meanwhile
    Map<Long, String> jobs = new TreeMap<>();
    IntStream.range(0, PARTITIONS)
        .forEach(number -> users.await(node -> node.partition("job/" + number).list(new ScanOptions()))
            .forEach(entry -> jobs.put(Long.valueOf(entry.key().toString()), entry.value().toString())));
    jobs.forEach((job, steps) -> assertThat(steps).as("the steps of job %d", job).matches(STEPS));
    outcomes.check("jobs", jobs.keySet().stream().filter(job -> jobs.get(job).contains("set")).toList());
    taskIds.forEach((job, ids) -> {
      assertThat(ids).as("the ids of the task of job %d", job).hasSize(1);
      assertThat(jobs.get(job)).as("the steps of job %d, whose task was called", job).contains("fired");
    });
    assertThat(taskIds).as("the tasks that were called").isNotEmpty();
    return jobs.size() + " jobs, " + taskIds.size() + " tasks";
  }

  @Override
  public void verifyResumed(Restored restored) {
    restored.users().awaitIdle("job/*");
    assertThat(taskIds.values()).as("the ids of each job's task after a restore").allMatch(ids -> ids.size() == 1)
        .doesNotHaveDuplicates();
  }
}
