package io.borough;

import io.borough.Page.Row;
import io.borough.codec.Codec;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.encoding.KeyPlaces;
import io.borough.impl.encoding.OrderedCodecs;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a {@link Table} between two keys, in one direction; a table is the range of all its rows. Immutable: each
 * bound returns a narrower range. Bounds refer to the ascending order of the keys, also in a {@link #reversed} range.
 *
 * <p>Thread: the actor's context.
 *
 * @param <K> the keys' type
 * @param <V> the values' type
 */
public sealed class TableRange<K, V> permits Table {
  /** The most rows of a page. */
  public static final int MAX_PAGE_ROWS = 10_000;

  final Declaration declared;
  final Codec<K> keys;
  final Codec<V> values;
  private final KeyRange range; // has one lower and one upper bound, and no prefix
  private final boolean reverse;

  TableRange(Declaration declared, Codec<K> keys, Codec<V> values, KeyRange range, boolean reverse) {
    this.declared = declared;
    this.keys = keys;
    this.values = values;
    this.range = range;
    this.reverse = reverse;
  }

  /**
   * Returns the rows with this key or a greater one.
   *
   * @param key not null
   * @return a range
   */
  public TableRange<K, V> from(K key) {
    return within(KeyRange.all().gte(lowest(key)));
  }

  /**
   * Returns the rows with a greater key.
   *
   * @param key not null
   * @return a range
   */
  public TableRange<K, V> after(K key) {
    Buffer end = endOfScales(key);
    return within(end != null ? KeyRange.all().gte(end) : KeyRange.all().gt(lowest(key)));
  }

  /**
   * Returns the rows with this key or a smaller one.
   *
   * @param key not null
   * @return a range
   */
  public TableRange<K, V> through(K key) {
    Buffer end = endOfScales(key);
    return within(end != null ? KeyRange.all().lt(end) : KeyRange.all().lte(lowest(key)));
  }

  /**
   * Returns the rows with a smaller key.
   *
   * @param key not null
   * @return a range
   */
  public TableRange<K, V> before(K key) {
    return within(KeyRange.all().lt(lowest(key)));
  }

  /**
   * Returns the rows whose encoded keys begin with an encoded key: for strings, those that begin with a text.
   *
   * @param prefix not null
   * @return a range
   */
  public TableRange<K, V> withPrefix(K prefix) {
    return within(startingWith(lowest(prefix)));
  }

  /** {@return the same rows in the opposite order} */
  public TableRange<K, V> reversed() {
    return new TableRange<>(declared, keys, values, range, !reverse);
  }

  /**
   * Reads the first page, as {@link #page(String, int)} does.
   *
   * @param limit the most rows
   * @return the page
   */
  public Future<Page<K, V>> page(int limit) {
    return page(null, limit);
  }

  /**
   * Reads the rows that follow a cursor in this range's direction. No cursor leads out of the range.
   *
   * <p>Both arguments may come from a client unchecked. For a limit outside its range, or a text that is no cursor of
   * this table, the future fails with a {@link HandlerException} of the status 400 and the reason {@code INVALID_PAGE}.
   * It fails with {@code BATCH_TOO_LARGE} when the rows are larger together than {@code maxBatchBytes}.
   *
   * @param cursor the {@link Page#cursor} of the previous page; null or empty for the first page
   * @param limit the most rows, 1 to {@value #MAX_PAGE_ROWS}
   * @return the page, which has fewer rows than the limit only when no more follow
   */
  public Future<Page<K, V>> page(@Nullable String cursor, int limit) {
    ReadTurn turn = declared.reading();
    if (limit < 1 || limit > MAX_PAGE_ROWS) {
      return invalidPage("a page has 1 to " + MAX_PAGE_ROWS + " rows, and not " + limit);
    } else if (cursor == null || cursor.isEmpty()) {
      return read(turn, limit, null);
    }
    Buffer last = keyOf(cursor);
    if (last == null) {
      return foreignCursor();
    }
    return within(reverse ? KeyRange.all().lt(last) : KeyRange.all().gt(last)).read(turn, limit, cursor)
        .recover(cause -> cause instanceof BoroughException known && known.code() == ErrorCode.KEY_TOO_LARGE
            ? foreignCursor() : Future.failedFuture(cause));
  }

  /**
   * Reads any number of rows, as {@link ReadTurn#scan} does. A service's method may return the stream: its caller then
   * reads the rows as they are now, while later turns go on.
   *
   * @return a stream, paused until a handler is set
   */
  public ReadStream<Row<K, V>> scan() {
    return declared.reading().scan(options()).map(this::row);
  }

  /** Deletes the rows of this range when the turn succeeds, at a bounded cost however many they are. */
  public void clear() {
    declared.writing().clear(range);
  }

  private Future<Page<K, V>> read(ReadTurn turn, int limit, String cursor) {
    return turn.list(options().setLimit(limit)).map(entries -> {
      List<Row<K, V>> rows = entries.stream().map(this::row).toList();
      return new Page<>(rows, Listing.isCut(entries),
          rows.isEmpty() ? cursor : cursorOf(entries.get(entries.size() - 1).key()));
    });
  }

  private ScanOptions options() {
    return new ScanOptions().setRange(range).setReverse(reverse);
  }

  final Row<K, V> row(Entry entry) {
    return new Row<>(declared.decodeRow(keys, withoutPrefix(entry.key()), keys, entry.key()),
        declared.decodeRow(values, entry.value(), keys, entry.key()));
  }

  private Buffer withoutPrefix(Buffer key) {
    return key.getBuffer(declared.key().length(), key.length());
  }

  static String cursorOf(Buffer key) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(key.getBytes());
  }

  /** Returns the stored key that a cursor names, or null when it names no key of this table. */
  private Buffer keyOf(String cursor) {
    try {
      Buffer key = Buffer.buffer(Base64.getUrlDecoder().decode(cursor));
      if (!KeyRange.prefix(declared.key()).contains(key)) {
        return null;
      }
      keys.decode(withoutPrefix(key));
      return key;
    } catch (RuntimeException e) { // also anything that a user's codec throws
      return null;
    }
  }

  private Future<Page<K, V>> foreignCursor() {
    return invalidPage("the cursor is not one of " + declared);
  }

  private Future<Page<K, V>> invalidPage(String why) {
    return Future.failedFuture(new HandlerException(400, "INVALID_PAGE", why));
  }

  /** Returns the rows that are also within other bounds. */
  private TableRange<K, V> within(KeyRange other) {
    KeyRange lower = compare(other.startInclusive(), range.startInclusive()) > 0 ? other : range;
    Buffer end = other.endExclusive();
    KeyRange upper = end != null && compare(end, range.endExclusive()) < 0 ? other : range;
    KeyRange both = KeyRange.all().gt(lower.gt()).gte(lower.gte()).lt(upper.lt()).lte(upper.lte());
    return new TableRange<>(declared, keys, values, both, reverse);
  }

  private static int compare(Buffer one, Buffer other) {
    return Arrays.compareUnsigned(one.getBytes(), other.getBytes());
  }

  static KeyRange startingWith(Buffer prefix) {
    return KeyRange.all().gte(prefix).lt(KeyRange.prefix(prefix).endExclusive());
  }

  /** Returns a key as a bound. That of a decimal is before all scales of its number. */
  private Buffer lowest(K key) {
    Buffer bytes = encodedBound(key);
    return declared.stored(Objects.requireNonNullElse(OrderedCodecs.withoutScale(keys, bytes), bytes));
  }

  /** Returns the bound after all scales of a decimal's number; null for any other key. */
  private Buffer endOfScales(K key) {
    Buffer number = OrderedCodecs.withoutScale(keys, encodedBound(key));
    return number == null ? null : KeyRange.prefix(declared.stored(number)).endExclusive();
  }

  private Buffer encodedBound(K key) {
    return declared.encodeBy(each -> KeyPlaces.toRead(keys, each).getFirst(), key, "key");
  }

  @Override
  public String toString() {
    return declared.toString();
  }
}
