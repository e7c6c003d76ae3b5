package io.borough.examples.shop;

import static io.borough.testing.Futures.await;

import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;

/** A TCP proxy: one address for a browser, as a load balancer has it. It closes a connection when its server does. */
final class FrontDoor {
  private static final int NONE = -1;

  private final NetServer server;
  private volatile int target;

  FrontDoor(Vertx vertx, int port) {
    target = port;
    NetClient client = vertx.createNetClient();
    server = await(vertx.createNetServer().connectHandler(browser -> {
      browser.pause();
      int next = target;
      if (next == NONE) {
        browser.close();
        return;
      }
      client.connect(next, "127.0.0.1").onFailure(refused -> browser.close()).onSuccess(node -> {
        browser.pipeTo(node).onComplete(ended -> node.close());
        node.pipeTo(browser).onComplete(ended -> browser.close());
      });
    }).listen(0, "127.0.0.1"));
  }

  String url() {
    return "http://127.0.0.1:" + server.actualPort();
  }

  /** Closes each new connection, and keeps those that are open. */
  void refuseNewConnections() {
    target = NONE;
  }

  /** Passes new connections to another port. */
  void leadTo(int port) {
    target = port;
  }
}
