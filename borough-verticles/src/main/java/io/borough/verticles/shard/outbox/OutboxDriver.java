package io.borough.verticles.shard.outbox;

import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.Scheduler;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.OutboxMessages.DueReleased;
import io.borough.impl.message.OutboxMessages.ReleaseDue;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.raft.group.HostedGroup;
import io.borough.verticles.statemachine.OutboxTotals;
import io.borough.verticles.statemachine.ShardStore;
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

  /**
   * Queues the delayed messages of one sender that are due, ahead of other senders'.
   *
   * @param group null when the request has been refused
   */
  public void releaseDue(Inbound<ReleaseDue> request, HostedGroup group) {
    if (group == null) {
      return;
    } else if (group.stateMachine().store().nextMessageMs() == ShardStore.NEVER) {
      request.reply(new DueReleased(Integer.MAX_VALUE));
      return;
    }
    long term = group.servingTerm();
    if (term == HostedGroup.NO_TERM || group.clockMs() == 0) {
      request.fail(ErrorCode.UNAVAILABLE.failure("the shard's new leader does not know the time of a majority yet"));
      return;
    }
    LedOutbox led = new LedOutbox(group, term, messenger, routes, courier, scheduler); // answers after its term too
    new DelayedMessages(led, pollMs).releaseOf(request.message().sender(), led.nowMs())
        .onComplete(ms -> request.reply(new DueReleased(ms)), cause -> request.fail(Failures.of(cause)));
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
