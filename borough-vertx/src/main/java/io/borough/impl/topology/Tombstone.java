package io.borough.impl.topology;

import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import java.util.UUID;

/**
 * The record of a replica that was removed from its group for good, or whose move was abandoned. Its folder may be
 * deleted while it is no voter; until the node has reported the deletion, it gets no other replica of that group.
 *
 * @param nodeId the node that had the replica
 * @param epoch the epoch of the shard's row without the replica
 */
public record Tombstone(ShardId shard, UUID groupId, NodeId nodeId, long epoch) implements WireMessage {
  @Override
  public void writeTo(WireWriter wire) {
    wire.message(shard).int64(groupId.getMostSignificantBits()).int64(groupId.getLeastSignificantBits());
    wire.message(nodeId).int64(epoch);
  }

  public static Tombstone readFrom(WireReader wire) {
    return new Tombstone(ShardId.readFrom(wire), new UUID(wire.int64(), wire.int64()), NodeId.readFrom(wire),
        wire.int64());
  }
}
