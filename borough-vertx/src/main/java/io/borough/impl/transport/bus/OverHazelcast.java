package io.borough.impl.transport.bus;

import io.borough.impl.async.Contexts;
import io.vertx.core.Vertx;
import io.vertx.core.spi.cluster.ClusterManager;
import java.time.Instant;

/**
 * The cluster manager of a Vert.x that Borough has built. It delegates to the one of vertx-hazelcast, whose bus
 * therefore needs the same repairs.
 */
public interface OverHazelcast {
  /** Returns whether Borough has built a Vert.x as a clustered one, with the ports and times of its options. */
  static boolean isBuiltByBorough(Vertx vertx) {
    return Contexts.clusterManager(vertx) instanceof OverHazelcast;
  }

  /** Returns the manager to which it delegates at present. */
  ClusterManager current();

  /** Returns when the certificate of the event bus expires; {@link Instant#MAX} without one. */
  Instant certificateExpiry();
}
