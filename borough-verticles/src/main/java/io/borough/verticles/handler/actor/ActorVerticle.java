package io.borough.verticles.handler.actor;

import io.borough.PartitionActor;
import io.borough.impl.async.Strands;
import io.borough.impl.client.HandlerHost;
import io.borough.options.ActorOptions;
import io.borough.verticles.actor.TurnRunner;
import io.borough.verticles.admission.RequestLimit;
import io.borough.verticles.handler.Deployment;
import io.borough.verticles.handler.DeploymentRegistry;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.ThreadingModel;
import io.vertx.core.VerticleBase;
import java.util.function.Supplier;

/**
 * Gives the actors of one pattern a context, and chooses its threading model. On virtual threads their runner has the
 * main one of the verticle's {@link Strands}, and each actor another one. Otherwise all have the verticle's context.
 */
public final class ActorVerticle extends VerticleBase {
  private final HandlerHost host;
  private final DeploymentRegistry registry;
  private final Deployment.Actors actors;
  private final ActorOptions options;
  private final RequestLimit limit;
  private Context runnerContext;
  private TurnRunner runner;

  /**
   * Creates the verticle.
   *
   * @param limit of the requests that wait for its actors, or are open
   */
  public ActorVerticle(HandlerHost host, DeploymentRegistry registry, Deployment.Actors actors,
      ActorOptions options, RequestLimit limit) {
    this.host = host;
    this.registry = registry;
    this.actors = actors;
    this.options = options;
    this.limit = limit;
  }

  @Override
  public Future<?> start() {
    Supplier<? extends PartitionActor> supplier = registry.supplierOf(actors);
    runnerContext = hasVirtualThreads() ? openStrands() : context;
    runner = new TurnRunner(host, runnerContext, registry.metrics(), supplier, true, options, limit,
        registry.rulesOf(options), actors.pattern(), partition -> registry.serves(actors, partition));
    actors.add(runner, Strands.beside(runnerContext));
    registry.setVersion(actors, options.getVersion());
    return Future.succeededFuture();
  }

  private boolean hasVirtualThreads() {
    return options.hasThreadingModel() ? options.getThreadingModel() == ThreadingModel.VIRTUAL_THREAD
        : actors.havePlainResults();
  }

  private Context openStrands() {
    Context main = Strands.create(context, host.ticker().environment(), options.getTurnTimeoutMs());
    if (options.isConcurrentWhenBlocked()) {
      Strands.allowConcurrency(main);
    }
    return main;
  }

  @Override
  public Future<?> stop() {
    registry.remove(actors);
    runner.stop();
    return Strands.close(runnerContext); // on virtual threads the actors are deactivated by later tasks
  }
}
