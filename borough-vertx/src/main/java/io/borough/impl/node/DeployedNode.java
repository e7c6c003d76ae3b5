package io.borough.impl.node;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.error.Failures;
import io.borough.options.BoroughOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** Does the work of one instance of a {@link io.borough.BoroughVerticle}. Thread: any. */
public final class DeployedNode {
  private static final Unstarted<DeployedNode> EXPECTED = new Unstarted<>();

  private final BoroughOptions options; // null for those of the configuration
  private volatile Start last; // null before the start

  private DeployedNode(BoroughOptions options) {
    this.options = options;
  }

  /** Creates the node of a verticle. Handlers that start before that verticle, on other threads, wait for it. */
  public static DeployedNode expect(BoroughOptions options) {
    DeployedNode node = new DeployedNode(options);
    EXPECTED.add(node);
    return node;
  }

  /** Returns whether a node's verticle may be about to start, on any Vert.x. */
  static boolean isExpected() {
    return !EXPECTED.isEmpty();
  }

  /** Starts the shared node with the handlers of the configuration, and with the verticle's own deployments. */
  public Future<Void> start(Context context, Function<Borough, Future<?>> deployments) {
    EXPECTED.add(this); // also when the same instance is deployed again
    Start start = new Start(context, deployments);
    last = start;
    VerticleHooks.beforeStop(context, start::prepareEnd);
    VerticleHooks.afterStop(context, start::end);
    Future<Void> cleared = SharedNode.endFailedUses(context.owner());
    if (cleared.isComplete()) {
      start.schedule();
    } else {
      cleared.onComplete(ended -> context.runOnContext(now -> start.schedule()));
    }
    return start.started.future();
  }

  private BoroughOptions optionsOf(JsonObject config) {
    if (options == null) {
      return ApplicationConfig.read(config);
    }
    ApplicationConfig.requireAgreement(options, config);
    return options;
  }

  /** Returns the node of the last start. */
  public Borough borough() {
    Start start = last;
    SharedNode.Use use = start == null ? null : start.begin();
    if (use == null) {
      throw ErrorCode.NOT_STARTED.failure("the BoroughVerticle has no node before it is deployed");
    }
    return use.node();
  }

  /** Stops the node unless other verticles use it. */
  public Future<Void> stop() {
    return last == null ? Future.succeededFuture() : last.end();
  }

  /**
   * One deployment. Creating a node loads many classes, which takes seconds on a busy machine, so a worker does it.
   * Code that asks for the node earlier does the worker's job, or waits for it.
   */
  private final class Start {
    private final Context context;
    private final Function<Borough, Future<?>> deployments;
    private final Promise<Void> started;
    private final Promise<SharedNode.Use> begun = Promise.promise(); // with null when no node was found
    private final Runnable task = this::begin;
    private boolean hasBegun; // guarded by this, as the use is
    private SharedNode.Use use;

    Start(Context context, Function<Borough, Future<?>> deployments) {
      this.context = context;
      this.deployments = deployments;
      this.started = Contexts.promise(context);
    }

    void schedule() {
      if (context.threadingModel() != ThreadingModel.EVENT_LOOP) {
        begin();
        return;
      }
      SharedNode.addPendingUse(context.owner(), task);
      context.executeBlocking(this::begin, false).onFailure(rejected -> begin());
    }

    /** Begins the node's start unless that is done. Returns null when there is no node. */
    synchronized SharedNode.Use begin() {
      if (!hasBegun) {
        hasBegun = true;
        Future<Void> starting = Contexts.call(context, this::startNode);
        SharedNode.removePendingUse(context.owner(), task);
        EXPECTED.remove(DeployedNode.this);
        begun.complete(use);
        starting.recover(cause -> end().transform(ended -> Future.failedFuture(cause))).onComplete(started);
      }
      return use;
    }

    private Future<Void> startNode() {
      try {
        JsonObject config = Objects.requireNonNullElseGet(context.config(), JsonObject::new);
        List<ConfiguredHandler> handlers = ConfiguredHandler.allOf(config);
        use = SharedNode.use(context.owner(), optionsOf(ConfiguredHandler.without(config)));
        Borough node = use.node();
        return node.start(() -> Objects.requireNonNull(deployments.apply(node), "deployments returned a null future")
            .compose(done -> Future.join(handlers.stream().map(each -> each.deploy(context.owner())).toList())));
      } catch (RuntimeException e) {
        return Future.failedFuture(Failures.of(e));
      } catch (Error e) { // such as a missing class; the deployment must not wait for ever
        return Future.failedFuture(e);
      }
    }

    Future<Void> prepareEnd() {
      boolean hasFailed = VerticleHooks.hasFailed(context);
      if (hasFailed) {
        VerticleHooks.finishRollback(context);
      }
      return withUse(own -> own.prepareEnd(hasFailed));
    }

    Future<Void> end() {
      return withUse(SharedNode.Use::end);
    }

    private Future<Void> withUse(Function<SharedNode.Use, Future<Void>> step) {
      return begun.future().compose(own -> own == null ? Future.succeededFuture() : step.apply(own));
    }
  }
}
