package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.CapturedLog;
import io.borough.verticles.kit.LocalCluster;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log names each option that is given and has no effect. */
@NodeTest
class UnusedOptionsTest {
  @Test
  void aNodeThatJoinsOrRestartsSaysThatTheClusterKeepsItsShards(@TempDir Path folder) {
    try (CapturedLog log = new CapturedLog(); LocalCluster cluster = new LocalCluster(folder).withShards(1)) {
      BoroughOptions founder = cluster.options(0);
      Borough first = Borough.create(founder);
      await(first.start().eventually(first::stop));
      assertThat(log.text()).doesNotContain("shards: ");

      cluster.add(founder.setShards(5));
      log.awaitLine("WARN", "shards: this node was started with 5, but the cluster was founded with 1");
      cluster.add(cluster.options(1).setShards(12).setRedundancy(4));
      log.awaitLine("WARN", "shards: this node was started with 12, but the cluster was founded with 1");
      log.awaitLine("WARN", "redundancy: this node was started with 4");
      assertThat(log.text()).containsOnlyOnce("started with 12");
    }
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      {"httpHosts":["a"],"security.httpToken":"secret-0123456789"} | httpHosts, security.httpToken
      {"httpPort":0,"httpHosts":["a"],"security.jwtAudience":"i"}  | security.jwtAudience
      {"security.nodeNames":["node-*"]}                            | security.nodeNames
      {"backup.keep":3,"shards":9}                                 | backup.keep
      {"role":"CLIENT","shards":9,"raft.fsync":false,"httpPort":0} | httpPort, raft.fsync, shards
      """)
  void anOptionThatNeedsAnotherOneOrAnotherRoleIsNamed(String json, String names) {
    try (CapturedLog log = new CapturedLog()) {
      Borough.create(new BoroughOptions(new JsonObject(json)).setBase(List.of("127.0.0.1:1"))); // and never started

      assertThat(log.text()).contains("- " + names + ": not used, because").containsOnlyOnce("not used")
          .doesNotContain("secret");
    }
  }

  @ParameterizedTest
  @CsvSource({"dataDir", "security.tokensPath"})
  void aPathWithItsQuotesIsNamed(String name) {
    try (CapturedLog log = new CapturedLog()) {
      for (String path : List.of("\"/data\"", "./\"meant\"")) {
        Borough.create(new BoroughOptions(JsonObject.of(name, path, "httpPort", 0))); // and never started
      }

      assertThat(log.text()).contains(name + ": \"/data\" begins with a quotation mark").doesNotContain("meant");
    }
  }
}
