package io.borough.verticles.bus;

import io.borough.verticles.logging.LibraryLogs;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.eventbus.EventBusOptions;
import java.util.List;

/**
 * A clustered Vert.x on the loopback address, for benchmarks. It has Vert.x's own transport, so that Borough is
 * compared with an event bus that it has not changed, and the receive buffer that the guide shows for bulk
 * streams.
 */
public final class LoopbackVertx {
  private static final String HOST = "127.0.0.1";

  private LoopbackVertx() {}

  /**
   * Starts the Vert.x, which the caller closes.
   *
   * @param port Hazelcast's, which is not 0
   * @param peers host:port of the members to join; no others are searched for
   */
  public static Future<Vertx> open(int port, List<String> peers) {
    LibraryLogs.HAZELCAST.quiet();
    EventBusOptions bus = new EventBusOptions().setHost(HOST).setClusterPublicHost(HOST).setReceiveBufferSize(1 << 20);
    return Vertx.builder()
        .with(new VertxOptions().setEventBusOptions(bus))
        .withClusterManager(HazelcastSettings.manager("loopback", BusEndpoint.of(HOST, port), () -> peers))
        .buildClustered();
  }
}
