package io.borough.verticles.offline;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Environment;
import io.borough.impl.message.backup.BackupMessages.BackupFile;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.LogFile;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.backup.store.MomentId;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.storage.format.RunningDigest;
import io.borough.verticles.storage.stopped.StoreSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * One shard's store, which begins as its checkpoint in a backup, or as its parent's store at a split, and advances
 * through the log of later moments. It holds one entry at a time, and compares itself with the cluster's state at each
 * cut. One thread; blocks.
 */
final class ShardReplay implements AutoCloseable {
  private final BackupTarget target;
  private final List<MomentId> moments;
  private final LongConsumer progress;
  private final SplitListener listener;
  private final StoreSeed store;
  private final Deque<Moment.Split> splits = new ArrayDeque<>(); // that lie ahead in the open file
  private ShardId shard;
  private Arc arc; // that the ring has given to the shard
  private int position; // of the first moment that is not applied completely
  private Moment moment; // that one; null until it is opened
  private Moment.Cut cut; // of that moment
  private LogFile.Reader entries; // of that cut; null when it has no file
  private LogFile.Entry next; // read, and not applied yet
  private long timeMs;

  /**
   * The state at which a replay begins.
   *
   * @param checkpoint a folder, which the replay deletes
   * @param index the entry that the checkpoint must have
   * @param moments those that continue the checkpoint
   */
  record Start(ShardId shard, Arc arc, Path checkpoint, long index, List<MomentId> moments) {
    /** Downloads a shard's checkpoint into the folder of its replay, and tells the size of each file. */
    static Start download(BackupTarget target, Chain.Route route, Manifest.Shard shard, Path folder,
        LongConsumer progress) throws IOException {
      Path checkpoint = Files.createDirectories(folder.resolve("download"));
      for (BackupFile file : shard.files()) {
        target.download(route.base().id(), file, checkpoint.resolve(file.name()));
        progress.accept(file.bytes());
      }
      return new Start(shard.shard(), route.base().arcOf(shard), checkpoint, shard.applied().index(), route.moments());
    }
  }

  /** Is told when a replay has applied the entry of a committed split, so that its store is that of both halves. */
  interface SplitListener {
    /** Returns whether the replay continues as the child, and not as the parent. */
    boolean reached(ShardReplay replay, Moment.Split split);
  }

