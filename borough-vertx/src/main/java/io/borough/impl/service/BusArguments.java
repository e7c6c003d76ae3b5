package io.borough.impl.service;

import com.fasterxml.jackson.core.JsonParser;
import io.borough.Payload;
import io.borough.impl.codec.BusTypes;
import io.borough.impl.codec.fields.JsonReading;
import io.borough.impl.codec.sealed.SealedTypes;
import io.borough.impl.codec.sealed.Unions;
import io.borough.impl.encoding.BodyCodec;
import io.borough.impl.encoding.JsonDepth;
import io.borough.impl.encoding.JsonText;
import io.borough.impl.encoding.JsonValues;
import io.borough.impl.error.Failures;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.JacksonCodec;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Turns the body of a message of the event bus into the JSON array of a method's arguments. Thread: any. */
final class BusArguments {
  private BusArguments() {}

  /** A method, and the types of the first arguments, with which it can be called. */
  record Overload(Method method, List<Type> types) {
    List<String> names() {
      return Arrays.stream(method.getParameters()).limit(types.size()).map(Parameter::getName).toList();
    }

    boolean hasNames() {
      return types.isEmpty() || method.getParameters()[0].isNamePresent();
    }
  }

  /**
   * Returns the arguments, or null for none.
   *
   * @throws IllegalArgumentException when an object fits no overload
   */
  static JsonText of(Payload request, List<Overload> overloads) {
    Object body = request.rawBody();
    if (body == null) {
      return null;
    } else if (!(body instanceof JsonText || body instanceof JsonObject || body instanceof JsonArray)) {
      return JsonValues.toText(body);
    }
    JsonText json = body instanceof JsonText text ? text : JsonText.of(BodyCodec.encode(body).bytes());
    Overload single = overloads.stream().filter(each -> each.types().size() == 1).findAny().orElse(null);
    if (json.isArray()) {
      json = single != null && isList(single.types().get(0)) ? array(List.of(json.bytes().toString())) : json;
    } else if (BusTypes.FIELDS.equals(request.headers().get(BusTypes.CALL))) {
      json = ofObject(json, overloads, single);
    }
    JsonDepth.require("an argument", json.bytes(), json.isArray() ? 1 : 0); // the sender could not tell what wraps it
    return json;
  }

  /** The fields are the arguments if they have the parameters' names. Otherwise the object is the only argument. */
  private static JsonText ofObject(JsonText json, List<Overload> overloads, Overload single) {
    Map<String, String> fields = fields(json.bytes().toString());
    for (Overload overload : overloads) {
      List<String> names = overload.names();
      if (Set.copyOf(names).equals(fields.keySet())) {
        JsonText named = array(IntStream.range(0, names.size())
            .mapToObj(i -> argument(fields.get(names.get(i)), overload.types().get(i))).toList());
        return overload == single && problem(named, single, JsonReading.SENT) != null && hasOnlyFieldsOf(single, json)
            ? json : named;
      }
    }
    boolean readable = single != null && problem(json, single, JsonReading.SENT) == null;
    // Fields under unknown names would pass as an argument whose own fields are missing.
    if (readable && (hasOnlyFieldsOf(single, json) || (fields.size() != 1 ? !dropsArgument(single, json)
        : single.hasNames() && keepsFields(single, json)))) {
      return json;
    }
    String lack = single == null ? null : problem(json, single, JsonReading.REQUEST);
    throw new IllegalArgumentException("the body has the fields " + fields.keySet() + ", and "
        + (overloads.stream().allMatch(Overload::hasNames) ? "the parameters are "
            + overloads.stream().map(each -> each.names().toString()).collect(Collectors.joining(" or "))
            : "the parameters have no names: compile the interface with -parameters, or send a JSON array")
        + (lack == null ? "" : "; as the only argument: " + lack));
  }

  /** Returns whether an object is a value of the parameter's class, which declares each of the object's fields. */
  private static boolean hasOnlyFieldsOf(Overload single, JsonText json) {
    return declaredFields(single).containsAll(((JsonObject) json.tree()).fieldNames())
        && problem(json, single, JsonReading.SENT) == null;
  }

