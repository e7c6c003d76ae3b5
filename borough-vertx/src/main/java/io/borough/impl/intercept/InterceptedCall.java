package io.borough.impl.intercept;

import io.borough.Invocation;
import io.borough.Principal;
import io.vertx.core.MultiMap;

/** What interceptors on both sides are told about a call. Thread: the context of the call. */
abstract class InterceptedCall implements Invocation {
  private final CallTarget target;
  private final MultiMap headers;
  private final Principal principal;

  InterceptedCall(CallTarget target, MultiMap headers, Principal principal) {
    this.target = target;
    this.headers = headers;
    this.principal = principal;
  }

  final CallTarget target() {
    return target;
  }

  @Override
  public final Kind kind() {
    return target.kind();
  }

  @Override
  public final String partition() {
    return target.partition();
  }

  @Override
  public final String pattern() {
    return target.pattern();
  }

  @Override
  public final String method() {
    return target.method();
  }

  @Override
  public final MultiMap headers() {
    return headers;
  }

  @Override
  public final Principal principal() {
    return principal;
  }
}
