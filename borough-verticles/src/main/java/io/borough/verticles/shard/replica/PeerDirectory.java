package io.borough.verticles.shard.replica;

import io.borough.impl.topology.BusId;

/** Finds the live node behind a Raft peer. Called on the event loop; never waits. */
@FunctionalInterface
public interface PeerDirectory {
  /**
   * Returns the bus id of the node that now runs with this peer id, or null.
   *
   * @param peerId a {@code RingNode.peerId()}. A node that lost its disk has a new peer id, so that it is not taken for
   *     the voter that it was before
   */
  BusId busIdOf(String peerId);

  /** Returns whether a peer runs from a data folder that lacks its last start. Any thread may call. */
  default boolean isOutdated(String peerId) {
    return false;
  }
}
