package io.borough.impl.service;

import io.borough.Payload;
import io.borough.ServiceActor;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.codec.fields.JsonReading;
import io.borough.impl.codec.fields.NullRule;
import io.borough.impl.error.Failures;
import io.vertx.core.buffer.Buffer;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;

/**
 * One method of a {@link ServiceInterface}. Thread: any.
 *
 * @param awaited whether the method returns its result without a future
 * @param nulls where each argument of a request must not be null
 */
public record ServiceOperation(Method method, StoredMethod stored, boolean shared, boolean awaited,
    Type[] arguments, NullRule[] nulls, Type result) {
  /** Returns the arguments of a call. Those of a request must be complete; a stored call is past correcting. */
  Object[] read(Object body, boolean isStored) {
    return isStored ? stored.read(body, arguments) : stored.read(body, arguments, JsonReading.REQUEST, nulls);
  }

  boolean streams() {
    return StreamTypes.isStream(result);
  }

  /** Returns whether the method returns its service, and so has no result. */
  boolean isFluent() {
    return awaited && result == Void.class && method.getReturnType().isInterface();
  }

  /** Returns the type of a stream's items. */
  Type item() {
    return ((ParameterizedType) result).getActualTypeArguments()[0];
  }

  /** Returns the type that the caller reads from JSON, or null for none. */
  Type returnedJson() {
    return streams() ? item() == Buffer.class ? null : item() : result == Void.class ? null : result;
  }

  /** Describes the method with all its arguments. */
  public ActorCalls.ServedMethod served() {
    return new ActorCalls.ServedMethod(stored.name(), List.of(arguments), result, method, stored.internal());
  }

  /** Returns the request of a call, without some first arguments. */
  public Payload request(Object[] values, int skipped) {
    Payload request;
    try {
      request = Payload.of(stored.write(values, arguments, skipped));
    } catch (RejectedException e) {
      throw e.code() == ErrorCode.PAYLOAD_TOO_LARGE ? Failures.received(e) : e;
    } catch (RuntimeException e) { // whatever Jackson or an argument's method throws
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure(
          "the arguments of " + method.getName() + " have no JSON form: " + Failures.messageOf(e), e));
    }
    request.headers().set(ServiceActor.METHOD, stored.name());
    return request;
  }
}
