package io.borough.verticles.bus;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import io.borough.impl.async.Contexts;
import io.borough.impl.topology.HostAndPort;
import io.borough.impl.transport.bus.OverHazelcast;
import io.vertx.core.Vertx;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.util.List;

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
    return new BusAddresses(HazelcastLibrary.isPresent() ? HazelcastMembers.ownPort(manager) : 0, busPort);
  }

  /** Returns host:port of the members of a Vert.x's Hazelcast; none with another cluster manager. */
  public static List<String> ofHazelcast(Vertx vertx) {
    return HazelcastLibrary.isPresent() ? HazelcastMembers.addresses(Contexts.clusterManager(vertx)) : List.of();
  }

  /** Alone knows Hazelcast, so that {@link BusAddresses} works without it. */
  private static final class HazelcastMembers {
    static int ownPort(ClusterManager manager) {
      HazelcastInstance hazelcast = instanceOf(manager);
      return hazelcast == null ? 0 : hazelcast.getCluster().getLocalMember().getAddress().getPort();
    }

    static List<String> addresses(ClusterManager manager) {
      HazelcastInstance hazelcast = instanceOf(manager);
      return hazelcast == null ? List.of() : hazelcast.getCluster().getMembers().stream().map(Member::getAddress)
          .map(address -> new HostAndPort(address.getHost(), address.getPort()).toString()).toList();
    }

    private static HazelcastInstance instanceOf(ClusterManager manager) {
      ClusterManager inner = manager instanceof OverHazelcast over ? over.current() : manager;
      return inner instanceof HazelcastClusterManager known ? known.getHazelcastInstance() : null;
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
