package io.borough.verticles.shard;

import io.borough.verticles.metrics.MetricSource;
import io.vertx.core.Deployable;

/** The verticle that replicates a node's logs, and runs its {@link ShardService} on them. Thread: any. */
public interface ShardHost extends Deployable, MetricSource {
  /** Returns the service. Known once the verticle is deployed. */
  ShardService shards();

  /** Returns the port on which the logs are replicated. Known once the verticle is deployed. */
  int raftPort();

  /** Transfers every leadership at once, for a node whose event loops do not respond. Does not wait. */
  void stepDownOnStall();
}
