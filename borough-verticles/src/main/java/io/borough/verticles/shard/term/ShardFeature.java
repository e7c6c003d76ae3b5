package io.borough.verticles.shard.term;

import io.borough.impl.transport.MessageDispatcher;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.shard.replica.Replicas;
import java.util.Collection;

/**
 * The rows that a feature adds to the shards of a node: its messages, its duties and its metrics. A read needs no row
 * here, because every {@code ShardRead} passes the read barrier and goes to the storage.
 *
 * <p>Thread: the shards' event loop.
 */
public interface ShardFeature extends MetricSource {
  /** Registers the handlers of the feature's messages. */
  default void addHandlers(MessageDispatcher table, Replicas replicas) {}

  /** Does what is due for a replica, leading or not. Called periodically: a log does not report all changes. */
  default void poll(Replica replica) {}

  /** Does what cannot wait for the next poll when a replica's role or state has changed. */
  default void changed(Replica replica) {}

  /** Does what concerns all replicas together, such as measuring, after each one has been polled. */
  default void afterPolls(Collection<Replica> open) {}

  /** Forgets a replica that is not open any more. */
  default void remove(Replica replica) {}

  /** Ends the feature's work before the node stops. */
  default void stop() {}

  @Override
  default void registerMetrics(MetricRegistrar registrar) {}
}
