package io.borough.verticles.offline.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.borough.impl.log.Escapes;
import io.borough.verticles.storage.stopped.AppliedWrite;
import io.vertx.core.buffer.Buffer;
import java.util.HexFormat;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Chooses the writes that have an event and, if asked, one that changes a key or puts a text. It holds bytes in strings
 * with a character for each byte, which compare as keys do. One thread.
 */
public final class WriteFilter implements Predicate<AppliedWrite>, EntryVisitor {
  private static final Pattern KEY_ESCAPE = Pattern.compile("\\\\x(\\p{XDigit}{2})|" + SoughtText.PRINTED_ESCAPE);

  private final boolean takesAll;
  private final String key;
  private final String unescapedKey;
  private final boolean isPrefix;
  private final SoughtText text;
  private byte[] command; // that is being visited
  private boolean found;

  /**
   * Makes a filter. With both a key and a text, one put must have both.
   *
   * @param key as it is stored or as a history shows it, or its beginning with a {@code *} behind it; null for any
   * @param text a part of the new value; null for any change, also a deletion
   */
  public WriteFilter(String key, String text) {
    takesAll = key == null && text == null;
    isPrefix = key == null || key.endsWith("*");
    this.key = key == null ? "" : bytesOf(key.substring(0, key.length() - (isPrefix ? 1 : 0)));
    unescapedKey = unescape(this.key);
    this.text = text == null ? null : new SoughtText(text);
  }

  /** Returns the bytes that a history prints in this way. */
  private static String unescape(String printed) {
    return KEY_ESCAPE.matcher(printed).replaceAll(escape -> Matcher.quoteReplacement(escape.group(1) == null
        ? bytesOf(SoughtText.unescape(escape.group())) : Character.toString(HexFormat.fromHexDigits(escape.group(1)))));
  }

  private static String bytesOf(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  private String bytes(int from, int length) {
    return new String(command, from, length, ISO_8859_1);
  }

  @Override
  public boolean test(AppliedWrite write) {
    found = false;
    if (write.command() == null) {
      found = text == null && write.expired().stream().anyMatch(each -> isKey(each.key().toString(ISO_8859_1)));
    } else if (write.command().changesEntries()) {
      found = takesAll;
      command = write.command().bytes();
      write.command().forEach(this);
    } else if (takesAll) {
      WriteEvents.of(write, event -> found = true);
    }
    return found;
  }

  private boolean isKey(String stored) {
    if (matches(stored)) {
      return true;
    } else if (!stored.isEmpty() && key.equals(unescapedKey) && !(namesRow() && stored.startsWith(table()))) {
      return false; // without the cost of printing each key
    }
    String shown = ShownBytes.key(Buffer.buffer(stored.getBytes(ISO_8859_1)));
    return matches(bytesOf(shown)) || matches(bytesOf(Escapes.line(shown)));
  }

  private boolean matches(String other) {
    return isPrefix ? other.startsWith(key) || other.startsWith(unescapedKey)
        : other.equals(key) || other.equals(unescapedKey);
  }

  private boolean namesRow() {
    return key.startsWith(":") && key.contains("/");
  }

  private String table() {
    return key.substring(0, key.indexOf('/') + 1);
  }

  @Override
  public void put(int at, int keyLength, int value, int valueLength) {
    found = found || isKey(bytes(at, keyLength))
        && (text == null || text.isIn(new String(command, value, valueLength, UTF_8)));
  }

  @Override
  public void delete(int at, int keyLength) {
    found = found || text == null && isKey(bytes(at, keyLength));
  }

  /** The stored form of a row's key is not known, so any range that reaches into its table may have it. */
  @Override
  public void clear(int from, int fromLength, int to, int toLength) {
    String first = bytes(from, fromLength);
    String end = toLength < 0 ? null : bytes(to, toLength);
    found = found || text == null && (namesRow() ? mayCover(first, end, table())
        : mayCover(first, end, key) || mayCover(first, end, unescapedKey));
  }

  private boolean mayCover(String first, String end, String least) {
    return (end == null || end.compareTo(least) > 0)
        && (first.compareTo(least) <= 0 || (isPrefix || namesRow()) && first.startsWith(least));
  }

  @Override
  public void drop() {
    found = found || text == null;
  }
}
