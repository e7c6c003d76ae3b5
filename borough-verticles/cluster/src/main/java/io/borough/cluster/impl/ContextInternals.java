package io.borough.cluster.impl;

import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;

/** The two things that this module needs of contexts, and that only Vert.x's internal interfaces offer. */
public final class ContextInternals {
  private ContextInternals() {}

  /** Returns a new context that belongs to no verticle: timers and feeds would end with their verticle. */
  public static Context detached(Vertx vertx) {
    return ((VertxInternal) vertx).createEventLoopContext();
  }

  /** Returns a promise whose future completes on the current context, also when that is of another Vert.x. */
  public static <T> Promise<T> callersPromise(Vertx vertx) {
    Context current = Vertx.currentContext();
    return ((ContextInternal) (current != null ? current : vertx.getOrCreateContext())).promise();
  }
}
