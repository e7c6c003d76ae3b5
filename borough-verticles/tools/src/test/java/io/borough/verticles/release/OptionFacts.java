package io.borough.verticles.release;

import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds out which options the classes on the class path accept: each name in JSON with its default, and the ends of
 * each number's range. The subject of a fact is a class. A fact is {@code json raft.fsync true} or {@code setter
 * setPort 65535}, and holds for every build that accepts this value, whatever its own defaults and ranges are.
 */
final class OptionFacts {
  private OptionFacts() {}

  static Facts accepted() throws IOException, ReflectiveOperationException {
    Facts facts = new Facts();
    for (Class<?> type : ApiFacts.types()) {
      if (!type.getName().endsWith("Options") || type.getConstructors().length == 0) {
        continue;
      }
      if (Arrays.stream(type.getConstructors())
          .anyMatch(constructor -> List.of(constructor.getParameterTypes()).equals(List.of(JsonObject.class)))) {
        addFields(facts, type, "", json(type.getConstructor().newInstance()));
      }
      for (Method setter : type.getMethods()) {
        if (setsNumber(setter)) {
          ends(type, setter).forEach(end -> facts.add(type.getName(), "setter " + setter.getName() + " " + end));
        }
      }
    }
    return facts;
  }

  /** Returns the facts that do not hold for the classes on the class path. */
  static List<String> refused(Facts recorded) throws ReflectiveOperationException {
    List<String> refused = new ArrayList<>();
    for (String subject : recorded.subjects()) {
      Class<?> type = Class.forName(subject);
      for (String fact : recorded.of(subject)) {
        String[] words = fact.split(" ", 3);
        if (!(words[0].equals("json") ? reads(type, words[1], words[2]) : sets(type, words[1], words[2]))) {
          refused.add(subject + ": " + fact);
        }
      }
    }
    return refused;
  }

  private static void addFields(Facts facts, Class<?> type, String prefix, JsonObject json) {
    for (Map.Entry<String, Object> field : json) {
      if (field.getValue() instanceof JsonObject nested && !nested.isEmpty()) {
        addFields(facts, type, prefix + field.getKey() + ".", nested);
      } else {
        facts.add(type.getName(), "json " + prefix + field.getKey() + " " + Json.encode(field.getValue()));
      }
    }
  }

  /** Returns whether the class reads this one field, and writes it again. */
  private static boolean reads(Class<?> type, String path, String value) throws ReflectiveOperationException {
    String[] names = path.split("\\.");
    String text = value;
    for (int i = names.length - 1; i >= 0; i--) {
      text = "{\"" + names[i] + "\":" + text + "}";
    }
    Facts written = new Facts();
    try {
      addFields(written, type, "", json(type.getConstructor(JsonObject.class).newInstance(new JsonObject(text))));
    } catch (InvocationTargetException refusal) {
      return false;
    }
    return written.of(type.getName()).contains("json " + path + " " + value);
  }

  private static boolean sets(Class<?> type, String name, String value) throws ReflectiveOperationException {
    for (Method setter : type.getMethods()) {
      if (setsNumber(setter) && setter.getName().equals(name) && accepts(type, setter, Long.parseLong(value))) {
        return true;
      }
    }
    return false;
  }

  /** Returns the accepted numbers that have a refused neighbour. A range may have gaps, as between 0 and 1 MiB. */
  private static List<Long> ends(Class<?> type, Method setter) throws ReflectiveOperationException {
    Set<Long> samples = new TreeSet<>(List.of(-2L, -1L, 0L, Long.MAX_VALUE));
    for (int bit = 0; bit < Long.SIZE - 1; bit++) {
      samples.add(1L << bit);
    }
    List<Long> ends = new ArrayList<>();
    long before = -2;
    for (long sample : samples) {
      boolean accepted = accepts(type, setter, sample);
      if (accepted != accepts(type, setter, before)) {
        ends.add(accepted ? bisect(type, setter, sample, before) : bisect(type, setter, before, sample));
      } else if (accepted && (sample == -2 || sample == Long.MAX_VALUE)) {
        ends.add(sample);
      }
      before = sample;
    }
    return ends;
  }

  private static long bisect(Class<?> type, Method setter, long accepted, long refused)
      throws ReflectiveOperationException {
    long middle = accepted + (refused - accepted) / 2;
    if (middle == accepted) {
      return accepted;
    }
    return accepts(type, setter, middle)
        ? bisect(type, setter, middle, refused)
        : bisect(type, setter, accepted, middle);
  }

  private static boolean accepts(Class<?> type, Method setter, long value) throws ReflectiveOperationException {
    Object options = type.getConstructor().newInstance();
    try {
      if (setter.getParameterTypes()[0] == long.class) {
        setter.invoke(options, value);
      } else if (value == (int) value) {
        setter.invoke(options, (int) value);
      } else {
        return false;
      }
      return true;
    } catch (InvocationTargetException refusal) {
      return false;
    }
  }

  private static boolean setsNumber(Method method) {
    return method.getName().startsWith("set") && method.getDeclaringClass().getName().startsWith("io.borough.")
        && method.getParameterCount() == 1 && List.of(int.class, long.class).contains(method.getParameterTypes()[0]);
  }

  private static JsonObject json(Object options) throws ReflectiveOperationException {
    return (JsonObject) options.getClass().getMethod("toJson").invoke(options);
  }
}
