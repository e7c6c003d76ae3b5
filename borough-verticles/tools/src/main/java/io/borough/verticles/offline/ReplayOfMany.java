package io.borough.verticles.offline;

import io.borough.impl.async.Environment;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.LogFile;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.storage.stopped.AppliedWrite;
import io.borough.verticles.storage.stopped.StoreSeed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Replays the shards of many partitions one after another, so that each file of a route is read once. It follows both
 * halves of a split. Its reader must heed erasures. One thread; blocks, and fails as {@link PartitionReplay} does.
 */
public final class ReplayOfMany {
  private final BackupTarget target;
  private final Chain.Route route;
  private final Path scratch;
  private final LongConsumer progress;
  private int folders;
  private long reachedMs;

  /** Chooses the partitions, and takes their writes. */
  public interface Reader {
    /** Returns whether an arc may have a chosen partition. */
    boolean needs(Arc arc);

    boolean isChosen(String partition);

    /**
     * Takes a write that is no expiry.
     *
     * @param atMs the earliest time up to which a replay has the write, also where the clock was set back before it
     */
    void add(String partition, AppliedWrite write, long atMs);

    /** Takes an expiry, as {@link #add} takes other writes. */
    default void addExpiry(String partition, AppliedWrite expiry, long atMs) {}

    /** Returns whether {@link #end} reads the past, which takes a second store. */
    default boolean readsPast() {
      return false;
    }

    /**
     * Takes the stores of each needed arc once, after its last write.
     *
     * @param past has the arc's partitions at the time that {@link ReplayOfMany#read} was given; null without a time,
     *     and unless the reader {@link #readsPast}
     */
    default void end(Arc arc, StoreSeed past, StoreSeed present) throws IOException {}
  }

  /**
   * Prepares a replay.
   *
   * @param scratch an empty folder, which the caller deletes
   * @param progress is told the size of each file that was read
   */
  public ReplayOfMany(BackupTarget target, Chain.Route route, Path scratch, LongConsumer progress) {
    Restore.requireReadable(route.base());
    this.target = target;
    this.route = route;
    this.scratch = scratch;
    this.progress = progress;
  }

  /** Passes on the writes after a time, or for null all that follow the route's backup. */
  public void read(Long sinceMs, Reader reader) throws IOException {
    for (Manifest.Shard shard : route.base().shards()) {
      if (reader.needs(route.base().arcOf(shard))) {
        read(shard, sinceMs, PartitionReplay.END, reader);
      }
    }
  }

  /** Passes on the writes between two times of one shard of the backup, and of the shards that were split off it. */
  void read(Manifest.Shard shard, Long sinceMs, long untilMs, Reader reader) throws IOException {
    replay(ShardReplay.Start.download(target, route, shard, newFolder(), progress), sinceMs, untilMs, null, reader);
    for (Path folder : DurableFiles.list(scratch)) {
      DurableFiles.delete(folder);
    }
  }

  /** Returns the latest time that the replay of any shard has reached. */
  long reachedMs() {
    return reachedMs;
  }

  /**
   * Replays a shard, and then its children.
   *
   * @param sinceMs null if the reader takes all writes from the start, as of a shard that was split off after the time
   * @param parentsPast the store at the time, if the shard was split off after that; otherwise null
   */
  private void replay(ShardReplay.Start start, Long sinceMs, long untilMs, StoreSeed parentsPast, Reader reader)
      throws IOException {
    List<ShardReplay.Start> children = new ArrayList<>();
    ShardReplay.SplitListener seedsChild = (parent, split) -> {
      children.add(parent.seed(split, newFolder()));
      return false;
    };
    StoreSeed past = parentsPast;
    int earlyChildren = 0;
    Path folder = newFolder();
    try {
      try (ShardReplay shard = new ShardReplay(target, start, folder, seedsChild, progress, Environment.SYSTEM)) {
        if (sinceMs != null) {
          shard.advance(sinceMs);
          earlyChildren = children.size();
          past = reader.readsPast() ? copy(start.shard(), shard.store()) : null;
        }
        shard.advance(untilMs, entry -> apply(shard, entry, reader));
        reachedMs = Math.max(reachedMs, shard.timeMs());
        reader.end(shard.arc(), past, shard.store());
      }
      DurableFiles.delete(folder);
      for (int i = 0; i < children.size(); i++) {
        boolean isEarly = i < earlyChildren;
        if (reader.needs(children.get(i).arc())) {
          replay(children.get(i), isEarly ? sinceMs : null, untilMs, isEarly ? null : past, reader);
        }
      }
    } finally {
      if (past != parentsPast) {
        past.close();
      }
    }
  }

  private static void apply(ShardReplay shard, LogFile.Entry entry, Reader reader) {
    for (AppliedWrite write : shard.store().apply(entry.term(), entry.index(), entry.commands(), reader::isChosen)) {
      String partition = write.partition();
      if (write.command() != null) {
        reader.add(partition, write, shard.timeMs());
      } else if (shard.arc().contains(partition)) { // an untrimmed half of a split also expires the other half's keys
        reader.addExpiry(partition, write, shard.timeMs());
      }
    }
  }

  private StoreSeed copy(ShardId shard, StoreSeed store) throws IOException {
    Path snapshot = newFolder();
    store.snapshot(snapshot);
    return StoreSeed.make(shard, newFolder(), snapshot, false);
  }

  private Path newFolder() {
    return scratch.resolve(Integer.toString(folders++));
  }
}
