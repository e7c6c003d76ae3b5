package io.borough;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Rows of a {@link Table}, as {@link TableRange#page(String, int)} reads them. A service's method may return a page.
 *
 * @param rows in the order of the range
 * @param more whether further rows followed when the page was read
 * @param cursor where the next page begins: after the last row, or where this page began if it has no rows, which is
 *     null at the beginning. It is safe in a URL, shows the row's key, and stays valid when that row is deleted
 * @param <K> the keys' type
 * @param <V> the values' type
 */
public record Page<K, V>(List<Row<K, V>> rows, boolean more, @Nullable String cursor) {
  /** Copies the list. */
  public Page {
    rows = List.copyOf(rows);
  }

  /**
   * A key of a table with its value.
   *
   * @param key not null
   * @param value not null
   * @param <K> the key's type
   * @param <V> the value's type
   */
  public record Row<K, V>(K key, V value) {}

  /** {@return the keys of the rows in their order, as a {@link Listing} that is cut if more rows follow} */
  public List<K> keys() {
    return new Listing<>(rows.stream().map(Row::key).toList(), more);
  }

  /** {@return the values of the rows in their order, as a {@link Listing} that is cut if more rows follow} */
  public List<V> values() {
    return new Listing<>(rows.stream().map(Row::value).toList(), more);
  }

  /** {@return a new map of the rows, in their order} */
  public Map<K, V> toMap() {
    Map<K, V> map = new LinkedHashMap<>();
    rows.forEach(row -> map.put(row.key(), row.value()));
    return map;
  }
}
