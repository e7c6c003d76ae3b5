package io.borough.verticles.shard.outbox;

import io.borough.error.ErrorCode;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Scheduler;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.error.Failures;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.outbox.OutboxListMessages.QueueAges;
import io.borough.impl.message.outbox.OutboxMessages.DueReleased;
import io.borough.impl.message.outbox.OutboxMessages.ReleaseDue;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.Replicas;
import io.borough.verticles.shard.term.LedTerm;
import io.borough.verticles.shard.term.LedTerm.LateResults;
import io.borough.verticles.shard.term.TermDriver;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.outbox.OutboxTotals;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Has a {@link ShardOutbox} for each term in which this node leads a shard.
 *
 * <p>Thread: the event loop; the metrics may be read from any.
 */
public final class OutboxDriver extends TermDriver<ShardOutbox> {
  private final RoutingTable routes;
  private final Courier courier;
  private final Executor eventLoop;
  private final NodeClock clock;
  private final OutboxMetrics metrics = new OutboxMetrics();

  public OutboxDriver(Messenger messenger, RoutingTable routes, Courier courier, Scheduler scheduler,
      Executor eventLoop, long pollMs, NodeClock clock) {
    super(messenger, scheduler, pollMs);
    this.routes = routes;
    this.courier = courier;
    this.eventLoop = eventLoop;
    this.clock = clock;
  }

  @Override
  protected ShardOutbox begin(Replica replica, long term) {
    return new ShardOutbox(ledTerm(replica, term, LateResults.DROPPED), routes, courier, metrics, eventLoop);
  }

  @Override
  public void addHandlers(MessageDispatcher table, Replicas replicas) {
    table.on(ReleaseDue.class, due -> releaseDue(due, replicas.led(due, due.message().shard())));
  }

  /**
   * Tells a sender its next delayed messages. Releases the due ones, ahead of other senders', if they are many.
   *
   * @param replica null when the request has been refused
   */
  private void releaseDue(Inbound<ReleaseDue> request, Replica replica) {
    if (replica == null) {
      return;
    } else if (replica.store().nextMessageMs() == ShardStore.NEVER) {
      request.reply(new DueReleased(List.of(), Integer.MAX_VALUE, 0, clock.nanos()));
      return;
    }
    long term = replica.servingTerm();
    if (term == Replica.NO_TERM || replica.clockMs() == 0) {
      request.fail(ErrorCode.UNAVAILABLE.failure("the shard's new leader does not know the time of a majority yet"));
      return;
    }
    LedTerm led = ledTerm(replica, term, LateResults.DELIVERED);
    ShardOutbox outbox = workOf(replica); // null until the term's first poll
    ReleaseWindow window = outbox != null ? outbox.releaseWindow() : new ReleaseWindow();
    new DelayedMessages(led).nextOf(request.message(), window, led.timersMs(), clock.nanos())
        .onComplete(request::reply, cause -> request.fail(Failures.of(cause)));
  }

  /** Measures what the outboxes of the shards that this node leads hold. */
  @Override
  public void afterPolls(Collection<Replica> open) {
    metrics.set(allWork().stream().map(outbox -> outbox.led().store().outboxTotals())
        .reduce(OutboxTotals.NONE, OutboxTotals::plus));
    metrics.setAges(allWork().stream().map(ShardOutbox::ages).toList());
  }

  /** Returns the ages of the queued messages. Any thread. */
  public QueueAges ages() {
    return metrics.ages();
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
