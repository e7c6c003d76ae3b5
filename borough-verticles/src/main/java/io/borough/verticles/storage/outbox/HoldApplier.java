package io.borough.verticles.storage.outbox;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.ErrorCode;
import io.borough.impl.command.outbox.MessageHold;
import io.borough.impl.wire.RecordCodec;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.batch.CommittedEntry;
import io.borough.verticles.storage.batch.RawWriteBatch;
import io.borough.verticles.storage.format.AppliedState;
import io.borough.verticles.storage.format.KeyLayout;
import io.borough.verticles.storage.rocks.OverlaidRocksDb;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * Applies the steps of a {@link MessageHold}, and tells a backup where the store stood at the last step.
 *
 * <p>Threads: one at a time applies, and any may call the public methods.
 */
public final class HoldApplier {
  private volatile MessageHold.State state;
  private volatile MessageHold.Position position;
  private long changedIndex; // all entries after this index were steps of holds, which change no data

  public HoldApplier(MessageHold.State state, long appliedIndex) {
    this.state = state;
    this.changedIndex = appliedIndex;
  }

  /**
   * Reads the value of {@link KeyLayout#HOLD_KEY}, which may be null.
   *
   * @throws io.borough.error.StorageException {@code CORRUPT_DATA}
   */
  public static MessageHold.State stateOf(byte[] stored) {
    try {
      return stored == null ? MessageHold.State.NONE
          : RecordCodec.of(MessageHold.State.class).read(new WireReader(stored));
    } catch (WireFormatException e) {
      throw ErrorCode.CORRUPT_DATA.failure("the hold of messages is unreadable: " + e.getMessage(), e);
    }
  }

  /** Returns the last step that has counted. */
  public MessageHold.State state() {
    return state;
  }

  /** Returns where the store stood after that step, or null if no step has counted since the store was opened. */
  public MessageHold.Position position() {
    return position;
  }

  /** Begins an entry of any kind. */
  public void begin(CommittedEntry entry) {
    if (!(entry.decoded() instanceof LogEntry.Hold)) {
      changedIndex = entry.index();
    }
  }

  /** Returns whether a hold lasts at a time of the log's clock. */
  public boolean lastsAt(long timeMs) {
    return timeMs < state.untilMs();
  }

  /**
   * Applies a step, and returns whether it counts.
   *
   * @param after the state that the store reaches if the step counts
   */
  public boolean apply(RawWriteBatch batch, CommittedEntry entry, MessageHold step, AppliedState after) {
    if (!state.admits(step, entry.timeMs())) {
      return false;
    }
    assert step.token() > state.token() || step.token() == state.token() && step.step() > state.step()
        || broken("a hold goes back from " + state + " to " + step);
    assert changedIndex < entry.index() || broken("the step of a hold counts as a change at " + changedIndex);
    position = new MessageHold.Position(after.term(), after.index(), after.revision(), after.digest(), entry.dateMs(),
        changedIndex);
    state = new MessageHold.State(step.token(), step.step(), entry.timeMs() + step.forMs(), entry.index());
    batch.put(KeyLayout.HOLD_KEY, WireWriter.bytesOf(state));
    return true;
  }

  /** Forgets the hold, so that a new cluster can begin with any token. */
  public void forget(OverlaidRocksDb db, WriteOptions writes) throws RocksDBException {
    db.delete(writes, KeyLayout.HOLD_KEY);
    state = MessageHold.State.NONE;
  }
}
