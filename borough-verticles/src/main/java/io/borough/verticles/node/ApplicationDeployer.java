package io.borough.verticles.node;

import io.borough.PartitionActor;
import io.borough.RequestVerticle;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.HandlerHost;
import io.borough.impl.error.Failures;
import io.borough.impl.node.NodeVerticle;
import io.borough.impl.topology.NamePattern;
import io.borough.options.ActorOptions;
import io.borough.verticles.admission.RequestLimit;
import io.borough.verticles.bus.SeparateEventLoops;
import io.borough.verticles.handler.Deployment;
import io.borough.verticles.handler.DeploymentRegistry;
import io.borough.verticles.handler.HandlerDrain;
import io.borough.verticles.handler.HandlerPool;
import io.borough.verticles.handler.HandlerVerticle;
import io.borough.verticles.handler.PatternHandlers;
import io.borough.verticles.handler.actor.ActorVerticle;
import io.borough.verticles.schema.SchemaGate;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Deploys the application's handlers and actors as verticles, and reserves their patterns in the node's registry.
 *
 * <p>Thread: any; futures complete on the caller's context.
 */
public final class ApplicationDeployer {
  private final RequestLimit limit;
  private final Vertx given; // null when the node creates its own
  private final Supplier<Vertx> ownVertx; // throws while the node does not run
  private final HandlerHost host;
  private final HandlerPool handlers; // those without a pattern
  private final PatternHandlers patterns;
  private final HandlerDrain drain;
  private final DeploymentRegistry registry;
  private final SchemaGate gate;
  private final Map<String, Supplier<Future<String>>> repeatable = new LinkedHashMap<>(); // by id; guarded by this
  private volatile boolean shared;

  public ApplicationDeployer(RequestLimit limit, Vertx given, Supplier<Vertx> ownVertx, HandlerHost host,
      HandlerPool handlers, PatternHandlers patterns, HandlerDrain drain, DeploymentRegistry registry,
      SchemaGate gate) {
    this.limit = limit;
    this.given = given;
    this.ownVertx = ownVertx;
    this.host = host;
    this.handlers = handlers;
    this.patterns = patterns;
    this.drain = drain;
    this.registry = registry;
    this.gate = gate;
  }

  /** Deploys handlers for their own pattern or, without one, for the partitions that match no pattern. */
  public Future<String> deployHandlers(Supplier<? extends RequestVerticle> handler,
      DeploymentOptions deploymentOptions) {
    if (handler == null || deploymentOptions == null) {
      return refused(ErrorCode.INVALID_ARGUMENT.failure("deploy: the handler or its options are null"));
    }
    try {
      return deployVerticles(() -> new HandlerVerticle(handlers, handler.get(), limit)
          .drainedBy(drain, NamePattern.ANY).orOwnPattern(patterns), deploymentOptions);
    } catch (Throwable e) { // also an Error of the supplier
      return refused(Failures.of(e));
    }
  }

  /** Deploys handlers for the partitions that match a pattern. */
  public Future<String> deployHandlers(String pattern, Supplier<? extends RequestVerticle> handler,
      DeploymentOptions deploymentOptions) {
    if (handler == null || deploymentOptions == null) {
      return refused(ErrorCode.INVALID_ARGUMENT.failure("deploy: the handler or its options are null"));
    }
    return reserveAndDeploy(() -> registry.addHandlers(pattern), reserved -> deployVerticles(
        () -> new HandlerVerticle(reserved.pool(), handler.get(), limit,
            () -> registry.remove(reserved)).drainedBy(drain, pattern), deploymentOptions));
  }

  /** Deploys actors for the partitions that match a pattern. */
  public Future<String> deployActors(String pattern, Supplier<? extends PartitionActor> actor,
      DeploymentOptions deploymentOptions) {
    if (actor == null || deploymentOptions == null) {
      return refused(ErrorCode.INVALID_ARGUMENT.failure("deployActor: the actor or its options are null"));
    }
    ActorOptions bounds = new ActorOptions(deploymentOptions);
    // The verticle has its own virtual threads, and must be able to stop when actors have taken all carriers.
    DeploymentOptions ofVerticles = bounds.getThreadingModel() != ThreadingModel.VIRTUAL_THREAD ? deploymentOptions
        : new ActorOptions(bounds).setThreadingModel(ThreadingModel.EVENT_LOOP);
    return reserveAndDeploy(() -> registry.addHeldActors(pattern, actor, bounds), reserved -> {
      Future<String> deployed =
          deployVerticles(() -> new ActorVerticle(host, registry, reserved, bounds, limit), ofVerticles);
      return CallerContext.returning(gate.check(reserved, bounds, deployed).compose(accepted -> deployed,
          cause -> deployed.compose(id -> reserved.context().owner().undeploy(id))
              .transform(undeployed -> Future.failedFuture(cause))));
    });
  }

