package io.borough.examples.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.transport.VertxCluster;
import io.borough.testing.NodeTest;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBusOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;

/** The event bus with the settings that a node advises, and a member that takes no more bytes, as behind a firewall. */
@NodeTest
class DeafMemberTest {
  private static final int LARGE_BYTES = 32 << 20; // more than the kernel takes

  /** Without a pong Vert.x closes a connection, but waits until all is written, and makes no other one meanwhile. */
  @Test
  void aConnectionInWhichMessagesAreStuckIsReplaced() throws IOException {
    try (VertxCluster cluster = new VertxCluster();
        ServerSocket deaf = new ServerSocket(0, 8, InetAddress.getByName("127.0.0.1"))) {
      deaf.setSoTimeout(30_000);
      Vertx sender = cluster.start(new EventBusOptions().setClusterPingInterval(2_000)
          .setClusterPingReplyInterval(3_000).setConnectTimeout(1_000).setReadIdleTimeout(6));
      cluster.start(new EventBusOptions().setClusterPublicPort(deaf.getLocalPort())).eventBus()
          .consumer("deaf", message -> { }).completion().await();

      sender.eventBus().send("deaf", Buffer.buffer(new byte[LARGE_BYTES]));
      sender.setPeriodic(200, tick -> sender.eventBus().send("deaf", "more"));

      try (Socket stuck = deaf.accept(); Socket next = deaf.accept()) {
        assertThat(next.getPort()).isNotEqualTo(stuck.getPort());
      }
    }
  }
}
