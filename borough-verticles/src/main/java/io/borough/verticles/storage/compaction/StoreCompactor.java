package io.borough.verticles.storage.compaction;

import io.borough.error.StorageException;
import io.borough.verticles.statemachine.ShardStore.Reclaimed;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.borough.verticles.storage.rocks.OverlaidRocksDb;
import io.borough.verticles.storage.rocks.RocksSettings;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.rocksdb.LiveFileMetaData;

/**
 * Finds the tables of one database that are largely obsolete, and compacts them. RocksDB compacts when levels grow, so
 * by itself it keeps removed and overwritten values until much more is written.
 *
 * <p>It works in passes over the tables, one step a call. Everything is learned from the tables, so a restart forgets
 * nothing. Thread: one at a time, beside those that apply and read; blocks on the disk. Bound: a sample for each table.
 */
public final class StoreCompactor {
  private final GuardedRocksDb database;
  private final RocksSettings settings;
  private final LongSupplier rangeDeletions;
  private final Map<String, Examined> examined = new HashMap<>(); // by the table's name
  private Set<String> known = Set.of(); // the tables at the beginning of the last pass
  private Deque<String> pass; // the tables that are still to be examined; null between passes

  /** A table's sample, and how far the database had been written when the two were last compared. */
  private record Examined(TableSample sample, long sequence, long rangeDeletions) {}

  /**
   * Creates a compactor that knows no table yet.
   *
   * @param rangeDeletions counts the ranges that were deleted in the database
   */
  public StoreCompactor(GuardedRocksDb database, RocksSettings settings, LongSupplier rangeDeletions) {
    this.database = database;
    this.settings = settings;
    this.rangeDeletions = rangeDeletions;
  }

  /**
   * Takes a step as {@link io.borough.verticles.statemachine.ShardStore#reclaim} says.
   *
   * @param compaction compacts the key range of a table
   */
  public Reclaimed step(long roomBytes, boolean urgent, Consumer<CompactionPlan.Table> compaction) {
    List<LiveFileMetaData> tables = database.use("list the tables", OverlaidRocksDb::getLiveFilesMetaData);
    Set<String> names = namesOf(tables);
    examined.keySet().retainAll(names);
    if (tables.stream().mapToLong(LiveFileMetaData::size).sum() < CompactionPlan.MIN_FREED_BYTES) {
      return Reclaimed.NOTHING;
    }
    CompactionPlan plan = CompactionPlan.best(estimates(tables), roomBytes, urgent);
    if (plan != null) {
      examined.remove(plan.target().name()); // so that a compaction that fails is not repeated within this pass
      compaction.accept(plan.target());
      return Reclaimed.COMPACTED;
    }
    if (pass == null) {
      pass = new ArrayDeque<>(names);
      if (!urgent) {
        pass.retainAll(known); // under load RocksDB itself soon replaces most new tables
      }
      known = names;
    }
    while (!pass.isEmpty()) {
      String name = pass.remove();
      if (names.contains(name) && examine(name)) {
        return Reclaimed.EXAMINED;
      }
    }
    pass = null;
    return Reclaimed.NOTHING;
  }

  private static Set<String> namesOf(List<LiveFileMetaData> tables) {
    return tables.stream().map(GuardedRocksDb::nameOf).collect(Collectors.toSet());
  }

  private List<CompactionPlan.Table> estimates(List<LiveFileMetaData> tables) {
    long pinned = database.use("find the oldest scan", db -> db.getLongProperty("rocksdb.oldest-snapshot-sequence"));
    long oldestSequence = pinned == 0 ? Long.MAX_VALUE : pinned;
    return tables.stream().map(table -> {
      String name = GuardedRocksDb.nameOf(table);
      Examined last = examined.get(name);
      double share = last == null ? 0 : last.sample().obsoleteShare(oldestSequence);
      return new CompactionPlan.Table(
          name, table.level(), table.smallestKey(), table.largestKey(), table.size(), (long) (share * table.size()));
    }).toList();
  }

  /** Compares a table with the database, unless too little was written since the last time. Returns whether it did. */
  private boolean examine(String name) {
    Examined last = examined.get(name);
    long ranges = rangeDeletions.getAsLong();
    try {
      return database.use("examine the table " + name, db -> {
        long sequence = db.getLatestSequenceNumber(); // one number for each key that is written
        if (last != null && last.rangeDeletions() == ranges && !last.sample().mayChangeBy(sequence - last.sequence())) {
          return false;
        }
        TableSample sample =
            last != null ? last.sample() : TableSample.of(db, database.folder().resolve(name), settings);
        sample.compareWith(db, settings.uncached());
        examined.put(name, new Examined(sample, sequence, ranges));
        return true;
      });
    } catch (StorageException e) {
      if (database.tables().contains(database.folder().resolve(name))) {
        throw e;
      }
      return false; // RocksDB has replaced it meanwhile
    }
  }
}
