package io.borough.junit5;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import org.junit.jupiter.api.Test;

/** A test deploys a handler on a node's Vert.x, as its application does. */
@NodeTest
@BoroughTest
class DeployedHandlerTest {
  @Deploy
  static Future<?> deploy(Vertx vertx) {
    return vertx.deployVerticle(() -> new RequestVerticle("name/*") {
      @Override
      protected Future<Payload> handle(Request request) {
        return Future.succeededFuture(Payload.of(request.partition().name()));
      }
    }, new DeploymentOptions().setInstances(2));
  }

  @Test
  void theHandlerServesAlsoAfterARestart(Borough borough, BoroughCluster cluster) {
    assertThat(borough.request("name/a", Payload.of("?")).await().<String>body()).isEqualTo("name/a");
    cluster.node(0).crash().restart();
    assertThat(cluster.node(0).borough().request("name/b", Payload.of("?")).await().<String>body()).isEqualTo("name/b");
  }
}
