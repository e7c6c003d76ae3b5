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
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.Replicas;
import io.borough.verticles.shard.term.LedTerm.LateResults;
import io.borough.verticles.shard.term.TermDriver;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Has a {@link ShardTasks} for each term in which this node leads a shard, and the slots that they share.
 *
 * <p>Thread: the event loop; the metrics may be read from any.
 */
public final class TaskDriver extends TermDriver<ShardTasks> implements MetricSource {
  private final Messenger messenger;
  private final TaskFunctions functions;
  private final Executor eventLoop;
  private final TaskMetrics metrics = new TaskMetrics();
  private final Map<String, TaskSlots> slots = new HashMap<>();

  public TaskDriver(Messenger messenger, TaskFunctions functions, Scheduler scheduler, Executor eventLoop,
      long pollMs) {
    super(messenger, scheduler, pollMs);
    this.messenger = messenger;
    this.functions = functions;
    this.eventLoop = eventLoop;
  }

  /** Attempts that have begun go on after their term. Their outcomes are ignored, but they release their slots. */
  @Override
  protected ShardTasks begin(Replica replica, long term) {
    return new ShardTasks(ledTerm(replica, term, LateResults.DELIVERED), functions, this::slotsOf, metrics, eventLoop);
  }

  @Override
  protected boolean isHeld() {
    return functions.held().getAsBoolean();
  }

  private TaskSlots slotsOf(String name) {
    return slots.computeIfAbsent(name, any -> new TaskSlots(functions.options().apply(name).getMaxRunning()));
  }

  /** Lists tasks of a partition. Only the leader answers, because it knows which run and which have a function. */
  public void list(Inbound<TasksRequest> inbound, Replicas replicas) {
    TasksRequest request = inbound.message();
    BoroughException bad = TaskRules.refusalOfList(request.after(), request.limit());
    if (bad != null || !inbound.mayTakeLargeReply()) {
      inbound.fail(bad != null ? bad : ByteBudget.exhausted());
      return;
    }
    Replica replica = replicas.led(inbound, request.shard());
    if (replica == null) {
      return;
    }
    ask(inbound, ReadRequest.confirmLeadership(request.shard(), request.partition()))
        .compose(current -> this.<StoredTasks>ask(inbound, new StoredTasksRequest(request)))
        .onFailure(cause -> inbound.fail(Failures.of(cause)))
        .onSuccess(page -> {
          ShardTasks led = workOf(replica);
          if (led == null) {
            replica.refuse(inbound);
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
    metrics.set(allWork().stream().map(ShardTasks::measure)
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
