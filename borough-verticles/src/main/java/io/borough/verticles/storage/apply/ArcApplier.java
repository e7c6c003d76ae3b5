package io.borough.verticles.storage.apply;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.probe.Probes;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.wire.WireWriter;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.statemachine.Untrimmed;
import io.borough.verticles.storage.batch.RawWriteBatch;
import io.borough.verticles.storage.format.KeyLayout;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.rocksdb.RocksDBException;

/**
 * Applies the entries that change which partitions a store holds. A split narrows the arc and deletes nothing. After
 * it, the store either gets its whole arc back, or is trimmed to one half. An arc's epoch never falls, so an entry that
 * comes late changes nothing.
 *
 * <p>Threads: one at a time applies; {@link #arc} and {@link #untrimmed} may be asked from any.
 */
final class ArcApplier {
  // The applier changes the arc, and then writes the batch. A reader reads the store, and then checks the arc. So a
  // reader that misses records which a trim has removed also finds that their partition has left.
  private volatile Arc arc;
  // The applier writes the last trim, and then sets this to null. The leader waits for null, and then reads timers,
  // messages and tasks. So it finds none of the other half.
  private volatile Untrimmed untrimmed;
  private boolean ends; // whether the entry that is being applied leaves no foreign records

  ArcApplier(Arc arc, Untrimmed untrimmed) {
    this.arc = arc;
    this.untrimmed = untrimmed;
  }

  /** Returns the partitions that the shard holds; null when no entry has said it yet. */
  Arc arc() {
    return arc;
  }

  Untrimmed untrimmed() {
    return untrimmed;
  }

  /** Takes a newer arc. An untrimmed store takes only its whole former arc, and only before trimming has begun. */
  void set(RawWriteBatch batch, Arc next) {
    boolean fits = untrimmed == null || !untrimmed.decided() && next.spans(untrimmed.first(), untrimmed.last());
    if (fits && (arc == null || next.epoch() > arc.epoch())) {
      hold(batch, next);
      if (untrimmed != null) {
        end(batch);
      }
    }
  }

  /** Narrows the arc to the half below a split's point, and returns whether the split counts. */
  boolean split(RawWriteBatch batch, RingSplit split, long term, long index) {
    if (arc == null || untrimmed != null || split.number() <= arc.epoch()
        || Long.compareUnsigned(split.point(), arc.first()) <= 0
        || Long.compareUnsigned(split.point(), arc.last()) > 0) {
      return false;
    }
    note(batch, new Untrimmed(arc.first(), arc.last(), split.number(), split.groupId(), term, index, false,
        Buffer.buffer()));
    hold(batch, new Arc(arc.first(), split.point() - 1, split.number(), List.of(), List.of()));
    return true;
  }

  /**
   * Takes a part of what the store has as its arc, and removes some of the other records. A store that has never
   * applied the split's entry, such as a recovered one, becomes untrimmed by its first trim.
   *
   * @return whether the store holds the entry's arc
   */
  boolean trim(RawWriteBatch batch, LogEntry.Trim entry, long term, long index, TrimApplier records)
      throws RocksDBException {
    Arc next = entry.arc();
    if (arc == null || next.epoch() < arc.epoch()) {
      return false;
    }
    boolean isSame = next.spans(arc.first(), arc.last());
    if (untrimmed == null && isSame) {
      return true;
    }
    Untrimmed state = untrimmed != null ? untrimmed
        : new Untrimmed(arc.first(), arc.last(), 0, RingSplit.NONE.groupId(), term, index, true, Buffer.buffer());
    if (!(state.decided() ? next.liesWithin(arc.first(), arc.last()) : next.liesWithin(state.first(), state.last()))) {
      return false;
    }
    byte[] rest = records.remove(next, isSame ? state.next().getBytes() : new byte[0], entry.limit());
    Probes.reached("a trim takes several entries", rest != null);
    note(batch, state.trimmedUpTo(rest == null ? new byte[0] : rest));
    hold(batch, next);
    if (rest == null) {
      end(batch);
    }
    return true;
  }

  /** Returns whether the entry that is being applied ends the untrimmed state. */
  boolean ends() {
    return ends;
  }

  /** Notes that the entry's changes were written. */
  void written() {
    if (ends) {
      ends = false;
      untrimmed = null;
    }
  }

  private void hold(RawWriteBatch batch, Arc next) {
    assert arc == null || next.epoch() >= arc.epoch() || broken("the arc goes back from " + arc + " to " + next);
    assert untrimmed == null || next.liesWithin(untrimmed.first(), untrimmed.last())
        || broken("the store takes " + next + ", of which it lacks a part");
    batch.put(KeyLayout.ARC_KEY, WireWriter.bytesOf(next));
    arc = next;
  }

  private void note(RawWriteBatch batch, Untrimmed next) {
    assert untrimmed == null || next.decided() || broken("a split begins in a store that is not trimmed");
    batch.put(KeyLayout.UNTRIMMED_KEY, WireWriter.bytesOf(next));
    untrimmed = next;
  }

  private void end(RawWriteBatch batch) {
    batch.delete(KeyLayout.UNTRIMMED_KEY);
    ends = true;
  }

  /** See {@link StoreMemory#checkAtRest}. */
  boolean checkAtRest() {
    return !ends || broken("the leader does not learn that a split has ended");
  }
}
