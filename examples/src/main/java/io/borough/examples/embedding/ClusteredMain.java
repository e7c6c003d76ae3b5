package io.borough.examples.embedding;

import io.borough.BoroughVerticle;
import io.borough.ClusteredVertx;
import io.borough.options.BoroughOptions;
import io.borough.options.SecurityOptions;
import io.vertx.core.Vertx;
import java.util.List;

/** Starts a node on the application's clustered Vert.x, as each of three machines does. */
public final class ClusteredMain {
  private ClusteredMain() {}

  /** Takes the address of this machine. */
  public static void main(String[] arguments) {
    start(arguments[0]);
  }

  /** Returns the Vert.x when its node is up. */
  public static Vertx start(String host) {
    // snippet: clustered-vertx
    BoroughOptions options = new BoroughOptions()
        .setHost(host) // this machine's address, such as 10.0.0.1
        .setPort(5701).setBusPort(5702).setRaftPort(5703)
        .setBase(List.of("node-1:5701", "node-2:5701", "node-3:5701")) // names or addresses
        .setSecurity(new SecurityOptions()
            .setCertPath("node/cert.pem").setKeyPath("node/key.pem").setTrustPath("node/ca.pem"));

    Vertx vertx = ClusteredVertx.builder(options).buildClustered().await();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().await()));
    vertx.deployVerticle(new BoroughVerticle(options)).onFailure(failure -> vertx.close()).await();
    // end
    return vertx;
  }
}
