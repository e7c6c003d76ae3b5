package io.borough;

import io.borough.ActorCalls.TurnWrites;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.error.RejectedException;
import io.vertx.core.Future;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Turns a call of a service's method into a payload that makes the call later: as a message, or as a timer. */
final class RecordedCall {
  private RecordedCall() {}

  /**
   * Returns the request of the one call that a function makes for a turn.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when it makes none or several, when the method
   *     is {@link Shared}, or when an argument has no JSON form
   */
  static <S> Payload of(Turn turn, Class<S> service, Consumer<S> call) {
    return recordOrRefuse(turn instanceof TurnWrites writes ? writes : null, service, call);
  }

  /** Returns the request of a call that undoes a message, as for a turn. */
  static <S> Payload ofUndo(OutgoingMessage message, Class<S> service, Consumer<S> call) {
    return recordOrRefuse(message instanceof TurnWrites writes ? writes : null, service, call);
  }

  private static <S> Payload recordOrRefuse(TurnWrites writes, Class<S> service, Consumer<S> call) {
    try {
      return record(service, call);
    } catch (RejectedException e) {
      if (writes != null && e.code() == ErrorCode.INVALID_ARGUMENT) {
        writes.refuse(e);
      }
      throw e;
    }
  }

  private static <S> Payload record(Class<S> service, Consumer<S> call) {
    ServiceInterface served = ServiceInterface.of(service);
    if (call == null) {
      throw refused("the call of " + service.getSimpleName() + " is null");
    }
    List<Payload> requests = new ArrayList<>(1);
    call.accept(service.cast(served.recorder((method, request) -> {
      if (method.isAnnotationPresent(Shared.class)) {
        throw refused(method.getName() + " is marked @Shared, and nobody would get what it reads");
      }
      requests.add(request);
      return noResult(method);
    })));
    if (requests.size() != 1) {
      throw refused("the function must call one method of " + service.getSimpleName() + ", and has called "
          + requests.size());
    }
    return requests.get(0);
  }

  /** Returns the payload of a timer that makes a call, as {@link #of} does. */
  static <S> Payload ofTimer(Turn turn, Class<S> service, Consumer<S> call) {
    Payload request = of(turn, service, call);
    request.headers().set(Timer.CALLS_METHOD, "true");
    return request;
  }

  private static Object noResult(Method method) {
    Class<?> type = method.getReturnType();
    if (type == Future.class) {
      return Future.failedFuture(refused(method.getName() + " is called after this turn, and has no result in it"));
    }
    return type.isPrimitive() && type != void.class ? Array.get(Array.newInstance(type, 1), 0) : null;
  }

  private static RuntimeException refused(String why) {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(why));
  }
}
