package io.borough;

import io.borough.codec.Codec;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rows of a {@link View}, as they were at one moment.
 *
 * @param rows in the order of the range
 * @param more whether further rows followed when the page was read
 * @param cursor where the next page begins: after the last row, or where this page began if it has no rows, which is
 *     null at the beginning. It is safe in a URL, shows the row's key, and stays valid when that row is removed or the
 *     view is built again
 */
public record ViewPage(List<Row> rows, boolean more, @Nullable String cursor) {
  /** Copies the list. */
  public ViewPage {
    rows = List.copyOf(rows);
  }

  /**
   * A row with the entry that it was made of.
   *
   * @param key the row's key
   * @param value the row's value
   * @param partition the entry's partition
   * @param sourceKey the entry's key
   */
  public record Row(Buffer key, Buffer value, String partition, Buffer sourceKey) {
    /**
     * Decodes a key that {@link ViewRow#of} has encoded.
     *
     * @param type the key's class
     * @param <K> the key's type
     * @return a new object
     * @throws IllegalArgumentException when the bytes are not of this type
     */
    public <K> K keyAs(Class<K> type) {
      return Codec.ordered(type).decode(key);
    }

    /**
     * Decodes a value that {@link ViewRow#of} has encoded.
     *
     * @param type the value's class
     * @param <V> the value's type
     * @return a new object
     * @throws IllegalArgumentException when the bytes are not of this type, or when the view's function is known to
     *     fill a field that this row has under another name
     */
    public <V> V valueAs(Class<V> type) {
      return ViewRow.valueAs(type, value);
    }
  }
}
