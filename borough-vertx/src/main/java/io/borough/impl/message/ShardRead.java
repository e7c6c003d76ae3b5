package io.borough.impl.message;

import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;

/** A message that reads one shard. Unless it is local, it is answered only after the leader's read barrier. */
public interface ShardRead extends WireMessage {
  /** Returns the shard that is read. */
  ShardId shard();

  /** Returns whether any replica may answer at once, from what it has applied. */
  default boolean local() {
    return false;
  }
}
