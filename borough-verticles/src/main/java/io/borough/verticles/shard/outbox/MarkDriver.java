package io.borough.verticles.shard.outbox;

import io.borough.impl.async.Scheduler;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.transport.Messenger;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.term.LedTerm.LateResults;
import io.borough.verticles.shard.term.TermDriver;
import java.util.Collection;

/**
 * Has a {@link MarkSweep} for each term in which this node leads a shard.
 *
 * <p>Thread: the event loop; the metrics may be read from any.
 */
public final class MarkDriver extends TermDriver<MarkSweep> {
  private final RoutingTable routes;
  private final Courier courier;
  private final FeatureLevel features;
  private volatile long held;

  public MarkDriver(Messenger messenger, RoutingTable routes, Courier courier, FeatureLevel features,
      Scheduler scheduler, long pollMs) {
    super(messenger, scheduler, pollMs);
    this.routes = routes;
    this.courier = courier;
    this.features = features;
  }

  @Override
  protected MarkSweep begin(Replica replica, long term) {
    return new MarkSweep(ledTerm(replica, term, LateResults.DROPPED), routes, courier, features);
  }

  @Override
  protected boolean isHeld() {
    return routes.ring() == null || routes.isResting();
  }

  /** Measures the marks that the shards which this node leads cannot sweep. */
  @Override
  public void afterPolls(Collection<Replica> open) {
    held = allWork().stream().mapToLong(MarkSweep::held).sum();
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register("borough.messages.marks.held", "Marks of messages that two sweeps in a row had to keep",
        () -> held);
  }
}
