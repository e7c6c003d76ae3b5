package io.borough.workflows.impl;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.borough.impl.recording.DescribedCall;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The call that undoes a step, as it was when its arguments were first known.
 *
 * @param method its stored name in the step's interface
 * @param digest as {@link Arguments} has it
 * @param arguments the JSON of its request; null when the run had no space for it
 */
public record StoredUndo(String method, String digest, Buffer arguments) {
  /** Of the undos that one turn may write, as text that takes up to twice as much. */
  public static final int MAX_BYTES = 512 << 10;

  /** Stands for the undo of a function that has seen its step's result, and made no call. It is never stored. */
  public static final StoredUndo NOTHING = new StoredUndo(null, null, null);

  private static final JsonFactory PARSERS = new JsonFactory();

  /** Encodes the arguments, and throws what their encoding throws. */
  public static StoredUndo of(DescribedCall<?> call) {
    String digest = Arguments.of(call.asCalled(), null, List.of(), null).digest();
    return new StoredUndo(call.method(), digest, call.arguments());
  }

  /** Returns the bytes of the arguments that some steps have stored for their undos. */
  public static long bytesOf(Collection<StepRow> steps) {
    return steps.stream().mapToLong(step -> step.undo == null ? 0 : step.undo.bytes()).sum();
  }

  /** Some releases store the digest of the objects as the undo's function has left them. */
  public boolean isOf(DescribedCall<?> call) {
    if (hasDigestOf(call)) {
      return true;
    }
    try {
      return digest.equals(Arguments.of(call, null, List.of(), null).digest());
    } catch (RuntimeException e) { // the function has left objects without a JSON form, which no undo has
      return false;
    }
  }

  /** Returns whether this undo has a call's arguments as they were called, on this Java or on Java 17. */
  public boolean hasDigestOf(DescribedCall<?> call) {
    Arguments called = Arguments.of(call.asCalled(), null, List.of(), null);
    return digest.equals(called.orOfJava17(call, List.of(), Stream.of(digest)).digest());
  }

  public StoredUndo withoutArguments() {
    return new StoredUndo(method, digest, null);
  }

  public int bytes() {
    return arguments == null ? 0 : arguments.length();
  }

  /**
   * Returns the call, or null when the arguments are not stored, or the interface no longer takes all their values.
   *
   * @param values returns those of some JSON
   */
  public DescribedCall<?> toCall(Class<?> type, Function<Buffer, Set<?>> values) {
    try {
      DescribedCall<?> call = arguments == null ? null : DescribedCall.ofStored(type, method, arguments);
      return call != null && takesAllValues(call, values) ? call : null;
    } catch (RuntimeException e) { // the method is gone, or has other parameters
      return null;
    }
  }

  private boolean takesAllValues(DescribedCall<?> call, Function<Buffer, Set<?>> values) {
    Set<?> lost = new HashSet<>(values.apply(arguments));
    lost.removeAll(values.apply(call.arguments()));
    return lost.isEmpty() || values.apply(call.normalizedArgumentsOfJava17()).containsAll(lost);
  }

  /** Returns the texts and numbers of some JSON, at any depth. */
  public static Set<String> valuesIn(Buffer json) {
    Set<String> values = new HashSet<>();
    try (JsonParser parser = PARSERS.createParser(json.getBytes())) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token.isNumeric()) {
          values.add(parser.getDecimalValue().stripTrailingZeros().toString());
        } else if (token == JsonToken.VALUE_STRING) {
          values.add(parser.getText());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return values;
  }
}
