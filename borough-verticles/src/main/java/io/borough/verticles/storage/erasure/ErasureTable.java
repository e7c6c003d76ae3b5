package io.borough.verticles.storage.erasure;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.command.erasure.CompleteErasure;
import io.borough.impl.command.erasure.ErasureStep;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.wire.WireWriter;
import io.borough.verticles.storage.batch.ExpiryIndex;
import io.borough.verticles.storage.batch.RawWriteBatch;
import io.borough.verticles.storage.format.KeySpace;
import io.borough.verticles.storage.rocks.GuardedRocksDb;
import io.borough.verticles.storage.rocks.RangeIterator;
import io.borough.verticles.storage.rocks.ReadableDb;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.rocksdb.RocksDBException;

/**
 * Keeps the records of a shard's erasures, and the open ones also in memory.
 *
 * <p>Replies in sessions name no partition, so an erasure first waits until those before it have gone. Then it joins
 * the next {@link ErasureSweep}, after which replicas purge. The leader logs its completion.
 *
 * <p>Threads: one at a time changes it, and any may call the public methods. It must not be used after a failed write.
 */
public final class ErasureTable {
  private final LongSupplier oldestReply; // the log index of the oldest reply that a session keeps
  private final Map<Long, OpenErasure> byRevision = new TreeMap<>();
  private final NavigableSet<Long> complete = new TreeSet<>(); // revisions
  private volatile List<OpenErasure> open; // without the changes of an entry that is still being applied
  private volatile Arc searchArc; // null until an entry says it
  private boolean bounded = true;
  private boolean changed;
  private ErasureLayout.Sweep sweep; // null while none runs
  private long index; // of the entry that is being applied
  private long timersMs;

  private ErasureTable(LongSupplier oldestReply) {
    this.oldestReply = oldestReply;
  }

  /**
   * Reads the erasures of a store.
   *
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA} when a record cannot be read
   */
  public static ErasureTable load(ReadableDb db, LongSupplier oldestReply) throws RocksDBException {
    ErasureTable table = new ErasureTable(oldestReply);
    read(db, KeySpace.OPEN_ERASURE, OpenErasure.class, each -> table.byRevision.put(each.revision(), each));
    read(db, KeySpace.COMPLETE_ERASURE, CompleteErasure.class, each -> table.complete.add(each.revision()));
    table.sweep = ErasureLayout.read(ErasureLayout.Sweep.class, db.get(ErasureLayout.SWEEP_KEY));
    table.searchArc = GuardedRocksDb.arcOf(db.get(ErasureLayout.SEARCH_ARC_KEY), Path.of(db.getName()));
    table.open = List.copyOf(table.byRevision.values());
    return table;
  }

  private static <R extends Record> void read(ReadableDb db, KeySpace space, Class<R> type, Consumer<R> reader)
      throws RocksDBException {
    RangeIterator.forEach(db, space.prefix(), each -> reader.accept(ErasureLayout.read(type, each.value())));
  }

  /** Returns how many erasures of a kind may be open. One that drops needs a purge of each view at the same time. */
  public static int maxOpen(boolean drops) {
    return drops ? Probes.limit("the open erasures of a shard", OpenErasure.MAX_OPEN, 2) : OpenErasure.MAX_OPEN;
  }

  /** Returns how many complete erasures a shard remembers. */
  public static int maxKept() {
    return Probes.limit("the complete erasures of a shard", CompleteErasure.MAX_KEPT, 2);
  }

  /** Returns the open erasures by ascending revision. */
  public List<OpenErasure> open() {
    return open;
  }

  /** Returns the arc outside of which no shard has bytes of this shard's partitions; null when no entry has said it. */
  public Arc searchArc() {
    return searchArc;
  }

  public void setSearchArc(RawWriteBatch batch, Arc arc) {
    batch.put(ErasureLayout.SEARCH_ARC_KEY, WireWriter.bytesOf(arc));
    searchArc = arc;
  }

  /** Returns the revision of a partition's last open erasure, or 0. */
  public long erasedAt(String partition) {
    return open.stream().filter(each -> each.drops() && each.partition().equals(partition))
        .mapToLong(OpenErasure::revision).max().orElse(0);
  }

  /**
   * Returns whether a sweep is due. If unswept erasures await replies, it is due when the replies before the oldest of
   * them have gone; the other erasures wait as well, so that replicas purge once for all. Otherwise any unswept erasure
   * makes it due.
   */
  public boolean isSweepDue() {
    List<OpenErasure> waiting = open.stream().filter(each -> !each.isSwept()).toList();
    return waiting.stream().filter(OpenErasure::awaitsReplies).map(OpenErasure::index).min(Long::compare)
        .map(first -> first < oldestReply.getAsLong()).orElse(!waiting.isEmpty());
  }

  public void begin(long entryIndex, long entryTimersMs) {
    index = entryIndex;
    timersMs = entryTimersMs;
  }

