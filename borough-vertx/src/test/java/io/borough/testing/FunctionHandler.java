package io.borough.testing;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.Request;
import io.borough.RequestVerticle;
import io.borough.impl.node.AbstractNode;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import java.util.List;
import java.util.function.Function;

/** A handler without a pattern, which answers by a function. Thread: any may call the static methods. */
public final class FunctionHandler extends RequestVerticle {
  private final Function<Request, Future<Payload>> function;

  public FunctionHandler(Function<Request, Future<Payload>> function) {
    this.function = function;
  }

  /**
   * Deploys one instance on an event loop, beside the handlers that the node has. A node with a Vert.x of its own takes
   * it only while it starts or runs, and loses it when it stops.
   */
  public static Future<String> deploy(Borough node, Function<Request, Future<Payload>> function) {
    return node.deploy(() -> new FunctionHandler(function), new DeploymentOptions());
  }

  /** Undeploys all handlers of this class from the Vert.x of a node that runs. */
  public static Future<?> undeployAll(Borough node) {
    return undeployAll(((AbstractNode) node).messenger().context().owner());
  }

  /** Undeploys all handlers of this class from a Vert.x. */
  public static Future<?> undeployAll(Vertx vertx) {
    return Future.all(List.copyOf(deployed(vertx).keySet()).stream().map(vertx::undeploy).toList());
  }

  /** Returns a map whose keys are the ids of the deployments. A static one would keep crashed nodes in memory. */
  private static LocalMap<String, Boolean> deployed(Vertx vertx) {
    return vertx.sharedData().getLocalMap(FunctionHandler.class.getName());
  }

  @Override
  public Future<?> start() {
    deployed(vertx).put(deploymentID(), true);
    return Future.succeededFuture();
  }

  @Override
  public Future<?> stop() {
    deployed(vertx).remove(deploymentID());
    return Future.succeededFuture();
  }

  @Override
  protected Future<Payload> handle(Request request) {
    return function.apply(request);
  }
}
