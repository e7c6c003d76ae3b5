package io.borough.workflows.impl.inferred;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/**
 * Hashes the texts and numbers within JSON. A digest tells only that a step's arguments have changed. These hashes tell
 * which values have changed, and where else in the run those values occur. Thread: any.
 */
final class Scalars {
  private static final int MAX_STORED = 32;
  private static final int DIGITS = 8;
  private static final int SHARED = -1;
  private static final String ANY_ITEM = "[]";
  private static final JsonFactory PARSERS = new JsonFactory();
  private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d{0,99})(\\.\\d{1,99})?([eE][+-]?\\d{1,4})?");

  /**
   * A JSON value.
   *
   * @param names of an object's fields; null for other values
   */
  private record Node(Set<Integer> hashes, Set<String> names) {}

  private Scalars() {}

  /** A number has one hash however it is written, also as text: a map's key and a sent decimal are texts. */
  static int hashOf(String text) {
    boolean isNumber = isNumber(text);
    CRC32 hash = new CRC32();
    hash.update((isNumber ? new BigDecimal(text).stripTrailingZeros().toString() : text)
        .getBytes(StandardCharsets.UTF_8));
    return (int) hash.getValue() << 1 | (isNumber ? 1 : 0);
  }

  static boolean isNumber(String text) {
    return NUMBER.matcher(text).matches();
  }

  static boolean isNumber(int hash) {
    return (hash & 1) == 1;
  }

  /** Returns a new set with the hashes of all values, without the names of fields. */
  static Set<Integer> in(Buffer json) {
    return read(json, null, null).hashes;
  }

  /** Returns a new set with the keys of maps. JSON does not tell them from names of fields. */
  static Set<String> keysIn(Buffer json) {
    return collect(json, JsonParser::currentName);
  }

  /** Returns a new set with those of the {@link #keysIn keys} whose value is neither null nor false. */
  static Set<String> keysWithValuesIn(Buffer json) {
    return collect(json, parser ->
        parser.hasToken(JsonToken.VALUE_NULL) || parser.hasToken(JsonToken.VALUE_FALSE) ? null : parser.currentName());
  }

  /** Returns a new set with the texts that are values. */
  static Set<String> textsIn(Buffer json) {
    return collect(json, parser -> parser.hasToken(JsonToken.VALUE_STRING) ? parser.getText() : null);
  }

  /** Returns a new set with the texts, and with the numbers that are whole elements of arrays. Others are amounts. */
  static Set<String> namesIn(Buffer json) {
    return collect(json, parser -> parser.hasToken(JsonToken.VALUE_STRING)
        || parser.currentToken().isNumeric() && parser.getParsingContext().inArray() ? parser.getText() : null);
  }

  /** Returns the given keys of maps, and the values of each field or element in which all items differ. */
  static Set<String> keysOfItemsIn(Buffer json, Set<String> mapKeys) {
    Map<String, List<String>> columns = new HashMap<>();
    collect(json, parser -> {
      boolean isScalar = parser.hasToken(JsonToken.VALUE_STRING) || parser.currentToken().isNumeric();
      String column = isScalar ? columnOf(parser.getParsingContext(), mapKeys) : "";
      if (column.contains(ANY_ITEM)) {
        columns.computeIfAbsent(column, first -> new ArrayList<>()).add(parser.getText());
      }
      return null;
    });
    Set<String> keys = new HashSet<>(mapKeys);
    columns.values().stream().filter(values -> new HashSet<>(values).size() == values.size()).forEach(keys::addAll);
    return keys;
  }

  /** Returns the path of a value, which is the same in all items of a collection. */
  private static String columnOf(JsonStreamContext place, Set<String> mapKeys) {
    return place.inRoot() ? "" : columnOf(place.getParent(), mapKeys)
        + (place.inArray() || mapKeys.contains(place.getCurrentName()) ? ANY_ITEM : "." + place.getCurrentName());
  }

  private interface Picker {
    /** Returns the text to collect for the parser's current value, or null. */
    String pick(JsonParser parser) throws IOException;
  }

  private static Set<String> collect(Buffer json, Picker picker) {
    Set<String> found = new HashSet<>();
    try (JsonParser parser = PARSERS.createParser(json.getBytes())) {
      while (parser.nextValue() != null) {
        found.add(picker.pick(parser));
      }
      found.remove(null);
      return found;
    } catch (IOException e) { // whoever decodes the value reports that
      return new HashSet<>();
    }
  }

  /** Returns each array and object that a loop could go through, as the hashes of each of its items. */
  static List<List<Set<Integer>>> collectionsIn(Buffer json) {
    List<List<Set<Integer>>> collections = collectionsIn(json, Set.of());
    collections.removeIf(items -> items.size() < 2);
    return collections;
  }

  /**
   * Returns a new list that also has the collections of one item, with the outermost one last. An object that has only
   * the given keys is a map.
   */
  static List<List<Set<Integer>>> collectionsIn(Buffer json, Set<String> mapKeys) {
    List<List<Set<Integer>>> collections = new ArrayList<>();
    read(json, mapKeys, collections::add);
    return collections;
  }

  /** The last two arguments are null if no collections are wanted. */
  private static Node read(Buffer json, Set<String> mapKeys, Consumer<List<Set<Integer>>> collections) {
    try (JsonParser parser = PARSERS.createParser(json.getBytes())) {
      parser.nextToken();
      return read(parser, mapKeys, collections);
    } catch (IOException e) { // whoever decodes the value reports that
      return new Node(new HashSet<>(), null);
    }
  }

  private static Node read(JsonParser parser, Set<String> mapKeys, Consumer<List<Set<Integer>>> collections)
      throws IOException {
    Set<Integer> hashes = new LinkedHashSet<>();
    JsonToken token = parser.currentToken();
    if (token == null || !token.isStructStart()) {
      if (token == JsonToken.VALUE_STRING || token != null && token.isNumeric()) {
        hashes.add(hashOf(parser.getText()));
      }
      return new Node(hashes, null);
    }
    List<String> names = new ArrayList<>();
    List<Node> children = new ArrayList<>();
    while (!parser.nextValue().isStructEnd()) {
      names.add(parser.currentName());
      children.add(read(parser, mapKeys, collections));
    }
    children.forEach(child -> hashes.addAll(child.hashes));
    boolean isArray = token == JsonToken.START_ARRAY;
    if (collections != null && !children.isEmpty()) {
      collections.accept(isArray ? children.stream().map(Node::hashes).toList()
          : entriesOf(names, children, mapKeys.containsAll(names)));
    }
    return new Node(hashes, isArray ? null : Set.copyOf(names));
  }

  /** An object may be a record. So an entry has its value only in a known map, or among objects of one shape. */
  private static List<Set<Integer>> entriesOf(List<String> keys, List<Node> values, boolean isMap) {
    boolean areAlike = isMap || values.size() > 1
        && values.stream().allMatch(each -> each.names != null && each.names.equals(values.get(0).names));
    return IntStream.range(0, keys.size()).mapToObj(i -> {
      Set<Integer> entry = new HashSet<>(areAlike ? values.get(i).hashes : Set.of());
      entry.add(hashOf(keys.get(i)));
      return entry;
    }).toList();
  }

  /** Returns the indexes of the items that have one of the values for themselves alone. */
  static Set<Integer> ownersOf(Set<Integer> values, List<Set<Integer>> items) {
    Map<Integer, Integer> owners = new HashMap<>();
    for (int i = 0; i < items.size(); i++) {
      for (int value : items.get(i)) {
        if (values.contains(value)) {
          owners.merge(value, i, (first, second) -> SHARED);
        }
      }
    }
    Set<Integer> indexes = new HashSet<>(owners.values());
    indexes.remove(SHARED);
    return indexes;
  }

  /** Returns the stored form of the first hashes, or null for none. */
  static String format(Set<Integer> hashes) {
    return hashes.isEmpty() ? null
        : hashes.stream().limit(MAX_STORED).map(HexFormat.of()::toHexDigits).collect(Collectors.joining());
  }

  /** Returns a new set with the hashes that {@link #format} has written. */
  static Set<Integer> parse(String stored) {
    Set<Integer> hashes = new HashSet<>();
    for (int end = DIGITS; stored != null && end <= stored.length(); end += DIGITS) {
      hashes.add(HexFormat.fromHexDigits(stored, end - DIGITS, end));
    }
    return hashes;
  }
}
