package io.borough.impl.transport;

import io.borough.impl.transport.bus.BusCarrier;
import io.borough.impl.transport.frame.Carrier;
import io.borough.testing.NodeTest;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Two nodes on two clustered Vert.x instances. */
@NodeTest
class BusMessengerTest extends MessengerContract {
  @RegisterExtension
  private static VertxCluster cluster = new VertxCluster();

  private static List<Vertx> instances;

  @BeforeAll
  static void startCluster() {
    instances = List.of(cluster.start(), cluster.start());
  }

  @Override
  Vertx start() {
    return cluster.start();
  }

  @Override
  void stop(Vertx vertx) {
    cluster.stop(vertx);
  }

  @Override
  Vertx vertx(int number) {
    return instances.get(number);
  }

  @Override
  Carrier carrier(Vertx vertx) {
    return new BusCarrier((VertxInternal) vertx, "test");
  }
}
