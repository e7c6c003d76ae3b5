package io.borough.impl.codec;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Reads a {@code Set}, a {@code HashSet} and a {@code HashMap} in the order in which they were written, as Jackson
 * reads a {@code Map}.
 *
 * <p>Thread: any.
 */
public final class LinkedCollections {
  private static final ScopedValue<Boolean> HASHED = ScopedValue.newInstance();

  private LinkedCollections() {}

  /** Reads in the order of hashes, as release 14 does. The steps of a run that it has begun may follow that order. */
  public static <T> T hashedDuring(Supplier<T> reading) {
    return ScopedValue.where(HASHED, true).call(reading::get);
  }

  /** Returns whether the caller runs within {@link #hashedDuring}. */
  public static boolean areHashed() {
    return HASHED.isBound();
  }

  static Set<Object> newSet() {
    return areHashed() ? new HashSet<>() : new LinkedHashSet<>();
  }

  static Map<Object, Object> newMap() {
    return areHashed() ? new HashMap<>() : new LinkedHashMap<>();
  }

  static void addTo(SimpleModule module) {
    module.addValueInstantiator(HashSet.class, new Creator(HashSet.class)) // which Jackson chooses for a Set
        .addValueInstantiator(HashMap.class, new Creator(HashMap.class));
  }

  /** Stands in for the constructor of {@code HashSet} or {@code HashMap}. */
  static final class Creator extends ValueInstantiator.Base {
    private static final long serialVersionUID = 1L;

    private Creator(Class<?> type) {
      super(type);
    }

    @Override
    public boolean canCreateUsingDefault() {
      return true;
    }

    @Override
    public Object createUsingDefault(DeserializationContext context) {
      return getValueClass() == HashSet.class ? newSet() : newMap();
    }
  }
}
