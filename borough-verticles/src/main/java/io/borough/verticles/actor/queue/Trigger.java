package io.borough.verticles.actor.queue;

import io.borough.error.BoroughException;

/**
 * What a turn without a caller runs for: a timer, a message or the outcome of a task, which comes in a batch with one
 * reply. Its failure is stored and it comes again, so its turn may fail but is never dropped.
 *
 * <p>Thread: the runner's context.
 */
public interface Trigger {
  /** Ends the turn without an outcome. Returns whether its batch has its reply now. */
  boolean refused(BoroughException failure);

  /** Returns false when the turn only stores an outcome that is known, for which it needs little time. */
  default boolean mayCallActor() {
    return true;
  }
}
