package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.info.NodeInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.borough.testing.FunctionHandler;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and clients that are connected by sockets of their own, without Hazelcast. */
@NodeTest
class SocketClusterTest {
  private static final Buffer KEY = Buffer.buffer("k");
  private static final Buffer VALUE = Buffer.buffer("v");

  @TempDir
  private Path folder;

  /** A client needs no clustered Vert.x, and no port that others could reach. */
  @Test
  void twoNodesAndAClientOnAPlainVertxServe() throws IOException {
    LocalCluster cluster = new LocalCluster(folder.resolve("cluster"));
    Vertx vertx = Vertx.vertx();
    try {
      for (int i = 0; i < 2; i++) {
        BoroughOptions node = cluster.options(i).setTransport(Transport.SOCKETS).setHttpPort(i == 0 ? 0 : -1);
        if (i == 1) { // as in a container
          node.setHost("0.0.0.0").setAdvertisedHost("127.0.0.1").getSecurity().setInsecure(true);
        }
        await(FunctionHandler.deploy(cluster.add(node),
            request -> Future.succeededFuture(Payload.of(request.payload().body()))));
      }
      cluster.awaitSettled();
      assertThat(await(cluster.node(0).ring()).nodes()).allMatch(node -> node.busPort() == 0);
      BoroughOptions options = new BoroughOptions().setRole(Role.CLIENT).setTransport(Transport.SOCKETS)
          .setBase(List.of("localhost:" + await(cluster.node(0).ring()).nodes().get(0).port()));
      Borough client = Borough.create(vertx, options);
      await(client.start());
      for (int i = 0; i < 20; i++) { // of every shard
        await(client.partition("p" + i).put(KEY, VALUE));
        assertThat(await(cluster.node(1).partition("p" + i).get(KEY))).isEqualTo(VALUE);
        assertThat(await(client.request("p" + i, Payload.of(VALUE))).<Buffer>body()).isEqualTo(VALUE);
      }
      await(client.stop());
      assertGarbageIsCounted(await(cluster.node(0).ring()).nodes().stream().filter(node -> node.httpPort() > 0)
          .findFirst().orElseThrow());
    } finally {
      await(vertx.close());
      cluster.close();
    }
  }

  private static void assertGarbageIsCounted(NodeInfo node) throws IOException {
    HttpApi gateway = new HttpApi("http://127.0.0.1:" + node.httpPort());
    Supplier<String> count = () -> gateway.send("GET", "/metrics", null).body().lines()
        .filter(line -> line.startsWith("borough_message_refusals_total")).findFirst().orElseThrow();
    String before = count.get();
    try (Socket stranger = new Socket("127.0.0.1", node.port())) {
      stranger.getOutputStream().write(Buffer.buffer("no hello").getBytes());
      Awaitility.await().until(() -> !count.get().equals(before));
    }
  }
}
