package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.Socket;
import java.net.SocketException;
import org.junit.jupiter.api.Test;

@NodeTest
class QuietCrashTest {
  @Test
  void aHostClosesWithoutAWarningWhilePeersConnect() throws IOException {
    Network network = new Network();
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    PrintStream stderr = System.err;
    System.setErr(new PrintStream(log));
    try {
      for (int round = 0; round < 20; round++) {
        Network.Host host = network.add();
        host.open().await();
        Future<Void> closed = host.close();
        connectUntilRefused(host.port());
        closed.await();
      }
    } finally {
      System.setErr(stderr);
      network.close().await();
    }

    assertThat(log.toString()).doesNotContain("Failed to register");
  }

  private static void connectUntilRefused(int port) throws IOException {
    for (int peer = 0; peer < 30; peer++) {
      try {
        new Socket(Network.HOST, port).close();
      } catch (SocketException refused) {
        return;
      }
    }
  }
}
