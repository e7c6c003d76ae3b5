package io.borough.verticles.storage.outbox;

import io.borough.impl.command.OutboxChange;
import io.borough.impl.command.outbox.MessageFloor;
import io.borough.impl.command.outbox.OutboxSweep;
import io.borough.impl.topology.Arc;
import io.borough.impl.wire.WireWriter;
import io.borough.verticles.storage.batch.RawWriteBatch;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.rocks.ReadableDb;
import org.rocksdb.RocksDBException;

/**
 * Keeps a store's {@link MessageFloors}, and applies the entries that raise them and remove the marks below them.
 * Also keeps the numbers of the store's own messages above the floors of their receivers.
 *
 * <p>Threads: one at a time applies, and any may call the public methods.
 */
public final class FloorApplier {
  // Revisions. Lost writes may have left marks above the floor, and higher floors in other shards. A recovery's leap is
  // far longer, so it also passes these numbers. Part of the format.
  private static final long SKIP_MARGIN = 1L << 32;

  // The applier raises the floors, and then writes the batch. A reader reads a mark, and then the floors. So a reader
  // that misses a mark which a sweep has removed finds the floor above it.
  private volatile MessageFloors floors;
  private volatile long markRevision;
  private volatile long skipped;

  public FloorApplier(MessageFloors floors, long skipped, long revision) {
    this.floors = floors;
    this.skipped = skipped;
    this.markRevision = revision;
  }

  public MessageFloors floors() {
    return floors;
  }

  /** Returns a revision after which no mark was set. */
  public long markRevision() {
    return markRevision;
  }

  /** Returns what the numbers of messages add to their revisions. It may be that of an entry that is being applied. */
  public long skipped() {
    return skipped;
  }

  /** Has the messages after a revision get numbers far above a floor. */
  void skipPast(RawWriteBatch batch, long revision, long floor) {
    long needed = floor / OutboxChange.MAX_MESSAGES + SKIP_MARGIN - revision;
    if (needed > skipped) {
      batch.put(OutboxLayout.SKIPPED_KEY, OutboxLayout.numberValue(revision, needed));
      skipped = needed;
    }
  }

  /** Notes that an entry with marks was written. */
  public void marksWritten(long revision) {
    markRevision = revision;
  }

  /**
   * Applies a step, and returns whether it counts. It does not if the store has other receivers than the step names.
   *
   * @param arc the store's; null while it has none, or has records outside it
   */
  public boolean apply(ReadableDb db, RawWriteBatch batch, OutboxSweep step, Arc arc) throws RocksDBException {
    if (arc == null || !step.receivers().covers(arc)) {
      return false;
    }
    MessageFloors raised = floors;
    for (MessageFloor floor : step.floors()) {
      raised = raised.raisedTo(floor);
    }
    if (!raised.equals(floors)) {
      batch.put(OutboxLayout.FLOORS_KEY, WireWriter.bytesOf(raised));
      floors = raised;
    }
    for (OutboxSweep.Mark mark : step.marks()) {
      byte[] key = OutboxLayout.mark(KeyLayout.prefix(mark.receiver()), mark.sender());
      byte[] stored = db.get(key);
      if (stored != null && OutboxLayout.numberOf(stored) < raised.numberOf(mark.sender(), mark.receiver())) {
        batch.delete(key);
      }
    }
    return true;
  }
}
