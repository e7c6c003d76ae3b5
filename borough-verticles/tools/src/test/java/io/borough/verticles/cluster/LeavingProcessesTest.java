package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.HttpApi;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of two processes leaves, and the other has everything. In {@code LivesTest} one of three leaves. */
@ProcessTest
class LeavingProcessesTest {
  private static final String PATIENT = "?timeoutMs=14000";

  @AutoClose
  private static ForkedCluster cluster;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new ForkedCluster(folder, "--shards", "2").onSockets();
    cluster.start(2);
  }

  private static JsonObject json(HttpApi api, String method, String path) {
    return new JsonObject(api.send(method, path, null).body());
  }

  @Test
  void aNodeThatLeavesEndsAndWhatItHeldStays() {
    HttpApi last = cluster.node(0).api();
    for (int i = 0; i < 100; i++) {
      assertThat(last.put("p" + i % 7, "k" + i + PATIENT, "v" + i).status()).isEqualTo(204);
    }
    ForkedNode leaver = cluster.node(1);
    JsonObject begun = json(last, "POST", "/nodes/" + leaver.nodeId() + "/leave" + PATIENT);
    assertThat(begun.getString("state")).isIn("DRAINING", "LEFT");
    Awaitility.await().atMost(2, TimeUnit.MINUTES).until(() -> !leaver.isAlive());
    assertThat(leaver.await()).isZero();
    assertThat(json(last, "GET", "/nodes/" + leaver.nodeId()).getString("state")).isEqualTo("LEFT");
    cluster.awaitSettled();
    assertThat(leaver.launch().await()).as("a folder that has left").isEqualTo(1);
    assertThat(leaver.errors()).contains("has left");
    assertThat(json(last, "POST", "/nodes/" + cluster.node(0).nodeId() + "/leave" + PATIENT).getString("code"))
        .isEqualTo("INVALID_ARGUMENT");
    for (int i = 0; i < 100; i++) {
      assertThat(last.get("p" + i % 7, "k" + i + PATIENT).body()).isEqualTo("v" + i);
    }
  }
}
