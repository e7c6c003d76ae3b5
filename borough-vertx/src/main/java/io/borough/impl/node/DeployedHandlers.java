package io.borough.impl.node;

import io.borough.RequestVerticle;
import io.borough.error.ErrorCode;
import io.borough.impl.topology.NamePattern;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Shareable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The handlers that {@code vertx.deployVerticle} has deployed on one Vert.x, and its data nodes. Each handler serves on
 * each node, whichever of the two came first. Thread: any.
 */
public final class DeployedHandlers implements Shareable {
  private final Set<Node> nodes = new LinkedHashSet<>(); // guarded by this, as the handlers and their fields are
  private final List<Instance> handlers = new ArrayList<>();

  /** A data node. */
  public interface Node {
    /**
     * Reserves a pattern for a handler, which gets requests once its deployment has succeeded.
     *
     * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when other code has the pattern
     */
    Registration serve(String pattern, RequestVerticle handler, Context context);
  }

  /** One handler on one node. */
  public interface Registration {
    /** Gives the handler no more requests, waits a bounded time for its open ones, and removes it. */
    Future<Void> drain();

    /** Removes the handler at once. */
    void remove();
  }

  private DeployedHandlers() {}

  /** Returns the handlers of a Vert.x. */
  public static DeployedHandlers of(Vertx vertx) {
    return PerVertx.get(vertx, DeployedHandlers.class, DeployedHandlers::new);
  }

  /** Adds a node that was created or starts. Throws as {@link Node#serve} does. */
  public synchronized void addNode(Node node) {
    nodes.add(node);
    List.copyOf(handlers).forEach(each -> each.serveOn(node));
  }

  /** Removes a node that has stopped, or notes one whose start has begun and will call {@link #addNode}. */
  public synchronized void setRunning(Node node, boolean running) {
    if (running) {
      nodes.add(node);
      List.copyOf(handlers).forEach(each -> each.hasNode.tryComplete());
      return;
    }
    nodes.remove(node);
    for (Instance each : handlers) {
      Registration registration = each.registrations.remove(node);
      if (registration != null) {
        registration.remove();
      }
    }
  }

  /** Adds a handler until it is undeployed, and completes when it has a node. Throws as {@link Node#serve} does. */
  Future<Void> add(String pattern, RequestVerticle handler, Context context) {
    if (!NamePattern.isValid(pattern)) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the pattern \"" + pattern + "\" of " + handler.getClass().getName()
          + " is neither a name nor the beginning of names with a * behind it");
    }
    Instance added = new Instance(pattern, handler, context);
    VerticleHooks.beforeStop(context, () -> drain(added)); // Vert.x calls it under the lock that this call takes
    VerticleHooks.afterStop(context, () -> drain(added));
    synchronized (this) {
      if (added.drained == null) {
        handlers.add(added);
        nodes.forEach(added::serveOn);
      }
    }
    return added.hasNode.future();
  }

  private synchronized Future<Void> drain(Instance instance) {
    if (instance.drained == null) {
      handlers.remove(instance);
      instance.drained =
          Future.join(instance.registrations.values().stream().map(Registration::drain).toList()).mapEmpty();
    }
    return instance.drained;
  }

  /** Returns whether a deployment has a handler that serves. */
  synchronized boolean has(String deploymentId) {
    return handlers.stream().anyMatch(each -> deploymentId.equals(each.context.deploymentID()));
  }

  private static final class Instance {
    private final String pattern;
    private final RequestVerticle handler;
    private final Context context;
    private final Map<Node, Registration> registrations = new LinkedHashMap<>();
    private final Promise<Void> hasNode = Promise.promise();
    private Future<Void> drained; // null until the undeployment begins

    Instance(String pattern, RequestVerticle handler, Context context) {
      this.pattern = pattern;
      this.handler = handler;
      this.context = context;
    }

    void serveOn(Node node) {
      registrations.computeIfAbsent(node, added -> added.serve(pattern, handler, context));
      hasNode.tryComplete();
    }
  }
}
