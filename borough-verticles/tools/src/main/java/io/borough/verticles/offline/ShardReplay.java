package io.borough.verticles.offline;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Environment;
import io.borough.impl.message.BackupMessages.BackupFile;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.LogFile;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.backup.store.MomentId;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.storage.StoreSeed;
import io.borough.verticles.storage.format.AppliedDigestChain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * One shard's store, which begins as its checkpoint in a backup and advances through the log of later moments. It holds
 * one entry at a time, and compares itself with the cluster's state at each cut. One thread; blocks.
 */
final class ShardReplay implements AutoCloseable {
  private final BackupTarget target;
  private final ShardId shard;
  private final List<MomentId> moments;
  private final LongConsumer progress;
  private final StoreSeed store;
  private int position; // of the first moment that is not applied completely
  private Moment.Cut cut; // of that moment; null until it is opened
  private LogFile.Reader entries; // of that cut; null when it has no file
  private LogFile.Entry next; // read, and not applied yet
  private long timeMs;

  /**
   * Downloads the checkpoint, and makes the store in a folder.
   *
   * @param progress is told the size of each file that was read
   */
  ShardReplay(BackupTarget target, Chain.Route route, Manifest.Shard shard, Path folder, LongConsumer progress)
      throws IOException {
    this(target, route, shard, folder, progress, Environment.SYSTEM);
  }

  ShardReplay(BackupTarget target, Chain.Route route, Manifest.Shard shard, Path folder, LongConsumer progress,
      Environment environment) throws IOException {
    this.target = target;
    this.shard = shard.shard();
    this.moments = new ArrayList<>(route.moments());
    this.progress = progress;
    Path checkpoint = Files.createDirectories(folder.resolve("download"));
    for (BackupFile file : shard.files()) {
      target.download(route.base().id(), file, checkpoint.resolve(file.name()));
      progress.accept(file.bytes());
    }
    store = StoreSeed.make(shard.shard(), folder, checkpoint, environment.allowsCompactions());
    timeMs = store.timeMs();
    try {
      DurableFiles.delete(checkpoint);
      if (store.index() < shard.applied().index()) {
        throw ErrorCode.CORRUPT_DATA.failure("the checkpoint of shard " + shard.shard() + " has entry " + store.index()
            + ", and the manifest says " + shard.applied().index());
      }
      String mismatch = store.storedArc().mismatch(route.base().arcOf(shard));
      if (mismatch != null) {
        throw ErrorCode.CORRUPT_DATA.failure("the checkpoint of shard " + shard.shard() + ": " + mismatch);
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
      if (cut == null) {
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
        }
      }
      endMoment();
    }
  }

  private void openMoment() {
    Moment moment = target.log().moment(moments.get(position));
    Restore.requireReadable("moment " + moment.id(), moment.featureLevel());
    cut = moment.cut(shard);
    if (cut.log() != null) {
      entries = target.log().open(moment, cut);
      next = read();
    }
  }

  /** Returns the next entry that the store lacks, or null at the end of the file. */
  private LogFile.Entry read() {
    LogFile.Entry entry = entries.next();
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
    }
    if (entries != null) {
      entries.close();
      entries = null;
      progress.accept(cut.log().bytes());
    }
    cut = null;
    timeMs = store.timeMs();
  }

  private boolean digestsDiffer() {
    return store.digest() != cut.digest() && store.digest() != AppliedDigestChain.NONE
        && cut.digest() != AppliedDigestChain.NONE;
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
