package io.borough.verticles.shard.task;

import io.borough.error.BoroughException;
import io.borough.error.Failures;
import io.borough.impl.async.Scheduler;
import io.borough.impl.client.request.TaskRules;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.message.TaskMessages.ListedTask;
import io.borough.impl.message.TaskMessages.StoredTasks;
import io.borough.impl.message.TaskMessages.StoredTasksRequest;
import io.borough.impl.message.TaskMessages.TasksPage;
import io.borough.impl.message.TaskMessages.TasksRequest;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.Messenger;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.raft.group.HostedGroups;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Has a {@link ShardTasks} for each term in which this node leads a shard, and the slots that they share.
 *
 * <p>Thread: the event loop; the metrics may be read from any.
 */
public final class TaskDriver implements MetricSource {
  private final Messenger messenger;
  private final TaskFunctions functions;
  private final Scheduler scheduler;
  private final Executor eventLoop;
  private final long pollMs;
  private final TaskMetrics metrics = new TaskMetrics();
  private final Map<HostedGroup, ShardTasks> shards = new HashMap<>();
  private final Map<String, TaskSlots> slots = new HashMap<>();

  /**
   * Creates a driver.
   *
   * @param pollMs the time between two calls of {@link #poll}
   */
  public TaskDriver(Messenger messenger, TaskFunctions functions, Scheduler scheduler, Executor eventLoop,
      long pollMs) {
    this.messenger = messenger;
    this.functions = functions;
    this.scheduler = scheduler;
    this.eventLoop = eventLoop;
    this.pollMs = pollMs;
  }

  /** Begins or ends running a group's tasks, as its leadership is now, and does what is due. */
  public void poll(HostedGroup group) {
    long term = group.isClosed() || group.shard().isSystem() || functions.held().getAsBoolean()
        ? HostedGroup.NO_TERM : group.servingTerm();
    if (shards.containsKey(group) && shards.get(group).term() != term) {
      remove(group);
    }
    if (term != HostedGroup.NO_TERM) {
      shards.computeIfAbsent(group, led -> new ShardTasks(new LedTasks(led, term, messenger, scheduler), functions,
          this::slotsOf, metrics, eventLoop, pollMs)).poll();
    }
  }

  private TaskSlots slotsOf(String name) {
    return slots.computeIfAbsent(name, any -> new TaskSlots(functions.options().apply(name).getMaxRunning()));
  }

  /** Ends running a group's tasks. Attempts that have begun go on, and their outcomes are ignored. */
  public void remove(HostedGroup group) {
    ShardTasks former = shards.remove(group);
    if (former != null) {
      former.end();
    }
  }

  /** Ends running the tasks of all groups. */
  public void stop() {
    List.copyOf(shards.keySet()).forEach(this::remove);
  }

  /** Lists tasks of a partition. Only the leader answers, because it knows which run and which have a function. */
  public void list(Inbound<TasksRequest> inbound, HostedGroups groups) {
    TasksRequest request = inbound.message();
    BoroughException bad = TaskRules.refusalOfList(request.after(), request.limit());
    if (bad != null || !inbound.mayTakeLargeReply()) {
      inbound.fail(bad != null ? bad : ByteBudget.exhausted());
      return;
    }
    HostedGroup group = groups.led(inbound, request.shard());
    if (group == null) {
      return;
    }
    ask(inbound, ReadRequest.confirmLeadership(request.shard(), request.partition()))
        .compose(current -> this.<StoredTasks>ask(inbound, new StoredTasksRequest(request)))
        .onFailure(cause -> inbound.fail(Failures.of(cause)))
        .onSuccess(page -> {
          ShardTasks led = shards.get(group);
          if (led == null) {
            group.refuse(inbound);
          } else {
            inbound.reply(new TasksPage(
                page.tasks().stream().map(task -> new ListedTask(task, led.stateOf(task))).toList(), page.more()));
          }
        });
  }

  private <R extends WireMessage> Future<R> ask(Inbound<?> inbound, WireMessage request) {
    return messenger.request(messenger.busId(), request, Math.max(1, inbound.remainingMs()));
  }

  /** Measures the tasks of the shards that this node leads. */
  public void measure() {
    metrics.set(shards.values().stream().map(ShardTasks::measure)
        .reduce(TaskMetrics.Gauges.NONE, TaskMetrics.Gauges::plus));
  }

  /** Returns the stuck tasks. Any thread. */
  public Affected stuck() {
    return metrics.stuck();
  }

  @Override
  public void registerMetrics(MetricRegistrar registrar) {
    metrics.registerMetrics(registrar);
  }
}
