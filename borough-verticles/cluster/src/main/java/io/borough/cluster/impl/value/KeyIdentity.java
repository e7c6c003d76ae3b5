package io.borough.cluster.impl.value;

import static io.borough.cluster.impl.value.ValueCodec.typed;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidObjectException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Bytes that are equal for equal keys, which their encodings are not: those show the order of fields and elements, the
 * class of a collection, and which equal parts are one object. These bytes are hashed, and never read.
 */
final class KeyIdentity {
  private KeyIdentity() {}

  /** Returns whether equal objects of this class have equal encodings. */
  static boolean isPlain(Object key) {
    return key instanceof String || key instanceof Boolean || key instanceof Character || key instanceof Byte
        || key instanceof Short || key instanceof Integer || key instanceof Long || key instanceof Float
        || key instanceof Double || key instanceof byte[] || key instanceof ClusterSerializable && !isJson(key);
  }

  /** Returns the identity of a key that has been decoded, so that JSON holds only what its text can. */
  static Buffer of(Object key) throws IOException, ReflectiveOperationException {
    return isJson(key) ? typed('j').appendBuffer(of(key instanceof JsonObject object ? object.getMap()
        : ((JsonArray) key).getList(), true)) : of(key, false);
  }

  private static boolean isJson(Object key) {
    return key instanceof JsonObject || key instanceof JsonArray;
  }

  private static Buffer of(Object part, boolean inJson) throws IOException, ReflectiveOperationException {
    if (part == null) {
      return typed('n');
    } else if (inJson && (part instanceof Integer || part instanceof Double real && real == real.longValue())) {
      return ValueCodec.encode(((Number) part).longValue()); // in JSON, 1 equals 1L and 1.0
    } else if (isPlain(part)) {
      return ValueCodec.encode(part);
    } else if (part instanceof List<?> list) {
      return sequence('l', list, false, inJson);
    } else if (part instanceof Set<?> set) {
      return sequence('s', set, true, inJson);
    } else if (part instanceof Map<?, ?> map) {
      return sequence('m', map.entrySet().stream().map(each -> Arrays.asList(each.getKey(), each.getValue())).toList(),
          true, inJson);
    } else if (part instanceof Enum<?> constant) {
      return sequence('e', List.of(constant.getDeclaringClass().getName(), constant.name()), false, false);
    } else if (part instanceof Record) {
      List<Object> components = new ArrayList<>(List.of(part.getClass().getName()));
      for (RecordComponent component : part.getClass().getRecordComponents()) {
        Method accessor = component.getAccessor();
        accessor.trySetAccessible();
        components.add(accessor.invoke(part));
      }
      return sequence('r', components, false, false);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new MergingOutput(bytes)) {
      out.writeObject(part);
    }
    return typed('L').appendBytes(bytes.toByteArray());
  }

  private static Buffer sequence(char type, Collection<?> parts, boolean sorted, boolean inJson)
      throws IOException, ReflectiveOperationException {
    List<byte[]> identities = new ArrayList<>();
    for (Object part : parts) {
      identities.add(of(part, inJson).getBytes());
    }
    if (sorted) {
      identities.sort(Arrays::compareUnsigned);
    }
    Buffer sequence = typed(type);
    identities.forEach(identity -> sequence.appendInt(identity.length).appendBytes(identity));
    return sequence;
  }

  /** Serializes equal parts as one object, and refuses collections, whose bytes depend on their history. */
  private static final class MergingOutput extends ObjectOutputStream {
    private final Map<List<Object>, Object> firsts = new HashMap<>();

    MergingOutput(OutputStream out) throws IOException {
      super(out);
      enableReplaceObject(true);
    }

    @Override
    protected Object replaceObject(Object part) throws IOException {
      // CollSer stands for the collections of List.of and its like
      if (part instanceof Collection || part instanceof Map || part.getClass().getName().equals("java.util.CollSer")) {
        throw new InvalidObjectException("equal keys of a class with a collection may differ in bytes; use a record");
      }
      Object first = firsts.putIfAbsent(List.of(part.getClass(), part), part);
      return first == null ? part : first;
    }
  }
}
