package io.borough;

import io.borough.error.HandlerException;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Code around every call of a node: see {@link Borough#interceptOutgoing} and {@link Borough#interceptIncoming}.
 *
 * <pre>{@code
 * borough.interceptIncoming((call, next) -> call.headers().contains("user") ? next.proceed()
 *     : Future.failedFuture(new HandlerException(401, "ANONYMOUS", "who is calling?")));
 * }</pre>
 *
 * <p>An interceptor can change headers, delay the call, refuse it, and see how it ends. It cannot answer in the place
 * of the actor or handler, repeat the call, or turn a failure into a success.
 *
 * <p>Thread: the context of the call. One interceptor serves all contexts of its node at the same time.
 *
 * @param <C> what the interceptor is told about the call
 */
@FunctionalInterface
public interface Interceptor<C extends Invocation> {
  /**
   * Intercepts one call.
   *
   * @param call describes the call
   * @param next the interceptors that were added later, and then the call itself
   * @return completes when the interceptor has finished; its value is not used. A failure or an exception fails this
   *     call alone, and a {@link io.borough.error.HandlerException} refuses it. A success without {@link Next#proceed}
   *     fails the call too
   */
  Future<?> intercept(C call, Next next);

  /**
   * Returns an interceptor that lets only known users call, and only where a rule allows it. It guards requests and
   * reads, also those that a turn makes. Messages, timers and tasks pass.
   *
   * <pre>{@code
   * borough.interceptIncoming(Interceptor.requireUser(call ->
   *     !call.pattern().equals("wallet/*") || call.partition().equals("wallet/" + call.principal().name())));
   * }</pre>
   *
   * @param allowed is asked only about calls that have a {@linkplain Invocation#principal principal}
   * @return refuses a call without a principal with 401 {@code ANONYMOUS}, and one that the rule does not allow with
   *     403 {@code NOT_ALLOWED}
   */
  static Interceptor<Invocation> requireUser(Predicate<Invocation> allowed) {
    Objects.requireNonNull(allowed, "allowed");
    return (call, next) -> switch (call.kind()) {
      case MESSAGE, REFUSAL, TIMER, TASK, TASK_RESULT -> next.proceed();
      case REQUEST, READ -> {
        if (call.principal() == null) {
          yield Future.failedFuture(new HandlerException(401, "ANONYMOUS", "log in first"));
        }
        yield allowed.test(call) ? next.proceed()
            : Future.failedFuture(new HandlerException(403, "NOT_ALLOWED", "this user may not make this call"));
      }
    };
  }

  /** The rest of a call. */
  @FunctionalInterface
  interface Next {
    /**
     * Goes on with the call. It may be called once, from any thread, until the interceptor's future completes.
     *
     * @return completes on the call's context with the reply, which is null when there is none, or with the failure. A
     *     turn has not been committed then: see {@link Invocation.Incoming#outcome}
     */
    Future<@Nullable Payload> proceed();
  }
}
