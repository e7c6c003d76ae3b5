package io.borough.cluster.impl.value;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.InvalidObjectException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputFilter.Status;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Map;

/** Deserializes bytes that anybody may have written: only allowed classes, and within bounds that their length sets. */
final class GuardedInput extends ObjectInputStream {
  static final int MAX_DEPTH = 64;

  private final AllowedClasses allowed;
  private final long maxElements;
  private final Map<Object, Long> weights = new IdentityHashMap<>();
  private long arrayElements;
  private String exceeded;

  private GuardedInput(byte[] bytes, AllowedClasses allowed) throws IOException {
    super(new ByteArrayInputStream(bytes));
    this.allowed = allowed;
    this.maxElements = 8L * bytes.length + 1024; // a hash table has up to eight slots for each element
    ObjectInputFilter ofJvm = getObjectInputFilter();
    setObjectInputFilter(ofJvm == null ? this::checkBounds : ObjectInputFilter.merge(this::checkBounds, ofJvm));
    enableResolveObject(true);
  }

  static Object read(byte[] bytes, AllowedClasses allowed) throws IOException, ClassNotFoundException {
    GuardedInput in = new GuardedInput(bytes, allowed);
    try (in) {
      return in.readObject();
    } catch (InvalidClassException e) {
      throw in.exceeded == null ? e : new InvalidObjectException(in.exceeded);
    }
  }

  @Override
  protected Class<?> resolveClass(ObjectStreamClass described) throws IOException, ClassNotFoundException {
    return allowed.load(described);
  }

  @Override
  protected Class<?> resolveProxyClass(String[] interfaces) throws IOException {
    throw new InvalidClassException("a proxy is never allowed");
  }

  /**
   * Weighs a collection before a set or map hashes it. Where each level refers twice to the next, a few kilobytes would
   * take years to hash.
   */
  @Override
  protected Object resolveObject(Object object) throws IOException {
    long weight = object instanceof Collection<?> collection ? weigh(collection)
        : object instanceof Map<?, ?> map ? weigh(map.keySet()) + weigh(map.values()) : 0;
    if (weight > maxElements) {
      throw new InvalidObjectException("its collections contain the same collections too often");
    }
    if (weight > 0) {
      weights.put(object, weight);
    }
    return object;
  }

  private long weigh(Collection<?> elements) {
    return elements.stream().mapToLong(element -> 1 + weights.getOrDefault(element, 0L)).sum();
  }

  private Status checkBounds(ObjectInputFilter.FilterInfo info) {
    arrayElements += Math.max(0, info.arrayLength());
    if (info.depth() > MAX_DEPTH) {
      exceeded = "its objects are nested more than " + MAX_DEPTH + " deep";
    } else if (arrayElements > maxElements) {
      exceeded = "its arrays are longer than its bytes can fill";
    }
    return exceeded == null ? Status.ALLOWED : Status.REJECTED;
  }
}
