package io.borough.verticles.bench.comparison;

import io.borough.Borough;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.verticles.bus.LoopbackVertx;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/** A further process of a {@link Comparison}: a data node and the plain servers, on one Vert.x. */
public final class ComparisonServer {
  static final String HOST = "127.0.0.1";

  private ComparisonServer() {}

  /**
   * Prints its id and its ports as a line of JSON, and serves until its input ends.
   *
   * @param arguments the node's options as JSON, whether the Vert.x is clustered, and the members that it joins
   */
  public static void main(String[] arguments) throws IOException {
    Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
      thread.getThreadGroup().uncaughtException(thread, failure);
      System.exit(1); // the threads of Vert.x would keep the process up
    });
    FreePorts free = new FreePorts(HOST);
    int clusterPort = free.choose("port", 0, 0);
    Vertx vertx = Boolean.parseBoolean(arguments[1])
        ? LoopbackVertx.open(clusterPort, List.of(arguments).subList(2, arguments.length)).await() : Vertx.vertx();
    BoroughOptions options = new BoroughOptions(new JsonObject(arguments[0]));
    if (options.getTransport() == Transport.SOCKETS) {
      options.setPort(free.choose("port", 0, 0));
    }
    Borough node = Borough.create(vertx, options);
    node.start(() -> node.deploy(BoroughContender.Server::new, new DeploymentOptions())).await();
    VertxContender.Server plain = new VertxContender.Server(options.getSecurity());
    vertx.deployVerticle(plain).await();
    System.out.println(new JsonObject().put("nodeId", node.nodeId())
        .put("port", options.getPort()).put("clusterPort", clusterPort).put("httpPort", plain.httpPort()));
    System.in.transferTo(OutputStream.nullOutputStream());
    System.exit(0);
  }
}
