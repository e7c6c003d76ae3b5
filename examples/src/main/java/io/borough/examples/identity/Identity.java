package io.borough.examples.identity;

import io.borough.Borough;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxBootstrap;
import io.vertx.core.spi.VertxServiceProvider;
import io.vertx.core.spi.context.storage.ContextLocal;

/** Carries the name of a user with every call. */
// snippet: intercept-outgoing
public final class Identity implements VertxServiceProvider {
  /** The route sets it by {@code USER.put(context, name)}. */
  public static final ContextLocal<String> USER = ContextLocal.registerLocal(String.class);

  @Override
  public void init(VertxBootstrap bootstrap) {
    // Vert.x has loaded this class, and so USER is registered in time
  }

  /** Names the route's user in each request. */
  public static void send(Borough borough) {
    borough.interceptOutgoing((call, next) -> {
      Context context = Vertx.currentContext();
      String user = context == null ? null : USER.get(context);
      if (user != null) {
        call.headers().set("user", user);
      }
      return next.proceed();
    });
  }
}
// end
