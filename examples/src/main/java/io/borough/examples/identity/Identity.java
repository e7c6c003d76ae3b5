package io.borough.examples.identity;

import io.borough.Borough;
import io.borough.error.HandlerException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.spi.context.storage.ContextLocal;

/** Carries the name of a user with every call. */
public final class Identity {
  // snippet: intercept-outgoing
  /** The route sets it by {@code USER.put(context, name)}. Load this class before the Vert.x is made. */
  public static final ContextLocal<String> USER = ContextLocal.registerLocal(String.class);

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
  // end

  private Identity() {}

  /** Refuses calls to accounts that name no user, and passes the user on. */
  public static void require(Borough borough) {
    // snippet: intercept-incoming
    borough.interceptIncoming((call, next) -> {
      if (call.pattern().equals("account/*") && !call.headers().contains("user")) {
        return Future.failedFuture(new HandlerException(401, "ANONYMOUS", call.method() + " needs a user"));
      }
      call.passOn("user");
      return next.proceed();
    });
    // end
  }
}
