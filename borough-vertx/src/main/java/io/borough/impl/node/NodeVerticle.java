package io.borough.impl.node;

import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;

/**
 * Marks a verticle that a node needs until it has stopped: one of its parts, or the application's handlers and actors.
 * When Vert.x is closed, {@link VertxCloseHook} undeploys all other verticles before it stops the node.
 */
public final class NodeVerticle implements Deployable {
  private final Deployable verticle;

  public NodeVerticle(Deployable verticle) {
    this.verticle = verticle;
  }

  @Override
  public Future<?> deploy(Context context) throws Exception {
    return verticle.deploy(context);
  }

  @Override
  public Future<?> undeploy(Context context) throws Exception {
    return verticle.undeploy(context);
  }
}
