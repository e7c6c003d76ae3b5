package io.borough.verticles.floods;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose processes may open few files. */
@ProcessTest
@LongTest
@EnabledOnOs(OS.LINUX)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class FewFilesTest {
  private static final int CONNECTIONS = 600;

  @TempDir
  private Path folder;

  private static ForkedNode node(ForkedCluster cluster, int files, String... flags) {
    return cluster.make(flags).startedBy("sh", "-c", "ulimit -n " + files + " && exec \"$@\"", "sh");
  }

  @Test
  void aNodeWithTooFewFilesSaysSoAndWritesNothing() {
    try (ForkedCluster cluster = new ForkedCluster(folder)) {
      ForkedNode node = cluster.launch(node(cluster, 400));
      assertThat(node.await()).isNotZero();
      assertThat(node.errors()).contains("ulimit -n").doesNotContain("\tat ");
      assertThat(node.data()).doesNotExist();
    }
  }

  /** A log that cannot open its next file stops its replica. */
  @Test
  void moreIdleConnectionsThanFilesAtEveryPortStopNoShard() throws IOException {
    List<Socket> idle = new ArrayList<>();
    try (ForkedCluster cluster = new ForkedCluster(folder)) {
      ForkedNode node = cluster.start(List.of(node(cluster, 512, "--transport", "sockets"))).node(0);
      for (int port : node.announcedPorts()) {
        for (int i = 0; i < CONNECTIONS; i++) {
          Socket socket = new Socket("127.0.0.1", port);
          idle.add(socket);
          if (port == node.httpPort()) {
            socket.getOutputStream().write('G'); // no longer one of those that have sent nothing
          } else if (port == node.ready().getInteger("raftPort")) {
            socket.setSoTimeout(60_000);
            socket.getInputStream().read(); // one after the other: gRPC's acceptor has no throttle
          }
        }
      }
      String value = "v".repeat(Flood.MIB);
      for (int i = 0; i < 20; i++) { // more than a file of the log holds; on the connection that was open before
        assertThat(node.api().put("p", "k", value).status()).as(node::errors).isEqualTo(204);
      }
      assertThat(node.errors()).doesNotContain("Too many open files");
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }
}
