package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.Payload;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.error.Failures;
import io.borough.impl.probe.Probes;
import io.borough.verticles.actor.ActorFate.Outcome;
import io.borough.verticles.actor.ActorFate.Work;
import io.borough.verticles.actor.queue.RequestQueue;
import io.borough.verticles.actor.queue.TakenRequests;
import io.borough.verticles.actor.queue.TurnRequest;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Timer;

/**
 * The reads of one partition that run without its gate, and beside each other.
 *
 * <p>Reads see applied state only, also in the actor's fields. So the actor answers them between turns, when no write
 * is pending; pipelined turns pass waiting reads for one round of the log. While a turn takes long, a {@link
 * ReadOnlyActor} answers them. Direct writes do not wait for reads: a read whose partition was written to meanwhile
 * runs again as a turn does, alone.
 *
 * <p>Thread: the runner's context.
 */
final class PartitionReads {
  /** What the reads need of their partition. */
  interface Host {
    /** Returns the call whose turn is open, or null. */
    ActorCall openTurn();

    /** Returns whether the read at the head of the queue may begin now. If not, {@link #next} is called later. */
    boolean mayBeginRead();

    /** Returns whether the partition waits for its runner's thread. */
    boolean waitsForThread();

    /** Returns the call of a request. Fails the request and returns null if it cannot begin. */
    ActorCall callOrFail(TurnRequest request);

    /** Counts a call that begins or ends. */
    void countRunning(int change);

    /** Queues a read again, to run alone. */
    void runAgain(TurnRequest read);

    /** Goes on with the requests that wait. */
    void next();
  }

  private final TurnContext shared;
  private final Host host;
  private final RequestQueue queue;
  private final ActorTurns turns;
  private Future<?> passing = Future.succeededFuture(); // until this write is applied, turns pass the waiting reads
  private ReadOnlyActor second; // of the open turn; null for none
  private boolean activating; // a second actor is being activated, perhaps for a turn that has ended
  private Timer watch; // for the reads that wait for a turn; null for none
  private int reading; // reads for which the writing actor is called, and that have not ended
  private int unanswered; // the open reads of both actors, and those that wait for their confirmation

  PartitionReads(TurnContext shared, Host host, RequestQueue queue, ActorTurns turns) {
    this.shared = shared;
    this.host = host;
    this.queue = queue;
    this.turns = turns;
  }

  /** Passes the reads at the head of the queue to the actor, or sets them aside while writes are pending. */
  void startBetweenTurns() {
    assert second == null || broken("a second actor outlives its turn");
    WritePipeline pipeline = turns.pipeline();
    if (pipeline.isApplied()) {
      queue.takeBack();
    } else if (!queue.hasAside()) {
      passing = pipeline.lastWrite();
    }
    while (reading < shared.slots().maxReads() && mayShare(queue.peek())) {
      if (!pipeline.isApplied()) {
        queue.setNextAside();
      } else if (host.mayBeginRead()) {
        read(queue.poll());
      } else {
        return;
      }
    }
  }

  /** Returns whether the next request is a read that waits to be passed to the actor, and so needs no turn. */
  boolean isNext() {
    return mayShare(queue.peek());
  }

  /** Passes a read to the writing actor. Turns wait for it. */
  private void read(TurnRequest request) {
    ActorCall call = host.callOrFail(request);
    if (call != null) {
      Activation reader = turns.active();
      reading++;
      unanswered++;
      callActor(call, reader).onComplete(reply -> {
        assert host.openTurn() == null && turns.pipeline().isApplied() || broken("a turn has overlapped a read");
        reading--;
        confirm(call, reply, reader);
        host.next();
      });
    }
  }

  /** Passes the waiting reads to the second actor, or waits until the open turn has lasted long enough for one. */
  void startBesideTurn() {
    assert reading == 0 || broken("a turn is open while its actor answers " + reading + " reads");
    ReadOnlyActor reader = second;
    if (reader == null) {
      watch();
    } else if (reader.isCurrent() && queue.hasReads()) {
      queue.setAside(this::mayShare);
      // A read may end the turn, and with it the second actor.
      while (reader == second && reader.openReads() < shared.slots().maxReads() && mayShare(queue.peekAside())) {
        readBesideTurn(queue.pollAside(), reader);
      }
    }
  }

  private void watch() {
    if (watch == null && queue.hasReads()) {
      watch = Contexts.timer(shared.context(), shared.options().getReadWaitMs());
      watch.onSuccess(over -> haveWaited());
    }
  }

