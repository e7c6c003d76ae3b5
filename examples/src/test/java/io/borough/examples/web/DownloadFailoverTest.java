package io.borough.examples.web;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Configure;
import io.borough.junit5.TestNode;
import io.borough.options.BoroughOptions;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.web.BoroughWeb;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.Router;
import io.vertx.junit5.VertxExtension;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A partition's leader dies while another node sends its blob and its changes over HTTP. */
@NodeTest
@BoroughTest(nodes = 3, callSeconds = 60)
@ExtendWith(VertxExtension.class)
class DownloadFailoverTest {
  private static final int BYTES = 24 << 20; // far more than the sockets hold
  private static final int FIRST_BYTES = 1 << 20;

  @Configure
  static void configure(BoroughOptions options) {
    options.setHttpPort(0);
  }

  @Test
  void responsesOfRoutesAndOfTheGatewayContinue(Vertx vertx, BoroughCluster cluster) throws IOException {
    Buffer film = Buffer.buffer(BYTES);
    IntStream.range(0, BYTES / Integer.BYTES).forEach(film::appendInt);
    await(cluster.borough().partition("films").putBlob(Buffer.buffer("film"), new ListStream<>(List.of(film), null)));
    TestNode leader = cluster.leaderOf("films");
    TestNode other = cluster.node((leader.index() + 1) % 3);
    Router router = Router.router(vertx);
    router.get("/changes").handler(BoroughWeb.changesHandler(other.borough(), "films"));
    router.get("/:name").handler(BoroughWeb.blobHandler(other.borough(), "films", ":name"));
    int port = await(vertx.createHttpServer().requestHandler(router).listen(0, "127.0.0.1")).actualPort();

    try (InputStream ofRoute = get(port, "/film");
        InputStream ofGateway = get(other.httpPort(), "/partitions/films/blobs/film?timeoutMs=60000");
        BufferedReader changes = ChangesRouteTest.follow(port, "/changes", null)) {
      ofRoute.skipNBytes(FIRST_BYTES);
      ofGateway.skipNBytes(FIRST_BYTES);
      await(other.borough().partition("films").put(Buffer.buffer("before"), Buffer.buffer("1")));
      leader.crash();
      await(other.borough().partition("films").put(Buffer.buffer("after"), Buffer.buffer("2")));

      for (InputStream download : List.of(ofRoute, ofGateway)) {
        assertThat(Arrays.mismatch(download.readAllBytes(), film.getBytes(FIRST_BYTES, BYTES)))
            .as("the first wrong byte").isEqualTo(-1);
      }
      assertThat(ChangesRouteTest.next(changes).text()).isEqualTo("put before 1");
      assertThat(ChangesRouteTest.next(changes).text()).isEqualTo("put after 2");
    }
  }

  private static InputStream get(int port, String path) throws IOException {
    HttpURLConnection connection = ChangesRouteTest.connect(port, path);
    assertThat(connection.getResponseCode()).isEqualTo(200);
    return connection.getInputStream();
  }
}
