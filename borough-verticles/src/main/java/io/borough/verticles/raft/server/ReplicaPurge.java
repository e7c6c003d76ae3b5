package io.borough.verticles.raft.server;

import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.PurgeMessages.PurgeState;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.raft.folder.ReplicaFolders;
import io.borough.verticles.raft.log.LogFiles;
import io.borough.verticles.raft.snapshot.SnapshotStore;
import io.borough.verticles.shard.replica.ShardLog;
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
  /** How long the log is kept for others. Then a follower needs a snapshot, and the backup must be a full one. */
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
  public String advance() throws IOException {
    for (; !stages.isEmpty(); stages.remove()) {
      String pin = stages.element().advance();
      if (pin != null) {
        return pin;
      }
    }
    return null;
  }

  /** Only whole files are purged, and only those before the last entry of a snapshot. */
  private String endLogFile() throws IOException {
    RatisPatches.endSegment(replica, index);
    long applied = stateMachine.appliedIndex(); // before the files: one that ends before it is not truncated any more
    return LogFiles.read(logFolder()).endOfFilesUpTo(index) < applied ? null : ShardLog.NEEDS_ENTRY;
  }

  private String purgeStore() throws IOException {
    if (store == null) {
      store = stateMachine.store().purge(partitions);
    }
    return store.advance();
  }

  private String renewSnapshot() throws IOException {
    snapshotIndex = stateMachine.renewSnapshot();
    return snapshotIndex >= 0 ? null : "a snapshot is being sent or installed";
  }

  /** The log stays meanwhile, or the receiver of such a snapshot would need another one as soon as it has it. */
  private String awaitOlderSnapshots() throws IOException {
    stateMachine.purge();
    patience = Deadline.after(ticker, PATIENCE_MS);
    return snapshots.hasAnyBefore(snapshotIndex) ? "an older snapshot is being sent" : null;
  }

  private String purgeLog() throws IOException {
    long last = LogFiles.read(logFolder()).endOfFilesUpTo(index);
    if (last < 0) {
      DurableFiles.sync(logFolder());
      patience = Deadline.after(ticker, PATIENCE_MS);
      return null;
    } else if (!patience.hasPassed() && snapshots.followers().firstIndex() <= last) {
      return "the log is kept for a follower that is catching up";
    } else if (last < snapshotIndex) {
      stateMachine.purgeLog(last);
    }
    return "files of the log are not deleted yet";
  }

  private String purgeKeptLog() throws IOException {
    if (patience.hasPassed()) {
      stateMachine.keptLog().drop(index);
    }
    return stateMachine.keptLog().has(index) ? PurgeState.KEPT_FOR_BACKUP : null;
  }

  private String awaitReceivedParts() throws IOException {
    stateMachine.purge();
    return snapshots.received().isEmpty() ? null : "received parts of a snapshot are kept for ten minutes";
  }

  private String awaitCopies() throws IOException {
    if (uploads == null) {
      uploads = folders.uploads();
    }
    return folders.pinOfCopies(uploads);
  }

  private Path logFolder() {
    return replica.getRaftStorage().getStorageDir().getCurrentDir().toPath();
  }
}
