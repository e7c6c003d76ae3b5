package io.borough.verticles.shard.timer;

import io.borough.impl.client.routing.RoutingTable;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.term.ShardFeature;
import java.util.Collection;

/**
 * Adds the duties of timers to the shards.
 *
 * @param routes tells how old due timers may be while a restored cluster rests
 */
public record TimerDuties(TimerDriver driver, RoutingTable routes) implements ShardFeature {
  @Override
  public void poll(Replica replica) {
    changed(replica);
    driver.poll(replica);
  }

  @Override
  public void changed(Replica replica) {
    if (replica.isUntrimmed()) {
      driver.forget(replica);
    }
  }

  @Override
  public void afterPolls(Collection<Replica> open) {
    driver.measure(open, routes.longestWaitMs());
  }

  @Override
  public void registerMetrics(MetricRegistrar registrar) {
    driver.stats().registerMetrics(registrar);
  }
}
