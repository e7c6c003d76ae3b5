package io.borough.impl.codec;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The elements of the containers that Vert.x's code generator allows: lists, sets and maps by name. Thread: any. */
public final class Elements {
  private Elements() {}

  /** Returns the class of such a container's elements, or the class of a single value; null for any other type. */
  public static Class<?> classOf(Type type) {
    Type element = type;
    if (type instanceof ParameterizedType generic) {
      Type raw = generic.getRawType();
      Type[] arguments = generic.getActualTypeArguments();
      element = raw == List.class || raw == Set.class ? arguments[0]
          : raw == Map.class && arguments[0] == String.class ? arguments[1] : null;
    }
    return element instanceof Class<?> plain ? plain : null;
  }

  /** Returns a new container of a type, with the converted elements of a Java or JSON container. Nulls stay. */
  public static Object convert(Object container, Type type, UnaryOperator<Object> conversion) {
    Type raw = type instanceof ParameterizedType generic ? generic.getRawType() : type;
    UnaryOperator<Object> each = element -> element == null ? null : conversion.apply(element);
    if (container == null) {
      return null;
    } else if (raw == Map.class || raw == JsonObject.class) {
      Iterable<? extends Map.Entry<?, ?>> entries =
          container instanceof Map<?, ?> map ? map.entrySet() : (JsonObject) container;
      Map<String, Object> converted = new LinkedHashMap<>();
      entries.forEach(entry -> converted.put((String) entry.getKey(), each.apply(entry.getValue())));
      return raw == Map.class ? converted : new JsonObject(converted);
    }
    List<Object> converted = new ArrayList<>();
    Iterable<?> elements = container instanceof Collection<?> items ? items : (JsonArray) container;
    elements.forEach(element -> converted.add(each.apply(element)));
    return raw == List.class ? converted
        : raw == Set.class ? new LinkedHashSet<>(converted) : new JsonArray(converted);
  }
}
