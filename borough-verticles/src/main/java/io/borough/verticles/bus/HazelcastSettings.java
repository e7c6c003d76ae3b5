package io.borough.verticles.bus;

import com.hazelcast.config.AdvancedNetworkConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.MultiMapConfig;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.spi.MemberAddressProvider;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;

/** Configures Hazelcast with explicit addresses and members: no multicast, no auto-detection. */
final class HazelcastSettings {
  /**
   * The longest time in which a closing Hazelcast hands its partitions to the other members, which takes about a second
   * on an idle machine. It outlasts the removal of a silent member. When it passes, Hazelcast ends in the middle of its
   * migrations and logs their failures, and the others treat it as crashed.
   */
  static final int HAND_OVER_SECONDS = 10;

  private static final int RECONNECT_CHECK_SECONDS = 1;

  private HazelcastSettings() {}

  /**
   * Returns a cluster manager.
   *
   * @param endpoint Hazelcast's port, which is not 0
   * @param peers returns host:port of the members as {@link HazelcastJoin#configure} says
   */
  static RejoiningClusterManager manager(String clusterName, BusEndpoint endpoint, Supplier<List<String>> peers) {
    return manager(clusterName, endpoint, false, peers);
  }

  /**
   * Returns a cluster manager of a member that may have run before.
   *
   * @param restarts whether an earlier member may have had the same endpoint
   */
  static RejoiningClusterManager manager(String clusterName, BusEndpoint endpoint, boolean restarts,
      Supplier<List<String>> peers) {
    return new RejoiningClusterManager(hazelcast(clusterName, endpoint, restarts, peers));
  }

  private static Config hazelcast(String clusterName, BusEndpoint endpoint, boolean restarts,
      Supplier<List<String>> peers) {
    Config config = new Config(); // reads no file: a file on the class path is for the application's own Hazelcast
    config.setClusterName(clusterName);
    for (String map : List.of("__vertx.haInfo", "__vertx.nodeInfo")) { // as in vertx-hazelcast's default-cluster.xml
      config.addMapConfig(new MapConfig(map).setBackupCount(1));
    }
    // After a merge each registration could wait 5 s for its backup, and Vert.x makes one at a time.
    config.addMultiMapConfig(new MultiMapConfig("__vertx.subs").setBackupCount(0).setAsyncBackupCount(1)
        .setValueCollectionType(MultiMapConfig.ValueCollectionType.SET));
    config.setProperty("hazelcast.phone.home.enabled", "false");
    config.setProperty("hazelcast.logging.type", "slf4j");
    config.setProperty("hazelcast.shutdownhook.enabled", "false"); // it stops with its Vert.x
    boolean behindNat = !endpoint.reached().equals(endpoint.bound()); // then connections cannot begin at that address
    config.setProperty("hazelcast.socket.client.bind.any", Boolean.toString(behindNat));
    config.setProperty("hazelcast.wait.seconds.before.join", "0");
    config.setProperty("hazelcast.connect.all.wait.seconds", "0"); // a member that has joined would sleep for a second
    config.setProperty("hazelcast.heartbeat.interval.seconds", "1");
    config.setProperty("hazelcast.max.no.heartbeat.seconds", "5");
    config.setProperty("hazelcast.operation.call.timeout.millis", Integer.toString(LostCalls.TIMEOUT_MS));
    config.setProperty("hazelcast.graceful.shutdown.max.wait", Integer.toString(HAND_OVER_SECONDS));
    config.setProperty("hazelcast.invocation.max.retry.count", "20"); // members that left need no more
    config.setProperty("hazelcast.merge.first.run.delay.seconds", Integer.toString(RECONNECT_CHECK_SECONDS));
    config.setProperty("hazelcast.merge.next.run.delay.seconds", Integer.toString(RECONNECT_CHECK_SECONDS));
    config.getMetricsConfig().setEnabled(false); // unused, and collected every few seconds
    KnownClasses.restrict(config);
    AdvancedNetworkConfig network = config.getAdvancedNetworkConfig().setEnabled(true)
        .setMemberEndpointConfig(membersOnly(endpoint.bound().getPort()));
    network.getMemberAddressProviderConfig().setEnabled(true).setImplementation(new Addresses(endpoint));
    JoinConfig join = network.getJoin();
    join.getAutoDetectionConfig().setEnabled(false);
    join.getMulticastConfig().setEnabled(false);
    HazelcastJoin.configure(config, endpoint.reachedText(), restarts, peers);
    return config;
  }

  /**
   * Returns Hazelcast's only endpoint. The default one also serves Hazelcast's clients, and its writing thread spins
   * until a new connection is answered. Such a connection has no heartbeats: TCP's probes keep it known to firewalls,
   * and end it when its host is lost.
   */
  private static ServerSocketEndpointConfig membersOnly(int port) {
    return new ServerSocketEndpointConfig().setPort(port).setPortAutoIncrement(false)
        .setSocketConnectTimeoutSeconds(2) // later TCP waits seconds between its SYNs
        .setSocketKeepIdleSeconds(2).setSocketKeepIntervalSeconds(2).setSocketKeepCount(3);
  }

  /** Tells Hazelcast which address to bind and which one to tell others, instead of having it search the interfaces. */
  private record Addresses(BusEndpoint endpoint) implements MemberAddressProvider {
    @Override
    public InetSocketAddress getBindAddress() {
      return endpoint.bound();
    }

    @Override
    public InetSocketAddress getBindAddress(EndpointQualifier qualifier) {
      return endpoint.bound();
    }

    @Override
    public InetSocketAddress getPublicAddress() {
      return endpoint.reached();
    }

    @Override
    public InetSocketAddress getPublicAddress(EndpointQualifier qualifier) {
      return endpoint.reached();
    }
  }
}
