package com.example.counter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.borough.Borough;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Three nodes in this JVM, each with the counters, the logbook and an HTTP server. */
@BoroughTest(nodes = 3, strict = true, callSeconds = 60)
class CounterTest {
  private static final Map<Integer, Integer> PORTS = new ConcurrentHashMap<>();
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @Deploy
  static Future<?> deploy(Borough borough, Vertx vertx, TestNode node) {
    return CounterNode.deploy(vertx, borough)
        .compose(deployed -> vertx.createHttpServer().requestHandler(Routes.of(vertx, borough)).listen(0, "127.0.0.1"))
        .onSuccess(server -> PORTS.put(node.index(), server.actualPort()));
  }

  @Test
  void aCountSurvivesTheCrashOfItsLeader(Borough borough, BoroughCluster cluster) {
    Counter counter = borough.service(Counter.class, "counter/sales");
    counter.add(2);

    cluster.leaderOf("counter/sales").crash();

    assertEquals(5, counter.add(3));
  }

  @Test
  void everyNodeServesEveryCounterAndARepeatedRequestCountsOnce(BoroughCluster cluster) throws Exception {
    HttpRequest feed = request(cluster.node(2), "/changes").build();
    try (Stream<String> changes = HTTP.send(feed, BodyHandlers.ofLines()).body()) {
      assertEquals("[1]", like(cluster.node(0), "[1]", "first").body());
      assertEquals("[1]", like(cluster.node(1), "[1]", "first").body());
      assertEquals("[11]", like(cluster.node(1), "[10]", "second").body());
      assertTrue(changes.anyMatch(line -> line.contains("\"value\":11")));
    }

    HttpResponse<String> refused = like(cluster.node(2), "[\"many\"]", "third");
    assertEquals(400, refused.statusCode());
    assertTrue(refused.body().contains("UNREADABLE_ARGUMENTS"), refused.body());
    String document = HTTP.send(request(cluster.node(0), "/openapi").build(), BodyHandlers.ofString()).body();
    assertTrue(document.contains("/partitions/{partition}/requests/add"), document);
  }

  @Test
  void onlyAKnownUserAddsMoreThanAThousand(Borough borough, BoroughCluster cluster) {
    Counter anonymous = borough.service(Counter.class, "counter/votes");

    assertEquals("BAD_AMOUNT", assertThrows(HandlerException.class, () -> anonymous.add(1_001)).reason());
    assertEquals(1_001, cluster.as("ada").service(Counter.class, "counter/votes").add(1_001));
  }

  @Test
  void aVisitIsCountedOverTheEventBus(Borough borough, BoroughCluster cluster) throws Exception {
    HttpRequest visit = request(cluster.node(0), "/visits").POST(BodyPublishers.noBody()).build();

    assertEquals("1", HTTP.send(visit, BodyHandlers.ofString()).body());
    assertEquals(1, borough.service(Counter.class, "counter/visits").count());
  }

  @Test
  void aLogTakesMoreThanTheBodyLimitAndAcknowledgesEachLine(BoroughCluster cluster) throws Exception {
    List<String> lines = IntStream.range(0, 10)
        .mapToObj(i -> "{\"number\":" + i + ",\"text\":\"" + "x".repeat(1_000) + "\"}").toList();
    HttpRequest append = request(cluster.node(0), "/logs/door").header("Content-Type", "application/x-ndjson")
        .POST(BodyPublishers.ofString(String.join("\n", lines))).build();
    HttpRequest read = request(cluster.node(1), "/logs/door").build();

    assertEquals(IntStream.range(0, 10).mapToObj(i -> "{\"stored\":" + i + "}").toList(),
        HTTP.send(append, BodyHandlers.ofLines()).body().toList());
    assertEquals(lines, HTTP.send(read, BodyHandlers.ofLines()).body().toList());
  }

  @Test
  void aSocketAcknowledgesALineAtOnce(BoroughCluster cluster) throws Exception {
    CompletableFuture<String> answer = new CompletableFuture<>();
    URI url = request(cluster.node(0), "/logs/gate/socket").build().uri();
    WebSocket socket = HTTP.newWebSocketBuilder().buildAsync(URI.create(url.toString().replace("http:", "ws:")),
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onText(WebSocket own, CharSequence text, boolean last) {
            answer.complete(text.toString());
            return null;
          }
        }).get();

    socket.sendText("{\"number\":1,\"text\":\"opened\"}", true);

    assertEquals("{\"stored\":1}", answer.get(1, TimeUnit.MINUTES));
    socket.abort();
  }

  private static HttpResponse<String> like(TestNode node, String arguments, String key) throws Exception {
    return HTTP.send(request(node, "/partitions/counter%2Flikes/requests/add").header("Idempotency-Key", key)
        .POST(BodyPublishers.ofString(arguments)).build(), BodyHandlers.ofString());
  }

  private static HttpRequest.Builder request(TestNode node, String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + PORTS.get(node.index()) + path));
  }
}
