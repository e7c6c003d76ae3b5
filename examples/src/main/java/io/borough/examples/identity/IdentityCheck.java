package io.borough.examples.identity;

import io.borough.Borough;
import io.borough.error.HandlerException;
import io.vertx.core.Future;

/** Checks the user that {@link Identity} has named. */
public final class IdentityCheck {
  private IdentityCheck() {}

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
