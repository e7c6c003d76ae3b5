package io.borough.impl.node;

import io.borough.impl.async.Contexts;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.deployment.Deployment;
import io.vertx.core.internal.deployment.DeploymentContext;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Follows a verticle whose subclass may override {@code start} and {@code stop}. The methods of {@code VerticleBase}
 * that call those two are final, and Vert.x's public API has no events of deployments. Thread: any.
 */
final class VerticleHooks {
  /** 15 s: as long as a node's own handlers get after a failed start. */
  private static final long ROLLBACK_MS = 15_000;

  private VerticleHooks() {}

  /** Runs a hook when the undeployment of a context's verticle begins. The verticle's {@code stop} waits for it. */
  static void beforeStop(Context context, Supplier<Future<Void>> hook) {
    DeploymentContext parent = ((VertxInternal) context.owner()).deploymentManager().deployment(context.deploymentID());
    if (parent != null) {
      parent.addChild(new Child(parent.id(), parent.deployment(), hook));
    }
  }

  /** Returns, in a hook of {@link #beforeStop}, whether Vert.x rolls a failed deployment back. */
  static boolean hasFailed(Context context) {
    return !context.owner().deploymentIDs().contains(context.deploymentID());
  }

  /**
   * Closes the context of a failed deployment after a while, unless Vert.x has done that. Vert.x leaves it open, and
   * runs none of its hooks, when the {@code stop} of a child fails.
   */
  static void finishRollback(Context context) {
    Contexts.setTimer(context, ROLLBACK_MS, late -> ((ContextInternal) context).closeFuture().close());
  }

  /** Runs a hook after the verticle's {@code stop}, or after its start has failed. The undeployment waits for it. */
  static void afterStop(Context context, Supplier<Future<Void>> hook) {
    Contexts.addCloseHook(context, done -> hook.get().onComplete(done));
  }

  /** Passes on each instance of a deployed verticle, with one of the contexts of its deployment. */
  static void forEachInstance(Vertx vertx, BiConsumer<Deployable, Context> action) {
    for (DeploymentContext each : ((VertxInternal) vertx).deploymentManager().deployments()) {
      each.deployment().contexts().stream().findAny()
          .ifPresent(context -> each.deployment().instances().forEach(instance -> action.accept(instance, context)));
    }
  }

  /** Vert.x undeploys children first. A real verticle would become a child only some time after the call. */
  private record Child(String id, Deployment deployment, Supplier<Future<Void>> hook) implements DeploymentContext {
    @Override
    public Future<Void> undeploy(ContextInternal caller) {
      return hook.get().otherwiseEmpty(); // Vert.x never stops the parent of a child that fails
    }

    @Override
    public boolean addChild(DeploymentContext child) {
      return false;
    }

    @Override
    public boolean removeChild(DeploymentContext child) {
      return false;
    }

    @Override
    public boolean isChild() {
      return true;
    }
  }
}
