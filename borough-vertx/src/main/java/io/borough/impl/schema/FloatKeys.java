package io.borough.impl.schema;

import io.borough.codec.Codec;
import io.borough.impl.schema.Shape.Container;
import io.borough.impl.schema.Shape.Simple;
import io.borough.impl.schema.Shape.Tuple;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The ordered keys in which a Float has become a Double. The key {@code 19.99f} is stored as the double
 * 19.989999771118164, so the key {@code 19.99} does not find its row. Pure.
 */
final class FloatKeys {
  private FloatKeys() {}

  /** Returns the positions of such components. A key that is no record is its only component. */
  static List<Integer> widened(Shape written, Shape read) {
    List<Shape> was = componentsOf(written);
    List<Shape> now = componentsOf(read);
    return IntStream.range(0, was.size())
        .filter(i -> was.size() == now.size() && is("float", was.get(i)) && is("double", now.get(i))).boxed().toList();
  }

  /** Returns the test whether a stored key is missed by the number that it was written with. */
  static Predicate<Buffer> missedAfter(Shape written, Shape read) {
    boolean isRecord = ((Container) written).item() instanceof Tuple;
    List<Integer> positions = widened(written, read);
    return key -> positions.stream().anyMatch(i -> isInexactFloat(isRecord ? componentOf(key, i) : key));
  }

  private static List<Shape> componentsOf(Shape key) {
    if (key instanceof Container ordered && ordered.kind().equals(Container.ORDERED)) {
      return ordered.item() instanceof Tuple tuple ? tuple.components() : List.of(ordered.item());
    }
    return List.of();
  }

  private static boolean is(String type, Shape shape) {
    return shape instanceof Simple simple && simple.name().equalsIgnoreCase(type);
  }

  /** In a record's key 00 00 ends a component, and 00 ff stands for a zero byte. */
  private static Buffer componentOf(Buffer key, int position) {
    Buffer component = Buffer.buffer();
    int ended = 0;
    int at = 0;
    while (at < key.length() - 1) {
      byte each = key.getByte(at++);
      if (each == 0 && key.getByte(at++) == 0) {
        ended++;
      } else if (ended == position) {
        component.appendByte(each);
      }
    }
    return component;
  }

  private static boolean isInexactFloat(Buffer bytes) {
    try {
      Float stored = Codec.ordered(Float.class).decode(bytes);
      return !Double.valueOf(stored.toString()).equals(stored.doubleValue());
    } catch (IllegalArgumentException e) { // no Float has written it
      return false;
    }
  }
}
