package io.borough.impl.spi;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.vertx.core.Future;

/**
 * The failure of the default methods that Borough's own classes override. These methods are not abstract, so that an
 * application's implementation of an earlier release's interface, such as a decorator or a test double, still compiles.
 */
public final class Unimplemented {
  private Unimplemented() {}

  public static BoroughException failure(Object implementation, String method) {
    return Failures.received(
        ErrorCode.UNSUPPORTED.failure(implementation.getClass().getName() + " does not implement " + method));
  }

  public static <T> Future<T> future(Object implementation, String method) {
    return Future.failedFuture(failure(implementation, method));
  }
}
