package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.info.ErasureInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.RandomMarkers;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The waits of an erasure that take real time. */
@NodeTest
@LongTest
class ErasureWaitsTest {
  @Test
  void anIdleShardOutwaitsItsRepliesAndADeadNodeCountsUntilItIsRemoved(@TempDir Path folder) {
    RandomMarkers markers = new RandomMarkers();
    try (LocalCluster cluster = new LocalCluster(folder).withShards(1)) {
      for (int i = 0; i < 3; i++) {
        add(cluster, i);
      }
      cluster.awaitSettled();
      Borough node = cluster.node(0);
      await(node.request("customer/1", Payload.of(markers.of("reply")), new RequestOptions().setTimeoutMs(10_000)));
      String dead = cluster.node(2).nodeId();
      await(cluster.node(2).stop());
      assertThat(markers.in(folder.resolve("node-0"))).containsKey("reply");

      Future<ErasureInfo> erased = node.admin().erase("customer/1");
      ConditionFactory patiently = Awaitility.await().atMost(Duration.ofSeconds(90));
      patiently.untilAsserted(() -> assertThat(await(node.admin().erasures())).flatMap(ErasureInfo::remaining)
          .singleElement().asString().contains(dead, "it is down"));
      add(cluster, 3);
      HttpApi gateway = new HttpApi("http://127.0.0.1:" + await(node.ring()).nodes().stream()
          .filter(each -> each.nodeId().equals(node.nodeId())).findAny().orElseThrow().httpPort(), null);
      assertThat(gateway.send("POST", "/nodes/" + dead + "/leave?timeoutMs=14000", null).status()).isEqualTo(202);
      patiently.until(erased::isComplete);
      assertThat(await(erased).backups()).isEmpty();
      assertThat(List.of(0, 1, 3)).allSatisfy(i -> assertThat(markers.in(folder.resolve("node-" + i))).isEmpty());
    }
  }

  private static void add(LocalCluster cluster, int index) {
    BoroughOptions options = cluster.options(index).setHttpPort(0);
    options.getRaft().setReclaimMs(100);
    cluster.add(options).turns("customer/*", turn -> {
      turn.put(Buffer.buffer("k"), Buffer.buffer("v"));
      return Future.succeededFuture(Payload.of(turn.payload().body()));
    });
  }
}
