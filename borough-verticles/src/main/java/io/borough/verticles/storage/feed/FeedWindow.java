package io.borough.verticles.storage.feed;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.storage.feed.history.FeedLog;
import io.borough.verticles.storage.feed.history.FeedLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The recent history of one replica, in memory, and the polls that wait for its next change. Older changes are in the
 * replica's {@link FeedLog}, if the node keeps files.
 *
 * <p>The window has every change after its floor and up to its head, which is the store's revision. A poll waits only
 * at the head, and each record that has one of its partitions wakes it. So a waiting poll is known to have no change up
 * to the head: it reads nothing that it has passed, and eviction cannot overtake it.
 *
 * <p>The child of a split reads the records up to the split from its parent's window. Copies would count twice, and
 * evict the history that they are to keep.
 *
 * <p>Thread: the public methods are the store's, which calls one at a time. The others may be called from any thread.
 */
public final class FeedWindow {
  /** The most records that one page examines, which bounds the time of a worker and of the lock. */
  static final int SLICE_RECORDS = 4_096;

  /** The bytes that one page reads from the files, besides its last record: those of a reader's large page. */
  private static final int SLICE_FILE_BYTES = 256 << 10;

  /** A client asks for the ring every three seconds, in case it has missed a change. */
  private static final long RING_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final FeedWindows all;
  private final Ticker ticker;
  private final ShardId shard;
  private final FeedLog files; // null when the node keeps none
  private volatile Supplier<Arc> arc;
  private Consumer<FeedRecord> diverted; // null in a node
  private final List<FeedRecord> records = new ArrayList<>(); // guarded by this, as all that follows
  private final WaitingPolls waiting = new WaitingPolls();
  private ErasedPartitions erased = new ErasedPartitions();
  private int evicted; // so many records at the beginning of the list are null
  private long bytes;
  private long floor;
  private long head;
  private long oldestWaiting; // a poll whose reader has an earlier cursor is answered, also without a change
  private boolean closed;
  private Arc refusingArc; // by which a reader that does not follow splits was last refused, and since when
  private long refusingNanos;
  private volatile Split lastSplit; // of this shard; null before the first
  private volatile Split origin; // null unless the window continues that of its parent

  /**
   * Where a history has forked.
   *
   * @param arc what the split's entry has left to the parent, with the split's number; also the child's first arc
   */
  private record Split(FeedWindow parent, Arc arc, long revision) {}

  FeedWindow(FeedWindows all, ShardId shard, long floor, long revision, Supplier<Arc> arc, FeedLog files,
      Ticker ticker) {
    this.all = all;
    this.ticker = ticker;
    this.shard = shard;
    this.arc = arc;
    this.files = files;
    this.floor = floor;
    this.head = revision;
  }

  /** Begins with the records of the replica's last close, and returns their bytes. */
  synchronized long resume(SavedWindow saved) {
    floor = Math.min(floor, saved.floor());
    records.addAll(saved.records());
    bytes = records.stream().mapToLong(FeedRecord::heldBytes).sum();
    return bytes;
  }

  /**
   * Keeps the records for the replica's next opening, unless the files have them. Called before {@link #close}. Blocks.
   *
   * @param held the partitions of which the store may have records; null for all
   */
  public void save(Path root, Arc held) {
    all.save(shard, this, root, held);
  }

  /**
   * Removes the files of the last close durably, for an erasure. The opening deletes them without a sync, and
   * continues if the disk refuses. Blocks.
   */
  public void deleteSaved(Path root) throws IOException {
    if (files == null) {
      DurableFiles.delete(root.resolve(FeedLogs.FOLDER));
      DurableFiles.sync(root);
    }
  }

  /** Returns all that polls can read from the window. */
  SavedWindow whole() {
    return newest(Integer.MAX_VALUE);
  }

  /** Returns the end of what polls can read from the window, with at most so many records. */
  SavedWindow newest(int most) {
    Split split = origin;
    SavedWindow own;
    synchronized (this) {
      int from = Math.max(evicted, records.size() - most);
      own = new SavedWindow(from == evicted ? floor : records.get(from - 1).revision(), head,
          List.copyOf(records.subList(from, records.size())), erased);
    }
    return split == null || own.floor() > split.revision() ? own
        : own.after(split.parent().newest(most - own.records().size()));
  }

  /** Returns whether the store is to append its records. */
  public boolean isRecording() {
    return diverted != null || all.keepsHistory();
  }

  /** Passes the next records to a consumer instead of keeping them; null ends that. For a store outside of a node. */
  public void divertTo(Consumer<FeedRecord> consumer) {
    diverted = consumer;
  }

