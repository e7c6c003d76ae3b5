package io.borough.impl.transport;

import io.borough.impl.transport.frame.Carrier;
import io.borough.testing.NodeTest;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** Two nodes that are connected by sockets of their own, without a cluster manager. */
@NodeTest
class SocketMessengerTest extends MessengerContract {
  private static SocketNetwork network;

  @BeforeAll
  static void start2() {
    network = new SocketNetwork();
    network.start();
    network.start();
  }

  @AfterAll
  static void stopAll() {
    network.close();
  }

  @Override
  Vertx start() {
    return network.start();
  }

  @Override
  void stop(Vertx vertx) {
    network.stop(vertx);
  }

  @Override
  Vertx vertx(int number) {
    return network.vertx(number);
  }

  @Override
  Carrier carrier(Vertx vertx) {
    return network.carrier((VertxInternal) vertx);
  }
}
