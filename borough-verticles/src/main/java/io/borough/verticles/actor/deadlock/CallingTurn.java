package io.borough.verticles.actor.deadlock;

import io.borough.impl.message.HandlerMessages.HandlerRequest;

/** A turn, a read or an activation that calls other partitions. Objects that stand for the same turn are equal. */
public interface CallingTurn {
  String partition();

  /** Returns the shard's time when the turn began. */
  long begunMs();

  boolean hasEnded();

  /** Returns the request whose caller waits for this turn, or null. */
  HandlerRequest request();

  /** Returns whether the partition's queue waits for this turn. It does not wait for a second actor. */
  boolean holdsPartition();
}
