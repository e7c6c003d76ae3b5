package io.borough.verticles.handler.turn;

import io.borough.impl.client.ClientRuntime;
import io.borough.options.ActorOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;

/** Gives the actors of one kind a context, which is that of the user's deployment options. */
public final class ActorVerticle extends VerticleBase {
  private final ClientRuntime client;
  private final TurnHandlers handlers;
  private final TurnHandlers.Kind kind;
  private final ActorOptions options;
  private final int maxOpen;
  private TurnRunner runner;

  /**
   * Creates the verticle.
   *
   * @param maxOpen the most requests that its actors may have waiting or open
   */
  public ActorVerticle(ClientRuntime client, TurnHandlers handlers, TurnHandlers.Kind kind, ActorOptions options,
      int maxOpen) {
    this.client = client;
    this.handlers = handlers;
    this.kind = kind;
    this.options = options;
    this.maxOpen = maxOpen;
  }

  @Override
  public Future<?> start() {
    runner = new TurnRunner(client, context, handlers.numbers(), kind, options, maxOpen);
    kind.add(runner);
    return Future.succeededFuture();
  }

  @Override
  public Future<?> stop() {
    handlers.remove(kind);
    runner.stop();
    // On virtual threads the actors are deactivated by the tasks before this one.
    return Future.future(stopped -> context.runOnContext(now -> stopped.complete()));
  }
}
