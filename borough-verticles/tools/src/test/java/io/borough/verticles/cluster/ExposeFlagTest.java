package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.options.BoroughOptions;
import io.borough.testing.ProcessTest;
import io.borough.verticles.bus.OwnVertx;
import io.borough.verticles.kit.ForkedCluster;
import io.vertx.core.Future;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.ReplyException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The addresses of {@code borough node --expose}, from a Vert.x that runs neither a node nor a client. */
@ProcessTest
class ExposeFlagTest {
  /** Answers with its partition's name. */
  public static final class Names extends RequestVerticle {
    @Override
    protected Future<Payload> handle(Request request) {
      return Future.succeededFuture(Payload.of(request.partition().name()));
    }
  }

  @Test
  void eachAddressReachesItsPatternAndNoOtherPartition(@TempDir Path folder) {
    try (ForkedCluster cluster = new ForkedCluster(folder, "--shards", "1", "--handler", Names.class.getName(),
        "--expose", "carts=cart/*", "--expose", "door=front").start(1)) {
      OwnVertx other = new OwnVertx(new BoroughOptions());
      try {
        EventBus bus = await(other.open(0, 0, List.of(cluster.nodes().getFirst().address()))).eventBus();

        assertThat(await(bus.request("carts", "", to("cart/7"))).body()).isEqualTo("cart/7");
        assertThat(await(bus.request("door", "")).body()).isEqualTo("front");
        assertThatThrownBy(() -> await(bus.request("carts", "", to("front"))))
            .isInstanceOfSatisfying(ReplyException.class, failure -> assertThat(failure.failureCode()).isEqualTo(403));
      } finally {
        await(other.close());
      }
    }
  }

  private static DeliveryOptions to(String partition) {
    return new DeliveryOptions().addHeader("partition", partition);
  }
}
