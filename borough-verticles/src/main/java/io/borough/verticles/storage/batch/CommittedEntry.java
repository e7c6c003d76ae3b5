package io.borough.verticles.storage.batch;

import io.borough.impl.topology.FeatureLevel;
import io.borough.verticles.entry.CommandResult;
import io.borough.verticles.entry.EntryDate;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.storage.format.AppliedState;
import io.borough.verticles.storage.format.RunningDigest;
import java.util.List;

/**
 * The log entry that is being applied, with the times that hold for all its changes.
 *
 * @param bytes the entry as the log has it
 * @param timeMs the log's clock, which never goes back, whatever time the entry carries
 * @param timersMs the time by which timers run
 */
public record CommittedEntry(long term, long index, byte[] bytes, LogEntry decoded, long timeMs, long timersMs) {
  /** Returns whether the entry is applied by the rules of a feature level, or of a later one. */
  public boolean hasLevel(int level) {
    return decoded.level() >= level;
  }

  public boolean isTrim() {
    return decoded instanceof LogEntry.Trim;
  }

  /** Returns the time of day that feeds, erasures and backups show for the entry. */
  public long dateMs() {
    return EntryDate.of(bytes, timersMs);
  }

  /** Returns the state that a store reaches by this entry. */
  public AppliedState stateAfter(AppliedState before, long revision, List<CommandResult> results) {
    long storedDateMs = hasLevel(FeatureLevel.LEVEL_13) ? EntryDate.of(bytes, EntryDate.NONE) : EntryDate.NONE;
    long digest = RunningDigest.next(before.digest(), index, bytes, results);
    return new AppliedState(term, index, revision, timeMs, digest, storedDateMs);
  }
}
