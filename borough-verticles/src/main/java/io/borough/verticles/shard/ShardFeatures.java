package io.borough.verticles.shard;

import io.borough.impl.async.Scheduler;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.StatusMessages.LateWork;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.metrics.LastFailures;
import io.borough.verticles.shard.backup.CheckpointHandler;
import io.borough.verticles.shard.erasure.ErasureEntries;
import io.borough.verticles.shard.erasure.ReplicaPurges;
import io.borough.verticles.shard.outbox.Courier;
import io.borough.verticles.shard.outbox.MarkDriver;
import io.borough.verticles.shard.outbox.OutboxDriver;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.replica.Replicas;
import io.borough.verticles.shard.replica.ShardLogs;
import io.borough.verticles.shard.replica.VoterClocks;
import io.borough.verticles.shard.replica.Workers;
import io.borough.verticles.shard.task.TaskDriver;
import io.borough.verticles.shard.task.TaskFunctions;
import io.borough.verticles.shard.task.TaskLoad;
import io.borough.verticles.shard.term.ShardFeature;
import io.borough.verticles.shard.time.DueAlarm;
import io.borough.verticles.shard.timer.TimerDriver;
import io.borough.verticles.shard.timer.TimerDuties;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Lists the features that run on the shards of a node, and tells what they have found. The rest of the shard knows each
 * one only as a {@link ShardFeature}.
 *
 * <p>Thread: the shards' event loop, except where a method says otherwise.
 */
public final class ShardFeatures {
  private final Core core;
  private final TimerDriver timers;
  private final OutboxDriver outboxes;
  private final TaskDriver tasks;
  private final ReplicaPurges purges;
  private final LagMetrics behind;
  private final List<ShardFeature> all;

  /**
   * What the features need of the node.
   *
   * @param courier delivers the messages of turns
   * @param functions run the tasks of turns
   */
  public record Setup(Courier courier, TaskFunctions functions) {}

  /** What the shards lend to the features. Neither the scheduler nor the event loop runs a task after the stop. */
  record Core(Context context, RaftConfig config, Messenger messenger, PeerDirectory peers, RoutingTable routes,
      Replicas replicas, ShardLogs logs, VoterClocks clocks, Workers workers, Scheduler scheduler,
      Executor eventLoop) {}

  ShardFeatures(Core core, Setup setup) {
    this.core = core;
    Vertx vertx = core.context().owner();
    RaftConfig config = core.config();
    Messenger messenger = core.messenger();
    RoutingTable routes = core.routes();
    Scheduler scheduler = core.scheduler();
    long pollMs = DueAlarm.pollMs(config.options());
    timers = new TimerDriver(scheduler, new TimerDriver.OwnServices(messenger), pollMs, config.ticker());
    outboxes =
        new OutboxDriver(messenger, routes, setup.courier(), scheduler, core.eventLoop(), pollMs, config.clock());
    tasks = new TaskDriver(
        messenger, core.peers(), routes, setup.functions(), scheduler, core.eventLoop(), pollMs, config);
    purges = new ReplicaPurges(
        vertx, config, messenger, core.peers(), routes, core.replicas(), core.logs(), core.workers(), core.eventLoop());
    behind = new LagMetrics(config.ticker(), routes, timers.stats(), outboxes, tasks, core.clocks());
    all = List.of(
        new TimerDuties(timers, routes),
        outboxes,
        new MarkDriver(messenger, routes, setup.courier(), config.features(), scheduler, pollMs),
        tasks,
        behind,
        purges,
        new ErasureEntries(config.features()),
        new CheckpointHandler(vertx, core.replicas(), config.features(), core.workers()));
  }

  /** Returns the features in the order in which they are polled. */
  List<ShardFeature> all() {
    return all;
  }

  /** Lets erasures reach the failures that the node keeps in memory. Any thread. */
  public void alsoPurge(LastFailures failures) {
    purges.alsoPurge(failures);
  }

  /** Returns the work of the shards that this node leads that has been late for a while. Any thread. */
  public LateWork lateWork() {
    return behind.lateWork();
  }

  /** Returns how far this node's clock has been ahead of the other voters' for a while, or 0. Any thread. */
  public long clockAheadMs() {
    return behind.clockAheadMs();
  }

  /** Returns the stuck timers of the shards that this node leads. Any thread. */
  public Affected stuckTimers() {
    return timers.stats().stuck();
  }

  /** Returns the stuck tasks of the shards that this node leads. Any thread. */
  public Affected stuckTasks() {
    return tasks.stuck();
  }

  /**
   * Brings the tasks up to date with the leaderships and the clock, and returns the load of each stored name. A name
   * without tasks may be absent. Any thread.
   *
   * @return completes on the shards' event loop, unless that has stopped
   */
  public Future<Map<String, TaskLoad>> taskLoads() {
    core.eventLoop().execute(() -> {
      core.replicas().all().forEach(tasks::poll);
      tasks.afterPolls(core.replicas().all());
    });
    return Future.future(loads -> core.context().runOnContext(now -> loads.complete(tasks.loads())));
  }

  /** Returns the stuck queues of the shards that this node leads. Any thread. */
  public Affected stuckQueues() {
    return outboxes.stuckQueues();
  }

  /** Returns the dead letters of the shards that this node leads. Any thread. */
  public Affected deadLetters() {
    return outboxes.deadLetters();
  }
}
