package io.borough.impl.error;

import static java.lang.invoke.MethodType.methodType;

import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.vertx.core.json.JsonObject;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;

/** Calls the members of the API's exceptions that are not for applications, and are therefore not public. */
final class FailureCopies {
  private static final MethodHandle COPY;
  private static final MethodHandle RECEIVED;
  private static final MethodHandle OF_REPLY;
  private static final MethodHandle JSON;

  static {
    try {
      MethodHandles.Lookup api = MethodHandles.privateLookupIn(BoroughException.class, MethodHandles.lookup());
      COPY = api.findVirtual(BoroughException.class, "copy", methodType(BoroughException.class, String.class));
      RECEIVED = api.findConstructor(RejectedException.class,
          methodType(void.class, RejectedException.class, String.class, boolean.class));
      OF_REPLY = api.findStatic(HandlerException.class, "ofReply",
          methodType(HandlerException.class, String.class, Throwable.class));
      JSON = api.findVirtual(BoroughException.class, "toJsonWithMessage", methodType(JsonObject.class));
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private FailureCopies() {}

  static BoroughException copy(BoroughException failure, String call) {
    return invoke(() -> (BoroughException) COPY.invokeExact(failure, call));
  }

  static BoroughException received(RejectedException made, String call) {
    return invoke(() -> (RejectedException) RECEIVED.invokeExact(made, call, true));
  }

  static BoroughException ofReply(String text, Throwable cause) {
    return invoke(() -> (HandlerException) OF_REPLY.invokeExact(text, cause));
  }

  static JsonObject toJsonWithMessage(BoroughException failure) {
    return invoke(() -> (JsonObject) JSON.invokeExact(failure));
  }

  private interface HandleCall<T> {
    T invoke() throws Throwable;
  }

  private static <T> T invoke(HandleCall<T> call) {
    try {
      return call.invoke();
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new AssertionError("none of the members has a checked exception", e);
    }
  }
}
