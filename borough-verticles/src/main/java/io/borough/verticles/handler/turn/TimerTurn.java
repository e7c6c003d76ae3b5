package io.borough.verticles.handler.turn;

import io.borough.PartitionActor;
import io.borough.Timer;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.client.request.StoredTimer;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.Command.Mutation.RemoveTimer;
import io.borough.impl.message.HandlerMessages.TimerFired;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.StorageMessages.DueTimer;
import io.borough.verticles.handler.turn.queue.TurnRequest;
import io.borough.verticles.handler.turn.queue.TurnRequest.BatchedTimer;
import io.borough.verticles.handler.turn.view.PartitionViews;
import io.borough.verticles.handler.turn.view.TurnView;
import io.vertx.core.Future;
import java.util.List;

/**
 * The turn of a timer that is due. It always ends with one write, which has the turn's writes and what becomes of the
 * timer: so neither happens twice, nor one without the other.
 *
 * <p>Nothing else writes to the partition between {@link #begin} and that write. So the timer that was read is the one
 * that is removed, and one that somebody sets meanwhile comes after it in the log.
 *
 * <p>A timer that was dropped or replaced leaves a pointer in the store. Then the write removes that pointer, with all
 * such pointers that follow it in the batch, and no actor is called.
 *
 * <p>Thread: the context of the partition's actor.
 */
final class TimerTurn {
  private final ActorCall call;
  private final BatchedTimer batched;
  private final DueTimer due;
  private StoredTimer stored;
  private List<Mutation> changes; // null before the turn's end
  private TurnView view; // null when the actor was not called
  private int count = 1; // the timers that the write deals with
  private int outcome; // as TimerFired has it

  TimerTurn(ActorCall call) {
    this.call = call;
    this.batched = call.request().timer();
    this.due = batched.due();
  }

  /** Reads the timer. Completes with whether the actor is to be called: if not, there is only something to store. */
  Future<Boolean> begin(TurnChain chain) {
    if (batched.failure() == null && batched.batch().isRefused()) { // it was queued before a former write failed
      return Future.failedFuture(TurnChain.over(due.partition()));
    }
    List<DueTimer> asked = batched.failure() != null ? List.of(due) : batched.batch().from(batched.index());
    return chain.storedTimers(asked, call.request()).map(found -> {
      if (found.get(0).value() == null) {
        count = (int) found.stream().filter(each -> each.value() == null).count();
        outcome = TimerFired.GONE;
        changes = asked.stream().limit(count).<Mutation>map(gone -> new RemoveTimer(gone.id(), gone.atMs())).toList();
        return false;
      }
      stored = StoredTimer.of(found.get(0).value());
      if (batched.failure() != null) {
        outcome = stored.failures() + 1;
        changes = List.of(stored.failed(due.id(), due.atMs(), batched.failure()));
      }
      return changes == null;
    });
  }

  /** Calls the actor. */
  Future<Void> run(PartitionActor actor, TurnChain chain, PartitionViews views) {
    Timer timer;
    try {
      timer = stored.toTimer(due.id(), due.atMs());
    } catch (RuntimeException e) { // of a type that this node does not know, for example
      throw ErrorCode.TURN_FAILED.failure("the timer's payload cannot be read: " + Failures.messageOf(e), e);
    }
    view = views.ofTimer(chain.leader(), timer, chain.pending());
    Mutation succeeded = stored.succeeded(due.id(), due.atMs(), batched.batch().nowMs());
    return call.runTurn(() -> actor.timer(views.dated(view), timer))
        .onComplete(done -> view.end())
        .map(done -> {
          if (view.aborted() != null) {
            throw view.aborted();
          }
          changes = view.command(succeeded).mutations();
          return null;
        });
  }

  boolean hasCalledActor() {
    return view != null;
  }

  /** Returns the next timer of the batch, which is to be queued, or null. */
  TurnRequest following() {
    return call.request().following(count);
  }

  /** Proposes the write that ends the turn, as {@link TurnChain#writeTimer} does. */
  Future<WriteReply> write(TurnChain chain, long nextMs) {
    return chain.writeTimer(call, view, changes, nextMs);
  }

  /** Tells that the write is applied, with its revision. */
  void end(long revision) {
    if (view != null) {
      call.committed(view, revision, () -> call.timersStored(count, outcome));
    } else {
      call.timersStored(count, outcome);
    }
  }

  /**
   * Returns the request that stores why the turn has failed. Returns null when the failure is no fault of the turn:
   * then the timer comes again.
   */
  TurnRequest afterFailure(BoroughException failure) {
    boolean isOfTurn = failure instanceof RejectedException || failure instanceof HandlerException;
    return isOfTurn && batched.failure() == null ? call.request().failed(failure.getMessage()) : null;
  }
}
