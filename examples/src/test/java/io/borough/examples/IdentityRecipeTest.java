package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.examples.identity.Identity;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.junit5.TestNode;
import io.borough.options.RequestOptions;
import io.borough.testing.NodeTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.spi.VertxServiceProvider;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;

/** The interceptor of docs/guide/tracing.md, on a Vert.x that is made before the application's code runs. */
@NodeTest
@BoroughTest(callSeconds = 60)
class IdentityRecipeTest {
  @Deploy
  static void deploy(Borough node) {
    Identity.send(node);
    node.turns("who", turn -> Future.succeededFuture(Payload.of(turn.payload().headers().get("user"))));
  }

  @Test
  void aRequestNamesTheUserOfItsContext(BoroughCluster cluster) {
    TestNode node = cluster.node(0);
    Payload reply = await(node.vertx().timer(1).compose(onContext -> {
      Identity.USER.put(Vertx.currentContext(), "ada");
      return node.borough().request("who", Payload.of(null), new RequestOptions().setTimeoutMs(60_000));
    }));
    assertThat(reply.rawBody()).isEqualTo("ada");
  }

  /** The other test passes without this when an earlier test of its JVM has loaded the class. */
  @Test
  void everyVertxLoadsTheClass() {
    assertThat(ServiceLoader.load(VertxServiceProvider.class)).hasAtLeastOneElementOfType(Identity.class);
  }
}
