package io.borough.verticles.shard;

import io.borough.impl.async.LastingLag;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.StatusMessages.LateWork;
import io.borough.verticles.metrics.GaugeFamily;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.shard.outbox.OutboxDriver;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.VoterClocks;
import io.borough.verticles.shard.task.TaskBacklog;
import io.borough.verticles.shard.task.TaskDriver;
import io.borough.verticles.shard.term.ShardFeature;
import io.borough.verticles.shard.timer.TimerStats;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How far the shards that this node leads are behind with each kind of work, and how far its clock is from the other
 * voters'. Each figure is the age of the oldest due item, which costs the same for a backlog of any size. The metrics
 * have the last measurements, and the status has those that have lasted.
 *
 * <p>Thread: the event loop calls {@link #afterPolls}; any may read.
 */
final class LagMetrics implements ShardFeature {
  private final Ticker ticker;
  private final RoutingTable routes;
  private final TimerStats timerStats;
  private final OutboxDriver outboxes;
  private final TaskDriver taskDriver;
  private final VoterClocks voters;
  private final LastingLag timers = new LastingLag();
  private final LastingLag messages = new LastingLag();
  private final LastingLag delayed = new LastingLag();
  private final LastingLag tasks = new LastingLag();
  private final LastingLag results = new LastingLag();
  private final LastingLag expiry = new LastingLag();
  private final LastingLag clock = new LastingLag(VoterClocks.MAX_DIFFERENCE_MS);
  private final GaugeFamily backlog = new GaugeFamily("borough.backlog.seconds",
      "For how long the oldest work of a kind has been due");
  private volatile LateWork lasting = LateWork.NONE;

  LagMetrics(Ticker ticker, RoutingTable routes, TimerStats timerStats, OutboxDriver outboxes, TaskDriver taskDriver,
      VoterClocks voters) {
    this.ticker = ticker;
    this.routes = routes;
    this.timerStats = timerStats;
    this.outboxes = outboxes;
    this.taskDriver = taskDriver;
    this.voters = voters;
    show("messages", () -> outboxes.ages().oldestAgeMs());
    show("delayed", delayed::lastMs);
    show("tasks", tasks::lastMs);
    show("results", results::lastMs);
    show("expiry", expiry::lastMs);
  }

  private void show(String work, LongSupplier lagMs) {
    backlog.add(List.of("work", work), () -> TimeUnit.MILLISECONDS.toSeconds(lagMs.getAsLong()));
  }

  /** Measures, after the drivers have done so. */
  @Override
  public void afterPolls(Collection<Replica> replicas) {
    long delayedMs = 0;
    long expiryMs = 0;
    for (Replica replica : replicas) {
      if (replica.mayPropose()) {
        delayedMs = Math.max(delayedMs, overdueMs(replica.store().nextMessageMs(), replica.timersMs()));
        expiryMs = Math.max(expiryMs, overdueMs(replica.nextExpiryMs(), replica.clockMs()));
      }
    }
    TaskBacklog ofTasks = taskDriver.backlog();
    long nowNanos = ticker.nanos();
    timers.note(timerStats.lateMs(), nowNanos);
    messages.note(outboxes.ages().unstuckAgeMs(), nowNanos); // the status has an item of its own for stuck queues
    delayed.note(Math.min(routes.longestWaitMs(), delayedMs), nowNanos);
    tasks.note(ofTasks.attemptsMs(), nowNanos);
    results.note(ofTasks.resultsMs(), nowNanos);
    expiry.note(expiryMs, nowNanos);
    clock.note(voters.ownAheadMs(), nowNanos);
    lasting = new LateWork(timers.lastingMs(), messages.lastingMs(), delayed.lastingMs(), tasks.lastingMs(),
        tasks.lastingMs() > 0 ? ofTasks.name() : "", results.lastingMs(), expiry.lastingMs());
  }

  private static long overdueMs(long dueMs, long nowMs) {
    return dueMs < nowMs ? nowMs - dueMs : 0;
  }

  LateWork lateWork() {
    return lasting;
  }

  long clockAheadMs() {
    return clock.lastingMs();
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register(backlog);
    metrics.registerSeconds("borough.clock.offset.seconds",
        "How far the node's clock is ahead of the median of its shards' nodes", clock::lastMs);
  }
}
