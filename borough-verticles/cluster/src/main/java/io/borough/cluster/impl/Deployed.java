package io.borough.cluster.impl;

import io.vertx.core.Closeable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.internal.CloseFuture;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.deployment.DeploymentContext;
import io.vertx.core.internal.deployment.DeploymentManager;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * A deployment of Vert.x, with what is needed to end it against the will of its code.
 *
 * <p>Vert.x's public API shows neither the children of a verticle nor what it holds. Thread: any.
 */
public record Deployed(DeploymentManager manager, DeploymentContext deployment) {
  /** Returns the deployment of a verticle's context. */
  public static Deployed of(Context context) {
    ContextInternal own = (ContextInternal) context;
    return new Deployed(own.owner().deploymentManager(), own.deployment());
  }

  /** Returns the deployments that are starting, running or stopping. */
  public static List<Deployed> all(Vertx vertx) {
    DeploymentManager manager = ((VertxInternal) vertx).deploymentManager();
    List<DeploymentContext> all = new ArrayList<>();
    if (Member.DEPLOYING.read(manager, null) instanceof Map<?, ?> deploying) {
      synchronized (deploying) {
        deploying.values().forEach(each -> all.add((DeploymentContext) each));
      }
    }
    all.addAll(manager.deployments()); // last, so that one which has just started is not missed
    return all.stream().map(each -> new Deployed(manager, each)).toList();
  }

  /** Returns whether another deployment is a child of this one, which then neither undeploys nor awaits it. */
  public boolean takeChild(Deployed other) {
    return deployment.removeChild(other.deployment) || Member.PARENT.read(other.deployment, null) == deployment;
  }

  /** Returns whether all instances have started, and not all of them have stopped. */
  public boolean hasStarted() {
    return manager.deployments().contains(deployment);
  }

  /** Returns whether Vert.x has closed the resources of all instances, after their stop or their failed start. */
  public boolean hasEnded() {
    Set<Context> contexts = deployment.deployment().contexts();
    return !contexts.isEmpty()
        && contexts.stream().allMatch(each -> ((ContextInternal) each).closeFuture().future().isComplete());
  }

  /** Undeploys it, unless another has begun to. The future completes on {@code caller}. */
  public Future<Void> undeploy(Context caller) {
    return deployment.undeploy((ContextInternal) caller).recover(cause ->
        "Already undeployed".equals(cause.getMessage()) ? Future.succeededFuture() : Future.failedFuture(cause));
  }

  /**
   * Closes the timers, consumers, servers and clients that its instances hold now. The context of a worker or a virtual
   * thread is closed, which interrupts it and refuses further tasks. That of an event loop would go on running tasks,
   * and never close what they open, so it stays open.
   */
  public void closeResources() {
    for (Context each : deployment.deployment().contexts()) {
      ContextInternal context = (ContextInternal) each;
      if (context.threadingModel() != ThreadingModel.EVENT_LOOP || !closeHooks(context.closeFuture())) {
        context.close();
      }
    }
  }

  /** Runs the close hooks, and leaves their owner open. Returns false when they cannot be read. */
  private static boolean closeHooks(CloseFuture held) {
    CloseFuture closing = new CloseFuture();
    List<?> hooks;
    synchronized (held) {
      Object children = Member.CHILDREN.read(held, held);
      if (children == held) {
        return false;
      }
      hooks = children instanceof Map<?, ?> map ? List.copyOf(map.keySet()) : List.of();
    }
    hooks.stream().map(Closeable.class::cast).filter(held::remove).forEach(closing::add);
    closing.close();
    return true;
  }

  /** The fields of Vert.x that this jar reads by name, because even its internal interfaces hide them. */
  enum Member {
    DEPLOYING, // of the manager: the verticles that are starting. Without it only children that run are found
    PARENT, // of a deployment: a verticle that is starting is no child yet, and without it is not stopped
    CHILDREN; // of a CloseFuture: its hooks. Without it resources are closed only once, and later ones stay open

    /** Returns the field's value; or warns, and returns {@code unreadable}. */
    Object read(Object owner, Object unreadable) {
      String name = name().toLowerCase(Locale.ROOT);
      try {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
      } catch (ReflectiveOperationException | InaccessibleObjectException e) {
        FieldWarnings.warn(owner.getClass(), name,
            "a singleton that must stop may keep verticles that are starting, and resources that it opens late");
        return unreadable;
      }
    }
  }
}
