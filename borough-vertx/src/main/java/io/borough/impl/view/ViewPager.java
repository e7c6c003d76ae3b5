package io.borough.impl.view;

import io.borough.Entry;
import io.borough.KeyRange;
import io.borough.ScanOptions;
import io.borough.View;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Reads one page of a view's rows or groups. Thread: the caller's context. */
final class ViewPager<T> {
  private static final int MAX_PAGE_BYTES = 1 << 20;

  private final List<T> items = new ArrayList<>();
  private final ScanOptions options;
  private final int limit;
  private final UnaryOperator<Buffer> positionOfKey;
  private final Function<Entry, T> decode;
  private Buffer last; // a position, or null
  private long bytes;

  ViewPager(ScanOptions options, Buffer after, UnaryOperator<Buffer> positionOfKey, Function<Entry, T> decode) {
    this.options = options;
    this.limit = options.getLimit() < 0 ? View.MAX_PAGE_ROWS : (int) options.getLimit();
    this.last = after;
    this.positionOfKey = positionOfKey;
    this.decode = decode;
  }

  /** Throws {@code INVALID_ARGUMENT} for options that a page cannot have. */
  static void check(ScanOptions options) {
    if (options == null || !options.isKeys() || !options.isValues()) {
      throw ViewDeclaration.invalid("the options of a view's list are null, or leave out keys or values");
    } else if (options.getLimit() == 0 || options.getLimit() > View.MAX_PAGE_ROWS) {
      throw ViewDeclaration.invalid("a page has 1 to " + View.MAX_PAGE_ROWS + " rows, and not " + options.getLimit());
    }
  }

  /** Returns null at the beginning. Throws {@code INVALID_ARGUMENT} when the check fails or refuses the position. */
  static Buffer positionOf(String cursor, Predicate<Buffer> check) {
    if (cursor == null || cursor.isEmpty()) {
      return null;
    }
    Buffer position;
    try {
      Buffer decoded = Buffer.buffer(Base64.getUrlDecoder().decode(cursor));
      position = check.test(decoded) ? decoded : null;
    } catch (IllegalArgumentException e) {
      position = null;
    }
    if (position == null) {
      throw ViewDeclaration.invalid("the cursor is not that of a view's page");
    }
    return position;
  }

  /** Fills the page from a range of stored keys, and returns whether more items follow. */
  Future<Boolean> read(ViewStore store, KeyRange stored) {
    return store.scanWhile(new ScanOptions(options).setLimit(limit + 1).setRange(stored), this::add).map(all -> !all);
  }

  private boolean add(Entry stored) {
    bytes += stored.key().length() + stored.value().length();
    if (items.size() == limit || bytes > MAX_PAGE_BYTES && !items.isEmpty()) {
      return false;
    }
    items.add(decode.apply(stored));
    last = positionOfKey.apply(stored.key());
    return true;
  }

  List<T> items() {
    return items;
  }

  String cursor() {
    return last == null ? null : Base64.getUrlEncoder().withoutPadding().encodeToString(last.getBytes());
  }
}
