package io.borough.verticles.actor.version;

import com.fasterxml.jackson.core.ObjectCodec;
import io.borough.Borough;
import io.borough.Migration;
import io.borough.Partition;
import io.borough.PartitionActor;
import io.borough.ReadTurn;
import io.borough.ServiceActor;
import io.borough.Table;
import io.borough.Value;
import io.borough.codec.Codec;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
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
      Borough.class, Partition.class, Vertx.class, Future.class, Proxy.class, Codec.class, ObjectCodec.class);
  private static final List<Class<?>> BASES = List.of(Object.class, PartitionActor.class, ServiceActor.class);

  private final List<?> holders;
  private final Set<Object> objects = Collections.newSetFromMap(new IdentityHashMap<>()); // on the paths
  private final List<Content> before;

  /**
   * A size or a value.
   *
   * @param path the objects through which it is reached; a static field's class counts as one
   */
  private record Content(List<Object> path, String text) {}

  /** Notes what an action and its actor hold before the action gets its rows. */
  ActionMemory(List<?> holders) {
    this.holders = holders;
    this.before = contents();
    before.forEach(content -> objects.addAll(content.path));
  }

  /** Ignores the objects that other runs reach too, such as metrics and loggers, because they outlast a step. */
  boolean hasChangedApartFrom(Collection<ActionMemory> others) {
    Predicate<Object> isShared =
        object -> objects.contains(object) && others.stream().anyMatch(other -> other.objects.contains(object));
    return !textsOf(before, isShared).equals(textsOf(contents(), isShared));
  }

  private static List<String> textsOf(List<Content> contents, Predicate<Object> isShared) {
    return contents.stream().filter(content -> content.path.stream().noneMatch(isShared)).map(Content::text).toList();
  }

  private List<Content> contents() {
    List<Content> contents = new ArrayList<>();
    holders.forEach(holder -> describe(holder, List.of(), 0, contents));
    return contents;
  }

  private static void describe(Object value, List<Object> owners, int depth, List<Content> contents) {
    if (depth > MAX_DEPTH + 1 || NO_MEMORY.stream().anyMatch(type -> type.isInstance(value))) {
      return;
    } else if (value == null) {
      contents.add(new Content(owners, "null"));
      return;
    }
    List<Object> path = with(owners, value);
    boolean isOfJdk = value.getClass().getClassLoader() == null;
    try {
      Stream<?> parts = Stream.empty();
      if (value instanceof Map<?, ?> map) {
        contents.add(new Content(path, Integer.toString(map.size())));
        parts = map.values().stream().limit(MAX_ELEMENTS);
      } else if (value instanceof Collection<?> items) {
        contents.add(new Content(path, Integer.toString(items.size())));
        parts = items.stream().limit(MAX_ELEMENTS);
      } else if (value.getClass().isArray()) {
        parts = IntStream.range(0, Array.getLength(value)).limit(MAX_ELEMENTS).mapToObj(i -> Array.get(value, i));
      } else if (value instanceof Enum<?> || value instanceof Comparable<?> && isOfJdk) { // a value, never shared
        contents.add(new Content(owners, value.toString()));
      } else if (isOfJdk) { // the JDK's counters print their counts
        contents.add(new Content(path, value.toString()));
      } else if (depth < MAX_DEPTH) {
        fieldsOf(value).forEach(field -> describe(read(field, value),
            Modifier.isStatic(field.getModifiers()) ? with(path, field.getDeclaringClass()) : path, depth + 1,
            contents));
      }
      parts.forEach(part -> describe(part, path, depth + 1, contents));
    } catch (ConcurrentModificationException e) { // another thread changes a collection
      contents.add(new Content(path, e.toString()));
    }
  }

  private static List<Object> with(List<Object> path, Object next) {
    return Stream.concat(path.stream(), Stream.of(next)).toList();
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
