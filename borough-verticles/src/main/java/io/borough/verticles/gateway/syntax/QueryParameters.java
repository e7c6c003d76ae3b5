package io.borough.verticles.gateway.syntax;

import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.KeyRange;
import io.borough.ScanOptions;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.admin.PartitionSearch;
import io.borough.impl.options.OptionValues;
import io.borough.options.Consistency;
import io.borough.options.RequestOptions;
import io.borough.options.SweepOptions;
import io.borough.verticles.gateway.syntax.EntryJson.ValueWindow;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The parameters of a query. {@link #end()} refuses parameters that were not read, so that a misspelt name does not
 * silently select a default, such as the whole range of a clear.
 *
 * <p>Encoded like forms: an escape is a byte, a plus is a space. Every refusal is a {@link
 * io.borough.error.RejectedException} ({@code INVALID_ARGUMENT}) that names the parameter.
 */
public final class QueryParameters {
  private static final String BARE = null;

  private final Map<String, String> values = new HashMap<>(8); // bounded by the request line
  private final Set<String> read = new HashSet<>(8);

  private QueryParameters() {}

  /** Parses a query, which may be empty. */
  public static QueryParameters parse(String query) {
    QueryParameters parameters = new QueryParameters();
    if (!query.isEmpty()) {
      for (String piece : query.split("&", -1)) {
        int equals = piece.indexOf('=');
        String name = decode(equals < 0 ? piece : piece.substring(0, equals));
        if (parameters.values.containsKey(name)) {
          throw bad(name, "is given twice");
        }
        parameters.values.put(name, equals < 0 ? BARE : decode(piece.substring(equals + 1)));
      }
    }
    return parameters;
  }

  /** Returns the deadline in milliseconds. */
  public long timeoutMs() {
    return timeoutMs(RequestOptions.DEFAULT_TIMEOUT_MS);
  }

  /** Returns the deadline of a route with a default of its own. */
  public long timeoutMs(long defaultMs) {
    String text = text("timeoutMs");
    long timeoutMs = text == null ? defaultMs : millis("timeoutMs", text);
    if (timeoutMs < 1 || timeoutMs > RequestOptions.MAX_TIMEOUT_MS) {
      throw bad("timeoutMs", timeoutMs + " is not within 1 to " + RequestOptions.MAX_TIMEOUT_MS);
    }
    return timeoutMs;
  }

  /** Returns for how long a request's streams may make no progress; 0 for no limit. */
  public long idleTimeoutMs() {
    String text = text("idleTimeoutMs");
    long idleMs = text == null ? 0 : millis("idleTimeoutMs", text);
    if (idleMs < 0 || idleMs > RequestOptions.MAX_TIMEOUT_MS) {
      throw bad("idleTimeoutMs", idleMs + " is not within 0 to " + RequestOptions.MAX_TIMEOUT_MS);
    }
    return idleMs;
  }

  public Consistency consistency() {
    String text = text("consistency");
    if (text == null || text.equals("linearizable")) {
      return Consistency.LINEARIZABLE;
    }
    if (text.equals("local")) {
      return Consistency.LOCAL;
    }
    throw bad("consistency", "must be local or linearizable");
  }

  /** Returns the time to live of a written value; null when there is none. */
  public Duration ttl() {
    String text = text("ttlMs");
    return text == null ? null : Duration.ofMillis(millis("ttlMs", text));
  }

  public ByteEncoding encoding() {
    String text = text("encoding");
    if (text == null || text.equals("base64")) {
      return ByteEncoding.BASE64;
    }
    if (text.equals("utf8")) {
      return ByteEncoding.UTF8;
    }
    throw bad("encoding", "must be base64 or utf8");
  }

  public KeyRange range(ByteEncoding encoding) {
    return range(encoding, "prefix");
  }

  private KeyRange range(ByteEncoding encoding, String keyPrefix) {
    return KeyRange.all().gt(bound("gt", encoding)).gte(bound("gte", encoding)).lt(bound("lt", encoding))
        .lte(bound("lte", encoding)).withPrefix(bound(keyPrefix, encoding));
  }

  /** Returns the range, direction, limit and fields of a scan. */
  public ScanOptions scan(ByteEncoding encoding) {
    String limit = text("limit");
    return new ScanOptions().setRange(range(encoding)).setReverse(flag("reverse", false)).setKeys(flag("keys", true))
        .setValues(flag("values", true))
        .setLimit(limit == null ? ScanOptions.DEFAULT_LIMIT : wholeNumber("limit", limit));
  }

  /**
   * Returns where a feed begins and what it has.
   *
   * @param keyPrefix the name of the parameter with the beginning of the keys
   * @throws io.borough.error.RejectedException also {@code INVALID_CURSOR}
   */
  public ChangeOptions changes(ByteEncoding encoding, String keyPrefix) {
    String after = text("after");
    return new ChangeOptions().setAfter(after == null ? null : ChangeCursor.parse(after))
        .setSnapshot(flag("snapshot", false)).setInterleaved(flag("interleaved", false))
        .setStartOver(flag("startOver", false))
        .setRange(range(encoding, keyPrefix)).setValues(flag("values", true)).setProgress(flag("progress", false));
  }

  /** Returns the part of each value that a scan sends; null for whole values. */
  public ValueWindow window(ByteEncoding encoding, ScanOptions scan) {
    Long bytes = valueBytes(encoding, scan.isValues());
    String offset = text("valueOffset");
    if (bytes == null && offset != null) {
      throw bad("valueOffset", "needs valueBytes");
    }
    return bytes == null ? null : new ValueWindow(offset == null ? 0 : wholeNumber("valueOffset", offset), bytes);
  }

  /**
   * Returns the most bytes that are sent of each value; null for whole values.
   *
   * @param values whether the response has values
   */
  public Long valueBytes(ByteEncoding encoding, boolean values) {
    String bytes = text("valueBytes");
    if (bytes == null) {
      return null;
    } else if (encoding != ByteEncoding.BASE64) {
      throw bad("valueBytes", "needs the encoding base64, because a part of a value may end within a character");
    } else if (!values) {
      throw bad("valueBytes", "contradicts values=false; valueBytes=0 returns only the sizes");
    }
    return wholeNumber("valueBytes", bytes);
  }

  /** Returns whether a scan ends with a line that says whether its limit has cut it. */
  public boolean more() {
    return flag("more", false);
  }

  /** Returns whether a scan also has the decoded keys of declared tables' rows. */
  public boolean rowKeys() {
    return flag("rowKeys", false);
  }

  /** Returns whether a list of outboxes has those too that need no attention. */
  public boolean all() {
    return flag("all", false);
  }

  /** Returns whether an export has its timers whole. */
  public boolean exact() {
    return flag("exact", false);
  }

  /** Returns whether an import may fill a partition that has been erased. */
  public boolean force() {
    return flag("force", false);
  }

  /** Returns whether a view is read also when its rows have stopped following its partitions. */
  public boolean dated() {
    return flag("dated", false);
  }

  /** Returns whether the greatest key comes first. */
  public boolean reverse() {
    return flag("reverse", false);
  }

  /** Returns whether a view is to have every acknowledged write before it is read. */
  public boolean waits() {
    return flag("wait", false);
  }

  /** Returns the parts that name a group of a view, given between slashes or as a JSON array; null for no group. */
  public List<String> group() {
    String text = text("group");
    if (text == null || !text.startsWith("[")) {
      return text == null ? null : text.isEmpty() ? List.of() : List.of(text.split("/", -1));
    }
    JsonArray parts;
    try {
      parts = new JsonArray(text);
    } catch (DecodeException e) {
      throw bad("group", "begins with [, but is no JSON array");
    }
    if (!parts.stream().allMatch(part -> part instanceof String each
        && StandardCharsets.UTF_8.newEncoder().canEncode(each))) {
      throw bad("group", "must have only strings, without lone surrogates");
    }
    return parts.stream().map(String.class::cast).toList();
  }

  /** Returns the revision of the write that a view is to have, or null. */
  public Long revision() {
    String text = text("revision");
    return text == null ? null : wholeNumber("revision", text);
  }

  /** Returns the number behind which a list begins; 0 for its beginning. */
  public long afterNumber() {
    String text = text("after");
    return text == null ? 0 : wholeNumber("after", text);
  }

  /** Returns the beginning of the names in a list; empty for all. */
  public String prefix() {
    String text = text("prefix");
    return text == null ? "" : text;
  }

  /** Returns how many items a list may have at most: by default as many as it can. */
  public int limit(int most) {
    return count("limit", most, most);
  }

  /** Returns the most partitions that a sweep visits in a second. */
  public int rate() {
    return count("rate", SweepOptions.DEFAULT_RATE, SweepOptions.MAX_RATE);
  }

  private int count(String name, int otherwise, int most) {
    String text = text(name);
    long count = text == null ? otherwise : wholeNumber(name, text);
    if (count < 1 || count > most) {
      throw bad(name, count + " is not within 1 to " + most);
    }
    return (int) count;
  }

  /** Returns for how long a list of partitions is searched; 0 for as long as it takes. */
  public long searchMs() {
    String text = text("searchMs");
    long searchMs = text == null ? 0 : millis("searchMs", text);
    if (text != null && (searchMs < 1 || searchMs >= timeoutMs())) {
      throw bad("searchMs", searchMs + " is not within 1 to " + (timeoutMs() - 1) + ", below timeoutMs");
    }
    return searchMs;
  }

  /** Returns the cursor at which a search of partitions continues, by {@code cursor} or {@code after}; or null. */
  public String searchCursor() {
    String cursor = text("cursor");
    String after = text("after");
    if (cursor != null && after != null) {
      throw bad("cursor", "contradicts after");
    }
    return after == null || after.isEmpty() ? cursor : PartitionSearch.cursorAfter(after);
  }

  /** Refuses parameters that were not read. */
  public void end() {
    for (String name : values.keySet()) {
      if (!read.contains(name)) {
        throw bad(name, "there is no such parameter here");
      }
    }
  }

  private Buffer bound(String name, ByteEncoding encoding) {
    String text = text(name);
    return text == null ? null : encoding.decodeQuery(name, text);
  }

  private boolean flag(String name, boolean otherwise) {
    read.add(name);
    if (!values.containsKey(name)) {
      return otherwise;
    }
    String text = values.get(name);
    if (text == BARE || text.equals("true")) {
      return true;
    }
    if (text.equals("false")) {
      return false;
    }
    throw bad(name, "must be true, false or bare");
  }

  /** Returns the SHA-256 in {@code replaces}; null when it is not given. */
  public byte[] replaces() {
    String digits = text("replaces");
    if (digits != null && !digits.matches("\\p{XDigit}{64}")) {
      throw bad("replaces", "must be the SHA-256 of an export, as 64 hexadecimal digits");
    }
    return digits == null ? null : HexFormat.of().parseHex(digits);
  }

  /** Returns the text of a parameter; null when it is not given. */
  public String text(String name) {
    read.add(name);
    if (!values.containsKey(name)) {
      return null;
    }
    String text = values.get(name);
    if (text == BARE) {
      throw bad(name, "needs a value");
    }
    return text;
  }

  private static long millis(String name, String text) {
    if (text.chars().noneMatch(Character::isLetter)) {
      return wholeNumber(name, text);
    }
    try {
      return OptionValues.millis(name, text);
    } catch (IllegalArgumentException e) {
      throw bad(name, "must be a whole number of milliseconds, or a time such as 30s or 1h30m");
    }
  }

  private static long wholeNumber(String name, String text) {
    boolean digits = !text.isEmpty() && text.chars().allMatch(c -> c >= '0' && c <= '9');
    try {
      if (digits) {
        return Long.parseLong(text);
      }
    } catch (NumberFormatException e) {
      throw bad(name, "is larger than " + Long.MAX_VALUE);
    }
    throw bad(name, "must be a whole number");
  }

  private static String decode(String text) {
    byte[] bytes = RawPath.decode(text, 0, text.length(), true);
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the query is not UTF-8; encode other bytes as base64");
    }
  }

  private static BoroughException bad(String name, String problem) {
    String shown = name.length() <= 100 ? name : name.substring(0, 100) + "...";
    return ErrorCode.INVALID_ARGUMENT.failure("parameter \"" + shown + "\": " + problem);
  }
}
