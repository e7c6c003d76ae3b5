package io.borough;

import io.borough.impl.recording.DescribedCall;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Describes a call of a service's or task's method without making it, for libraries that store calls. Its request has
 * the arguments as they were when its function called the method, whatever changes their objects later.
 *
 * <p>Thread: any, one at a time.
 *
 * @param <R> the method's result
 */
public final class ServiceCall<R extends @Nullable Object> {
  private final DescribedCall<R> call;

  private ServiceCall(DescribedCall<R> call) {
    this.call = call;
  }

  /**
   * Describes the call that a function makes. Needs no node and no turn.
   *
   * @param service the interface
   * @param call as for {@link Turn#callTask}
   * @param <S> the interface
   * @param <R> the method's result
   * @return the description
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the call breaks those rules
   */
  public static <S, R extends @Nullable Object> ServiceCall<R> of(Class<S> service, Function<S, Future<R>> call) {
    return new ServiceCall<>(DescribedCall.of(service, call));
  }

  /** {@return the method's {@link MethodName stored name}} */
  public String method() {
    return call.method();
  }

  /**
   * Returns the arguments.
   *
   * @return the JSON body of a request; empty for no arguments
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when they have no JSON form
   */
  public Buffer arguments() {
    return call.arguments();
  }

  /** {@return the call as a new payload, which can get further headers before it is sent} */
  public Payload request() {
    return call.request();
  }
}
