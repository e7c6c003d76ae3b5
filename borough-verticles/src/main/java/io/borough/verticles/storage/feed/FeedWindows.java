package io.borough.verticles.storage.feed;

import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.storage.feed.history.FeedLog;
import io.borough.verticles.storage.feed.history.FeedLogs;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The windows of all replicas of a node. They share one capacity, from which the oldest record is evicted first. The
 * newest record stays however large it is, so that a reader that has caught up gets every write.
 *
 * <p>The reader of a waiting poll has an older cursor than the poll's position, and needs the cursor when this node
 * dies. So waiting polls are answered whenever a quarter of the capacity has been written: their cursors then stay
 * within the other replicas' windows. Thread: any.
 */
public final class FeedWindows {
  private static final int REFRESHES = 4; // while the capacity is written once

  private final long capacityBytes;
  private final FeedLogs logs;
  private final Consumer<List<OpenPoll>> onWake;
  private final Map<ShardId, FeedWindow> windows = new ConcurrentHashMap<>();
  private final Queue<FeedWindow> owners = new ArrayDeque<>(); // of each record, oldest first; guarded by this
  private long bytes; // guarded by this, as the next two
  private long writtenBytes;
  private long refreshedBytes; // what was written at the last refresh

  /**
   * Creates a node's windows.
   *
   * @param capacityBytes 0 keeps no history
   * @param onWake takes polls that have stopped waiting; called on threads that apply entries, so it must be quick
   */
  FeedWindows(long capacityBytes, FeedLogs logs, Consumer<List<OpenPoll>> onWake) {
    this.capacityBytes = capacityBytes;
    this.logs = logs;
    this.onWake = onWake;
  }

  /**
   * Opens the window of a store, whose history is what its files have, and after a split its parent's. It hides the
   * store's open erasures before any poll can find it. Blocks.
   *
   * @param root the folder of the store's group
   * @param revision the store's
   * @param arc returns the partitions that the shard holds, or null, on any thread
   * @param lastChange a revision after which the store has had no change for feeds
   */
  public FeedWindow open(ShardId shard, Path root, long revision, Supplier<Arc> arc, List<OpenErasure> erasures,
      long lastChange) {
    FeedLog files = shard.equals(ShardId.SYSTEM) || saves(shard) ? null // no feed reads the ring
        : logs.open(shard, root, revision);
    FeedWindow window = new FeedWindow(this, shard, lastChange, revision, arc, files, logs.ticker());
    window.hide(erasures);
    if (saves(shard)) {
      try (FeedLog log = logs.openSaved(shard, root, revision)) {
        resume(window, SavedWindow.takeFrom(log, revision));
      }
    }
    windows.values().forEach(window::inheritFrom);
    windows.put(shard, window);
    return window;
  }

  private boolean saves(ShardId shard) {
    return keepsHistory() && !logs.keepsFiles() && !shard.equals(ShardId.SYSTEM);
  }

  /** Spreads the records evenly among the others, or the first shard to open would be the first to lose them all. */
  private synchronized void resume(FeedWindow window, SavedWindow saved) {
    bytes += window.resume(saved);
    long others = owners.size();
    long own = saved.records().size();
    for (long moved = 0, added = 0; own > 0 && moved + added < others + own;) {
      if (added < own && added * others <= moved * own) {
        owners.add(window);
        added++;
      } else {
        owners.add(owners.remove());
        moved++;
      }
    }
    evictExcess();
  }

  /** See {@link FeedWindow#save}. */
  void save(ShardId shard, FeedWindow window, Path root, Arc held) {
    if (saves(shard)) {
      SavedWindow saved = window.whole().newest();
      try (FeedLog log = logs.openSaved(shard, root, saved.floor())) {
        saved.writeTo(log, held);
      }
    }
  }

  void remove(ShardId shard, FeedWindow window) {
    windows.remove(shard, window);
  }

  /** Returns a shard's window, or null when this node has no open store of the shard. */
  FeedWindow find(ShardId shard) {
    return windows.get(shard);
  }

  boolean hasHeirOf(FeedWindow window) {
    return windows.values().stream().anyMatch(open -> open.descendsFrom(window));
  }

  boolean keepsHistory() {
    return capacityBytes > 0;
  }

  void wake(List<OpenPoll> polls) {
    if (!polls.isEmpty()) {
      onWake.accept(polls);
    }
  }

  /** Counts a window's new record, and evicts what does not fit any more. */
  void added(FeedWindow window, long recordBytes) {
    synchronized (this) {
      owners.add(window);
      bytes += recordBytes;
      writtenBytes += recordBytes;
      evictExcess();
      if (writtenBytes - refreshedBytes < capacityBytes / REFRESHES) {
        return;
      }
      refreshedBytes = writtenBytes;
    }
    windows.values().forEach(FeedWindow::releaseOutdated);
  }

  private void evictExcess() {
    while (bytes > capacityBytes && owners.size() > 1) {
      bytes -= owners.remove().evictOldest();
    }
  }

  synchronized void evictAll(FeedWindow window) {
    long freed = window.evictAll();
    if (freed > 0) {
      bytes -= freed;
      owners.removeIf(owner -> owner == window);
    }
  }

  /** See {@link FeedWindow#releaseDue}. */
  void releaseDue() {
    windows.values().forEach(FeedWindow::releaseDue);
  }

  long capacityBytes() {
    return capacityBytes;
  }

  synchronized long bytes() {
    return bytes;
  }

  /** Returns the bytes of all records since the start. */
  synchronized long writtenBytes() {
    return writtenBytes;
  }
}
