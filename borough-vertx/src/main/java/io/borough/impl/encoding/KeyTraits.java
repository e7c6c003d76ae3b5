package io.borough.impl.encoding;

import io.borough.impl.codec.Java17Digits;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the JSON text of a key does not tell of the key's equality. Parts of the text are named by JSON pointers.
 *
 * @param unordered the maps and sets
 * @param trees the JsonObjects and JsonArrays, within which no object has an order, and 1 equals 1.0
 * @param onJava17 for the text of each float and double, the text that Java 17 writes
 */
record KeyTraits(Set<String> unordered, Set<String> trees, Map<String, String> onJava17) {
  KeyTraits() {
    this(new HashSet<>(), new HashSet<>(), new HashMap<>());
  }

  /** Returns the traits of a JsonObject or a JsonArray. Needs no jackson-databind. */
  static KeyTraits ofTree(Object key) {
    KeyTraits traits = new KeyTraits();
    traits.trees.add("");
    traits.addNumbers(key);
    return traits;
  }

  /** Returns whether only Java 17 writes this text for the key. For a float it is another number than the key has. */
  boolean isOfJava17(String number) {
    return onJava17.containsValue(number) && !onJava17.containsKey(number);
  }

  /** Notes the floats and doubles in a part of the key. */
  void addNumbers(Object part) {
    switch (part) {
      case Float number -> onJava17.put(number.toString(), Java17Digits.textOf(number));
      case Double number -> onJava17.put(number.toString(), Java17Digits.textOf(number));
      case JsonObject object -> addNumbers(object.getMap());
      case JsonArray array -> addNumbers(array.getList());
      case Map<?, ?> map -> map.values().forEach(this::addNumbers);
      case List<?> list -> list.forEach(this::addNumbers);
      case null, default -> { }
    }
  }
}
