package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.async.CallerContext;
import io.borough.impl.message.GatePermit;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.probe.Probes;
import io.borough.verticles.actor.PipelineState.Event;
import io.borough.verticles.actor.PipelineState.Transition;
import io.borough.verticles.actor.queue.TakenRequests;
import io.borough.verticles.actor.queue.TurnRequest;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.util.function.Predicate;

/**
 * Carries the writes of one partition's turns to the log, and decides how long the turns keep the partition's gate.
 *
 * <p>A turn that writes does not wait for the log. While the pipeline is open, the next turn begins on the state that
 * the pending writes will leave. {@link OpenPipeline} holds that state, and {@link PipelineState} has the transitions.
 *
 * <p>Thread: the runner's context.
 */
final class WritePipeline {
  /** A partition is busy when it has recently had so many pending writes at once. */
  private static final int BUSY_WRITES = 4;

  private final TurnContext shared;
  private final String partition;
  private final CommitOrder order;
  private PipelineState state = PipelineState.CLOSED;
  private OpenPipeline current; // null unless the state is open
  private GatePermit permit; // null for none; it is no state, because the shard revokes it without notice
  private int pending; // writes
  private int peakPending; // the most there were, less one for each later write
  private long writesSent;
  private Future<?> lastWrite = Future.succeededFuture();

  /**
   * Creates a closed pipeline.
   *
   * @param proceed called when the wait for a write of unknown outcome has ended
   */
  WritePipeline(TurnContext shared, String partition, Runnable proceed) {
    this.shared = shared;
    this.partition = partition;
    this.order = new CommitOrder(shared.context(), proceed);
  }

  /** Takes a transition. No other method changes the state. An event without a row is a bug, and changes nothing. */
  private void on(Event event) {
    assert shared.isOnThread();
    Transition transition = state.on(event);
    if (transition == null) {
      assert broken("a pipeline cannot take " + event + " while it is " + state);
      return;
    }
    OpenPipeline former = current;
    assert state.isOpen() == (former != null) || event == Event.ADMIT || broken("a pipeline is only half " + state);
    state = transition.to();
    current = state.isOpen() ? former : null;
    if (state == PipelineState.DRAINING && pending == 0) {
      on(Event.DRAINED);
    }
    if (transition.releasesGate()) {
      former.releaseGate();
    }
    assert fitsPendingWrites() || broken("a pipeline is " + state + " with " + pending + " pending writes");
    assert former == null || former.holdsGate() == state.isOpen()
        || broken("the gate and a pipeline that is " + state + " disagree after " + event);
  }

  private boolean fitsPendingWrites() {
    return switch (state) {
      case CLOSED -> pending == 0 && lastWrite.succeeded();
      case LINGERING, DRAINING -> pending > 0;
      case OPENING, OPEN -> pending >= 0;
    };
  }

  /** Lets a turn join if the pipeline is open in the request's term, and for as long as the turn may take. */
  boolean tryJoin(TurnRequest request) {
    boolean joins = isOpen() && current.leader().equals(request.leader()) && current.isKeptFor(request);
    if (joins) {
      on(Event.JOIN);
    }
    return joins;
  }

  /**
   * Opens the pipeline for a turn, once the pending writes have ended. The permit is tried in a later task, so that the
   * requests which came with this one are queued by then, and can join.
   *
   * @param hasActorOf tells whether the partition has a live actor of a leadership
   */
  Future<OpenPipeline> open(TurnRequest request, Predicate<LeaderHint> hasActorOf) {
    Future<OpenPipeline> asked = !hasPermit(request, hasActorOf) ? passGate(request, null)
        : CallerContext.later(shared.context(), lastWrite)
            .transform(ended -> passGate(request, isApplied() && hasPermit(request, hasActorOf) ? permit : null));
    on(Event.ASK);
    return asked.transform(this::opened);
  }

  /** A permit counts only while the actor lives: a write that has failed ends the actor, and may yet be applied. */
  private boolean hasPermit(TurnRequest request, Predicate<LeaderHint> hasActorOf) {
    return permit != null && hasActorOf.test(request.leader()) && !request.isLate() && permit.isHeld();
  }

  private Future<OpenPipeline> passGate(TurnRequest request, GatePermit by) {
    assert by == null || order.isEmpty() && lastWrite.succeeded()
        || broken("a permit is used before all writes are applied");
    return OpenPipeline.begin(shared.replicas(), order, request, by);
  }

