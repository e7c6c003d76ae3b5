package io.borough.verticles.storage.compaction;

import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.message.PurgeReason;
import io.borough.impl.topology.Arc;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.statemachine.PurgeWait;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.format.KeySpace.Trait;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.borough.verticles.storage.rocks.ManifestRenewal;
import io.borough.verticles.storage.rocks.OverlaidRocksDb;
import io.borough.verticles.storage.rocks.RocksSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.rocksdb.LiveFileMetaData;

/**
 * Frees the files of one database of the keys and values that some partitions have removed or overwritten so far.
 *
 * <p>Thread: one at a time, beside those that apply and read; blocks on the disk.
 */
public final class TablePurge {
  private final GuardedRocksDb database;
  private final RocksSettings settings;
  private final BiConsumer<byte[], byte[]> compaction;
  private final long sequence; // of the last write before this purge
  private final Deque<Range> ranges = new ArrayDeque<>(); // that are still to be compacted
  private Set<String> compacting; // the inputs of compactions that began beside older scans; null while there are scans
  private Set<Path> replaced; // the files that RocksDB is still to delete; null before the manifest is renewed

  private record Range(byte[] first, byte[] last) {}

  /**
   * Begins a purge, and writes the write buffer to a table.
   *
   * @param kept unless null, everything outside this arc is purged too
   * @param compaction rewrites the tables from a key to another
   */
  public TablePurge(GuardedRocksDb database, RocksSettings settings, Collection<String> partitions, Arc kept,
      BiConsumer<byte[], byte[]> compaction) {
    this.database = database;
    this.settings = settings;
    this.compaction = compaction;
    this.sequence = database.use("read the last sequence", OverlaidRocksDb::getLatestSequenceNumber);
    database.flush();
    List<KeySpace> scattered = KeySpace.where(each -> each.is(Trait.CONTENT) && !each.isByPartition());
    ranges.add(new Range(scattered.get(0).prefix(), KeyLayout.afterAll(scattered.get(scattered.size() - 1).prefix())));
    List<byte[]> prefixes = partitions.stream().filter(each -> !each.equals(OpenErasure.FOREIGN))
        .map(KeyLayout::prefix).sorted(Arrays::compareUnsigned).toList();
    List<LiveFileMetaData> tables = tables();
    for (KeySpace space : KeySpace.where(each -> each.is(Trait.CONTENT) && each.isByPartition())) {
      long ofSpace = tables.stream().filter(table -> table.smallestKey()[0] == space.id()).count();
      if (prefixes.size() > Math.max(1, ofSpace)) {
        add(space, prefixes.get(0), prefixes.get(prefixes.size() - 1)); // or tables would be rewritten many times
      } else {
        prefixes.forEach(prefix -> add(space, prefix, prefix));
      }
      if (kept != null && kept.first() != 0) {
        ranges.add(new Range(space.prefix(), space.key(KeyLayout.from(kept.first()))));
      }
      if (kept != null && kept.last() != -1) {
        ranges.add(new Range(space.key(KeyLayout.from(kept.last() + 1)), KeyLayout.afterAll(space.prefix())));
      }
    }
  }

  private void add(KeySpace space, byte[] firstPrefix, byte[] lastPrefix) {
    ranges.add(new Range(space.key(firstPrefix), KeyLayout.afterAll(space.key(lastPrefix))));
  }

  /** Goes on as {@link io.borough.verticles.statemachine.ShardStore.Purge#advance} says. */
  public PurgeWait advance() throws IOException {
    if (compacting == null) {
      long oldest = database.use("find the oldest scan", db -> db.getLongProperty("rocksdb.oldest-snapshot-sequence"));
      if (oldest != 0 && oldest < sequence) {
        return new PurgeWait(PurgeReason.OLDER_SCAN);
      }
      compacting = compactionInputs();
    }
    compacting.retainAll(compactionInputs());
    // A compaction that began while an older scan was open copies the erased values for that scan. If it ended during
    // the rewrite below, RocksDB would take its output for a table that is rewritten already, and skip it.
    if (!compacting.isEmpty()) {
      return new PurgeWait(PurgeReason.OLDER_COMPACTION);
    }
    for (; !ranges.isEmpty(); ranges.remove()) {
      if (!database.hasCompactionRoom(settings)) {
        return new PurgeWait(PurgeReason.NO_ROOM);
      }
      compaction.accept(ranges.element().first(), ranges.element().last());
    }
    if (replaced == null) {
      ManifestRenewal.renew(database, settings);
      replaced = new HashSet<>(DurableFiles.list(database.folder()));
      replaced.removeIf(file -> !file.getFileName().toString().matches("\\d+\\.sst|MANIFEST-\\d+"));
    }
    replaced.removeAll(database.tables()); // at each call, since a table may have been unfinished
    replaced.remove(ManifestRenewal.current(database));
    replaced.removeIf(Files::notExists);
    if (!replaced.isEmpty()) {
      return new PurgeWait(PurgeReason.REPLACED_TABLES);
    }
    DurableFiles.sync(database.folder());
    return null;
  }

  private Set<String> compactionInputs() {
    return tables().stream().filter(LiveFileMetaData::beingCompacted).map(GuardedRocksDb::nameOf)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private List<LiveFileMetaData> tables() {
    return database.use("list the tables", OverlaidRocksDb::getLiveFilesMetaData);
  }
}
