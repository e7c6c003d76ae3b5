package io.borough.examples.hosts;

import com.hazelcast.config.Config;
import com.hazelcast.config.NetworkConfig;
import io.vertx.core.Vertx;
import io.vertx.core.VertxBuilder;
import io.vertx.core.VertxOptions;
import io.vertx.launcher.application.VertxApplication;
import io.vertx.launcher.application.VertxApplicationHooks;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;

/** Vert.x's launcher with a Hazelcast of the application's own, which has addresses and otherwise its defaults. */
final class OwnManagerApplication implements VertxApplicationHooks {
  /** The system properties with this member's address, and with that of the member which it joins. */
  static final String HOST = "member.host";
  static final String FIRST = "member.first";

  public static void main(String[] arguments) {
    new VertxApplication(arguments, new OwnManagerApplication()).launch();
  }

  @Override
  public VertxBuilder createVertxBuilder(VertxOptions options) {
    Config config = new Config().setProperty("hazelcast.phone.home.enabled", "false")
        .setProperty("hazelcast.socket.bind.any", "false");
    NetworkConfig network = config.getNetworkConfig().setPort(Blueprint.HAZELCAST_PORT).setPortAutoIncrement(false);
    network.getInterfaces().setEnabled(true).addInterface(System.getProperty(HOST));
    network.getJoin().getAutoDetectionConfig().setEnabled(false);
    network.getJoin().getTcpIpConfig().setEnabled(true)
        .addMember(System.getProperty(FIRST) + ":" + Blueprint.HAZELCAST_PORT);
    return Vertx.builder().with(options).withClusterManager(new HazelcastClusterManager(config));
  }
}