  private Future<OpenPipeline> opened(AsyncResult<OpenPipeline> asked) {
    if (asked.failed()) {
      on(Event.DENY);
      return Future.failedFuture(asked.cause());
    }
    assert pending == 0 || broken("a pipeline opens while " + pending + " former writes are pending");
    OpenPipeline begun = asked.result();
    if (permit != begun.start().permit()) {
      releasePermit();
      permit = begun.start().permit();
    }
    current = begun;
    on(Event.ADMIT);
    if (!shared.serves().test(partition)) { // the actor of the partition's new deployment would miss this turn
      on(Event.ABANDON);
      return Future.failedFuture(TakenRequests.undeployed());
    }
    return Future.succeededFuture(begun);
  }

  /** Returns what the open turn builds on. Throws {@code UNAVAILABLE} if a failed write has closed the pipeline. */
  OpenPipeline current() {
    if (!isOpen()) {
      throw OpenPipeline.over(partition);
    }
    return current;
  }

  /**
   * Returns how long the gate is to be kept after a turn's write, or 0 if that write is to be the last.
   *
   * @param following the next queued request that needs the gate, or null
   */
  long nextMs(TurnRequest writing, TurnRequest following) {
    if (following == null && !mayLinger() || current.isFull()) {
      return 0;
    }
    return (following == null ? writing : following).openMs();
  }

  /**
   * Lingering costs an extra record per write. That pays off in a busy partition, and on a slow network while no direct
   * write waits.
   */
  private boolean mayLinger() {
    return peakPending >= Probes.limit("the writes of a busy partition", BUSY_WRITES, 1)
        || permit != null && permit.isNetworkSlow() && permit.isHeld();
  }

  /**
   * Notes the open turn's write, and returns its number for {@link #writeEnded}.
   *
   * @param nextMs what the write has told the gate
   * @param followed whether another turn is queued
   */
  long proposed(Future<WriteReply> write, long nextMs, boolean followed) {
    pending++;
    peakPending = Math.max(pending, peakPending - 1);
    lastWrite = write;
    on(nextMs == 0 ? Event.WRITE_LAST : followed ? Event.WRITE : Event.WRITE_AND_LINGER);
    return ++writesSent;
  }

  /** Notes the outcome of a write. After a failure the write may not be in the log, so no turn may build on it. */
  void writeEnded(OpenPipeline writer, long number, AsyncResult<WriteReply> outcome) {
    assert shared.isOnThread();
    assert !isOpen() || current == writer || broken("a write ends after its pipeline has opened again");
    if (--pending == 0) {
      lastWrite = Future.succeededFuture();
      on(Event.DRAINED);
    }
    if (outcome.succeeded()) {
      assert pending <= writesSent - number || broken("write " + number + " is reported before an earlier one");
      assert writer.risesTo(outcome.result().revision());
      return;
    }
    Probes.reached("a write fails while later turns build on it", pending > 0);
    if (isOpen()) {
      on(Event.ABANDON);
    } else {
      writer.releaseGate(); // the write that was to release the gate may not have reached it
    }
  }

  /** Closes the pipeline for a turn without a write. Completes when all that the turn has read is known as current. */
  Future<Void> confirm(ActorCall call) {
    if (shared.requests().isStopped()) { // an undeployed context may never get the answer
      abandon();
      return Future.failedFuture(TakenRequests.undeployed());
    } else if (!isOpen()) {
      return Future.failedFuture(OpenPipeline.over(partition));
    }
    Future<Void> confirmed = current.confirmAndRelease(call);
    on(Event.CONFIRM);
    return confirmed;
  }

  /** Closes the pipeline if it is open, and lets direct writes through. The pending writes go on. */
  void abandon() {
    if (isOpen()) {
      on(Event.ABANDON);
    }
  }

  /** Frees what the shard keeps for the partition's next turn. */
  void releasePermit() {
    if (permit != null) {
      permit.release();
      permit = null;
    }
  }

  PipelineState state() {
    return state;
  }

  boolean isOpen() {
    return state.isOpen();
  }

  /** Returns whether no write is pending. */
  boolean isApplied() {
    return pending == 0;
  }

  /** Returns whether commit handlers wait for a write whose outcome is unknown, if {@link #isApplied} holds. */
  boolean awaitsOutcome() {
    return !order.isEmpty();
  }

  /** Returns the last pending write, which succeeds when it and all former ones are applied. */
  Future<?> lastWrite() {
    return lastWrite;
  }

  long writesSent() {
    return writesSent;
  }
}
