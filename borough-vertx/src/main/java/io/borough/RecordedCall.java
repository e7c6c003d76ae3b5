package io.borough;

import io.borough.ActorCalls.TurnWrites;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.error.RejectedException;
import java.lang.reflect.Method;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A call of a service's method that is made later: as a message, a timer, a task or a task's callback.
 *
 * @param returned what the function that has made the call got in place of a result
 * @param ignoresResult whether the function passes on a value of its own where the placeholder belongs
 */
record RecordedCall(ServiceInterface service, Method called, Object[] arguments, Object returned,
    boolean ignoresResult) {
  /**
   * Returns the request of the one call that a function makes for a turn.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when it makes none or several, when the method
   *     is {@link Shared}, when the function uses its result, or when an argument has no JSON form
   */
  static <S> Payload of(Turn turn, Class<S> service, Consumer<S> call) {
    return refusing(turn instanceof TurnWrites writes ? writes : null, () -> record(service, call).request(0));
  }

  /** Returns the request of a call that undoes a message, as for a turn. */
  static <S> Payload ofUndo(OutgoingMessage message, Class<S> service, Consumer<S> call) {
    return refusing(message instanceof TurnWrites writes ? writes : null, () -> record(service, call).request(0));
  }

  /** Records something for a turn, which may be null, and has that turn fail after bad input. */
  static <T> T refusing(TurnWrites writes, Supplier<T> recording) {
    try {
      return recording.get();
    } catch (RejectedException e) {
      if (writes != null && e.code() == ErrorCode.INVALID_ARGUMENT) {
        writes.refuse(e);
      }
      throw e;
    }
  }

  /** Returns the one call that a function makes. Throws as {@link #of} does. */
  static <S> RecordedCall record(Class<S> service, Consumer<S> call) {
    return new CallRecorder<>(service, call, CallRecorder.Use.DISCARDS).record(call);
  }

  ActorCalls.ServedMethod method() {
    return service.servedMethod(called);
  }

  /** Returns a name for messages. */
  String name() {
    return service.type().getSimpleName() + "." + called.getName();
  }

  /** Returns the call's request, without some first arguments. */
  Payload request(int skipped) {
    return service.request(called, arguments, skipped);
  }

  /** Returns the payload of a timer that makes a call, as {@link #of} does. */
  static <S> Payload ofTimer(Turn turn, Class<S> service, Consumer<S> call) {
    Payload request = of(turn, service, call);
    request.headers().set(Timer.CALLS_METHOD, "true");
    return request;
  }

  static RuntimeException refused(String why) {
    return Failures.received(ErrorCode.INVALID_ARGUMENT.failure(why));
  }
}
