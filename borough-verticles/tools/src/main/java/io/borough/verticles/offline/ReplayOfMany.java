package io.borough.verticles.offline;

import io.borough.impl.async.Environment;
import io.borough.impl.topology.Arc;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.storage.AppliedWrite;
import io.borough.verticles.storage.StoreSeed;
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

  /** Chooses the partitions, and takes their writes. */
  public interface Reader {
    /** Returns whether an arc may have a chosen partition. */
    boolean needs(Arc arc);

    boolean isChosen(String partition);

    /** Takes a write that is no expiry. */
    void add(String partition, AppliedWrite write);

    /**
     * Takes the stores of each needed arc once, after its last write.
     *
     * @param past has the arc's partitions at the time that {@link ReplayOfMany#read} was given; null without a time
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
        read(ShardReplay.Start.download(target, route, shard, newFolder(), progress), sinceMs, null, reader);
        for (Path folder : DurableFiles.list(scratch)) {
          DurableFiles.delete(folder);
        }
      }
    }
  }

  /**
   * Replays a shard, and then its children.
   *
   * @param parentsPast the store at the time, if the shard was split off after that; otherwise null
   */
  private void read(ShardReplay.Start start, Long sinceMs, StoreSeed parentsPast, Reader reader) throws IOException {
    List<ShardReplay.Start> children = new ArrayList<>();
    ShardReplay.SplitListener seedsChild = (parent, split) -> {
      children.add(parent.seed(split, newFolder()));
      return false;
    };
    StoreSeed past = parentsPast;
    int earlyChildren = 0;
    Path folder = newFolder();
    try {
      try (ShardReplay replay = new ShardReplay(target, start, folder, seedsChild, progress, Environment.SYSTEM)) {
        if (sinceMs != null && past == null) {
          replay.advance(sinceMs);
          earlyChildren = children.size();
          Path snapshot = newFolder();
          replay.store().snapshot(snapshot);
          past = StoreSeed.make(start.shard(), newFolder(), snapshot, false);
        }
        replay.advance(PartitionReplay.END, entry -> replay.store()
            .apply(entry.term(), entry.index(), entry.commands(), reader::isChosen)
            .stream().filter(write -> write.command() != null)
            .forEach(write -> reader.add(write.command().partition(), write)));
        reader.end(replay.arc(), past, replay.store());
      }
      DurableFiles.delete(folder);
      for (int i = 0; i < children.size(); i++) {
        if (reader.needs(children.get(i).arc())) {
          read(children.get(i), sinceMs, i < earlyChildren ? null : past, reader);
        }
      }
    } finally {
      if (past != parentsPast) {
        past.close();
      }
    }
  }

  private Path newFolder() {
    return scratch.resolve(Integer.toString(folders++));
  }
}
