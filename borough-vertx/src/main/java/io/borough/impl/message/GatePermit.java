package io.borough.impl.message;

import io.borough.impl.message.RaftMessages.BeginTurn;
import io.borough.impl.message.RaftMessages.TurnBegun;

/**
 * The right to begin a partition's next turns without asking its shard. The shard may revoke it at any time, and needs
 * no answer from the holder for that.
 *
 * <p>Thread: the holder's context. No method waits.
 */
public interface GatePermit {
  /** Returns false when no turn will begin by this permit any more. */
  boolean isHeld();

  /** Returns whether the shard's entries mostly wait for the network, while its processors have time. */
  boolean isNetworkSlow();

  /**
   * Begins a turn as {@link BeginTurn} does. The caller must know that the writes of its former turns are applied.
   *
   * @return null when the permit is revoked, or the shard has not seen the end of the former turn
   */
  TurnBegun tryBegin(long openMs, boolean takesMessages);

  /** Gives the permit up. The shard may then refuse the write of a turn that the permit has begun. */
  void release();
}
