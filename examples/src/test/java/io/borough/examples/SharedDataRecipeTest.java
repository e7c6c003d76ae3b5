package io.borough.examples;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.cluster.BoroughSharedData;
import io.borough.cluster.SharedDataOptions;
import io.borough.junit5.BoroughCluster;
import io.borough.junit5.BoroughTest;
import io.borough.testing.NodeTest;
import io.borough.testing.SmokeTest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Counter;
import java.io.Serializable;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The Java code of docs/guide/shared-data.md. */
@NodeTest
@BoroughTest(nodes = 1, callSeconds = 60)
@SmokeTest
class SharedDataRecipeTest {
  @Test
  void aMapAndACounterAreShared(Borough borough, BoroughCluster cluster) {
    Vertx vertx = cluster.node(0).vertx();
    // snippet: shared-data
    BoroughSharedData shared = BoroughSharedData.create(vertx, borough);

    Future<String> owner = shared.<String, String>getAsyncMap("seats")
        .compose(seats -> seats.putIfAbsent("12A", "ada", 600_000)); // null: Ada has the seat for ten minutes

    Future<Long> number = shared.getCounter("invoices").compose(Counter::incrementAndGet); // 1
    // end
    assertThat(await(owner)).isNull();
    assertThat(await(number)).isEqualTo(1);
    assertThat(await(await(shared.<String, String>getAsyncMap("seats")).putIfAbsent("12A", "bob"))).isEqualTo("ada");
    await(shared.close());
  }

  @Test
  void anAllowedClassIsStored(Borough borough, BoroughCluster cluster) {
    Vertx vertx = cluster.node(0).vertx();
    // snippet: shared-data-classes
    record Session(String user, List<String> roles) implements Serializable {}

    BoroughSharedData shared = BoroughSharedData.create(vertx, borough,
        new SharedDataOptions().setNamespace("shop").allowClass(Session.class));

    Future<Void> stored = shared.<String, Session>getAsyncMap("sessions")
        .compose(sessions -> sessions.put("f3a9", new Session("ada", List.of("buyer"))));
    // end
    await(stored);
    assertThat(await(await(shared.<String, Session>getAsyncMap("sessions")).get("f3a9")))
        .isEqualTo(new Session("ada", List.of("buyer")));
    await(shared.close());
  }
}
