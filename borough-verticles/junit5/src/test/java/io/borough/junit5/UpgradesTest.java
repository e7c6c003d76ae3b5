package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.error.RejectedException;
import io.borough.options.BoroughOptions;
import io.vertx.core.Future;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Restarts with other deployments. */
@NodeTest
@BoroughTest(perTest = true, callSeconds = 60)
class UpgradesTest {
  @Configure
  static void configure(BoroughOptions options) {
    options.setShards(1);
  }

  @Deploy
  static Future<?> deploy(Borough node) {
    return answering("version", "first").apply(node);
  }

  private static Function<Borough, Future<?>> answering(String partition, String answer) {
    return node -> Future.succeededFuture(node.turns(partition, turn -> Future.succeededFuture(Payload.of(answer))));
  }

  private static String ask(Borough borough, String partition) {
    return borough.request(partition, Payload.of("")).await().body().toString();
  }

  @Test
  @BoroughTest(nodes = 3, callSeconds = 60)
  void aRollReplacesTheDeploymentsOfEveryNode(Borough borough, BoroughCluster cluster) {
    answering("other", "the test's").apply(borough);

    cluster.roll(node -> Future.all(answering("version", "second").apply(node), answering("other", "new").apply(node)));

    assertThat(ask(borough, "other")).isEqualTo("new");
    assertThat(ask(borough, "version")).isEqualTo("second");
    cluster.leaderOf("version").crash();
    assertThat(ask(borough, "version")).isEqualTo("second");
  }

  @Test
  void aFailedStartIsThrownAndTheNodeReturnsWithItsPreviousVersion(Borough borough, BoroughCluster cluster) {
    TestNode node = cluster.node(0).restart(answering("version", "second"));
    answering("later", "the test's").apply(borough);

    assertThatThrownBy(() -> cluster.roll(next -> next.view("no name").info()))
        .isInstanceOf(RejectedException.class).hasMessageContaining("a view's name");

    assertThat(node.isReachable()).isFalse();
    node.restart();
    assertThat(ask(borough, "version")).isEqualTo("second");
    assertThat(ask(borough, "later")).isEqualTo("the test's");
  }
}
