package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.PartitionActor;
import io.borough.impl.async.Strands;
import io.borough.impl.client.write.Overlay;
import io.borough.verticles.actor.ActorFate.Outcome;
import io.borough.verticles.actor.ActorFate.Work;
import io.borough.verticles.actor.data.ReadableData;
import io.vertx.core.Context;
import io.vertx.core.Future;

/**
 * A second actor of a partition, which answers reads while the first one is in a long turn. The first one's fields may
 * hold half of that turn; this one is activated from the applied state, which the open turn keeps from changing.
 *
 * <p>Thread: the runner's context.
 */
final class ReadOnlyActor {
  private final ActorTurns turns;
  private final Activation first;
  private final long writesSent;
  private final ActorCall turn;
  private final ReadableData state;
  private volatile boolean turnEnded;
  private Activation activation; // null when there is no second actor
  private boolean ready;
  private int users = 1; // the open turn, the activation and the open reads

  /** Begins without an actor. A turn is open, and the writes of all turns before it are applied. */
  ReadOnlyActor(ActorTurns turns, ActorCall turn) {
    assert turns.pipeline().isApplied() || broken("a second actor is made while writes are pending");
    this.turns = turns;
    this.first = turns.active();
    this.writesSent = turns.pipeline().writesSent();
    this.turn = turn;
    this.state = turns.data().ofActivation(first.leader(), turn.request(), Overlay.NONE);
    state.runBesideTurn(null);
  }

  /** Makes the actor within the time of the open turn. When that fails, reads wait for the first actor. */
  Future<Void> activate(TurnContext shared) {
    retain();
    Context own = Strands.beside(shared.context(), state.partition());
    return turn.<Void>run(own, () -> {
      PartitionActor actor = shared.actors().get();
      Activation made = Strands.callOnMain(own, () -> {
        // The supplier may return one object, whose fields the turn is using; or may have waited past the turn's end.
        if (!first.isOf(actor) && !state.hasEnded()) {
          activation =
              new Activation(own, shared.metrics(), state.partition(), actor, first.leader(), first.directWrite(), 0);
          activation.weight().beginLoad(shared.metrics().activeMemory().newLoad(0)); // the reads wait, and not it
        }
        return activation;
      });
      return made == null ? Future.succeededFuture() : made.activate(state)
          .recover(cause -> turnEnded ? Future.succeededFuture() : Future.failedFuture(cause));
    }).andThen(done -> {
      state.end();
      ready = done.succeeded() && activation != null && !turnEnded;
      if (done.failed() && activation != null) {
        activation.judge(Work.ACTIVATION, Outcome.FAILED, false);
      } else if (activation != null) {
        activation.weight().endLoad();
      }
      release();
    });
  }

  Activation activation() {
    return activation;
  }

  /** Returns whether the actor is activated, and no turn has changed the store since. */
  boolean isCurrent() {
    return ready && !activation.isOver() && !first.isOver() && turns.pipeline().writesSent() == writesSent;
  }

  /** Notes the end of the turn. An activation that still reads fails, because the store may change now. */
  void turnEnded() {
    turnEnded = true;
    state.end();
    release();
  }

  /** Returns how many reads the actor is answering, while it is activated and the turn is open. */
  int openReads() {
    return users - 1;
  }

  void retain() {
    assert users > 0 && !turnEnded || broken("a second actor is called after its turn");
    users++;
  }

  /** Evicts the actor when the turn and all calls have ended. */
  void release() {
    assert users > (turnEnded ? 0 : 1) || broken("a second actor is released more often than it was retained");
    if (--users == 0 && activation != null) {
      activation.end(ActorEnd.IDLE);
      activation.deactivate();
    }
  }
}
