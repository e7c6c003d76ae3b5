package io.borough.verticles.cli.operator;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.cli.Run;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The route of the status, which the console shows, the command and the metric agree on copies that are missing. */
@NodeTest
class MissingCopiesTest {
  @TempDir
  private Path folder;

  private BoroughOptions options(LocalCluster cluster, int index) {
    BoroughOptions options = cluster.options(index).setHttpPort(0);
    options.getBackup().setTo(folder.resolve("target").toString());
    return options;
  }

  private static String urlOf(Borough node) {
    return "http://127.0.0.1:" + await(node.ring()).nodes().stream()
        .filter(each -> each.nodeId().equals(node.nodeId())).findFirst().orElseThrow().httpPort();
  }

  /** Awaits a warning of a kind for both shards, or none for null. The node stays ready either way. */
  private static void awaitWarning(Borough node, String kind, String text) {
    String url = urlOf(node);
    HttpApi http = new HttpApi(url);
    Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
      List<String> kinds = new JsonObject(http.send("GET", "/status", null).body()).getJsonArray("attention").stream()
          .map(item -> ((JsonObject) item).getString("kind")).filter(Set.of("COPIES", "NODE_DOWN")::contains).toList();
      assertThat(kinds).isEqualTo(kind == null ? List.of() : List.of(kind));
      assertThat(http.send("GET", "/metrics", null).body())
          .containsPattern("(?m)^borough_shards_lacking_copies\\S* " + (kind == null ? 0 : 2));
      Run status = Run.patient().run("status", "--url", url);
      assertThat(status.exitCode()).isZero();
      assertThat(status.out()).doesNotContain("copies");
      if (kind == null) {
        assertThat(status.err()).doesNotContain("copies");
      } else {
        assertThat(status.err()).contains("warning: " + kind, text);
      }
    });
  }

  @Test
  void onlyANodeThatWasAlwaysAloneIsHealthyWithFewerCopies() {
    try (LocalCluster cluster = new LocalCluster(folder.resolve("former")).withShards(1)) {
      Borough node = cluster.add(options(cluster, 0));
      awaitWarning(node, null, null);
      cluster.add(options(cluster, 1));
      awaitWarning(node, "COPIES", "2 of 3 copies");
      Borough third = cluster.add(options(cluster, 2));
      awaitWarning(node, null, null);
      await(node.admin().backup());

      await(third.stop());
      awaitWarning(node, "NODE_DOWN", third.nodeId());
      assertThat(Run.patient().run("leave", third.nodeId(), "--url", urlOf(node)).exitCode()).isZero();
      awaitWarning(node, "COPIES", "2 of 3 copies");
    }
    Run restored = Run.of("restore", "--from=" + folder.resolve("target"), "--data=" + folder.resolve("node-0"));
    assertThat(restored.err()).contains("1 of 3 copies");
    try (LocalCluster cluster = new LocalCluster(folder)) {
      Borough node = cluster.add(options(cluster, 0));
      await(node.admin().resume());
      awaitWarning(node, "COPIES", "1 of 3 copies");
      cluster.start(3);
      awaitWarning(node, null, null);
    }
  }
}
