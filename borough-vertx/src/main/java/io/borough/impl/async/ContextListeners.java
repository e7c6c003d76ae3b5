package io.borough.impl.async;

import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The handlers of one kind of event. Each is called on the context that was current when it was added. A verticle's
 * handlers are removed when the verticle is undeployed.
 */
public final class ContextListeners<T> {
  private final Vertx vertx;
  private final List<Registration<T>> entries = new CopyOnWriteArrayList<>();

  private record Registration<T>(Context context, Handler<T> handler) {}

  public ContextListeners(Vertx vertx) {
    this.vertx = vertx;
  }

  public void add(Handler<T> handler) {
    Context context = vertx.getOrCreateContext();
    Registration<T> entry = new Registration<>(context, handler);
    entries.add(entry);
    // The hooks of other contexts run when the Vert.x begins to close, before any stop.
    if (Contexts.isDeployment(context)) {
      Contexts.addCloseHook(context, completion -> {
        entries.remove(entry);
        completion.succeed();
      });
    }
  }

  public void fire(T event) {
    for (Registration<T> entry : entries) {
      Contexts.emit(entry.context, event, entry.handler);
    }
  }
}
