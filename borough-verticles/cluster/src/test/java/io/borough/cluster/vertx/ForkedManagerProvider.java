package io.borough.cluster.vertx;

import io.borough.Borough;
import io.borough.cluster.BoroughClusterManager;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.vertx.core.internal.VertxBootstrap;
import io.vertx.core.spi.VertxServiceProvider;
import io.vertx.core.spi.cluster.NodeListener;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Gives the first Vert.x of a forked JVM a manager on a client, in place of any other on the class path. */
public final class ForkedManagerProvider implements VertxServiceProvider {
  static final String BASE = "borough.test.base";
  static final String NAMESPACE = "borough.test.namespace";
  /** The map in which a fork notes how many members it knows when one has left. */
  static final String MEMBER_COUNTS = "memberCounts";

  private static final AtomicBoolean FIRST = new AtomicBoolean(true); // the second is the client's own

  @Override
  public void init(VertxBootstrap bootstrap) {
    if (FIRST.getAndSet(false)) {
      Borough client = Borough.create(new BoroughOptions().setRole(Role.CLIENT).setTransport(Transport.SOCKETS)
          .setBase(List.of(System.getProperty(BASE))).setRequestTimeoutMs(30_000));
      client.start().await();
      BoroughClusterManager manager = new BoroughClusterManager(client, System.getProperty(NAMESPACE));
      manager.nodeListener(new NodeListener() {
        @Override
        public void nodeAdded(String id) {}

        @Override
        public void nodeLeft(String id) {
          manager.<String, Integer>getSyncMap(MEMBER_COUNTS).put(manager.getNodeId(), manager.getNodes().size());
        }
      });
      bootstrap.clusterManager(manager);
    }
  }
}
