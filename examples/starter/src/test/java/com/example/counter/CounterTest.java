package com.example.counter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.borough.Borough;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** Three nodes in this JVM, each with the counters and an HTTP server. */
@BoroughTest(nodes = 3, strict = true, callSeconds = 60)
class CounterTest {
  private static final Map<Integer, Integer> PORTS = new ConcurrentHashMap<>();
  private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @Deploy
  static Future<?> deploy(Borough borough, Vertx vertx, TestNode node) {
    return CounterActor.deploy(borough)
        .compose(deployed -> vertx.createHttpServer().requestHandler(Routes.of(vertx, borough)).listen(0, "127.0.0.1"))
        .onSuccess(server -> PORTS.put(node.index(), server.actualPort()));
  }

  @Test
  void aCountSurvivesTheCrashOfItsLeader(Borough borough, BoroughCluster cluster) {
    Counter counter = borough.service(Counter.class, "counter/visits");
    counter.add(2).await();

    cluster.leaderOf("counter/visits").crash();

    assertEquals(5, counter.add(3).await());
  }

  @Test
  void everyNodeServesEveryCounter(BoroughCluster cluster) throws Exception {
    assertEquals("{\"count\":1}", post(cluster.node(0), "/counters/likes").body());
    assertEquals("{\"count\":11}", post(cluster.node(1), "/counters/likes?amount=10").body());

    HttpResponse<String> refused = post(cluster.node(2), "/counters/likes?amount=many");
    assertEquals(400, refused.statusCode());
    assertTrue(refused.body().contains("BAD_AMOUNT"), refused.body());
  }

  private static HttpResponse<String> post(TestNode node, String path) throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + PORTS.get(node.index()) + path);
    return HTTP.send(HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.noBody()).build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
