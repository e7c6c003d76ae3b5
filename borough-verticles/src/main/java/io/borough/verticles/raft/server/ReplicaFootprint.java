package io.borough.verticles.raft.server;

import io.borough.impl.message.RaftMessages.FullReplica;
import io.borough.verticles.raft.log.LogFiles;
import io.borough.verticles.shard.replica.ShardLog;
import java.util.List;

/**
 * What a replica had on its disk when it was last checked.
 *
 * @param tableBytes of its store
 * @param snapshotBytes of its newest snapshot, most of which are the store's
 */
public record ReplicaFootprint(long tableBytes, long snapshotBytes, LogFiles log) implements ShardLog.Footprint {
  /** The footprint of a replica that was not checked yet. */
  public static final ReplicaFootprint UNKNOWN = new ReplicaFootprint(0, 0, new LogFiles(List.of()));

  private static final long MIN_GAIN_BYTES = 1 << 20;

  /** Entries take space twice, in the log and in the store, and a snapshot arrives beside the store it replaces. */
  @Override
  public boolean makesRoomFor(FullReplica follower, long freeBytes) {
    if (this == UNKNOWN || follower.tableBytes() < tableBytes + MIN_GAIN_BYTES) {
      return false;
    }
    long snapshot = log.reachesBackTo(follower.appliedIndex() + 1) ? 0 : snapshotBytes;
    return snapshot + 2 * log.bytesAfter(follower.appliedIndex()) < freeBytes;
  }
}
