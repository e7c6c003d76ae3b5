package io.borough.verticles.raft.folder;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.raft.log.SegmentFile;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.ShardStores;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;

/**
 * Opens a replica's store, and tells whether store, snapshots and log fit together, with no entry missing in between.
 * Ratis would wait for a missing entry for ever. A replica that does not fit is damaged, so that it is built again from
 * the others.
 */
public final class ReplicaContinuity {
  private static final Logger LOG = EscapingLogger.of(ReplicaContinuity.class);

  private ReplicaContinuity() {}

  /**
   * Opens a replica's store. A damaged store without a snapshot is rebuilt, if its log still has the first entry: Ratis
   * then applies the log again. A power cut can damage a young store, of which the log is the only other copy.
   *
   * @param root the group's folder
   * @param snapshot the newest snapshot's folder, or null
   * @param log the folder of the log
   * @throws IOException caused by the store's failure, when it cannot be opened
   */
  public static ShardStore open(ShardId shard, ShardStores stores, Path root, Path snapshot, Path log)
      throws IOException {
    try {
      try {
        return stores.open(shard, root, snapshot);
      } catch (StorageException e) {
        if (e.code() != ErrorCode.CORRUPT_DATA || snapshot != null
            || SegmentFile.firstIndex(log) != RaftLog.LEAST_VALID_LOG_INDEX) {
          throw e;
        }
        LOG.warn("Shard {}: the store is damaged and is rebuilt from the log: {}", shard, e.getMessage());
        stores.giveUp(root);
        return stores.open(shard, root, null);
      }
    } catch (BoroughException e) {
      throw new IOException("shard " + shard + ": " + e.getMessage(), e);
    }
  }

  /**
   * Checks a store that was opened, before Ratis opens the log.
   *
   * @param snapshotIndex of the newest snapshot that there was; -1 for none
   * @param log the folder of the log
   * @throws IOException caused by {@code CORRUPT_DATA} when entries are missing
   */
  public static void check(ShardId shard, ShardStore store, long snapshotIndex, Path log) throws IOException {
    long applied = store.appliedIndex();
    if (applied < snapshotIndex) { // Ratis continues after the snapshot
      throw damaged("shard " + shard + ": the newest snapshot is of entry " + snapshotIndex
          + ", but the readable store ends at entry " + applied);
    }
    long first = SegmentFile.firstIndex(log);
    if (first > applied + 1) {
      throw damaged("shard " + shard + ": the log begins with entry " + first
          + ", and the store holds only the state of " + applied);
    }
  }

  /**
   * Refuses a replica that could not take a snapshot of its store, unless its log goes on from the snapshot before.
   * Ratis would wait for the entries in between for ever, also when the group is closed.
   *
   * @param failure why no snapshot was taken; decides whether the replica counts as damaged
   */
  public static void requireReplay(ShardId shard, long snapshotIndex, Path log, IOException failure)
      throws IOException {
    long first = SegmentFile.firstIndex(log);
    if (first < 0 || first > snapshotIndex + 1) {
      throw new IOException("shard " + shard + ": the log lacks entry " + (snapshotIndex + 1)
          + ", and no later snapshot can be taken: " + failure.getMessage(), failure);
    }
  }

  private static IOException damaged(String message) {
    return new IOException(message, ErrorCode.CORRUPT_DATA.failure(message));
  }

  /**
   * Returns what is wrong when a leader's log lacks an entry that a replica has applied; else null. Terms never fall in
   * a log. So a leader with an entry of a later term at or before the applied index has another entry at that index.
   *
   * @param applied the last applied entry; null before the replica is open
   */
  public static String contradiction(TermIndex applied, AppendEntriesRequestProto request) {
    if (applied == null) {
      return null;
    }
    long index = request.getPreviousLog().getIndex();
    long term = request.getPreviousLog().getTerm();
    for (int i = 0; i < request.getEntriesCount() && request.getEntries(i).getIndex() <= applied.getIndex(); i++) {
      index = request.getEntries(i).getIndex();
      term = request.getEntries(i).getTerm();
    }
    return index > applied.getIndex() || term <= applied.getTerm() ? null
        : "this replica has applied entry " + applied.getIndex() + " of term " + applied.getTerm()
            + ", and its leader's entry " + index + " is of term " + term;
  }

  /**
   * Returns whether a replica has applied more than its leader has committed, although the leader has committed an
   * entry of its own term and so everything before. A late heartbeat says that, too: only what lasts means anything.
   *
   * @param applied the last applied entry; null before the replica is open
   */
  public static boolean isAhead(TermIndex applied, AppendEntriesRequestProto request) {
    return applied != null && request.hasPreviousLog()
        && request.getPreviousLog().getTerm() == request.getLeaderTerm()
        && request.getPreviousLog().getIndex() <= request.getLeaderCommit()
        && request.getLeaderCommit() < applied.getIndex();
  }

  /** Returns what is wrong when the log has another entry at the index that the store has applied last; else null. */
  public static BoroughException difference(ShardId shard, ShardStore store, RaftLog log) {
    long index;
    long term;
    do { // the replica already applies entries, perhaps of a later term
      index = store.appliedIndex();
      term = store.appliedTerm();
    } while (index != store.appliedIndex());
    TermIndex logged = log.getTermIndex(index);
    return logged == null || logged.getTerm() == term ? null
        : ErrorCode.CORRUPT_DATA.failure("the store of shard " + shard + " has applied entry " + index
            + " of term " + term + ", which is of term " + logged.getTerm() + " in its log");
  }
}
