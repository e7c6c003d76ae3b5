package io.borough.impl.message.erasure;

import io.borough.impl.message.PurgeReason;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec.Added;
import io.borough.impl.wire.RecordMessage;
import java.util.UUID;

/** The messages about removing the bytes of erased partitions from a node's disk; since feature level 11. */
public sealed interface PurgeMessages extends RecordMessage {

  /**
   * Asks a node how far it has purged its replica of a group; answered with {@link PurgeState}.
   *
   * @param leavesGap whether a purge that waits for a log backup shall go on without one
   */
  record PurgeRequest(UUID groupId, @Added boolean leavesGap) implements PurgeMessages {}

  /**
   * How far a replica is purged. The index falls when the replica is opened again or installs a snapshot.
   *
   * @param purgedIndex the erasures with a purge index up to this one have left no bytes; -1 for none, and {@link
   *     Long#MAX_VALUE} when the node has no file of the group
   * @param waitsFor what the next purge does or waits for, as a clause for users; empty when none is due
   * @param reasonNumber the same as the number of a {@link PurgeReason}; 0 from a node of feature level 11
   */
  record PurgeState(long purgedIndex, String waitsFor, @Added int reasonNumber) implements PurgeMessages {
    public static PurgeState of(long purgedIndex, PurgeReason reason, String detail) {
      return new PurgeState(purgedIndex, reason.clause(detail), reason.number());
    }

    /** Returns the reason. Without a number, only the one reason on which a leader acts is known by its clause. */
    public PurgeReason reason() {
      return reasonNumber == 0 && waitsFor.equals(PurgeReason.KEPT_FOR_BACKUP.clause("")) ? PurgeReason.KEPT_FOR_BACKUP
          : PurgeReason.of(reasonNumber);
    }
  }

  /** Asks a shard's leader for a log entry that changes nothing; answered with {@code Ack}. */
  record WantEntry(ShardId shard) implements PurgeMessages {}
}
