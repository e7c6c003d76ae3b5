package io.borough.impl.message;

import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.RecordCodec.Added;
import io.borough.impl.wire.RecordMessage;
import java.util.List;
import java.util.UUID;

/** The requests by which a shard is split. */
public sealed interface SplitMessages extends RecordMessage {
  /**
   * Asks the coordinator to begin a split; answered with a {@link RingMessages.RingReply} that has the split.
   *
   * @param groupId of the child, random. A request that is sent again has the same, and begins no second split
   */
  record SplitRequest(ShardId shard, UUID groupId) implements SplitMessages {}

  /**
   * The parent's leader asks a replica whether its node could hold the child; answered with {@link Ack}. Fails with the
   * reason for which the replica declines.
   *
   * @param index an entry of the parent's log, which the replica must have applied
   */
  record CheckRoom(ShardId parent, long index) implements SplitMessages {}

  /**
   * The parent's leader asks a replica to complete its seed of the child; answered with {@link Ack} when the seed is on
   * the disk.
   *
   * @param term of the entry that has split the parent
   * @param index of that entry
   * @param peers the child's first voters
   */
  record PrepareSeed(RingSplit split, long term, long index, List<RingNode> peers) implements SplitMessages {
    public PrepareSeed {
      peers = List.copyOf(peers);
    }
  }

  /**
   * The parent's leader asks the coordinator to end a split; answered with a {@link RingMessages.RingReply}.
   *
   * @param seeds the nodes that have a seed
   * @param failure why the split must be abandoned; empty when all replicas have a seed
   * @param index of the split's entry; 0 with a failure, and from a node of level 11
   */
  record EndSplit(long number, List<NodeId> seeds, String failure, @Added long index) implements SplitMessages {
    public EndSplit {
      seeds = List.copyOf(seeds);
    }

    /** Creates an outcome that does not name the split's entry. */
    public EndSplit(long number, List<NodeId> seeds, String failure) {
      this(number, seeds, failure, 0);
    }
  }
}
