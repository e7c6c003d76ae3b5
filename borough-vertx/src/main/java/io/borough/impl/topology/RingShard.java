package io.borough.impl.topology;

import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * A shard's row in the ring.
 *
 * @param shard 0 for the system shard, otherwise from 1
 * @param arcStart the first point of its arc, unsigned; the arc ends before the next shard's start. 0 for the system
 *     shard
 * @param groupId of its Raft group: random, used once, so that a group of the past can never be taken for this one
 * @param epoch grows with every change of the row
 * @param founder the node that started the group alone; every other node starts empty and is added. Null once
 *     the founder has been removed, because it would start empty too
 * @param replicas node ids, the preferred leader first
 * @param move the change under way, or null
 */
public record RingShard(
    ShardId shard, long arcStart, UUID groupId, long epoch, NodeId founder, List<NodeId> replicas, ShardMove move)
    implements WireMessage {
  /** The only partition of the system shard: it holds the ring. */
  public static final String SYSTEM_PARTITION = "ring";

  public RingShard {
    replicas = List.copyOf(replicas);
  }

  /** The row with a change begun (or, with null, abandoned), one epoch on. */
  public RingShard withMove(ShardMove next) {
    return new RingShard(shard, arcStart, groupId, epoch + 1, founder, replicas, next);
  }

  /** The row with other replicas and no change under way, one epoch on. */
  public RingShard withReplicas(List<NodeId> next) {
    NodeId remaining = founder != null && next.contains(founder) ? founder : null;
    return new RingShard(shard, arcStart, groupId, epoch + 1, remaining, next, null);
  }

  /** Returns the replicas while the move is under way, the added node last. Without a move, the replicas. */
  public List<NodeId> replicasDuringMove() {
    if (move == null || move.add() == null) {
      return replicas;
    }
    List<NodeId> during = new ArrayList<>(replicas);
    during.add(move.add());
    return during;
  }

  /** Returns the replicas when the move has ended, the added node last. Without a move, the replicas. */
  public List<NodeId> replicasAfterMove() {
    if (move == null || move.remove() == null) {
      return replicasDuringMove();
    }
    List<NodeId> after = new ArrayList<>(replicasDuringMove());
    after.remove(move.remove());
    return after;
  }

  /**
   * Returns the replicas while a move has removed a node and not added the other one yet. Without a move that does
   * both, the replicas.
   */
  public List<NodeId> replicasWithoutRemoved() {
    if (move == null || move.add() == null || move.remove() == null) {
      return replicas;
    }
    return replicas.stream().filter(nodeId -> !nodeId.equals(move.remove())).toList();
  }

  /** Returns whether this node holds, or is about to hold, a replica. */
  public boolean concerns(NodeId nodeId) {
    return replicasDuringMove().contains(nodeId);
  }

  @Override
  public void writeTo(WireWriter wire) {
    wire.message(shard).int64(arcStart);
    wire.int64(groupId.getMostSignificantBits()).int64(groupId.getLeastSignificantBits());
    wire.int64(epoch).text(Objects.toString(founder, "")).list(replicas, WireWriter::message).bool(move != null);
    if (move != null) {
      move.writeTo(wire);
    }
  }

  static RingShard readFrom(WireReader wire) {
    ShardId shard = ShardId.readFrom(wire);
    long arcStart = wire.int64();
    UUID groupId = new UUID(wire.int64(), wire.int64());
    long epoch = wire.int64();
    String founder = wire.text();
    return new RingShard(shard, arcStart, groupId, epoch, founder.isEmpty() ? null : new NodeId(founder),
        wire.list(NodeId::readFrom), wire.bool() ? ShardMove.readFrom(wire) : null);
  }
}
