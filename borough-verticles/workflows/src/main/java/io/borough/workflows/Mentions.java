package io.borough.workflows;

import io.vertx.core.buffer.Buffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the item of a collection that a step's texts contain, as {@code "account/" + key} does. The collections are
 * those of one value that the method has got: the input, a result or a signal. Task ids follow from what it finds, so
 * its rules must not change. One thread.
 */
final class Mentions {
  private static final int MAX_TEXT_LENGTH = 256; // a longer text is prose or a token, and no name
  private static final int MIN_AFFIX_LENGTH = 3; // a shorter text would occur in random tokens
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}]+");
  private static final Pattern NUMBERED_WORD = Pattern.compile("(?<![\\p{L}\\p{N}])\\p{L}+(\\d+)$");

  private final Buffer json;
  private final Supplier<?> decoder;
  private final boolean isInput;
  private Set<String> names; // the texts, the numbers and the keys of maps; null until they are needed
  private int[] lengths; // of the names
  private List<List<Set<Integer>>> collections;

  /**
   * Takes a value, which is decoded only when a step has texts.
   *
   * @param decoder makes a new object, because the method may change its own
   * @param isInput whether a map's values stand for its entries. An outcome's map may hold a token, which changes
   */
  Mentions(Buffer json, Supplier<?> decoder, boolean isInput) {
    this.json = json;
    this.decoder = decoder;
    this.isInput = isInput;
  }

  /** Returns the {@link Scalars} of the one item that the texts name, for each collection that has such an item. */
  Set<Integer> itemIn(Set<String> texts) {
    if (names == null) {
      read();
    }
    Set<Integer> whole = new HashSet<>();
    Set<Integer> contained = new HashSet<>();
    for (String text : texts) {
      if (names.contains(text)) {
        whole.add(Scalars.hashOf(text));
      } else if (text.length() <= MAX_TEXT_LENGTH && !Scalars.isNumber(Scalars.hashOf(text))) {
        namesIn(text).forEach(name -> contained.add(Scalars.hashOf(name)));
      }
    }
    Set<Integer> item = Scalars.ofOneItem(contained, collections); // a step may have the whole collection beside it
    item.addAll(Scalars.ofOneItem(whole, collections));
    return item;
  }

  private void read() {
    Set<String> keys = Arguments.mapKeysOf(decoder);
    names = Scalars.textsAndNumbersIn(json);
    names.addAll(keys);
    lengths = names.stream().mapToInt(String::length).filter(length -> length > 0).distinct().toArray();
    collections = Scalars.collectionsIn(json, isInput ? keys : Set.of());
  }

  /** Returns the names in a text, without one that is part of another: "ann-marie" does not name "ann". */
  private Set<String> namesIn(String text) {
    Set<String> found = new HashSet<>();
    WORD.matcher(text).results().forEach(word -> IntStream.of(lengths).forEach(length -> {
      addName(found, text, word.start(), word.start() + length);
      addName(found, text, word.end() - length, word.end());
    }));
    Matcher numbered = NUMBERED_WORD.matcher(text);
    if (numbered.find() && names.contains(numbered.group(1))) {
      found.add(numbered.group(1));
    }
    return found.stream().filter(name -> found.stream().noneMatch(other -> !other.equals(name) && other.contains(name)))
        .collect(Collectors.toSet());
  }

  /** Takes a part of a text that begins or ends a word. A number or a short name must do both. */
  private void addName(Set<String> found, String text, int start, int end) {
    if (start < 0 || end > text.length() || !names.contains(text.substring(start, end))) {
      return;
    }
    String name = text.substring(start, end);
    if (isBoundary(text, start - 1) && isBoundary(text, end)
        || name.length() >= MIN_AFFIX_LENGTH && !Scalars.isNumber(Scalars.hashOf(name))) {
      found.add(name);
    }
  }

  private static boolean isBoundary(String text, int index) {
    return index < 0 || index == text.length() || !Character.isLetterOrDigit(text.charAt(index));
  }
}
