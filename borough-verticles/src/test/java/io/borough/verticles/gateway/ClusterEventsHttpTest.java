package io.borough.verticles.gateway;

import static io.borough.testing.Futures.await;
import static io.borough.verticles.gateway.StatusHttpTest.concern;
import static io.borough.verticles.gateway.StatusHttpTest.eventually;
import static io.borough.verticles.gateway.StatusHttpTest.items;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a gateway tells of three real nodes, which stop one after the other. */
@NodeTest
class ClusterEventsHttpTest {
  private static int portOf(Borough node) {
    return await(node.ring()).nodes().stream().filter(each -> each.nodeId().equals(node.nodeId())).findFirst()
        .orElseThrow().httpPort();
  }

  private static JsonObject next(FeedClient stream, String type, Predicate<JsonObject> condition) {
    return eventually(stream::next, line -> line.getString("type").equals(type) && condition.test(line));
  }

  /** Returns the lags of a node's replicas. */
  private static List<Long> lags(JsonObject status, String nodeId) {
    return items(status, "shards").stream().map(shard -> shard.getJsonObject("lag").getLong(nodeId)).toList();
  }

  @Test
  void aStreamShowsAStoppedNodeThenALostMajorityAndEndsWithItsOwnNode(@TempDir Path folder) throws IOException {
    try (LocalCluster cluster = new LocalCluster(folder).withShards(1)) {
      cluster.add(cluster.options(0).setHttpPort(0));
      cluster.start(3); // the others have no gateway
      String second = cluster.node(1).nodeId();
      String third = cluster.node(2).nodeId();
      int port = portOf(cluster.node(0));
      await(cluster.node(0).partition("p").put(Buffer.buffer("key"), Buffer.buffer("value")));

      try (FeedClient stream = new FeedClient(port, "/events")) {
        next(stream, "status", status -> lags(status, second).equals(List.of(0L, 0L))
            && lags(status, third).equals(List.of(0L, 0L))
            && items(status, "nodes").stream().filter(node -> node.containsKey("turns")).count() == 3);

        await(cluster.node(2).stop());
        next(stream, "ring", ring -> ring.getJsonArray("unreachable").equals(JsonArray.of(third)));
        JsonObject degraded = next(stream, "status", status -> lags(status, third).equals(List.of(-1L, -1L))
            && third.equals(concern(status, "NODE_DOWN").getString("node")));
        assertThat(items(degraded, "nodes")).filteredOn(node -> node.getString("nodeId").equals(third))
            .singleElement().satisfies(node -> assertThat(node.fieldNames()).containsExactly("nodeId", "error"));

        await(cluster.node(1).stop());
        next(stream, "ring", ring -> ring.getJsonArray("unreachable").size() == 2);
        JsonObject first = items(new JsonObject(RawHttp.ask(port, "GET", "/status").text()), "attention").get(0);
        assertThat(first.getMap()).containsEntry("kind", "NO_MAJORITY").containsEntry("severity", "critical")
            .containsEntry("shards", List.of(0, 1));
        assertThat(first.getString("message")).contains(second, third);

        await(cluster.node(0).stop());
        assertThat(next(stream, "failure", failure -> true).getString("code")).isEqualTo("STOPPED");
        assertThat(stream.line()).isNull();
      }
    }
  }
}
