package io.borough.impl.view;

import io.borough.ViewRow;
import io.borough.info.ViewInfo;
import io.borough.options.BoroughOptions;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The rows of one entry, as they are stored.
 *
 * @param sourceKey the stored key of the entry's source
 * @param source what is stored under that key, if there are rows or the entry is unreadable
 * @param values the stored values, in the order of the source's positions
 * @param bytes at least what storing the rows, or removing them, adds to a batch
 * @param unreadable why the entry is skipped; null when it is not
 */
record EntryRows(Buffer sourceKey, ViewLayout.Source source, List<Buffer> values, long bytes,
    ViewInfo.Failure unreadable) {
  static final int WRITE_BYTES = 16; // what a batch counts for each write besides its key and value

  private static final int MAX_ROWS = 1_000;

  /**
   * Encodes the result of a view's function.
   *
   * @param totals null for a view without totals
   * @param amountsOf tells from a row's value what the row adds to the sums; null for a view without totals
   * @throws IllegalArgumentException when the rows cannot be stored
   */
  static EntryRows of(long generation, String partition, Buffer key, List<ViewRow> rows, TotalsShape totals,
      Function<Buffer, List<Long>> amountsOf, BoroughOptions limits) {
    require(rows != null, () -> "the function returned null; an entry without rows has an empty list");
    require(rows.size() <= MAX_ROWS, () -> "the function returned " + rows.size() + " rows; at most " + MAX_ROWS);
    Buffer sourceKey = ViewLayout.sourceKey(generation, partition, key);
    Buffer entryId = rows.isEmpty() ? null : ViewLayout.entryId(partition, key);
    Map<Buffer, Integer> counts = new HashMap<>();
    List<Buffer> positions = new ArrayList<>();
    List<Buffer> values = new ArrayList<>();
    List<List<Long>> amounts = new ArrayList<>();
    long sourceBytes = Integer.BYTES + key.length() + (totals == null ? 0 : Integer.BYTES);
    long rowBytes = 0;
    for (ViewRow row : rows) {
      require(row != null, () -> "the function returned null as a row");
      Buffer position = ViewLayout.position(row.key(), entryId, counts.merge(row.key(), 1, Integer::sum) - 1);
      Buffer value = ViewLayout.rowValue(partition, key, row.value());
      int keyBytes = ViewLayout.ROW_PREFIX_BYTES + position.length();
      requireAtMost("a row's key takes ", keyBytes, limits.getMaxKeyBytes(), "maxKeyBytes");
      requireAtMost("a row's value takes ", value.length(), limits.getMaxValueBytes(), "maxValueBytes");
      if (totals != null) {
        totals.check(row);
        amounts.add(amountsOf.apply(row.value()));
        sourceBytes += Long.BYTES * totals.sums().size();
        rowBytes += (totals.parts().size() + 1L) // at most, because rows share totals
            * (WRITE_BYTES + ViewLayout.ROW_PREFIX_BYTES + 1 + row.key().length() + Total.bytes(totals.sums().size()));
      }
      sourceBytes += Integer.BYTES + position.length();
      rowBytes += WRITE_BYTES + keyBytes + value.length();
      requireAtMost("the rows' keys take ", sourceBytes, limits.getMaxValueBytes(), "maxValueBytes");
      requireAtMost("the rows take ", rowBytes + sourceBytes, limits.getMaxBatchBytes() / 4,
          "a quarter of maxBatchBytes");
      positions.add(position);
      values.add(value);
    }
    return new EntryRows(sourceKey, new ViewLayout.Source(key, positions, amounts), values,
        rowBytes + sourceBytes + sourceKey.length() + WRITE_BYTES, null);
  }

  /** Returns what is stored for an entry that the function cannot read. */
  static EntryRows skipped(long generation, ViewInfo.Failure entry, BoroughOptions limits) {
    EntryRows none = of(generation, entry.partition(), entry.key(), List.of(), null, null, limits);
    return new EntryRows(none.sourceKey, none.source, none.values, none.bytes, entry);
  }

  private static void requireAtMost(String what, long bytes, long limit, String option) {
    require(bytes <= limit, () -> what + bytes + " bytes in the view; at most " + limit + ", which is " + option);
  }

  private static void require(boolean holds, Supplier<String> message) {
    if (!holds) {
      throw new IllegalArgumentException(message.get());
    }
  }
}
