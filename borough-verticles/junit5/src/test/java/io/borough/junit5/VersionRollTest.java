package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Nodes of two versions in one cluster. */
@NodeTest
@BoroughTest(nodes = 3, callSeconds = 60)
class VersionRollTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String NAME = "hall/roll";

  @Deploy
  static Future<?> deploy(Borough node) {
    return Hall.deploy(node, "hall/*", 0);
  }

  @Test
  void leadershipsFollowTheVersionAndAMigrationGoesOnAfterACrash(BoroughCluster cluster, Borough borough) {
    Hall.fill(borough, NAME, 2_500);
    TestNode old = cluster.leaderOf(NAME);
    cluster.nodes().stream().filter(node -> node != old)
        .forEach(node -> node.restart(next -> Hall.deploy(next, "hall/*", 1)));
    Awaitility.await().atMost(LIMIT).untilAsserted(() -> assertThat(borough.ring().await().nodes())
        .filteredOn(node -> node.versions().equals(Map.of("hall/*", 1))).hasSize(2));
    Awaitility.await().atMost(LIMIT).until(() -> cluster.leaderOf(NAME) != old);

    AtomicBoolean inLaterStep = new AtomicBoolean();
    Hall.MIGRATIONS.put(NAME, step -> step.turn().get(Hall.VERSION).compose(progress ->
        progress != null && !inLaterStep.getAndSet(true) ? Promise.<Boolean>promise().future() : Hall.append(step)));
    Future<Payload> reply = borough.request(NAME, Payload.of("a"), new RequestOptions().setTimeoutMs(120_000));
    Awaitility.await().atMost(LIMIT).untilTrue(inLaterStep);
    assertThat(Hall.versionOf(borough, NAME)).startsWith("{\"boroughVersion\":0,\"migrating\":{\":log\":\"\",");
    cluster.leaderOf(NAME).crash().restart();

    assertThat(reply.await().body(String.class)).isEqualTo("old v1 a");
    assertThat(Hall.seatsOf(borough, NAME)).hasSize(2_500).containsOnly("old v1");
  }
}
