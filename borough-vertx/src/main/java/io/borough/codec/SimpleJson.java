package io.borough.codec;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.jackson.DatabindCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Recognizes the short JSON of most calls without a parser, which costs more to create than such a text takes to read:
 * an object or array in ASCII, without white space, escapes or exponents. It refuses nothing, but leaves any other text
 * to Jackson.
 *
 * <p>Thread: one for each text. Needs jackson-databind, whose mapper tells the limits of Vert.x's parser.
 */
final class SimpleJson {
  static final int UNKNOWN = -1;
  private static final int MAX_BYTES = 2_048;
  private static final int MAX_DEPTH = 16;
  private static final int MAX_DIGITS = 20; // before the point, and again after it

  private static volatile Limits latest;

  /** Whether the parser's limits allow every text that this class recognizes. */
  private record Limits(StreamReadConstraints limits, boolean wide) {}

  private final byte[] text;
  private int at;

  private SimpleJson(byte[] text) {
    this.text = text;
  }

  /** Returns the number of elements or fields of a text that Jackson certainly reads, or {@link #UNKNOWN}. */
  static int sizeOf(Buffer bytes) {
    return sizeOf(bytes, DatabindCodec.mapper().getFactory());
  }

  /** Returns the same for the parsers of a factory. */
  static int sizeOf(Buffer bytes, JsonFactory parsers) {
    if (bytes.length() > MAX_BYTES || parsers.isEnabled(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
        || !hasWideLimits(parsers)) {
      return UNKNOWN;
    }
    SimpleJson json = new SimpleJson(bytes.getBytes());
    int size = json.container(1);
    return json.at == json.text.length ? size : UNKNOWN;
  }

  private static boolean hasWideLimits(JsonFactory parsers) {
    StreamReadConstraints limits = parsers.streamReadConstraints();
    Limits known = latest;
    if (known == null || known.limits != limits) {
      known = new Limits(limits, limits.getMaxNestingDepth() > MAX_DEPTH && limits.getMaxNameLength() >= MAX_BYTES
          && limits.getMaxStringLength() >= MAX_BYTES && limits.getMaxNumberLength() > 2 * MAX_DIGITS + 2
          && !limits.hasMaxDocumentLength() && readsManyTokens(parsers));
      latest = known;
    }
    return known.wide;
  }

  /** Jackson tells its limit of tokens only from 2.18 on. */
  private static boolean readsManyTokens(JsonFactory parsers) {
    byte[] many = ("[" + "0,".repeat(MAX_BYTES) + "0]").getBytes(StandardCharsets.US_ASCII);
    try (JsonParser parser = parsers.createParser(many)) {
      parser.nextToken();
      parser.skipChildren();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private int container(int depth) {
    boolean isObject = take('{');
    if (depth > MAX_DEPTH || !isObject && !take('[')) {
      return UNKNOWN;
    }
    char end = isObject ? '}' : ']';
    if (take(end)) {
      return 0;
    }
    int size = 0;
    do {
      if (isObject && !(string() && take(':')) || !value(depth)) {
        return UNKNOWN;
      }
      size++;
    } while (take(','));
    return take(end) ? size : UNKNOWN;
  }

  private boolean value(int depth) {
    return at < text.length && switch (text[at]) {
      case '{', '[' -> container(depth + 1) != UNKNOWN;
      case '"' -> string();
      case 't' -> word("true");
      case 'f' -> word("false");
      case 'n' -> word("null");
      default -> number();
    };
  }

  private boolean string() {
    if (!take('"')) {
      return false;
    }
    int end = at;
    // A byte beyond ASCII is negative.
    while (end < text.length && text[end] >= ' ' && text[end] != '"' && text[end] != '\\') {
      end++;
    }
    at = end;
    return take('"');
  }

  private boolean number() {
    take('-');
    return (take('0') || digits()) && (!take('.') || digits());
  }

  private boolean digits() {
    int first = at;
    while (at < text.length && text[at] >= '0' && text[at] <= '9') {
      at++;
    }
    return at > first && at - first <= MAX_DIGITS;
  }

  private boolean word(String word) {
    for (int i = 0; i < word.length(); i++) {
      if (!take(word.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  private boolean take(char expected) {
    boolean found = at < text.length && text[at] == expected;
    at += found ? 1 : 0;
    return found;
  }
}
