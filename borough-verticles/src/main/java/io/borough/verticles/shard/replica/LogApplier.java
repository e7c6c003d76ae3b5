package io.borough.verticles.shard.replica;

import io.borough.error.StorageException;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.shard.time.ReplicaClock;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.Untrimmed;
import java.util.List;
import org.slf4j.Logger;

/**
 * Applies a replica's committed entries to its store, and tells its clock and the reads that wait.
 *
 * <p>Threads: the log's, one at a time. Any thread may read, and await an index.
 */
public final class LogApplier {
  private static final Logger LOG = EscapingLogger.of(LogApplier.class);
  private static final long NOBODY = Long.MAX_VALUE;

  private final ReplicaClock clock;
  private final ShardLog.Listener listener;
  private volatile ShardStore store;
  private volatile long appliedIndex = -1;
  private volatile long awaitedIndex = NOBODY;
  private volatile long lastOnOpening = Long.MAX_VALUE;

  public LogApplier(ReplicaClock clock, ShardLog.Listener listener) {
    this.clock = clock;
    this.listener = listener;
  }

  /** Continues from a store that was just opened, or has just installed a snapshot. */
  public void continueFrom(ShardStore opened) {
    store = opened;
    clock.heard(opened.timeMs(), false);
    appliedIndex = opened.appliedIndex();
  }

  /** Notes the last entry that the log had when it was opened. Only later entries tell the present time. */
  public void setLastOnOpening(long index) {
    lastOnOpening = index;
  }

  /** Applies an entry and returns its results. If this throws, the replica must fail and apply nothing more. */
  public List<CommandResult> apply(long term, long index, byte[] entry) {
    List<CommandResult> results = store.apply(term, index, entry);
    Untrimmed split = store.untrimmed();
    if (split != null && !split.decided() && split.index() == index && !results.isEmpty()) {
      seed(split);
    }
    clock.heard(store.timeMs(), index > lastOnOpening);
    appliedIndex = Math.max(appliedIndex, index); // a lower index is a replay
    return results;
  }

  /** Makes the seed before the next entry, so that it is the same on all replicas. A failure abandons the split. */
  private void seed(Untrimmed split) {
    try {
      store.seed();
    } catch (StorageException e) {
      LOG.warn("This node has no seed for split {}: {}", split.number(), e.getMessage());
    }
  }

  /** Notes an entry of the log's own, such as a configuration. Throws as {@link #apply} does. */
  public void passOver(long term, long index) {
    store.passOver(term, index);
    appliedIndex = Math.max(appliedIndex, index);
  }

  /** Reports the awaited index if it is applied. The log calls this after each entry and each snapshot. */
  public void wakeReaders() {
    if (appliedIndex >= awaitedIndex) {
      awaitedIndex = NOBODY;
      listener.applied();
    }
  }

  /** Requests a call of {@link ShardLog.Listener#applied} once the index is applied. A later call replaces it. */
  void awaitApplied(long index) {
    awaitedIndex = index;
    wakeReaders(); // it may have been applied just before
  }

  /** Returns the last applied index, or -1 when there is none. */
  public long appliedIndex() {
    return appliedIndex;
  }

  /** Returns the store; null before it is open. */
  public ShardStore store() {
    return store;
  }

  ReplicaClock clock() {
    return clock;
  }
}