  /**
   * Makes the store in a folder.
   *
   * @param progress is told the size of each file that was read
   */
  ShardReplay(BackupTarget target, Start start, Path folder, SplitListener listener, LongConsumer progress,
      Environment environment) throws IOException {
    this.target = target;
    this.shard = start.shard();
    this.arc = start.arc();
    this.moments = new ArrayList<>(start.moments());
    this.listener = listener;
    this.progress = progress;
    store = StoreSeed.make(shard, folder, start.checkpoint(), environment.allowsCompactions());
    timeMs = store.timeMs();
    try {
      DurableFiles.delete(start.checkpoint());
      if (store.index() < start.index()) {
        throw ErrorCode.CORRUPT_DATA.failure("the checkpoint of shard " + shard + " has entry " + store.index()
            + ", and the manifest says " + start.index());
      }
      String mismatch = store.storedArc().mismatch(arc);
      if (mismatch != null) {
        throw ErrorCode.CORRUPT_DATA.failure("the checkpoint of shard " + shard + ": " + mismatch);
      }
    } catch (IOException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** Returns the shard of a backup that holds a point of the ring. */
  static Manifest.Shard shardAt(Manifest backup, long point) {
    return backup.shards().stream().filter(shard -> Long.compareUnsigned(shard.arcStart(), point) <= 0)
        .max((one, other) -> Long.compareUnsigned(one.arcStart(), other.arcStart()))
        .orElseThrow(() -> ErrorCode.CORRUPT_DATA.failure("backup " + backup.id() + " lacks its first shard"));
  }

  /** Adds the moments of a later route from the same backup. */
  void extend(Chain.Route later) {
    long last = moments.isEmpty() ? 0 : moments.get(moments.size() - 1).number();
    later.moments().stream().filter(moment -> moment.number() > last).forEach(moments::add);
  }

  StoreSeed store() {
    return store;
  }

  /** Returns the points that the shard has at the entry reached. */
  Arc arc() {
    return arc;
  }

  /** Links the store's files into a new folder, from which the child of the split that was just reached starts. */
  Start seed(Moment.Split split, Path checkpoint) {
    store.snapshot(checkpoint);
    return new Start(split.child(), arcFrom(split.point(), arc.last()), checkpoint, split.index(),
        List.copyOf(moments.subList(position, moments.size())));
  }

  private Arc arcFrom(long first, long last) {
    return new Arc(first, last, arc.epoch(), List.of(), List.of());
  }

  /** Returns the earliest time up to which a replay has the last entry, also where the clock was set back before it. */
  long timeMs() {
    return Math.max(timeMs, store.timeMs());
  }

  /** Applies the moments that have nothing after a time, and then the entries before the first that is later. */
  void advance(long untilMs) {
    advance(untilMs, entry -> store.apply(entry.term(), entry.index(), entry.commands()));
  }

  /** Advances likewise, and leaves it to the caller to apply each entry that is not one of Raft's own. */
  void advance(long untilMs, Consumer<LogFile.Entry> apply) {
    int whole = moments.size();
    while (whole > position && moments.get(whole - 1).untilMs() > untilMs) {
      whole--;
    }
    for (; position < moments.size(); position++) {
      if (moment == null) {
        openMoment();
      }
      for (; next != null; next = read()) {
        if (next.commands() == null) {
          store.apply(next.term(), next.index(), null);
        } else if (position >= whole && store.timeAfter(next.index(), next.commands()) > untilMs) {
          return;
        } else {
          apply.accept(next);
          timeMs = timeMs();
          if (!splits.isEmpty() && splits.element().index() == next.index()) {
            pass(splits.remove());
          }
        }
      }
      endMoment();
    }
  }

  private void openMoment() {
    moment = target.log().moment(moments.get(position));
    Restore.requireReadable("moment " + moment.id(), moment.featureLevel());
    openCut();
    next = read();
  }

  /** Leaves out a split whose point has left the arc: the backup that the replay has begun with has its child. */
  private void openCut() {
    cut = moment.cut(shard);
    splits.clear();
    moment.splits().stream().filter(split -> split.parent().equals(shard) && arc.hasPoint(split.point()))
        .forEach(splits::add);
    entries = cut.log() == null ? null : target.log().open(moment, cut);
  }

  private void pass(Moment.Split split) {
    if (store.untrimmed() == null || store.untrimmed().index() != split.index()
        || store.arc().last() != split.point() - 1) {
      throw lackOf(split);
    }
    if (listener.reached(this, split)) {
      closeCut();
      shard = split.child();
      arc = arcFrom(split.point(), arc.last());
      openCut();
    } else {
      arc = arcFrom(arc.first(), split.point() - 1);
    }
  }

  private BoroughException lackOf(Moment.Split split) {
    return ErrorCode.CORRUPT_DATA.failure(describeMoment() + " lacks the split that makes shard " + split.child()
        + " at entry " + split.index());
  }

  /** Returns the next entry that the store lacks, or null at the end of the file. */
  private LogFile.Entry read() {
    LogFile.Entry entry = entries == null ? null : entries.next();
    while (entry != null && entry.index() <= store.index()) {
      entry = entries.next();
    }
    if (entry != null && entry.index() > store.index() + 1) {
      throw gapBefore(entry.index());
    }
    return entry;
  }

  private void endMoment() {
    if (store.index() < cut.index()) {
      throw gapBefore(cut.index() + 1);
    } else if (store.index() > cut.index() || store.revision() != cut.revision() || digestsDiffer()) {
      throw ErrorCode.CORRUPT_DATA.failure(describeMoment() + " does not lead to the state that the cluster had: the"
          + " replay has revision " + store.revision() + " after entry " + store.index() + ", and the cluster had "
          + cut.revision() + " after entry " + cut.index() + ", with another digest");
    } else if (!splits.isEmpty()) {
      throw lackOf(splits.element());
    }
    closeCut();
    moment = null;
    timeMs = store.timeMs();
  }

  private void closeCut() {
    if (entries != null) {
      entries.close();
      entries = null;
      progress.accept(cut.log().bytes());
    }
  }

  private boolean digestsDiffer() {
    return store.digest() != cut.digest() && store.digest() != RunningDigest.NONE
        && cut.digest() != RunningDigest.NONE;
  }

  private BoroughException gapBefore(long index) {
    return ErrorCode.CORRUPT_DATA.failure(describeMoment() + " has a gap: entries " + (store.index() + 1) + " to "
        + (index - 1) + " are missing");
  }

  private String describeMoment() {
    return "the log of shard " + shard + " in " + target + "/" + moments.get(position).manifest();
  }

  @Override
  public void close() {
    try (store) {
      if (entries != null) {
        entries.close();
      }
    }
  }
}
