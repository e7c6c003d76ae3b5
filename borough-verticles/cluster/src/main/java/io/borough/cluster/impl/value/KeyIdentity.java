package io.borough.cluster.impl.value;

import static io.borough.cluster.impl.value.ValueCodec.typed;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Bytes that are equal for equal keys, which their encodings are not: those show the order of fields and elements, the
 * class of a collection, and which equal parts are one object. These bytes are hashed, and never read. Those of a
 * serialized part can still differ, in the ways that {@link KeyForms} lists.
 */
final class KeyIdentity {
  private final Serializer serializer;

  /** Gives the bytes of a part that is neither plain, a collection, an enum nor a record. */
  interface Serializer {
    Buffer bytesOf(Object part) throws IOException, ReflectiveOperationException;
  }

  private KeyIdentity(Serializer serializer) {
    this.serializer = serializer;
  }

  /** Returns whether equal objects of this class have equal encodings. */
  static boolean isPlain(Object key) {
    return isScalar(key) || key instanceof byte[] || key instanceof ClusterSerializable && !isJson(key);
  }

  /** Returns whether a part has no parts, and is serialized as one object with all that equal it. */
  static boolean isAtom(Object part) {
    return isScalar(part) || part instanceof Enum;
  }

  /** Returns whether a part is one of the JDK's values, whose bytes follow from its contents. */
  static boolean isJdkValue(Object part) {
    Class<?> type = part.getClass();
    return !type.isArray() && (type.getPackageName().equals("java.time") || type.getPackageName().equals("java.math")
        || type == UUID.class || type == Date.class);
  }

  /** Returns the identity of a key that has been decoded, so that JSON holds only what its text can. */
  static Buffer of(Object key, Serializer serializer) throws IOException, ReflectiveOperationException {
    KeyIdentity identity = new KeyIdentity(serializer);
    return isJson(key) ? typed('j').appendBuffer(identity.ofPart(key instanceof JsonObject object ? object.getMap()
        : ((JsonArray) key).getList(), true)) : identity.ofPart(key, false);
  }

  private static boolean isScalar(Object key) {
    return key instanceof String || key instanceof Boolean || key instanceof Character || key instanceof Byte
        || key instanceof Short || key instanceof Integer || key instanceof Long || key instanceof Float
        || key instanceof Double;
  }

  private static boolean isJson(Object key) {
    return key instanceof JsonObject || key instanceof JsonArray;
  }

  private Buffer ofPart(Object part, boolean inJson) throws IOException, ReflectiveOperationException {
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
    return serializer.bytesOf(part);
  }

  private Buffer sequence(char type, Collection<?> parts, boolean sorted, boolean inJson)
      throws IOException, ReflectiveOperationException {
    List<byte[]> identities = new ArrayList<>();
    for (Object part : parts) {
      identities.add(ofPart(part, inJson).getBytes());
    }
    if (sorted) {
      identities.sort(Arrays::compareUnsigned);
    }
    Buffer sequence = typed(type);
    identities.forEach(identity -> sequence.appendInt(identity.length).appendBytes(identity));
    return sequence;
  }
}
