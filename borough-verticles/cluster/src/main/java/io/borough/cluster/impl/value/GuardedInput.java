package io.borough.cluster.impl.value;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.InvalidObjectException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputFilter.Status;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamField;
import java.lang.reflect.Member;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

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
    Class<?> type = allowed.load(described.getName());
    requireNoRenaming(described, type);
    return type;
  }

  /**
   * Java reads a renamed field as null or 0. A class that reads its own form, or names the old field, knows better. One
   * that keeps its {@code serialVersionUID} has declared its change compatible, so only a similar name counts there.
   */
  private static void requireNoRenaming(ObjectStreamClass stored, Class<?> type) throws IOException {
    ObjectStreamClass local = ObjectStreamClass.lookup(type);
    for (ObjectStreamField lost : stored.getFields()) {
      if (local != null && local.getField(lost.getName()) == null) {
        Optional<ObjectStreamField> heir = Stream.of(local.getFields())
            .filter(each -> stored.getField(each.getName()) == null && each.getTypeCode() == lost.getTypeCode()
                && Objects.equals(each.getTypeString(), lost.getTypeString()))
            .filter(each -> type.isRecord() || areAlike(each.getName(), lost.getName())).findFirst();
        if (heir.isPresent() && Stream.concat(Stream.of(type.getDeclaredFields()), Stream.of(type.getDeclaredMethods()))
            .map(Member::getName).noneMatch(List.of(lost.getName(), "readObject", "readResolve")::contains)) {
          throw new InvalidObjectException("it has the field " + lost.getName() + ", and " + heir.get().getName()
              + " of " + type.getName() + " would be read as null or 0; keep the name, or confirm a removal by a"
              + " static field " + lost.getName());
        }
      }
    }
  }

  private static boolean areAlike(String one, String other) {
    String first = one.toLowerCase(Locale.ROOT);
    String second = other.toLowerCase(Locale.ROOT);
    return Math.min(first.length(), second.length()) > 2 && (first.contains(second) || second.contains(first));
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
