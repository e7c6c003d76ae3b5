package io.borough.examples.web;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ScanOptions;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.TestNode;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.ext.web.Router;
import io.vertx.junit5.VertxExtension;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A partition loses its leader during an upload that has upgraded its connection to HTTP/2, whose reads are held. */
@NodeTest
@BoroughTest(nodes = 3, callSeconds = 60)
@ExtendWith(VertxExtension.class)
class UploadFailoverTest {
  private static final int MIB = 1 << 20;
  private static final int FILM_MIB = 16; // a route discards so much of a failed upload, and keeps the connection

  private enum Fault { MOVE, CRASH }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void theBlobIsWholeOrAbsentAndTheConnectionGoesOnServing(Fault fault, Vertx vertx, BoroughCluster cluster)
      throws Exception {
    Borough borough = cluster.borough();
    String partition = "media/" + fault;
    Set<HttpConnection> connections = ConcurrentHashMap.newKeySet();
    Router router = Router.router(vertx);
    router.route().handler(routing -> {
      connections.add(routing.request().connection());
      routing.next();
    });
    int port = await(vertx.createHttpServer().requestHandler(StreamingRoutesTest.routes(router, borough))
        .listen(0, "127.0.0.1")).actualPort();
    URI blob = URI.create("http://127.0.0.1:" + port + "/" + partition + "/film");
    Buffer numbers = Buffer.buffer(FILM_MIB * MIB);
    IntStream.range(0, FILM_MIB * MIB / Integer.BYTES).forEach(numbers::appendInt);
    byte[] film = numbers.getBytes();
    HttpClient client = HttpClient.newHttpClient();

    CompletableFuture<HttpResponse<String>> answer;
    try (SubmissionPublisher<ByteBuffer> body = new SubmissionPublisher<>()) {
      answer = client.sendAsync(HttpRequest.newBuilder(blob).PUT(BodyPublishers.fromPublisher(body, film.length))
          .build(), BodyHandlers.ofString());
      Awaitility.await().atMost(Futures.PATIENCE).until(body::hasSubscribers);
      body.submit(ByteBuffer.wrap(film, 0, 2 * MIB));
      Awaitility.await().atMost(Futures.PATIENCE)
          .until(() -> !await(borough.partition(partition).list(new ScanOptions().setValues(false))).isEmpty());
      TestNode leader = cluster.leaderOf(partition);
      body.submit(ByteBuffer.wrap(film, 2 * MIB, (FILM_MIB - 6) * MIB));
      if (fault == Fault.MOVE) {
        cluster.deposeLeaderOf(partition);
      } else {
        leader.crash();
      }
      body.submit(ByteBuffer.wrap(film, (FILM_MIB - 4) * MIB, 4 * MIB));
    }
    HttpResponse<String> stored = answer.get(3, TimeUnit.MINUTES);
    HttpResponse<byte[]> read =
        client.sendAsync(HttpRequest.newBuilder(blob).build(), BodyHandlers.ofByteArray()).get(3, TimeUnit.MINUTES);

    System.out.println(fault + ": the upload's status is " + stored.statusCode());
    assertThat(stored.version()).isEqualTo(HttpClient.Version.HTTP_2);
    assertThat(stored.statusCode()).as(stored.body()).matches(status -> status == 204 || status >= 500);
    if (stored.statusCode() == 204 || read.statusCode() != 404) {
      assertThat(Arrays.mismatch(read.body(), film)).as("the first wrong byte").isEqualTo(-1);
    }
    assertThat(connections).hasSize(1);
  }
}