  /** Lets reads pass the queued turns, and has a second actor made for them when the open turn takes long. */
  private void haveWaited() {
    assert shared.isOnThread();
    watch = null;
    ActorCall turn = host.openTurn();
    if (turn == null || second != null) {
      return;
    }
    queue.setAside(this::mayShare);
    if (!activating && mayShare(queue.peekAside()) && turns.pipeline().isApplied()
        && turn.isInTurnFor(shared.options().getReadWaitMs())) {
      activating = true;
      second = new ReadOnlyActor(turns, turn);
      second.activate(shared).onComplete(done -> {
        activating = false;
        host.next();
      });
    } else {
      watch();
    }
  }

  /** Passes a read to the second actor. It has no streams, because it would never learn of later turns. */
  private void readBesideTurn(TurnRequest request, ReadOnlyActor reader) {
    ActorCall call = host.callOrFail(request);
    if (call != null) {
      unanswered++;
      reader.retain();
      call.runBesideTurn();
      callActor(call, reader.activation()).onComplete(reply -> {
        if (reader.isCurrent() && !call.hasStreams(reply)) {
          assert turns.pipeline().isApplied() || broken("a second actor answers after a turn has written");
          confirm(call, reply, reader.activation());
        } else {
          call.discard(reply);
          call.superseded();
          call.unscheduleAfter(Future.succeededFuture());
          unanswered--;
          defer(request);
        }
        reader.release();
      });
    }
  }

  private void defer(TurnRequest read) {
    Probes.reached("a read of a second actor runs again after the turn");
    if (shared.requests().isStopped()) {
      shared.requests().fail(read, TakenRequests.undeployed());
    } else {
      queue.defer(read);
    }
    CallerContext.runLater(shared.context(), host::next);
  }

  private Future<Payload> callActor(ActorCall call, Activation reader) {
    assert call.request().mayShare() && turns.hasActor() || broken("a call skips the gate although it needs it");
    Future<Payload> reply = call.read(reader, turns.data());
    host.countRunning(1);
    return reply.onComplete(ended -> host.countRunning(-1));
  }

  /** Sends a read's reply when this node is found to lead, and nobody has written directly; or has it run again. */
  private void confirm(ActorCall call, AsyncResult<Payload> reply, Activation reader) {
    TurnRequest request = call.request();
    Future<Long> confirmed = shared.requests().isStopped() ? Future.failedFuture(TakenRequests.undeployed())
        : shared.confirmer().confirm(request.leader(), request.message().partition(), request.inbound().remainingMs());
    assert call.audit().awaitsDirectWrite(confirmed);
    call.unscheduleAfter(confirmed);
    confirmed.onComplete(current -> {
      if (current.failed()) {
        call.discard(reply);
        call.fail(Failures.of(current.cause()));
      } else if (current.result() == reader.directWrite() && !(reader.isOver() && call.hasStreams(reply))) {
        call.end(reply, reader, host::next);
      } else {
        reader.judge(Work.READ, Outcome.WRITTEN_DIRECTLY, false);
        call.discard(reply);
        call.superseded();
        host.runAgain(request);
      }
      unanswered--; // not before, because its reply may have streams, which keep the actor
      assert reading >= 0 && unanswered >= reading || broken(reading + " of " + unanswered + " open reads run");
      host.next();
    });
  }

  /** Returns whether the next turn may begin: no read runs, and none has been passed for a whole round of the log. */
  boolean allowTurn() {
    return reading == 0 && (!queue.hasAside() || !passing.isComplete());
  }

  /** Lets the second actor go, because the store may change from here on. */
  void turnEnded() {
    ReadOnlyActor former = second;
    second = null;
    if (former != null) {
      former.turnEnded();
    }
  }

  boolean areAnswered() {
    return unanswered == 0;
  }

  /** Frees what a partition without requests does not need. */
  void rest() {
    assert reading == 0 && unanswered == 0 || broken("a partition rests with " + unanswered + " open reads");
    if (watch != null) {
      watch.cancel();
      watch = null;
    }
  }

  /** Returns whether a queued request may begin although an open turn or read of the actor does not end. */
  boolean mayPass(TurnRequest request) {
    ActorCall turn = host.openTurn();
    if (!mayShare(request) || queue.isDeferred(request)) {
      return false;
    } else if (turn == null) {
      // It waits for any one read, or for the thread; otherwise for a turn before it.
      return reading >= shared.slots().maxReads() || host.waitsForThread() && isNext();
    } else if (second != null) {
      return activating || second.isCurrent();
    }
    long turnMs = Math.min(shared.options().getTurnTimeoutMs(), turn.request().callMs());
    return turn.isInTurnFor(0) && shared.options().getReadWaitMs() < turnMs; // a second actor is to come
  }

  private boolean mayShare(TurnRequest request) {
    return request != null && request.mayShare() && turns.hasActorOf(request.leader());
  }
}
