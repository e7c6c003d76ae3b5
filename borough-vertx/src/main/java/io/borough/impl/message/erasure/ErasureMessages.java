package io.borough.impl.message.erasure;

import io.borough.impl.command.erasure.CompleteErasure;
import io.borough.impl.command.erasure.ErasureStep;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.message.ShardRead;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec.Nullable;
import io.borough.impl.wire.RecordMessage;
import java.util.List;

/** The messages that advance and show erasures; since feature level 11. An erasure begins with an ordinary write. */
public sealed interface ErasureMessages extends RecordMessage {
  /**
   * Asks a shard's leader for its open erasures and its latest complete ones; answered with {@link ErasureList}.
   *
   * @param partition null for all
   * @param revision of the only erasure that is wanted, or 0
   * @param drops see {@link OpenErasure#drops}
   * @param from without a partition, the first point that is wanted; the shard fails unless it holds that point
   */
  record ErasuresRequest(ShardId shard, @Nullable String partition, long revision, boolean drops, long from)
      implements ErasureMessages {}

  /** An open erasure, and what is still left where. */
  record ErasureProgress(OpenErasure erasure, List<String> remaining) {}

  /** A complete erasure, and the backups that may hold its bytes; null when the target cannot be read. */
  record ErasureResult(CompleteErasure erasure, @Nullable List<String> backups) {}

  /**
   * The erasures of one shard.
   *
   * @param last the last point that the shard's store holds, which may differ from the ring's during a split
   * @param splitting whether the store still has records of the other half of a split
   */
  record ErasureList(ShardId shard, List<ErasureProgress> open, List<ErasureResult> complete, long last,
      boolean splitting) implements ErasureMessages {}

  /** Reads the leader's store for a request; answered with {@link StoredErasures}. */
  record StoredErasuresRequest(ErasuresRequest request) implements ErasureMessages, ShardRead {
    @Override
    public ShardId shard() {
      return request.shard();
    }
  }

  /** The records that a request has asked for, and the store's state as in {@link ErasureList}. */
  record StoredErasures(List<OpenErasure> open, List<CompleteErasure> complete, long last, boolean splitting)
      implements ErasureMessages {}

  /** Has a leader log a step; answered with {@code Ack} when the entry was applied or has failed. */
  record LogErasureStep(ShardId shard, ErasureStep step) implements ErasureMessages {}

  /** Has a leader log its shard's search arc; answered like {@link LogErasureStep}. Since feature level 12. */
  record LogSearchArc(ShardId shard, Arc arc) implements ErasureMessages {}
}
