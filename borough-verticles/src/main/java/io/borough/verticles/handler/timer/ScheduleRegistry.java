package io.borough.verticles.handler.timer;

import io.borough.Cron;
import io.borough.Task;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.ClusterClient;
import io.borough.impl.client.admin.ScheduleClient;
import io.borough.impl.error.Failures;
import io.borough.impl.spi.BlockingFunction;
import io.borough.options.TaskOptions;
import io.borough.verticles.handler.Deployment.Functions;
import io.borough.verticles.handler.DeploymentRegistry;
import io.borough.verticles.handler.task.TaskRegistry;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * The cluster's schedules that the application has on this node. Each run of the node declares their times once, and
 * tries that until it succeeds or the node stops. Thread: any.
 */
public final class ScheduleRegistry {
  private static final Logger LOG = EscapingLogger.of(ScheduleRegistry.class);
  private static final long RETRY_MS = 1_000;

  private final TaskRegistry tasks;
  private final DeploymentRegistry registry;
  private final Map<String, Cron> schedules = new TreeMap<>(); // guarded by this, as all below
  private final Set<String> undeclared = new TreeSet<>();
  private Host host; // null unless the node has started

  /**
   * One run of the node.
   *
   * @param context creates a context that lasts as long as the run
   */
  public record Host(ClusterClient cluster, Supplier<Context> context) {}

  /** Creates the schedules of a node, each of which adds a pattern and a task's function to the registry. */
  public ScheduleRegistry(DeploymentRegistry registry) {
    this.registry = registry;
    this.tasks = registry.tasks();
  }

  /** Registers a schedule for good: see {@link io.borough.Borough#schedule}. */
  public synchronized void add(String name, Cron cron, TaskOptions options,
      Function<Task, ? extends Future<?>> function) {
    String partition;
    try {
      partition = ScheduleClient.partitionOf(name);
      if (cron == null || options == null || function == null) {
        throw ErrorCode.INVALID_ARGUMENT.failure(
            "the times, the options or the function of the schedule \"" + name + "\" are null");
      } else if (tasks.storedNameOf(name) != null) {
        throw ErrorCode.INVALID_ARGUMENT.failure("a schedule or a task has the name \"" + name + "\" already");
      }
    } catch (BoroughException e) {
      throw Failures.received(e);
    }
    Functions turns = new Functions(partition, () -> new ScheduleActor(name), false);
    registry.add(turns);
    try {
      tasks.add(name, options, function instanceof BlockingFunction blocking ? blocking
          : task -> Objects.requireNonNull(function.apply(task), "the function returned a null future").mapEmpty());
    } catch (BoroughException e) {
      registry.remove(turns);
      throw e;
    }
    schedules.put(name, cron);
    if (host != null) {
      begin(name);
    }
  }

  /** Declares the schedules of a node that has started, and those that it gets later. */
  public synchronized void open(Host started) {
    host = started;
    schedules.keySet().forEach(this::begin);
  }

  /** Ends the attempts to declare. */
  public synchronized Future<?> close() {
    host = null;
    undeclared.clear();
    return Future.succeededFuture();
  }

  /** Returns the names of the schedules whose times this run of the node has not written yet. */
  public synchronized List<String> undeclared() {
    return List.copyOf(undeclared);
  }

  /** Returns whether a partition is that of one of these schedules. */
  public synchronized boolean owns(String partition) {
    return schedules.keySet().stream().map(ScheduleClient::partitionOf).anyMatch(partition::equals);
  }

  private void begin(String name) {
    Host run = host;
    Cron cron = schedules.get(name);
    undeclared.add(name);
    CallerContext.runLater(run.context().get(), () -> declare(run, name, cron, true));
  }

  private void declare(Host run, String name, Cron cron, boolean isFirst) {
    Context context = Vertx.currentContext();
    // A timer that has these times already stays as it is, so a start loses no run that is overdue.
    Future<Long> stored = Future.succeededFuture()
        .compose(_ -> run.cluster().partition(ScheduleClient.partitionOf(name)).setCron(name, cron, null));
    stored.onSuccess(_ -> declared(run, name)).onFailure(cause -> {
      if (isCurrent(run)) {
        if (isFirst) {
          LOG.warn("The times of the schedule {} are set as soon as possible: {}", name, Failures.messageOf(cause));
        }
        context.owner().setTimer(RETRY_MS, passed -> {
          if (isCurrent(run)) {
            declare(run, name, cron, false);
          }
        });
      }
    });
  }

  private synchronized boolean isCurrent(Host run) {
    return host == run;
  }

  private synchronized void declared(Host run, String name) {
    if (host == run) {
      undeclared.remove(name);
    }
  }
}
