package io.borough.verticles.handler.turn;

import io.borough.PartitionActor;
import io.borough.Timer;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.client.StoredTimer;
import io.borough.impl.client.TurnView;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.Command.Mutation.RemoveTimer;
import io.borough.impl.message.HandlerMessages.FireTimer;
import io.borough.impl.message.HandlerMessages.TimerFired;
import io.vertx.core.Future;
import java.util.function.UnaryOperator;

/**
 * The turn of a timer that is due. It always ends with one write, which has the turn's writes and what becomes of the
 * timer: so neither happens twice, nor one without the other.
 *
 * <p>Nothing else writes to the partition between {@link #begin} and that write. So the timer that was read is the one
 * that is removed, and one that somebody sets meanwhile comes after it in the log.
 *
 * <p>Thread: the context of the partition's actor.
 */
final class TimerTurn {
  private final ClientRuntime client;
  private final ActorCall call;
  private final FireTimer due;
  private StoredTimer stored;
  private Command command; // null before the turn's end
  private TurnView view; // null when the actor was not called
  private int failures;

  TimerTurn(ClientRuntime client, ActorCall call) {
    this.client = client;
    this.call = call;
    this.due = call.request().timer();
  }

  /** Reads the timer. Completes with whether the actor is to be called: if not, there is only something to store. */
  Future<Boolean> begin(TurnChain chain) {
    return chain.storedTimer(due, call.request()).map(timer -> {
      stored = timer;
      String failure = call.request().failure();
      if (timer == null) { // it was replaced or removed, and only its trace is left
        command = chain.command(new RemoveTimer(due.id(), due.atMs()));
      } else if (failure != null) {
        failures = timer.failures() + 1;
        command = chain.command(timer.failed(due.id(), due.atMs(), failure));
      }
      return command == null;
    });
  }

  /** Calls the actor with a view to which {@code dated} has given its time. */
  Future<Void> run(PartitionActor actor, TurnChain chain, UnaryOperator<TurnView> dated) {
    Timer timer;
    try {
      timer = stored.toTimer(due.id(), due.atMs());
    } catch (RuntimeException e) { // of a type that this node does not know, for example
      throw ErrorCode.TURN_FAILED.failure("the timer's payload cannot be read: " + Failures.messageOf(e), e);
    }
    view = new TurnView(client, client.partition(due.partition()), chain.leader(), timer);
    Mutation outcome = stored.succeeded(due.id(), due.atMs(), due.nowMs());
    return call.runTurn(() -> actor.timer(dated.apply(view), timer))
        .onComplete(done -> view.end())
        .map(done -> {
          if (view.aborted() != null) {
            throw view.aborted();
          }
          command = view.command(outcome);
          return null;
        });
  }

  boolean hasCalledActor() {
    return view != null;
  }

  /** Returns the write that ends the turn. */
  Command command() {
    return command;
  }

  /** Tells that the write is applied, with its revision. */
  void end(long revision) {
    if (view != null) {
      call.committed(view, revision, new TimerFired(failures));
    } else {
      call.reply(new TimerFired(failures));
    }
  }

  /**
   * Returns the request that stores why the turn has failed. Returns null when the failure is no fault of the turn:
   * then the timer comes again.
   */
  TurnRequest afterFailure(BoroughException failure) {
    boolean isOfTurn = failure instanceof RejectedException || failure instanceof HandlerException;
    return isOfTurn && call.request().failure() == null ? call.request().failed(failure.getMessage()) : null;
  }
}
