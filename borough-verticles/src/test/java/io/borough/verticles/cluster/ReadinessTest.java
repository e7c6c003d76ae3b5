package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.junit5.VertxExtension;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A rolling update stops the next node as soon as the restarted one is ready. */
@NodeTest
@ExtendWith(VertxExtension.class)
class ReadinessTest {
  private static final String HOST = "127.0.0.1";

  @TempDir
  private Path folder;
  private volatile boolean forwarding = true;

  private static BoroughOptions options(LocalCluster cluster, int index) {
    return cluster.options(index).setShards(1).setHttpPort(0);
  }

  /** Returns a port whose new connections lead to another port while {@link #forwarding}. */
  private int forward(Vertx vertx, int port) {
    NetClient client = vertx.createNetClient();
    return await(vertx.createNetServer().connectHandler(from -> {
      if (forwarding) {
        from.pause();
        client.connect(port, HOST).onSuccess(to -> join(from, to)).onFailure(refused -> from.close());
      } else {
        from.close();
      }
    }).listen(0, HOST)).actualPort();
  }

  private static void join(NetSocket from, NetSocket to) {
    from.pipeTo(to);
    to.pipeTo(from);
  }

  private static HttpApi gatewayOf(Borough node) {
    return new HttpApi("http://" + HOST + ":" + await(node.ring()).nodes().stream()
        .filter(each -> each.nodeId().equals(node.nodeId())).findFirst().orElseThrow().httpPort());
  }

  private static HttpApi.Answer ready(HttpApi gateway) {
    return gateway.send("GET", "/health/ready", null);
  }

  @Test
  void aRestartedNodeIsReadyOnlyWhenItsReplicasHaveCaughtUp(Vertx vertx) throws Exception {
    try (LocalCluster cluster = new LocalCluster(folder.resolve("cluster"))) {
      cluster.add(options(cluster, 0));
      cluster.add(options(cluster, 1));
      int raftPort = new FreePorts(InetAddress.getByName(HOST)).choose("raftPort", 0, 0);
      BoroughOptions third = options(cluster, 2).setRaftPort(raftPort).setAdvertisedRaftPort(forward(vertx, raftPort));
      cluster.add(third);
      cluster.awaitSettled();
      await(cluster.nodes().remove(2).stop());
      await(cluster.node(0).partition("p").put(Buffer.buffer("k"), Buffer.buffer("missed")));

      forwarding = false;
      HttpApi restarted = gatewayOf(cluster.add(third));
      HttpApi.Answer behind = Awaitility.await().atMost(30, TimeUnit.SECONDS)
          .until(() -> ready(restarted), answer -> !answer.body().contains("quorum: "));
      assertThat(behind.status()).as(behind.body()).isEqualTo(503);
      assertThat(behind.body()).contains("caught-up: ", "shard 1");
      HttpApi other = gatewayOf(cluster.node(0));
      Awaitility.await().atMost(30, TimeUnit.SECONDS).until(() -> ready(other).status() == 200);

      forwarding = true;
      Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> ready(restarted).status() == 200);
      assertThat(restarted.send("GET", "/partitions/p/entries/k?consistency=local", null).body()).isEqualTo("missed");
    }
  }
}
