package io.borough.impl.message;

import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordMessage;
import java.util.UUID;

/** The messages about removing the bytes of erased partitions from a node's disk; since feature level 11. */
public sealed interface PurgeMessages extends RecordMessage {

  /** Asks a node how far it has purged its replica of a group; answered with {@link PurgeState}. */
  record PurgeRequest(UUID groupId) implements PurgeMessages {}

  /**
   * How far a replica is purged. The index falls when the replica is opened again or installs a snapshot.
   *
   * @param purgedIndex the erasures with a purge index up to this one have left no bytes; -1 for none, and {@link
   *     Long#MAX_VALUE} when the node has no file of the group
   * @param pin what the next purge does or waits for, as a clause for users; empty when none is due
   */
  record PurgeState(long purgedIndex, String pin) implements PurgeMessages {
    /** The pin that the next backup of the log releases. */
    public static final String KEPT_FOR_BACKUP = "the log is kept until it is in the backup";
  }

  /** Asks a shard's leader for a log entry that changes nothing; answered with {@link Ack}. */
  record WantEntry(ShardId shard) implements PurgeMessages {}
}
