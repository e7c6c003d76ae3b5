package io.borough.verticles.shard.replica;

import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.verticles.statemachine.PurgeWait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

/** Opens, closes and deletes the logs of a node. Thread: a worker, one at a time for each group; all methods block. */
public interface ShardLogs {
  /**
   * Opens a log that is closed, and its store. Creates both when the node has no replica of the group.
   *
   * @param request its initial peers count only while the log has no configuration; a replica that is added has none
   * @param again whether the replica has stopped by itself, so that its disk is in doubt
   */
  ShardLog open(OpenGroup request, boolean again, ShardLog.Listener listener);

  /** Adds to the folder of a split's seed what the log needs to open it, with elections after the given term. */
  void prepareSeed(Path folder, long term) throws IOException;

  /** Closes a log and its store if they are open, and keeps their files. */
  void close(UUID groupId);

  /**
   * Deletes what there is of a closed replica. A later replica of the group on this node neither votes for nor leads
   * with a log that ends before the given entry, by which this one was removed.
   */
  void delete(UUID groupId, long term, long index);

  /** Returns why this node may still have erased data of a group that is not open, or null when it has none. */
  PurgeWait waitsForClosed(UUID groupId) throws IOException;
}
