package io.borough.impl.recording;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Knows classes whose objects cannot change: simple values, and records of these. Thread: any. */
final class ImmutableClasses {
  private static final int MAX_NESTING = 4; // a record may contain itself
  private static final Set<Class<?>> VALUES = Set.of(String.class, Boolean.class, Character.class, Byte.class,
      Short.class, Integer.class, Long.class, Float.class, Double.class, BigDecimal.class, BigInteger.class,
      UUID.class);
  private static final ClassValue<Boolean> KNOWN = new ClassValue<>() {
    @Override
    protected Boolean computeValue(Class<?> type) {
      return isImmutable(type, MAX_NESTING);
    }
  };

  private ImmutableClasses() {}

  static boolean coverAll(Object[] values) {
    for (Object value : values) {
      if (value != null && !KNOWN.get(value.getClass())) {
        return false;
      }
    }
    return true;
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
