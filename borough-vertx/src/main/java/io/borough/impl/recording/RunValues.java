package io.borough.impl.recording;

import io.borough.impl.codec.JsonMappers;
import io.borough.impl.codec.LinkedCollections;
import io.borough.impl.encoding.JsonValues;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Supplier;

/** The forms of values that a workflow's run compares with what it has stored. Thread: any. */
public final class RunValues {
  private RunValues() {}

  /** Returns a value as {@link DescribedCall#normalizedArguments} does, but with the names of its variants. */
  public static Buffer normalized(Object value) {
    return JsonValues.toNormalized(new Object[] {value}, List.of(Object.class));
  }

  /** Makes an encoding with the bytes of release 14. */
  public static <T> T writtenAsRelease14(Supplier<T> encoding) {
    return JsonMappers.asRelease14(encoding);
  }

  /** Runs code that reads sets in the order of their hashes, as release 14 does. */
  public static <T> T readAsRelease14(Supplier<T> reading) {
    return LinkedCollections.hashedDuring(reading);
  }
}
