package io.borough.verticles.actor.version;

import io.borough.Borough;
import io.borough.Migration;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.ReadTurn;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tells whether a run of a migration has changed the memory in which an action could keep a sum: the variables that
 * the action has captured, the fields of its actor, and the fields of the objects in either.
 *
 * <p>Thread: any, one at a time.
 */
final class ActionMemory {
  private static final int MAX_DEPTH = 2; // further away lie the clients and pools that other calls change too
  private static final int MAX_ELEMENTS = 100;
  private static final List<Class<?>> NO_MEMORY = List.of(Value.class, Table.class, Migration.class, ReadTurn.class,
      Borough.class, Partition.class, Vertx.class, Future.class, Proxy.class);
  private static final List<Class<?>> BASES = List.of(Object.class, PartitionActor.class, ServiceActor.class);

  private final List<?> holders;
  private final List<String> before;

  /** Notes what an action and its actor hold before the action gets its rows. */
  ActionMemory(List<?> holders) {
    this.holders = holders;
    this.before = contents();
  }

  boolean hasChanged() {
    return !before.equals(contents());
  }

  private List<String> contents() {
    List<String> contents = new ArrayList<>();
    try {
      holders.forEach(holder -> describe(holder, 0, contents));
    } catch (ConcurrentModificationException e) { // another thread changes a collection
      contents.add(e.toString());
    }
    return contents;
  }

  private static void describe(Object value, int depth, List<String> contents) {
    if (depth > MAX_DEPTH + 1 || NO_MEMORY.stream().anyMatch(type -> type.isInstance(value))) {
      return;
    }
    Stream<?> parts = Stream.empty();
    if (value instanceof Map<?, ?> map) {
      contents.add(Integer.toString(map.size()));
      parts = map.values().stream().limit(MAX_ELEMENTS);
    } else if (value instanceof Collection<?> items) {
      contents.add(Integer.toString(items.size()));
      parts = items.stream().limit(MAX_ELEMENTS);
    } else if (value != null && value.getClass().isArray()) {
      parts = IntStream.range(0, Array.getLength(value)).limit(MAX_ELEMENTS).mapToObj(i -> Array.get(value, i));
    } else if (value == null || value.getClass().getClassLoader() == null) { // the JDK's counters print their counts
      contents.add(String.valueOf(value));
    } else if (depth < MAX_DEPTH) {
      parts = fieldsOf(value).map(field -> read(field, value));
    }
    parts.forEach(part -> describe(part, depth + 1, contents));
  }

  private static Stream<Field> fieldsOf(Object value) {
    return Stream.<Class<?>>iterate(value.getClass(), type -> !BASES.contains(type), Class::getSuperclass)
        .flatMap(type -> Stream.of(type.getDeclaredFields()))
        .filter(field -> value instanceof PartitionActor || !Modifier.isStatic(field.getModifiers()))
        .filter(field -> !field.getName().startsWith("this$") && field.trySetAccessible());
  }

  private static Object read(Field field, Object holder) {
    try {
      return field.get(holder);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(field + " was made accessible", e);
    }
  }
}
