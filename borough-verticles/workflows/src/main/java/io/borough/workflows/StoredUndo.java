package io.borough.workflows;

import io.borough.ServiceCall;
import io.vertx.core.buffer.Buffer;
import java.util.List;

/**
 * The call that undoes a step, as it was when its arguments were first known.
 *
 * @param method its stored name in the step's interface
 * @param digest as {@link Arguments} has it
 * @param arguments the JSON of its request; null when the run had no space for it
 */
record StoredUndo(String method, String digest, Buffer arguments) {
  /** Of all undos of a run. One turn may write them all, as text that takes up to twice as much. */
  static final int MAX_BYTES = 512 << 10;

  /** Encodes the arguments, and throws what their encoding throws. */
  static StoredUndo of(ServiceCall<?> call) {
    String digest = Arguments.of(call.asCalled(), null, List.of(), null).digest();
    return new StoredUndo(call.method(), digest, call.arguments());
  }

  /** Some releases store the digest of the objects as the undo's function has left them. */
  boolean isOf(ServiceCall<?> call) {
    if (digest.equals(of(call).digest)) {
      return true;
    }
    try {
      return digest.equals(Arguments.of(call, null, List.of(), null).digest());
    } catch (RuntimeException e) { // the function has left objects without a JSON form, which no undo has
      return false;
    }
  }

  StoredUndo withoutArguments() {
    return new StoredUndo(method, digest, null);
  }

  int bytes() {
    return arguments == null ? 0 : arguments.length();
  }

  /** Returns the call, or null when the arguments are not stored, or the interface no longer takes all their values. */
  ServiceCall<?> toCall(Class<?> type) {
    try {
      ServiceCall<?> call = arguments == null ? null : ServiceCall.ofStored(type, method, arguments);
      return call != null && Scalars.in(call.arguments()).containsAll(Scalars.in(arguments)) ? call : null;
    } catch (RuntimeException e) { // the method is gone, or has other parameters
      return null;
    }
  }
}
