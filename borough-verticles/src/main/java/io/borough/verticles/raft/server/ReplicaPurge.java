package io.borough.verticles.raft.server;

import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.PurgeReason;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.raft.folder.ReplicaFolders;
import io.borough.verticles.raft.log.LogFiles;
import io.borough.verticles.raft.snapshot.SnapshotStore;
import io.borough.verticles.statemachine.PurgeWait;
import io.borough.verticles.statemachine.ShardStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import org.apache.ratis.server.RaftServer;

/**
 * One purge of one replica: frees its log, its store and its snapshots of what some partitions had removed by an entry
 * of the log. It changes nothing that can be read and records nothing, so an interrupted purge is begun again.
 *
 * <p>Thread: one worker at a time; blocks on the disk.
 */
public final class ReplicaPurge implements ShardStore.Purge {
  /**
   * How long the purge keeps the log for a follower that is catching up, and then for the log backup. After that time
   * the follower needs a snapshot. The log backup loses its entries only if its need is not firm.
   */
  private static final long PATIENCE_MS = 90_000;

  private final RaftServer.Division replica;
  private final ShardStateMachine stateMachine;
  private final SnapshotStore snapshots;
  private final ReplicaFolders folders;
  private final Collection<String> partitions;
  private final long index;
  private final Ticker ticker;
  private final Deque<ShardStore.Purge> stages = new ArrayDeque<>(List.of(
      this::endLogFile, this::purgeStore, this::renewSnapshot, this::awaitOlderSnapshots, this::purgeLog,
      this::purgeKeptLog, this::awaitReceivedParts, this::awaitCopies));
  private ShardStore.Purge store;
  private long snapshotIndex; // of the first snapshot of the purged store
  private Deadline patience;
  private List<Path> uploads; // that began before the store and the log were purged
  private volatile boolean leavesGap;

  /**
   * Creates a purge that has done nothing yet.
   *
   * @param index an entry that the replica has applied
   */
  public ReplicaPurge(RaftServer.Division replica, ReplicaFolders folders, Collection<String> partitions, long index,
      Ticker ticker) {
    this.replica = replica;
    this.stateMachine = (ShardStateMachine) replica.getStateMachine();
    this.snapshots = (SnapshotStore) stateMachine.getStateMachineStorage();
    this.folders = folders;
    this.partitions = partitions;
    this.index = index;
    this.ticker = ticker;
  }

  @Override
  public PurgeWait advance() throws IOException {
    for (; !stages.isEmpty(); stages.remove()) {
      PurgeWait waitsFor = stages.element().advance();
      if (waitsFor != null) {
        return waitsFor;
      }
    }
    return null;
  }

  @Override
  public void leaveGap() {
    leavesGap = true;
  }

  /**
   * Closes the log's open file. Ratis deletes only whole files, and only those that end before the last entry of a
   * snapshot. So the replica must also have applied an entry that lies in a later file.
   */
  private PurgeWait endLogFile() throws IOException {
    RatisPatches.endSegment(replica, index);
    // This index is read before the files: a new leader may truncate the log, but never below an applied entry.
    long applied = stateMachine.appliedIndex();
    return LogFiles.read(logFolder()).endOfFilesUpTo(index) < applied ? null : new PurgeWait(PurgeReason.NEEDS_ENTRY);
  }

  private PurgeWait purgeStore() throws IOException {
    if (store == null) {
      store = stateMachine.store().purge(partitions);
    }
    return store.advance();
  }

  private PurgeWait renewSnapshot() throws IOException {
    snapshotIndex = stateMachine.renewSnapshot();
    return snapshotIndex >= 0 ? null : new PurgeWait(PurgeReason.SNAPSHOT_IN_USE);
  }

  /**
   * Waits until no older snapshot is being sent. The log is purged only afterwards, because the receiver continues with
   * the entries after that snapshot, and without them would need another snapshot at once.
   */
  private PurgeWait awaitOlderSnapshots() throws IOException {
    stateMachine.purge();
    patience = Deadline.after(ticker, PATIENCE_MS);
    return snapshots.hasAnyBefore(snapshotIndex) ? new PurgeWait(PurgeReason.OLDER_SNAPSHOT) : null;
  }

  private PurgeWait purgeLog() throws IOException {
    long last = LogFiles.read(logFolder()).endOfFilesUpTo(index);
    if (last < 0) {
      DurableFiles.sync(logFolder());
      patience = Deadline.after(ticker, PATIENCE_MS);
      return null;
    } else if (!patience.hasPassed() && snapshots.followers().firstIndex() <= last) {
      return new PurgeWait(PurgeReason.KEPT_FOR_FOLLOWER);
    } else if (last < snapshotIndex) {
      stateMachine.purgeLog(last);
    }
    return new PurgeWait(PurgeReason.LOG_FILES);
  }

  private PurgeWait purgeKeptLog() throws IOException {
    if (leavesGap || patience.hasPassed()) {
      stateMachine.keptLog().drop(index, leavesGap);
    }
    return stateMachine.keptLog().has(index) ? new PurgeWait(PurgeReason.KEPT_FOR_BACKUP) : null;
  }

  private PurgeWait awaitReceivedParts() throws IOException {
    stateMachine.purge();
    return snapshots.received().isEmpty() ? null : new PurgeWait(PurgeReason.RECEIVED_PARTS);
  }

  private PurgeWait awaitCopies() throws IOException {
    if (uploads == null) {
      uploads = folders.uploads();
    }
    return folders.waitsForCopies(uploads);
  }

  private Path logFolder() {
    return replica.getRaftStorage().getStorageDir().getCurrentDir().toPath();
  }
}
