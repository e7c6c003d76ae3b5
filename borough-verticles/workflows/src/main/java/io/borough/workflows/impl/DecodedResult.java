package io.borough.workflows.impl;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Spares later replays the decoding of a step's result. It keeps only an immutable one, because the method may change
 * any other, and the next replay must not see that. One thread.
 */
public final class DecodedResult {
  private static final int MAX_NESTING = 4; // a record may contain itself
  private static final Set<Class<?>> VALUES = Set.of(String.class, Boolean.class, Character.class, Byte.class,
      Short.class, Integer.class, Long.class, Float.class, Double.class, BigDecimal.class, BigInteger.class,
      UUID.class);
  private static final ClassValue<Boolean> IMMUTABLE = new ClassValue<>() {
    @Override
    protected Boolean computeValue(Class<?> type) {
      return isImmutable(type, MAX_NESTING);
    }
  };

  private boolean kept;
  private Object value;

  @SuppressWarnings("unchecked") // the step has the same method or signal in each replay
  public <T> T get(Supplier<T> decoder) {
    if (kept) {
      return (T) value;
    }
    T decoded = decoder.get();
    kept = isImmutable(decoded);
    value = kept ? decoded : null;
    return decoded;
  }

  public static <T> boolean isImmutable(T value) {
    return value == null || isImmutableClass(value.getClass());
  }

  /** Returns whether the objects of a class are immutable, and so have no collections. */
  public static boolean isImmutableClass(Class<?> type) {
    return IMMUTABLE.get(type);
  }

  private static boolean isImmutable(Class<?> type, int nesting) {
    if (type.isRecord()) {
      return nesting > 0
          && Stream.of(type.getRecordComponents()).allMatch(each -> isImmutable(each.getType(), nesting - 1));
    }
    return type.isPrimitive() || type.isEnum() || VALUES.contains(type)
        || !type.isArray() && type.getPackageName().equals("java.time");
  }
}
