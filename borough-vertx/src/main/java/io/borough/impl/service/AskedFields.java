package io.borough.impl.service;

import io.borough.impl.codec.DataObjects;
import io.borough.impl.codec.fields.NullRule;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The fields of a generated proxy's call. The generated handler asks for them in the order of the parameters, which
 * tells their names also where the interface was compiled without them. Thread: one.
 */
@SuppressWarnings("serial") // it never leaves its call
final class AskedFields extends LinkedHashMap<String, Object> {
  private final List<Object> asked = new ArrayList<>();

  AskedFields(Map<String, Object> fields) {
    super(fields);
  }

  @Override
  public Object get(Object name) {
    if (!asked.contains(name)) {
      asked.add(name);
    }
    return super.get(name);
  }

  /** Returns which of the fields that were asked for lacks a value that its parameter requires, or null. */
  String lackFor(ServiceOperation operation) {
    for (int i = 0; i < Math.min(asked.size(), operation.arguments().length); i++) {
      Object value = super.get(asked.get(i));
      NullRule nulls = operation.nulls()[i];
      if (value == null && (nulls.forbids(0) || ServiceTypes.raw(operation.arguments()[i]).isPrimitive())) {
        return "the required field " + asked.get(i) + " is missing or null";
      } else if (nulls.forbids(1) && itemsOf(value).stream().anyMatch(Objects::isNull)) {
        return "the field " + asked.get(i) + " must have no null among its items";
      }
      String inner = DataObjects.lackIn(wrapped(value), operation.arguments()[i]);
      if (inner != null) {
        return "the required field " + inner + " within " + asked.get(i) + " is missing or null";
      }
    }
    return null;
  }

  private static Object wrapped(Object value) {
    return new JsonArray().add(value).getValue(0);
  }

  private static Collection<?> itemsOf(Object value) {
    return switch (value) {
      case JsonArray array -> array.getList();
      case JsonObject object -> object.getMap().values();
      case null, default -> List.of();
    };
  }
}