  /**
   * Returns whether another erasure may begin. Those that drop and those that only purge have separate bounds, because
   * an erasure that drops waits for purges of the views, and must not take their room.
   */
  public boolean hasRoom(boolean drops) {
    return !bounded || byRevision.values().stream().filter(each -> each.drops() == drops).count() < maxOpen(drops);
  }

  /** Returns whether a partition has an open erasure, also one of the entry that is being applied. */
  public boolean isOpen(String partition) {
    return byRevision.values().stream().anyMatch(each -> each.drops() && each.partition().equals(partition));
  }

  /** Returns whether the write with a revision has begun an erasure that is still open. */
  public boolean isOpenAt(long revision) {
    return byRevision.containsKey(revision);
  }

  /**
   * Admits any number of erasures. No log entry records that, so it is only for the store that all replicas of a new
   * group copy.
   */
  public void liftBound() {
    bounded = false;
  }

  public void add(RawWriteBatch batch, String partition, boolean drops, long revision) {
    put(batch, new OpenErasure(partition, drops, revision, index, timersMs, 0));
  }

  /** Opens the purge of all that lies outside an arc, in place of the erasures there and an earlier such purge. */
  public void trimmed(RawWriteBatch batch, Arc arc) {
    open.stream().filter(each -> each.isOfSplit() || !arc.contains(each.partition()))
        .forEach(each -> remove(batch, each));
    put(batch, OpenErasure.afterSplit(index, timersMs));
  }

  private void remove(RawWriteBatch batch, OpenErasure erasure) {
    byRevision.remove(erasure.revision());
    batch.delete(ErasureLayout.open(erasure.revision()));
    changed = true;
  }

  private void put(RawWriteBatch batch, OpenErasure erasure) {
    assert erasure.isSwept() == isOpenAt(erasure.revision())
        || broken("the erasure " + erasure.revision() + " begins twice, or is swept without being open");
    assert !erasure.isSwept() || !erasure.awaitsReplies() || erasure.index() < oldestReply.getAsLong()
        || broken("the erasure " + erasure.revision() + " is swept while sessions have earlier replies");
    byRevision.put(erasure.revision(), erasure);
    batch.put(ErasureLayout.open(erasure.revision()), ErasureLayout.value(erasure));
    changed = true;
  }

  /** Applies an entry of the kind {@link io.borough.verticles.entry.LogEntry.Erasure}. */
  public void apply(ReadableDb db, RawWriteBatch batch, ExpiryIndex.All indexes, ErasureStep step)
      throws RocksDBException {
    if (step.completed().isEmpty()) {
      sweep(db, batch, indexes);
    }
    for (long revision : step.completed()) {
      OpenErasure erasure = byRevision.get(revision);
      if (erasure != null && erasure.isSwept()) {
        complete(batch, erasure, step.lastBackup());
      }
    }
  }

  private void sweep(ReadableDb db, RawWriteBatch batch, ExpiryIndex.All indexes) throws RocksDBException {
    long before = sweep == null ? Math.min(index, oldestReply.getAsLong()) : sweep.beforeIndex();
    List<OpenErasure> served =
        open.stream().filter(each -> !each.isSwept() && (!each.awaitsReplies() || each.index() < before)).toList();
    byte[] next = new ErasureSweep(db, batch, indexes, served).step(sweep == null ? null : sweep.next());
    if (next == null) {
      sweep = null;
      batch.delete(ErasureLayout.SWEEP_KEY);
      served.forEach(each -> put(batch, each.sweptAt(index)));
    } else {
      Probes.reached("a sweep of erasures takes several steps");
      sweep = new ErasureLayout.Sweep(before, next);
      batch.put(ErasureLayout.SWEEP_KEY, ErasureLayout.value(sweep));
    }
  }

  private void complete(RawWriteBatch batch, OpenErasure erasure, long lastBackup) {
    assert erasure.isSwept() || broken("the erasure " + erasure.revision() + " completes before its sweep");
    remove(batch, erasure);
    if (!erasure.drops()) {
      return;
    }
    if (complete.size() >= maxKept()) {
      batch.delete(ErasureLayout.complete(complete.pollFirst()));
    }
    complete.add(erasure.revision());
    batch.put(ErasureLayout.complete(erasure.revision()), ErasureLayout.value(new CompleteErasure(
        CompleteErasure.hashOf(erasure.partition()), PartitionHash.of(erasure.partition()), erasure.revision(),
        erasure.timeMs(), timersMs, lastBackup)));
  }

  /** Shows the entry's changes to other threads, after they were written. Returns whether it had any. */
  public boolean written() {
    boolean any = changed;
    if (any) {
      open = List.copyOf(byRevision.values());
      changed = false;
    }
    return any;
  }

  /** See {@code StoreMemory.checkAtRest}. */
  public boolean checkAtRest() {
    return !changed && open.size() == byRevision.size()
        || broken("readers do not see what entry " + index + " has done to the open erasures");
  }
}
