package io.borough.verticles.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.options.SecurityOptions;
import io.borough.testing.NodeTest;
import io.borough.testing.WatchedVertx;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** How long a connection of the event bus may take to be made. */
@NodeTest
class BusReconnectTest {
  /** TCP would ask again ever later, for a minute, also when the other machine is reachable again. */
  @Test
  void aConnectionThatNobodyAcceptsIsGivenUpSoon() throws Exception {
    Vertx vertx = new WatchedVertx().get();
    InetAddress host = InetAddress.getByName("127.0.0.1");
    List<Socket> waiting = new ArrayList<>();
    try (ServerSocket full = new ServerSocket(0, 1, host)) {
      fill(full, waiting);
      NetClient client = vertx.createNetClient(
          new NetClientOptions(
              BusSettings.of(new EventBusOptions(), BusEndpoint.of("127.0.0.1", 1), new SecurityOptions()).toJson()));
      Future<NetSocket> connecting = client.connect(full.getLocalPort(), "127.0.0.1");
      Awaitility.await().atMost(20, TimeUnit.SECONDS).until(connecting::isComplete);
      assertThat(connecting.failed()).isTrue();
    } finally {
      for (Socket each : waiting) {
        each.close();
      }
      vertx.close();
    }
  }

  /** Has a port's queue full, so that the system ignores further connections, as a cut network does. */
  private static void fill(ServerSocket full, List<Socket> waiting) throws Exception {
    while (true) {
      Socket next = new Socket();
      waiting.add(next);
      try {
        next.connect(full.getLocalSocketAddress(), 200);
      } catch (SocketTimeoutException ignored) {
        return;
      }
    }
  }
}
