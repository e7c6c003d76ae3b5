package io.borough.impl.exact;

import io.borough.impl.reflect.JdkClasses;
import java.util.Arrays;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * Shows without any JSON that the values of a type are read as they were written. It only saves the comparison: a value
 * for which it does not hold may be unchanged all the same.
 */
@FunctionalInterface
interface Proof {
  /** Holds for all values of its type, so nobody needs to look at them. */
  Proof ALWAYS = _ -> true;
  Proof NEVER = _ -> false;
  /** For the type {@code Object}, of which Jackson makes the smallest class that fits. */
  Proof UNTYPED = Proof::isOfJson;

  /** Tests a value that is not null, and throws what the application's getters, setters and constructors throw. */
  boolean holdsFor(Object value) throws Exception;

  default boolean holdsUnlessNull(Object value) throws Exception {
    return value == null || holdsFor(value);
  }

  static Proof ofClass(Class<?> type) {
    return value -> value.getClass() == type;
  }

  static Proof ofOptional(Proof content) {
    return content == ALWAYS ? ALWAYS : value -> content.holdsUnlessNull(((Optional<?>) value).orElse(null));
  }

  static Proof ofArray(Proof element) {
    return element == ALWAYS ? ALWAYS : value -> element.holdsForAll(Arrays.asList((Object[]) value));
  }

  static Proof ofCollection(boolean isSet, Proof element) {
    return value -> value instanceof Set<?> == isSet && hasOnlyContent(value)
        && element.holdsForAll((Collection<?>) value);
  }

  /** Takes keys that are all read as they were written. */
  static Proof ofMap(Proof content, boolean dropsNulls) {
    return value -> hasOnlyContent(value) && content.holdsForAll(((Map<?, ?>) value).values())
        && !(dropsNulls && ((Map<?, ?>) value).values().stream().anyMatch(Objects::isNull));
  }

  static Proof ofVariants(Map<Class<?>, Proof> variants) {
    return value -> variants.getOrDefault(value instanceof Enum<?> constant ? constant.getDeclaringClass()
        : value.getClass(), NEVER).holdsFor(value);
  }

  private boolean holdsForAll(Collection<?> values) throws Exception {
    if (this != ALWAYS) {
      for (Object each : values) {
        if (!holdsUnlessNull(each)) {
          return false;
        }
      }
    }
    return true;
  }

  private static boolean hasOnlyContent(Object container) {
    return JdkClasses.isOfJdk(container.getClass()) && switch (container) {
      case SortedMap<?, ?> map -> map.comparator() == null;
      case SortedSet<?> set -> set.comparator() == null;
      case PriorityQueue<?> _, IdentityHashMap<?, ?> _ -> false;
      default -> true;
    };
  }

  private static boolean isOfJson(Object value) throws Exception {
    return switch (value) {
      case String _, Boolean _, Integer _ -> true;
      case Long number -> number != number.intValue();
      case Double number -> Double.isFinite(number);
      case List<?> list -> hasOnlyContent(list) && UNTYPED.holdsForAll(list);
      case Map<?, ?> map -> hasOnlyContent(map) && map.keySet().stream().allMatch(String.class::isInstance)
          && map.values().stream().noneMatch(Objects::isNull) && UNTYPED.holdsForAll(map.values());
      default -> false;
    };
  }
}
