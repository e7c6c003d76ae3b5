package io.borough.verticles.node;

import io.borough.impl.message.StatusMessages.ThreadWork;
import io.borough.impl.node.NodeVerticle;
import io.borough.impl.node.ResourceStack;
import io.borough.verticles.bus.SeparateEventLoops;
import io.borough.verticles.bus.SeparateEventLoops.Work;
import io.vertx.core.Context;
import io.vertx.core.Deployable;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;

/**
 * Deploys the verticles that a node consists of, on worker threads that no verticle of the application can take, and
 * has a watchdog check their event loops. Thread: any; one deployment at a time.
 */
final class PartDeployer {
  private static final String WORKERS = "borough-worker";

  private final Vertx vertx;
  private final ResourceStack resources;
  private final Machine.Watch watchdog;
  private final Map<Work, Context> contexts = new ConcurrentSkipListMap<>(); // of the parts with work for each call

  /**
   * Creates a deployer that has deployed nothing yet.
   *
   * @param messenger the context of the node's messenger, whose event loop is watched too
   * @param resources close each part
   */
  PartDeployer(Vertx vertx, Context messenger, ResourceStack resources, Machine.Watch watchdog) {
    this.vertx = vertx;
    this.resources = resources;
    this.watchdog = watchdog;
    watchdog.add().accept(messenger);
    contexts.put(Work.MESSAGES, messenger);
  }

  /** Deploys a part that has no work for each call. */
  Future<Void> deploy(Deployable part) {
    return deploy(Work.OTHER, part);
  }

  Future<Void> deploy(Work work, Deployable part) {
    Deployable watched = new Deployable() {
      @Override
      public Future<?> deploy(Context context) throws Exception {
        watchdog.add().accept(context);
        if (work != Work.OTHER) {
          contexts.put(work, context);
        }
        return part.deploy(context);
      }

      @Override
      public Future<?> undeploy(Context context) throws Exception {
        return part.undeploy(context);
      }
    };
    DeploymentOptions options = new DeploymentOptions().setWorkerPoolName(WORKERS);
    return SeparateEventLoops.forWork(work, () -> vertx.deployVerticle(new NodeVerticle(watched), options)).map(id -> {
      resources.addDeployed(vertx, id);
      return null;
    });
  }

  /** Passes on the context of each part that has work for each call. */
  void forEachContext(BiConsumer<ThreadWork, Context> action) {
    contexts.forEach((work, context) ->
        action.accept(new ThreadWork(ThreadWork.NODE, work.name().toLowerCase(Locale.ROOT)), context));
  }

  /** Sets what the watchdog's thread runs after each of its polls. */
  void onPoll(Runnable listener) {
    watchdog.onPoll().accept(listener);
  }

  /** Returns the name of the thread of a blocked event loop, or null when all respond. */
  String blockedLoop() {
    return watchdog.blocked().get();
  }
}