  /** Adds the record of an entry that the store has written, and wakes the polls of its partitions. */
  public void append(FeedRecord record) {
    if (diverted != null) {
      diverted.accept(record);
      return;
    }
    continueAt(record.afterRevision());
    if (files != null) { // first, so that the files have whatever the window evicts
      files.append(record.afterRevision(), record.revision(), record.toBytes());
    }
    long size = record.heldBytes();
    List<OpenPoll> woken;
    synchronized (this) {
      head = record.revision();
      if (!record.hasChanges()) {
        return;
      }
      records.add(record);
      bytes += size;
      woken = waiting.takeFor(record);
    }
    woken.forEach(poll -> poll.pass(record.afterRevision()));
    all.wake(woken);
    all.added(this, size);
  }

  /**
   * Notes the store's revision after its state was replaced. If that is not the head, then the replica has not seen the
   * changes in between, and its history begins anew.
   */
  public void continueAt(long revision) {
    if (revision != head()) {
      if (files != null) {
        files.restartAt(revision);
      }
      empty(revision);
    }
  }

  /** Has the polls answered whose partitions the shard does not hold any more. */
  public void arcChanged() {
    all.wake(takeIf(poll -> !isHeld(poll)));
  }

  /**
   * Throws as {@link FeedScope#ensureHeldBy} does. Any thread.
   *
   * <p>A reader that does not follow splits starts over at {@code COMPACTED}, with the ring that it has. If that ring
   * lacks the split, the reader is refused and starts over again. So it is first told to retry, until the split has
   * ended and its node has the new ring. After an abandoned split it then just continues.
   */
  public void ensureHolds(FeedScope scope) {
    Arc held = arc();
    if (!scope.isHeldBy(held)) {
      throw scope.followsSplits() || isSettled(held) ? scope.moved()
          : ErrorCode.PARTITION_MOVED.failure("shard " + shard + " is being split");
    }
  }

  private synchronized boolean isSettled(Arc held) {
    if (!held.equals(refusingArc)) {
      refusingArc = held;
      refusingNanos = ticker.nanos();
    }
    return ticker.nanos() - refusingNanos >= RING_NANOS;
  }

  private boolean isHeld(OpenPoll poll) {
    return poll.request().scope().isHeldBy(arc());
  }

  /** Leaves the records up to now to the child of the split whose entry the store has just applied. */
  public void noteSplit() {
    lastSplit = new Split(this, arc(), head());
  }

  /** See {@link FeedLog#seed}. Blocks. */
  public void seedFiles(Path root) {
    if (files != null) {
      files.seed(root);
    }
  }

  /** Continues another window, if this one's store is just what that shard's last split has seeded. */
  void inheritFrom(FeedWindow other) {
    Split split = other.lastSplit;
    if (split != null && split.revision() == head() && split.arc().equals(arc())) {
      origin = split;
    }
  }

  /**
   * Has feeds skip a partition's changes before the revision of its erasure. The store tells this before it appends
   * that revision, and again at each opening until a {@link #scrub} has succeeded.
   */
  public synchronized void hide(String partition, long revision) {
    erased.add(partition, revision);
  }

  /** Hides the changes before each of the erasures that drop. */
  public void hide(List<OpenErasure> erasures) {
    erasures.stream().filter(OpenErasure::drops).forEach(each -> hide(each.partition(), each.revision()));
  }

  /**
   * Removes the bytes of the hidden changes from the files, durably. Every cursor stays valid, unless the disk refuses
   * a copy. One thread at a time, which may block, and runs beside the store's.
   *
   * @param kept the changes outside this arc are removed too; null while the shard may get such partitions back
   * @throws IOException when a file may still have such bytes
   */
  public void scrub(Arc kept) throws IOException {
    long through = head();
    ErasedPartitions hidden = erased();
    if (files != null) {
      files.rewrite((after, last, content) -> {
        FeedRecord record = FeedRecord.read(after, last, content);
        FeedRecord rest = record.without(hidden, kept);
        return rest == record ? content : rest.toBytes();
      });
    }
    synchronized (this) {
      erased = erased.after(isRecording() ? Math.min(floor, through) : Long.MAX_VALUE);
    }
  }

  private synchronized ErasedPartitions erased() {
    return erased;
  }

  /** Deletes the files of the history if the disk is short of space. Any thread that may block. */
  public void yieldSpace() {
    if (files != null) {
      files.yieldSpace();
    }
  }

  /**
   * Has the waiting polls answered with the head, so that their readers go on elsewhere, and frees the records. While a
   * child of a split reads them, they stay until they are evicted.
   */
  public void close() {
    all.remove(shard, this);
    Arc last = arc();
    arc = () -> last; // a child keeps this window, which must not keep the store's sessions and replies in memory
    synchronized (this) {
      closed = true;
    }
    if (all.hasHeirOf(this)) {
      all.wake(takeIf(poll -> true));
    } else {
      empty(head());
    }
    if (files != null) {
      files.close();
    }
  }

