package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.HandlerException;
import io.borough.verticles.actor.data.TurnData;
import io.borough.verticles.actor.queue.TurnRequest;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;

/**
 * Keeps a second record of one call, and checks each step against the steps before it. It does not ask {@link
 * ActorFate}, whose decisions it checks. Only {@code assert} statements use it, so each method returns true.
 *
 * <p>Thread: the runner's context.
 */
final class CallAudit {
  private final TurnRequest request;
  private Activation actor; // null until it is called
  private boolean failed; // the actor's turn must not take effect
  private boolean changed; // the actor may hold changes that only the turn's write brings to the store
  private boolean proposed;
  private boolean proposedChanges; // the write has the actor's changes, and not only the record of a refusal
  private Future<?> basis; // the write or the confirmation on which the answer depends; null before it is asked for
  private Future<Long> directWrite; // as the confirmation of a read outside the gate finds it; otherwise null
  private boolean committed;
  private boolean answered;

  CallAudit(TurnRequest request) {
    this.request = request;
  }

  /** An actor is called for a turn or a read. */
  boolean calls(Activation called) {
    actor = called;
    return require(called.leader().equals(request.leader()), "an actor is called in another term than its own")
        && require(!answered && !proposed, "an actor is called for a request that has ended");
  }

  /** The actor's turn has returned, has failed or has run out of time. */
  boolean returned(TurnData turn, AsyncResult<?> result, boolean reachedActor) {
    failed = result.failed() || turn.aborted() != null;
    boolean crashed = result.failed() && !(turn.failureOf(result) instanceof HandlerException);
    changed = reachedActor && (turn.hasWrites() || turn.aborted() != null || crashed);
    return true;
  }

  /** The turn's write is proposed, with the actor's changes or without them. */
  boolean proposes(boolean withChanges) {
    require(!proposed && !answered && !request.read(), "a read or a turn that has ended proposes a write");
    proposed = true;
    proposedChanges = withChanges;
    return require(!withChanges || actor != null && !failed, "the writes of a failed turn are proposed");
  }

  /** The answer waits for a write, or for the confirmation that this node still leads. */
  boolean awaits(Future<?> writeOrConfirmation) {
    basis = writeOrConfirmation;
    return true;
  }

  /** The answer of a read outside the gate waits for its confirmation. */
  boolean awaitsDirectWrite(Future<Long> confirmation) {
    directWrite = confirmation;
    return awaits(confirmation);
  }

  /** The turn or its write has ended, so the actor could be called again. */
  boolean leavesActorCurrent() {
    boolean mayCommit = proposedChanges && basis != null && !basis.failed();
    return require(!changed || mayCommit || actor.isOver(), "an actor survives a turn that has not committed");
  }

  /** The commit handlers are called. That may follow a write that has failed with an unknown outcome. */
  boolean commits() {
    require(!committed && !failed, "a turn commits twice, or after it has failed");
    committed = true;
    return require(proposed ? basis == null || basis.isComplete() : isCurrent() && !changed,
        "a turn commits before its write or its confirmation has ended");
  }

  /** The caller gets a reply. */
  boolean replies() {
    return require(isCurrent(), "a reply is sent without a commit or a confirmation")
        && require(actor == null || request.read() || committed, "a turn replies without its commit handlers");
  }

  /** The caller gets a failure. A refusal by the actor tells what the actor has read, as a reply does. */
  boolean fails(BoroughException failure) {
    boolean refusal = failure instanceof HandlerException && actor != null && request.trigger() == null;
    return require(!refusal || isCurrent(), "a refusal is sent without a confirmation")
        && require(!proposed || basis == null || basis.failed(), "a turn fails although its write has not");
  }

  /** The call gives its request up, which is answered or runs again in another call. */
  boolean ends() {
    require(!answered, "a request is answered twice");
    answered = true;
    return require(basis == null || basis.isComplete(), "a request ends before its write or its confirmation");
  }

  private boolean isCurrent() {
    return basis != null && basis.succeeded() && (directWrite == null || directWrite.result() == actor.directWrite());
  }

  private static boolean require(boolean holds, String otherwise) {
    return holds || broken(otherwise);
  }
}