  /** Reserves a pattern and deploys its verticles. The pattern is free again when that fails, in whichever way. */
  private <D extends Deployment> Future<String> reserveAndDeploy(Supplier<D> reserve,
      Function<D, Future<String>> deploy) {
    D reserved;
    try {
      reserved = reserve.get();
    } catch (RuntimeException e) {
      return refused(Failures.of(e));
    }
    try {
      return deploy.apply(reserved).andThen(done -> {
        if (done.failed()) {
          registry.remove(reserved);
        }
      });
    } catch (Throwable e) { // the node has no Vert.x yet, Vert.x refuses the options, or the supplier throws an Error
      registry.remove(reserved);
      return refused(Failures.of(e));
    }
  }

  /** Deploys verticles that run code of the user, on a Vert.x of the node's own with threads of their own. */
  private Future<String> deployVerticles(Supplier<Deployable> verticle, DeploymentOptions deploymentOptions) {
    Vertx vertx = given != null ? given : ownVertx.get();
    Supplier<Future<String>> deploy = () -> SeparateEventLoops.forHandlers(() -> vertx.deployVerticle(
        () -> new NodeVerticle(verticle.get()), given != null ? deploymentOptions : withOwnWorkers(deploymentOptions)));
    Future<String> deployed = shared ? withoutParent(deploy) : deploy.get();
    return CallerContext.returning(deployed.recover(cause -> refused(Failures.of(cause))));
  }

  /** Deploys from a context that belongs to no verticle: a deployment is a child of the verticle that makes it. */
  private Future<String> withoutParent(Supplier<Future<String>> deploy) {
    Promise<Void> moved = Promise.promise();
    Future<String> deployed = moved.future().compose(now -> deploy.get());
    if (!CallerContext.runLater(CallerContext.ofNode(given), moved::complete)) {
      moved.fail(ErrorCode.STOPPED.failure("the node's Vert.x was closed"));
    }
    return deployed;
  }

  /** Makes a deployment, and keeps it for {@link #repetition} if it would end with the node's own Vert.x. */
  public Future<String> remembering(Supplier<Future<String>> deploy) {
    return given != null ? deploy.get() : deploy.get().andThen(done -> {
      if (done.succeeded()) {
        remember(done.result(), deploy);
      }
    });
  }

  private synchronized void remember(String id, Supplier<Future<String>> deploy) {
    repeatable.put(id, deploy);
    forgetUndeployed();
  }

  private void forgetUndeployed() {
    try {
      repeatable.keySet().retainAll(ownVertx.get().deploymentIDs());
    } catch (BoroughException stopped) { // and has undeployed all
      repeatable.clear();
    }
  }

  /** Returns what makes the present deployments again, after a stop has closed the node's own Vert.x. */
  public synchronized Supplier<Future<?>> repetition() {
    forgetUndeployed();
    List<Supplier<Future<String>>> present = List.copyOf(repeatable.values());
    return () -> Future.all(present.stream().map(this::remembering).toList());
  }

  /** From now on deployments belong to the Vert.x, and not to the verticle that makes them. */
  public void share() {
    shared = true;
  }

  /** Returns the options with a worker pool for handlers unless they name one: the event bus needs the default one. */
  private static DeploymentOptions withOwnWorkers(DeploymentOptions options) {
    return options.getWorkerPoolName() != null ? options
        : new DeploymentOptions(options).setWorkerPoolName("borough-handler-worker")
            .setClassLoader(options.getClassLoader()); // Vert.x does not copy it
  }

  private static <T> Future<T> refused(BoroughException failure) {
    return Future.failedFuture(Failures.received(failure));
  }
}
