package io.borough.junit5;

import io.borough.PartitionActor;
import io.borough.impl.reflect.PrivateFields;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The contents of an actor's fields at one moment. It follows collections and the application's own objects to a
 * bounded depth. It skips transient fields, objects of the libraries that a node uses, and objects that the actor
 * shares with a second actor, which belong to neither. Thread: the actor's context.
 */
final class FieldSnapshot {
  private static final int MAX_DEPTH = 8;
  private static final String OPAQUE = "an object";

  private final Map<String, Object> contents = new LinkedHashMap<>(); // by name; values, or lists and maps of them

  /**
   * Reads an actor's fields.
   *
   * @param other a second actor of the same supplier
   */
  FieldSnapshot(PartitionActor actor, PartitionActor other) {
    Object twin = other != actor && other.getClass() == actor.getClass() ? other : null;
    for (Field field : fieldsOf(actor.getClass())) {
      contents.put(field.getName(), contentOf(field, actor, twin, MAX_DEPTH, new IdentityHashMap<>()));
    }
  }

  /** Returns the names of the fields whose contents are others in a second snapshot. */
  List<String> differingFrom(FieldSnapshot other) {
    return contents.keySet().stream().filter(name -> !Objects.equals(contents.get(name), other.contents.get(name)))
        .toList();
  }

  /** Returns the readable fields of a class and its superclasses, without those of Borough's base classes. */
  private static List<Field> fieldsOf(Class<?> type) {
    List<Field> fields = new ArrayList<>();
    for (Class<?> each = type; each != null && !isLibrary(each); each = each.getSuperclass()) {
      Stream.of(each.getDeclaredFields()).filter(field -> !field.isSynthetic()
          && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0 && open(field))
          .forEach(fields::add);
    }
    return fields;
  }

  private static boolean open(Field field) {
    boolean isOpen = field.trySetAccessible();
    if (!isOpen) {
      PrivateFields.warn(FieldSnapshot.class, field.getDeclaringClass(), field.getName(),
          "the strict mode does not compare it");
    }
    return isOpen;
  }

  private static boolean isLibrary(Class<?> type) {
    String name = type.getPackageName() + ".";
    return name.equals("io.borough.") || Stream.of("java.", "jdk.", "sun.", "io.vertx.", "io.netty.",
        "com.fasterxml.", "org.slf4j.", "io.borough.impl.", "io.borough.verticles.")
        .anyMatch(name::startsWith);
  }

  private static Object contentOf(Field field, Object owner, Object twin, int depth, Map<Object, Object> seen) {
    try {
      return content(field.get(owner), twin == null ? null : field.get(twin), depth, seen);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(field + " was made accessible", e);
    }
  }

  /** Returns an immutable copy of a value. {@code twin} is the second actor's value in the same place, or null. */
  private static Object content(Object value, Object twin, int depth, Map<Object, Object> seen) {
    if (value == null || value instanceof String || value instanceof Boolean || value instanceof Character
        || value instanceof Enum<?> || value instanceof UUID || value.getClass().getPackageName().equals("java.time")
        || value instanceof Number && value.getClass().getPackageName().matches("java\\.(lang|math)")) {
      return value;
    } else if (value == twin || depth == 0 || seen.put(value, value) != null) {
      return OPAQUE;
    } else if (value instanceof Number || value instanceof CharSequence || value instanceof AtomicBoolean) {
      return value.toString();
    } else if (value instanceof Buffer bytes) {
      return bytes.copy();
    }
    Stream<?> elements = elementsOf(value);
    if (elements != null) {
      return elements.map(element -> content(element, null, depth - 1, seen)).toList();
    }
    Object sameKind = twin != null && twin.getClass() == value.getClass() ? twin : null;
    return fieldsOf(value.getClass()).stream().map(field -> contentOf(field, value, sameKind, depth - 1, seen))
        .toList();
  }

  /** Returns the elements of a container, or null for another object. */
  private static Stream<?> elementsOf(Object value) {
    if (value instanceof Collection<?> all) {
      return all.stream();
    } else if (value instanceof Map<?, ?> map) {
      return map.entrySet().stream().flatMap(entry -> Stream.of(entry.getKey(), entry.getValue()));
    } else if (value instanceof JsonObject json) {
      return elementsOf(json.getMap());
    } else if (value instanceof JsonArray json) {
      return elementsOf(json.getList());
    } else if (value instanceof Optional<?> optional) {
      return optional.stream();
    } else if (value instanceof AtomicReference<?> reference) {
      return Stream.ofNullable(reference.get());
    }
    return !value.getClass().isArray() ? null
        : IntStream.range(0, Array.getLength(value)).mapToObj(index -> Array.get(value, index));
  }
}
