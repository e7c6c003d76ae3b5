package io.borough.workflows.impl.inferred;

import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Finds the items of collections that a step's texts name, as {@code "account/" + key} does. The collections are those
 * of one value that the method has got. Task ids follow from what it finds, so its rules must not change. One thread.
 */
final class Mentions {
  private static final int MAX_TEXT_LENGTH = 256; // a longer text is prose or a token
  private static final int MIN_AFFIX_LENGTH = 3; // a shorter name would occur in random tokens
  private static final int BYTES_PER_NAME = 320; // with its item
  private static final int BYTES_PER_KEY = 96;
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}]+");
  private static final Pattern NUMBERED_WORD = Pattern.compile("(?<![\\p{L}\\p{N}])\\p{L}+(\\d+)$");
  private static final Pattern DATE_OR_UUID =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\d|\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private final Buffer json;
  private final Supplier<?> decoder;
  private final Origin origin;
  private Set<String> names; // with the names of fields; null until they are needed
  private int[] lengths; // of the names
  private Set<String> fields; // the names that stand for no item; null until a name is found
  private List<List<Set<Integer>>> collections;
  private Set<String> keys; // of the items; null until they are needed

  /** Where the value comes from. */
  enum Origin {
    /** Only here a map's value names its entry. An outcome's map may hold a token, which changes. */
    INPUT,
    SIGNAL,
    /** A result that is a collection counts even with one item, because it may have had more before a restore. */
    RESULT
  }

  private record Span(int start, int end) {
    String of(String text) {
      return text.substring(start, end);
    }

    boolean isWordOf(String text) {
      return (start == 0 || !Character.isLetterOrDigit(text.charAt(start - 1)))
          && (end == text.length() || !Character.isLetterOrDigit(text.charAt(end)));
    }

    boolean liesWithin(Span other) {
      return start >= other.start && end <= other.end && !equals(other);
    }
  }

  /**
   * Takes a value, which is decoded only when a step's text has one of its names.
   *
   * @param decoder makes a new object, because the method may change its own
   */
  Mentions(Buffer json, Supplier<?> decoder, Origin origin) {
    this.json = json;
    this.decoder = decoder;
    this.origin = origin;
  }

  /** Estimates its memory, without that of the JSON. */
  long heapBytes() {
    return (names == null ? 0 : json.length() + (long) BYTES_PER_NAME * names.size())
        + (keys == null ? 0 : json.length() + (long) BYTES_PER_KEY * keys.size());
  }

  /** Returns the {@link Scalars} by which the texts name items. Texts that name a whole collection are for no item. */
  Set<Integer> itemsIn(Set<String> texts) {
    if (names == null) {
      names = Scalars.namesIn(json);
      names.addAll(Scalars.keysIn(json));
      lengths = names.stream().mapToInt(String::length).filter(length -> length > 0).distinct().toArray();
    }
    Set<String> whole = new HashSet<>();
    Set<String> words = new HashSet<>();
    Set<String> contained = new HashSet<>();
    for (String text : texts) {
      if (names.contains(text)) {
        whole.add(text);
      } else if (text.length() <= MAX_TEXT_LENGTH && !Scalars.isNumber(text)) {
        for (Span span : namesIn(text)) {
          contained.add(span.of(text));
          if (span.isWordOf(text)) {
            words.add(span.of(text));
          }
        }
      }
    }
    // Each kind counts by itself, so that neither the whole collection nor the "ann" in "annual" hides a step's item.
    Set<Integer> items = ofItems(whole, 1);
    items.addAll(ofItems(words, Integer.MAX_VALUE));
    items.addAll(ofItems(contained, Integer.MAX_VALUE));
    return items;
  }

  /** Returns whether a text is a map's key, or a value in which all items of a collection differ. */
  boolean hasKey(String text) {
    if (keys == null) {
      String all = json.toString();
      if (!all.contains(text) && !all.contains("\\")) {
        return false;
      }
      keys = Scalars.keysOfItemsIn(json, ArgumentValues.mapKeysOf(decoder));
    }
    return keys.contains(text);
  }

  private Set<Integer> ofItems(Set<String> found, int maxItems) {
    if (found.isEmpty()) {
      return new HashSet<>();
    } else if (fields == null) {
      readTypes();
    }
    Set<Integer> hashes = new HashSet<>();
    found.stream().filter(name -> !fields.contains(name)).map(Scalars::hashOf).forEach(hashes::add);
    Set<Integer> ofItems = new HashSet<>();
    for (List<Set<Integer>> items : collections) {
      Set<Integer> owners = Scalars.ownersOf(hashes, items);
      if (owners.size() <= Math.min(maxItems, Math.max(1, items.size() - 1))) {
        owners.forEach(owner -> items.get(owner).stream().filter(hashes::contains).forEach(ofItems::add));
      }
    }
    return ofItems;
  }

  private void readTypes() {
    Set<String> mapKeys = ArgumentValues.mapKeysOf(decoder);
    fields = Scalars.keysIn(json);
    fields.removeAll(mapKeys);
    fields.removeAll(Scalars.namesIn(json));
    collections = Scalars.collectionsIn(json, origin == Origin.INPUT ? mapKeys : Set.of());
    List<Set<Integer>> whole = collections.isEmpty() ? null : collections.get(collections.size() - 1);
    collections.removeIf(items -> items.size() < 2 && !(origin == Origin.RESULT && items == whole));
  }

  /** Returns the names in a text, but none within a date, a UUID or another name: "ann-marie" does not name "ann". */
  private List<Span> namesIn(String text) {
    List<Span> spans = new ArrayList<>();
    WORD.matcher(text).results().forEach(word -> IntStream.of(lengths).forEach(length -> {
      addIfName(spans, text, new Span(word.start(), word.start() + length));
      addIfName(spans, text, new Span(word.end() - length, word.end()));
    }));
    NUMBERED_WORD.matcher(text).results().filter(word -> names.contains(word.group(1)))
        .forEach(word -> spans.add(new Span(word.start(1), word.end(1))));
    List<Span> wider = new ArrayList<>(spans);
    if (!spans.isEmpty()) {
      DATE_OR_UUID.matcher(text).results().forEach(match -> wider.add(new Span(match.start(), match.end())));
    }
    return spans.stream().filter(span -> wider.stream().noneMatch(span::liesWithin)).toList();
  }

  /** Takes a part of a text that begins or ends a word. A number or a short name must do both. */
  private void addIfName(List<Span> spans, String text, Span span) {
    String name = span.start < 0 || span.end > text.length() ? null : span.of(text);
    if (names.contains(name) && (span.isWordOf(text) || name.length() >= MIN_AFFIX_LENGTH && !Scalars.isNumber(name))) {
      spans.add(span);
    }
  }
}
