package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.testing.Certificates;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Processes that are connected by sockets of their own, without Hazelcast. */
@ProcessTest
class SocketFailoverTest {
  private static final Buffer KEY = Buffer.buffer("k");

  @TempDir
  private Path folder;

  @Test
  @LongTest
  void aNodeWithCertificatesListensAtNoPortOfHazelcastOrTheEventBus() throws IOException {
    try (ForkedCluster cluster = new ForkedCluster(folder.resolve("cluster"))) {
      ForkedNode node = cluster.make(new Certificates(folder.resolve("ca")).issue("node").setHttpTls(false));
      cluster.start(List.of(node));
      assertThat(node.ready().getInteger("busPort")).isZero();
      assertThat(node.listeningPorts()).hasSize(3).containsExactlyInAnyOrderElementsOf(node.announcedPorts());
    }
  }

  /** Without a cluster manager, only the connections tell that a process has ended and that it is back. */
  @Test
  @LongTest
  void threeNodesOutliveTheDeathOfEachOfThem() {
    ForkedCluster cluster = new ForkedCluster(folder.resolve("cluster"), "--transport", "SOCKETS");
    try {
      cluster.start(3);
      assertThat(cluster.nodes()).allSatisfy(node ->
          assertThat(node.listeningPorts()).containsExactlyInAnyOrderElementsOf(node.announcedPorts()));
      Borough client = cluster.client(
          new BoroughOptions().setTransport(Transport.SOCKETS).setRequestTimeoutMs(30_000));
      for (int i = 0; i < 3; i++) {
        ForkedNode victim = cluster.node(i);
        for (int p = 0; p < 10; p++) {
          await(client.partition("p" + p).put(KEY, Buffer.buffer("before " + i)));
        }
        victim.kill();
        for (int p = 0; p < 10; p++) {
          assertThat(await(client.partition("p" + p).get(KEY))).isEqualTo(Buffer.buffer("before " + i));
          await(client.partition("p" + p).put(KEY, Buffer.buffer("after " + i)));
        }
        cluster.restore();
      }
      cluster.assertNoThreadWasBlocked();
    } finally {
      cluster.close();
    }
  }
}
