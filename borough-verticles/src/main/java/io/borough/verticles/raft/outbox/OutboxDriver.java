package io.borough.verticles.raft.outbox;

import io.borough.impl.async.Scheduler;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.statemachine.OutboxTotals;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Has a {@link ShardOutbox} for each term in which this node leads a shard.
 *
 * <p>Thread: the event loop; the metrics may be read from any.
 */
public final class OutboxDriver implements MetricSource {
  private final Messenger messenger;
  private final RoutingTable routes;
  private final Courier courier;
  private final Scheduler scheduler;
  private final Executor eventLoop;
  private final long pollMs;
  private final Map<HostedGroup, ShardOutbox> shards = new HashMap<>();
  private final OutboxMetrics metrics = new OutboxMetrics();

  /**
   * Creates a driver.
   *
   * @param pollMs the time between two calls of {@link #poll}
   */
  public OutboxDriver(Messenger messenger, RoutingTable routes, Courier courier, Scheduler scheduler,
      Executor eventLoop, long pollMs) {
    this.messenger = messenger;
    this.routes = routes;
    this.courier = courier;
    this.scheduler = scheduler;
    this.eventLoop = eventLoop;
    this.pollMs = pollMs;
  }

  /** Begins or ends the delivery of a group's messages, as its leadership is now, and does what is due. */
  public void poll(HostedGroup group) {
    long term = group.isClosed() || group.shard().isSystem() ? HostedGroup.NO_TERM : group.servingTerm();
    if (shards.containsKey(group) && shards.get(group).term() != term) {
      remove(group);
    }
    if (term != HostedGroup.NO_TERM) {
      shards.computeIfAbsent(group, led -> new ShardOutbox(
          new LedOutbox(led, term, messenger, routes, courier, scheduler), metrics, eventLoop, pollMs)).poll();
    }
  }

  /** Ends the delivery of a group's messages. */
  public void remove(HostedGroup group) {
    ShardOutbox former = shards.remove(group);
    if (former != null) {
      former.end();
    }
  }

  /** Ends all deliveries. */
  public void stop() {
    shards.values().forEach(ShardOutbox::end);
    shards.clear();
  }

  /** Measures what the outboxes of the shards that this node leads hold. */
  public void measure() {
    metrics.set(shards.keySet().stream().map(group -> group.stateMachine().store().outboxTotals())
        .reduce(OutboxTotals.NONE, OutboxTotals::plus));
    metrics.setAges(shards.values().stream().map(ShardOutbox::ages).toList());
  }

  /** Returns the queues whose first message is stuck. Any thread. */
  public Affected stuckQueues() {
    return metrics.stuckQueues();
  }

  /** Returns the dead letters. Any thread. */
  public Affected deadLetters() {
    return metrics.deadLetters();
  }

  @Override
  public void registerMetrics(MetricRegistrar registrar) {
    metrics.registerMetrics(registrar);
  }
}
