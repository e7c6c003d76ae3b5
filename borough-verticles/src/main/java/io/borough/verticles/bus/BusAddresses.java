package io.borough.verticles.bus;

import com.hazelcast.core.HazelcastInstance;
import io.borough.impl.async.Contexts;
import io.vertx.core.Vertx;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;

/**
 * The ports of a clustered Vert.x, as far as its cluster manager knows them.
 *
 * @param port Hazelcast's port, or 0 with another cluster manager
 * @param busPort the event bus's port, or 0 when Vert.x is not clustered
 */
public record BusAddresses(int port, int busPort) {

  /** Returns the ports of a Vert.x that the application created. */
  public static BusAddresses of(Vertx vertx) {
    ClusterManager manager = Contexts.clusterManager(vertx);
    if (manager == null) {
      return new BusAddresses(0, 0);
    }
    int busPort = manager.getNodeInfo() == null ? 0 : manager.getNodeInfo().port();
    return new BusAddresses(HazelcastLibrary.isPresent() ? HazelcastPort.of(manager) : 0, busPort);
  }

  /** Alone knows Hazelcast, so that {@link BusAddresses} works without it. */
  private static final class HazelcastPort {
    static int of(ClusterManager manager) {
      HazelcastInstance hazelcast =
          manager instanceof HazelcastClusterManager known ? known.getHazelcastInstance() : null;
      return hazelcast == null ? 0 : hazelcast.getCluster().getLocalMember().getAddress().getPort();
    }
  }

  /** Returns whether a clustered Vert.x is a member of its cluster now; true for one that is not clustered. */
  public static boolean isMember(Vertx vertx) {
    ClusterManager manager = Contexts.clusterManager(vertx);
    try {
      return manager == null || manager.getNodes().contains(manager.getNodeId());
    } catch (RuntimeException e) { // Hazelcast's, once it has ended
      return false;
    }
  }
}
