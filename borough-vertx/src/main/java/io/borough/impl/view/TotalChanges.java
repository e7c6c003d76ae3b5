package io.borough.impl.view;

import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What some added and removed rows change in the totals of one generation, so that each total is corrected once. It
 * needs only the sources, which have the keys and the amounts of their rows. One thread.
 */
final class TotalChanges {
  private final long generation;
  private final Map<Buffer, Total> changes = new HashMap<>(); // by the stored keys
  private long bytes;

  TotalChanges(long generation) {
    this.generation = generation;
  }

  void add(ViewLayout.Source source) {
    count(source, 1);
  }

  void remove(ViewLayout.Source source) {
    count(source, -1);
  }

  private void count(ViewLayout.Source source, int sign) {
    for (int i = 0; i < source.amounts().size(); i++) {
      Total row = Total.ofRow(source.amounts().get(i), sign);
      for (Buffer key : ViewLayout.totalKeys(generation, ViewLayout.keyOf(source.positions().get(i)))) {
        int known = changes.size();
        changes.merge(key, row, Total::plus);
        bytes += changes.size() == known ? 0 : EntryRows.WRITE_BYTES + key.length() + Total.bytes(row.sums().size());
      }
    }
  }

  /** Returns at least what the corrections add to a batch. */
  long bytes() {
    return bytes;
  }

  /** Returns the stored keys of the totals that change. */
  List<Buffer> keys() {
    return changes.keySet().stream().filter(key -> !changes.get(key).isZero()).toList();
  }

  /** Returns the next value of a total, given the stored one. Both are null for a group without rows. */
  Buffer corrected(Buffer key, Buffer stored) {
    Total next = stored == null ? changes.get(key) : Total.decode(stored).plus(changes.get(key));
    return next.count() == 0 ? null : next.encode();
  }
}
