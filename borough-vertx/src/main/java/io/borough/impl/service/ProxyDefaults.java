package io.borough.impl.service;

import io.borough.Payload;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.codec.DataObjects;
import io.borough.impl.codec.Elements;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * What a {@code @ProxyGen} method does for its proxies at an address without the option {@code generatedProxies}. There
 * Jackson's forms count, and a proxy looks like any other caller, so only what Jackson would lose is mended.
 *
 * <p>Thread: any.
 */
final class ProxyDefaults {
  private static final EscapingLog LOG = new EscapingLog(ProxyDefaults.class);
  private static final Set<Class<?>> INTEGERS = Set.of(Long.class, Short.class, Byte.class);
  private static final LogLimiter LINES = LogLimiter.inTotal(Integer.MAX_VALUE); // at most one for each method

  private ProxyDefaults() {}

  /** Replaces each argument whose JSON is exactly that of its own {@code toJson()}, if Jackson loses a part. */
  static void restoreDataObjects(Object[] arguments, Type[] types, JsonText body) {
    for (int i = 0; body != null && i < Math.min(types.length, JsonValues.count(body)); i++) {
      if (arguments[i] != null && DataObjects.includes(types[i])) {
        Object sent = body.isArray() ? ((JsonArray) body.tree()).getValue(i) : body.tree();
        arguments[i] = restored(arguments[i], types[i], sent);
      }
    }
  }

  private static Object restored(Object read, Type type, Object sent) {
    try {
      Object own = DataObjects.fromJson(sent, type);
      JsonArray expected = JsonArray.of(sent);
      return expected.equals(treeOf(DataObjects.toJson(own, type), Object.class))
          && !keeps(treeOf(read, type), expected) ? own : read;
    } catch (IllegalArgumentException notItsOwn) {
      return read;
    }
  }

  /** Returns whether some JSON has all that was sent. Its objects may have further fields, with their defaults. */
  private static boolean keeps(Object json, Object sent) {
    if (json instanceof JsonObject all && sent instanceof JsonObject fields) {
      return fields.fieldNames().stream()
          .allMatch(name -> all.containsKey(name) && keeps(all.getValue(name), fields.getValue(name)));
    } else if (json instanceof JsonArray all && sent instanceof JsonArray items) {
      return all.size() == items.size()
          && IntStream.range(0, all.size()).allMatch(i -> keeps(all.getValue(i), items.getValue(i)));
    }
    return JsonArray.of(json).equals(JsonArray.of(sent)); // which compares numbers by their values
  }

  /** Returns the JSON of a value within an array. */
  private static Object treeOf(Object value, Type type) {
    JsonText json = JsonValues.toText(value, type);
    return json == null ? null : json.isArray() ? json.tree() : JsonArray.of(json.tree());
  }

  /** Names the class of a container's integers in a reply, and warns once of a result that a proxy would misread. */
  static Payload describe(Payload reply, ServiceOperation operation, Object result) {
    Type type = operation.result();
    Class<?> element = Elements.classOf(type);
    if (result == null || element == null) {
      return reply;
    } else if (type instanceof ParameterizedType && INTEGERS.contains(element)) {
      reply.headers().set(BusTypes.ITEMS, element.getName());
    } else if (differs(result, type, element) && LINES.allowsDistinct(operation.method().toString())) {
      LOG.warn("A generated proxy misreads the result of " + operation.method().getDeclaringClass().getName() + "."
          + operation.method().getName() + " at this address. For proxies, expose the service with"
          + " BusOptions.setGeneratedProxies(true)");
    }
    return reply;
  }

  private static boolean differs(Object result, Type type, Class<?> element) {
    if (type instanceof ParameterizedType && (element == Character.class || element == Float.class)
        || type == Buffer.class) {
      return true;
    }
    try {
      Object own = result instanceof Enum<?> constant ? constant.name()
          : DataObjects.includes(type) ? DataObjects.toJson(result, type) : null;
      return own != null && !Objects.equals(treeOf(own, Object.class), treeOf(result, type));
    } catch (IllegalArgumentException e) {
      return true;
    }
  }
}
