package io.borough.cluster.impl.value;

import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidObjectException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;

/**
 * Serializes an object within a key for its identity. Parts that are {@code equals} become one object, and collections
 * are refused, since their bytes depend on their history.
 *
 * <p>That leaves <em>twins</em>: parts with the same contents whose {@code equals} does not tell so. Arrays are such
 * parts, and so are the stand-ins by which {@code java.time} is serialized. The caller chooses which become one object.
 */
final class PartWriter extends ObjectOutputStream {
  /** Leaves each twin an object of its own. */
  static final IntUnaryOperator APART = twins -> 0;
  /** Makes all twins one object. */
  static final IntUnaryOperator JOINED = twins -> 1;

  private final Map<List<Object>, Object> firsts = new HashMap<>();
  private final Map<Buffer, List<Object>> written = new HashMap<>(); // by their contents
  private final Map<Object, Buffer> contents; // null for a part whose contents are being found
  private final IntUnaryOperator choice;
  private boolean begun;

  private PartWriter(OutputStream out, IntUnaryOperator choice, Map<Object, Buffer> contents) throws IOException {
    super(out);
    this.choice = choice;
    this.contents = contents;
    enableReplaceObject(true);
  }

  /**
   * Returns the bytes of an object.
   *
   * @param choice is given the number of a part's earlier twins, 1 or more. It returns the place of the twin that
   *     stands for the part, from 1, or 0 for none
   */
  static Buffer write(Object object, IntUnaryOperator choice) throws IOException {
    return write(object, choice, new IdentityHashMap<>());
  }

  private static Buffer write(Object object, IntUnaryOperator choice, Map<Object, Buffer> contents) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new PartWriter(bytes, choice, contents)) {
      out.writeObject(object);
    }
    return ValueCodec.typed('L').appendBytes(bytes.toByteArray());
  }

  @Override
  protected Object replaceObject(Object part) throws IOException {
    // CollSer stands for the collections of List.of and its like
    if (part instanceof Collection || part instanceof Map || part.getClass().getName().equals("java.util.CollSer")) {
      throw new InvalidObjectException("equal keys of a class with a collection may differ in bytes; use a record");
    }
    Object first = firsts.putIfAbsent(List.of(part.getClass(), part), part);
    boolean isRoot = !begun;
    begun = true;
    if (first != null || isRoot || choice == APART || KeyIdentity.isAtom(part)) {
      return first == null ? part : first;
    }
    Buffer bytes = contentsOf(part);
    List<Object> twins = bytes == null ? new ArrayList<>() : written.computeIfAbsent(bytes, any -> new ArrayList<>());
    int chosen = twins.isEmpty() ? 0 : choice.applyAsInt(twins.size());
    if (chosen == 0) {
      twins.add(part);
      return part;
    }
    firsts.put(List.of(part.getClass(), part), twins.get(chosen - 1));
    return twins.get(chosen - 1);
  }

  /** Returns bytes that twins have in common, or null for a part that is met within itself. */
  private Buffer contentsOf(Object part) throws IOException {
    if (!contents.containsKey(part)) {
      if (contents.size() >= PartCopies.MAX_PARTS) {
        throw new InvalidObjectException("it has more than " + PartCopies.MAX_PARTS + " parts");
      }
      contents.put(part, null);
      contents.put(part, write(part, JOINED, contents));
    }
    return contents.get(part);
  }
}
