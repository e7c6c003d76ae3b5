package io.borough.verticles.shard.task;

import io.borough.Timer;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** What is known of the tasks of the shards that a node leads. Thread: the event loop writes; any may read. */
final class TaskMetrics implements MetricSource {
  private static final Logger LOG = EscapingLogger.of(TaskMetrics.class);

  private final LogLimiter missingFunctions = new LogLimiter(10, Duration.ofMinutes(10));
  private final LogLimiter warnings = new LogLimiter(1, Duration.ofSeconds(1), 10);
  private volatile Gauges gauges = Gauges.NONE;
  private volatile List<Id> lastStuck = List.of(); // the few that have failed last, the latest first
  private volatile long running;
  private volatile long ended;
  private volatile long failures;
  private volatile long throttledNanos;

  private record Id(String partition, String key) {}

  /** What the stores and the cursors say at one moment. */
  record Gauges(long waiting, long stuck, long withoutFunction, long lateMs) {
    static final Gauges NONE = new Gauges(0, 0, 0, 0);

    Gauges plus(Gauges other) {
      return new Gauges(waiting + other.waiting, stuck + other.stuck, withoutFunction + other.withoutFunction,
          Math.max(lateMs, other.lateMs));
    }
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.tasks.running", "Attempts of tasks whose functions have not ended", () -> running);
    metrics.register("borough.tasks.waiting", "Tasks that wait for a slot, a retry, a function or their result's turn",
        () -> gauges.waiting());
    metrics.register("borough.tasks.late.seconds", "For how long the oldest task has waited for a slot",
        () -> TimeUnit.MILLISECONDS.toSeconds(gauges.lateMs()));
    metrics.register("borough.tasks.stuck", "Tasks whose attempts or turns have failed ten times, or more often",
        () -> gauges.stuck());
    metrics.register("borough.tasks.unregistered", "Tasks of names that this node has no function for",
        () -> gauges.withoutFunction());
    metrics.register("borough.tasks.ended.total", "Results of tasks whose turns have taken effect", () -> ended);
    metrics.register("borough.tasks.failures.total", "Failed attempts of tasks, and failed turns of their results",
        () -> failures);
    metrics.registerSeconds("borough.tasks.throttled.seconds.total",
        "Time for which due tasks have waited for the cluster's rate, summed over their names",
        () -> TimeUnit.NANOSECONDS.toMillis(throttledNanos));
  }

  void set(Gauges next) {
    if (gauges.stuck() > 0 && next.stuck() == 0) {
      lastStuck = List.of();
    }
    gauges = next;
  }

  /** Returns the stuck tasks, with the partitions of those that have failed last on this node. */
  Affected stuck() {
    return Affected.of(gauges.stuck(), lastStuck.stream().map(Id::partition));
  }

  /** Notes how many times in a row a task has failed; 0 when it has ended. */
  void note(StoredTask task, int failures) {
    boolean isStuck = failures >= Timer.STUCK_FAILURES;
    if (isStuck || !lastStuck.isEmpty()) {
      Id id = new Id(task.partition(), task.key());
      lastStuck = Stream.concat(isStuck ? Stream.of(id) : Stream.empty(),
          lastStuck.stream().filter(other -> !other.equals(id))).limit(Affected.MAX_NAMED).toList();
    }
  }

  void attemptBegun() {
    running = running + 1;
  }

  void attemptEnded() {
    running = running - 1;
  }

  /** Counts a failed attempt. Returns whether it may be logged as a warning: an outage outside fails thousands. */
  boolean attemptFailed() {
    failures = failures + 1;
    return warnings.allows();
  }

  void throttled(long nanos) {
    throttledNanos = throttledNanos + nanos;
  }

  void turnEnded(boolean tookEffect) {
    ended = ended + (tookEffect ? 1 : 0);
  }

  void turnFailed() {
    failures = failures + 1;
  }

  /** Logs, once in ten minutes, that tasks wait for the function of this name. */
  void lacksFunction(String name) {
    if (missingFunctions.allowsDistinct(name)) {
      LOG.warn("Tasks wait because this node has no function of the name {}. Register it on every node. If the task"
          + " was renamed, give it TaskOptions.setStoredName(\"{}\")", name, name);
    }
  }
}