  private static Set<String> declaredFields(Overload single) {
    Class<?> declared = ServiceTypes.raw(single.types().get(0));
    Set<String> names = Stream.<Class<?>>iterate(declared, Objects::nonNull, Class::getSuperclass)
        .flatMap(type -> Arrays.stream(type.getDeclaredFields())).map(Field::getName)
        .collect(Collectors.toCollection(HashSet::new));
    if (Unions.mayBeNamed(declared)) {
      names.add(SealedTypes.NAME_FIELD);
    }
    return names;
  }

  /** Returns whether the argument that is read from an object has that object's fields, as a map does. */
  private static boolean keepsFields(Overload single, JsonText json) {
    Type type = single.types().get(0);
    JsonText again = JsonValues.toText(JsonValues.fromBody(json, type)[0], type);
    return again != null && again.tree() instanceof JsonObject kept
        && kept.fieldNames().containsAll(((JsonObject) json.tree()).fieldNames());
  }

  /**
   * Returns whether an object, read as the only argument, loses a field that holds that argument. Such a field has the
   * parameter's name, or an object with a field of the parameter's class. If other fields are read, it must have both.
   */
  private static boolean dropsArgument(Overload single, JsonText json) {
    JsonObject all = (JsonObject) json.tree();
    String name = single.names().get(0);
    if (hasAFieldOf(single, all.getValue(name)) && drops(single, json, Set.of(name))) {
      return true;
    }
    return (all.containsKey(name) || all.stream().anyMatch(field -> hasAFieldOf(single, field.getValue())))
        && drops(single, json, all.fieldNames());
  }

  private static boolean hasAFieldOf(Overload single, Object value) {
    return value instanceof JsonObject object && !drops(single, JsonText.of(object.toBuffer()), object.fieldNames());
  }

  /** Returns whether the argument's class has none of some fields, and the argument is the same without them. */
  private static boolean drops(Overload single, JsonText json, Set<String> names) {
    Type type = single.types().get(0);
    JsonObject rest = (JsonObject) json.tree();
    names.forEach(rest::remove);
    try {
      return Collections.disjoint(names, declaredFields(single))
          && JsonValues.toText(JsonValues.fromBody(json, type)[0], type).tree() instanceof JsonObject whole
          && Collections.disjoint(names, whole.fieldNames())
          && whole.equals(JsonValues.toText(JsonValues.fromBody(rest, type)[0], type).tree());
    } catch (RuntimeException e) { // the class needs these fields, or is only ever read
      return false;
    }
  }

  /** A generated proxy sends a character as its number. */
  private static String argument(String json, Type type) {
    return (type == char.class || type == Character.class) && json.matches("\\d{1,5}")
        ? String.format("\"\\u%04x\"", Integer.parseInt(json)) : json;
  }

  /** Returns why JSON does not have the only argument of a method, or null. */
  private static String problem(JsonText arguments, Overload single, JsonReading reading) {
    try {
      JsonValues.fromBody(arguments, new Type[] {single.types().get(0)}, reading, null);
      return null;
    } catch (RuntimeException e) { // also whatever the constructor of the argument's class throws
      return Failures.messageOf(e);
    }
  }

  private static boolean isList(Type type) {
    Class<?> raw = ServiceTypes.raw(type);
    return raw.isArray() && raw != byte[].class || Collection.class.isAssignableFrom(raw) || raw == JsonArray.class;
  }

  private static JsonText array(List<String> values) {
    return JsonText.of(Buffer.buffer("[" + String.join(",", values) + "]"));
  }

  /** Returns the text of each field's value: a tree would lose the zero of 12.30. */
  private static Map<String, String> fields(String object) {
    Map<String, String> fields = new LinkedHashMap<>();
    try (JsonParser parser = JacksonCodec.createParser(object)) {
      parser.nextToken();
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        parser.nextToken();
        int start = (int) parser.currentTokenLocation().getCharOffset();
        parser.skipChildren().finishToken();
        fields.put(name, object.substring(start, (int) parser.currentLocation().getCharOffset()));
      }
    } catch (IOException e) {
      throw new IllegalArgumentException(e);
    }
    return fields;
  }

  /** Adds the class of a result to its reply, so that the address can answer with that type. */
  static Payload typed(Payload reply, Object result) {
    Object value = result instanceof Optional<?> optional ? optional.orElse(null) : result;
    if (value != null) {
      reply.headers().set(BusTypes.RESULT, (value instanceof Buffer ? Buffer.class : value.getClass()).getName());
    }
    return reply;
  }
}