  /** Returns whether this window continues another one, through one split or several. */
  boolean descendsFrom(FeedWindow other) {
    Split split = origin;
    return split != null && (split.parent() == other || split.parent().descendsFrom(other));
  }

  private void empty(long revision) {
    origin = null;
    all.evictAll(this);
    List<OpenPoll> released;
    synchronized (this) {
      released = takeIf(poll -> true);
      floor = revision;
      head = revision;
      oldestWaiting = 0;
    }
    all.wake(released);
  }

  /** Returns the partitions that the shard holds; null while it does not know them. */
  Arc arc() {
    return arc.get();
  }

  synchronized long head() {
    return head;
  }

  synchronized boolean isClosed() {
    return closed;
  }

  /** Returns the next records after a revision, or null when the window lacks some or is closed. */
  FeedSlice after(long revision) {
    return isClosed() ? null : keptAfter(revision);
  }

  private FeedSlice keptAfter(long revision) {
    Split split = origin;
    if (split == null || revision >= split.revision()) {
      return ownAfter(revision);
    }
    ErasedPartitions hidden = erased(); // before the read, as for the files
    FeedSlice inherited = split.parent().keptAfter(revision);
    Probes.reached("a feed reads the history that a split's child has inherited", inherited != null);
    return inherited == null || inherited.end() == revision ? null : new FeedSlice(
        inherited.records().stream().takeWhile(record -> record.revision() <= split.revision()).toList(),
        Math.min(inherited.end(), split.revision()), head(), hidden.and(inherited.erased()));
  }

  private synchronized FeedSlice ownAfter(long revision) {
    if (revision < floor) {
      return null;
    }
    int from = evicted;
    for (int high = records.size(); from < high;) { // the first record that ends after the revision
      int middle = from + high >>> 1;
      if (records.get(middle).revision() <= revision) {
        from = middle + 1;
      } else {
        high = middle;
      }
    }
    int to = Math.min(records.size(), from + Probes.limit("the records of a feed's page", SLICE_RECORDS, 8));
    long end = to < records.size() ? records.get(to).afterRevision() : Math.max(revision, head);
    return new FeedSlice(new ArrayList<>(records.subList(from, to)), end, head, erased);
  }

  /** Returns whether the files may have the changes after a revision. Does not block. */
  boolean mayHaveInFiles(long revision) {
    return files != null && revision >= files.floor();
  }

  /** Returns the next records after a revision from the files, or null when they lack some. Blocks. */
  FeedSlice fromFiles(long revision) {
    ErasedPartitions hidden = erased(); // before the read: a scrub forgets the erasures whose files it has replaced
    List<FeedRecord> read = new ArrayList<>();
    long[] readBytes = {0};
    files.read(revision, (after, last, content) -> {
      read.add(FeedRecord.read(after, last, content));
      readBytes[0] += content.length;
      return readBytes[0] < Probes.limit("the bytes of a feed's read of files", SLICE_FILE_BYTES, 2_048);
    });
    if (read.isEmpty()) {
      return null;
    }
    long end = read.get(read.size() - 1).revision();
    return new FeedSlice(read, end, Math.max(end, head()), hidden); // the files get each record before the window
  }

  /**
   * Keeps a poll until it is woken. Returns false, and does not keep it, when it has not reached the head, or its
   * reader's cursor or ring is outdated.
   */
  synchronized boolean await(OpenPoll poll) {
    if (poll.request().after() < oldestWaiting || !isHeld(poll)) {
      poll.endWait();
      return false;
    } else if (closed || poll.position() < head) {
      return false;
    }
    waiting.add(poll);
    return true;
  }

  /** Has the polls answered whose time is over, and those that want to know that the head has moved. */
  void releaseDue() {
    all.wake(takeIf(poll -> !poll.mayWait() || poll.request().progress() && poll.request().after() < head));
  }

  /** Has the polls answered whose readers have an earlier cursor than the head, also those that a worker has now. */
  void releaseOutdated() {
    synchronized (this) {
      oldestWaiting = head;
    }
    all.wake(takeIf(poll -> poll.request().after() < head));
  }

  private synchronized List<OpenPoll> takeIf(Predicate<OpenPoll> condition) {
    List<OpenPoll> taken = waiting.takeIf(condition);
    for (OpenPoll poll : taken) {
      poll.pass(head);
      poll.endWait();
    }
    return taken;
  }

  /** Removes the oldest record, and returns its bytes. */
  synchronized long evictOldest() {
    FeedRecord oldest = records.set(evicted++, null);
    floor = oldest.revision();
    if (evicted > records.size() / 2) {
      records.subList(0, evicted).clear();
      evicted = 0;
    }
    long size = oldest.heldBytes();
    bytes -= size;
    return size;
  }

  /** Removes all records, and returns their bytes. */
  synchronized long evictAll() {
    long size = bytes;
    records.clear();
    evicted = 0;
    bytes = 0;
    floor = head;
    return size;
  }
}
