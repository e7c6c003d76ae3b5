package io.borough.verticles.actor.queue;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.impl.probe.Probes;

/**
 * Turns of one partition that share one slot of their runner and one reply. Each joins the partition's queue when the
 * turn before it has ended, so that the requests that have come meanwhile are answered first.
 *
 * <p>Thread: the runner's context.
 */
abstract class TurnBatch {
  /** After this time no further turn begins, so that each has its whole time before the batch's deadline. */
  private static final long MAX_MS = 1_000;

  private final int size;
  private int lastQueued; // an index
  private int open = 1; // turns that are queued, run, or wait for the log
  private BoroughException refusal; // the first one

  TurnBatch(int size) {
    this.size = size;
  }

  abstract long elapsedMs();

  /** Replies when the last turn has ended. The refusal is null if every turn had an outcome. */
  abstract void reply(BoroughException firstRefusal);

  /** Returns whether a turn has ended without an outcome. It comes again in another batch, and no turn may pass it. */
  public boolean isRefused() {
    return refusal != null;
  }

  /** Returns whether the turn with an index is to be queued now, and then counts it as open. */
  public boolean tryQueue(int index) {
    if (index <= lastQueued || index >= size || isRefused()
        || elapsedMs() > Probes.limit("the milliseconds of a batch of turns", MAX_MS, 3)) {
      return false;
    }
    assert open > 0 || broken("a turn is queued after its batch was answered");
    lastQueued = index;
    open++;
    return true;
  }

  final int lastQueued() {
    return lastQueued;
  }

  /** Ends a turn without an outcome. Returns whether the batch has its reply now. */
  final boolean refused(BoroughException failure) {
    refusal = refusal == null ? failure : refusal;
    return turnEnded();
  }

  /** Ends a turn. Returns whether the batch has its reply now. */
  final boolean turnEnded() {
    assert open > 0 || broken("a turn ends after its batch was answered");
    if (--open > 0) {
      return false;
    }
    reply(refusal);
    return true;
  }
}
