package io.borough.verticles.storage.compaction;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A compaction that returns disk space: the key range of one table, and what compacting it frees and writes.
 *
 * @param target the table whose key range is compacted
 * @param freedBytes the obsolete bytes of all tables that take part
 * @param writtenBytes their other bytes, which are written again before any table is deleted
 */
public record CompactionPlan(Table target, long freedBytes, long writtenBytes) {
  /** Less than this is not worth a compaction and a snapshot. */
  static final long MIN_FREED_BYTES = 1 << 20;

  /** A compaction writes at most three bytes for each that it frees: at rest a quarter of a store may be obsolete. */
  private static final int WRITTEN_PER_FREED = 3;
  private static final int URGENT_WRITTEN_PER_FREED = 32;

  /** A table of a database, with its first and last key, and its estimated obsolete bytes. */
  public record Table(String name, int level, byte[] first, byte[] last, long bytes, long obsoleteBytes) {
    private boolean overlaps(byte[] from, byte[] to) {
      return Arrays.compareUnsigned(first, to) <= 0 && Arrays.compareUnsigned(from, last) <= 0;
    }
  }

  /**
   * Returns the compaction that frees most for what it writes, or null when none is worth it and fits on the disk.
   *
   * @param roomBytes what the disk can take
   * @param urgent whether a disk is full, so that smaller gains count
   */
  static CompactionPlan best(List<Table> tables, long roomBytes, boolean urgent) {
    int writtenPerFreed = urgent ? URGENT_WRITTEN_PER_FREED : WRITTEN_PER_FREED;
    Map<Integer, List<Table>> levels =
        tables.stream().collect(Collectors.groupingBy(Table::level, TreeMap::new, Collectors.toList()));
    CompactionPlan best = null;
    for (Table table : tables) {
      if (table.bytes() - table.obsoleteBytes() > writtenPerFreed * table.obsoleteBytes()) {
        continue;
      }
      CompactionPlan plan = of(table, levels);
      if (plan.freedBytes >= MIN_FREED_BYTES && plan.writtenBytes <= writtenPerFreed * plan.freedBytes
          && plan.writtenBytes + plan.writtenBytes / 4 <= roomBytes // the bytes are estimates
          && (best == null || plan.cost() < best.cost())) {
        best = plan;
      }
    }
    return best;
  }

  /** At each level RocksDB takes the tables within the range, and merges them with all that they overlap below. */
  private static CompactionPlan of(Table target, Map<Integer, List<Table>> levels) {
    long freed = 0;
    long written = 0;
    List<Table> above = List.of(target);
    for (List<Table> level : levels.values()) {
      byte[] from = above.stream().map(Table::first).min(Arrays::compareUnsigned).orElseThrow();
      byte[] to = above.stream().map(Table::last).max(Arrays::compareUnsigned).orElseThrow();
      above = new ArrayList<>(List.of(target));
      for (Table table : level) {
        if (table.overlaps(from, to)) {
          freed += table.obsoleteBytes();
          written += table.bytes() - table.obsoleteBytes();
        }
        if (table.overlaps(target.first(), target.last())) {
          above.add(table);
        }
      }
    }
    return new CompactionPlan(target, freed, written);
  }

  private double cost() {
    return (double) writtenBytes / freedBytes;
  }
}
