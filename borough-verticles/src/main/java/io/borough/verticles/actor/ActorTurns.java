package io.borough.verticles.actor;

import io.borough.PartitionActor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.error.HandlerException;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Strands;
import io.borough.impl.client.request.StoredVersion;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.GatePermit;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.HandlerMessages.MigrateReply;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.probe.Probes;
import io.borough.verticles.actor.data.PartitionData;
import io.borough.verticles.actor.data.ReadableData;
import io.borough.verticles.actor.data.TurnData;
import io.borough.verticles.actor.deadlock.DeadlockDetector;
import io.borough.verticles.actor.queue.EndedTask;
import io.borough.verticles.actor.queue.MessageBatch;
import io.borough.verticles.actor.queue.RequestQueue;
import io.borough.verticles.actor.queue.TakenRequests;
import io.borough.verticles.actor.queue.TimerBatch;
import io.borough.verticles.actor.queue.Trigger;
import io.borough.verticles.actor.queue.TurnRequest;
import io.borough.verticles.actor.reply.StoredReply;
import io.borough.verticles.actor.version.VersionCheck;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The actor of one partition and its turns, which {@code ActivePartition} calls one after the other.
 *
 * <p>A turn that writes does not wait for the log: while other requests are queued, the next turn begins on the state
 * that the writes will leave. {@link TurnChain} says why that is sound. The chain of a busy partition <i>lingers</i>:
 * it stays open without a queued request until its writes are applied, so that the next request need not wait for them.
 * On a slow network that wait costs more than a link, so every chain lingers for which no direct write waits.
 *
 * <p>An actor is deactivated when its node leads in another term, when one of its turns fails, and when a write of its
 * turns was not applied: its fields may then differ from the store.
 *
 * <p>Thread: the runner's context.
 */
final class ActorTurns {
  /** A partition is busy when it has lately had so many writes on their way. Others would store links for nothing. */
  private static final int BUSY_WRITES = 4;

  private final TurnContext shared;
  private final String name;
  private final RequestQueue queue;
  private final Runnable proceed;
  private final PartitionData views;
  private final CommitOrder order;
  private Activation active; // null when there is no actor
  private TurnChain chain; // null when the next turn begins another one
  private GatePermit lease; // of the last chain; null for none
  private boolean lingers; // no turn has followed the chain's last write, and none was queued for it
  private int unapplied; // turns whose writes were sent and not answered
  private int peakUnapplied; // the most there were, less one for each later write
  private Future<?> written = Future.succeededFuture(); // the last of these writes
  private long writesSent;

  /**
   * Creates the turns of a partition without an actor.
   *
   * @param queue the partition's waiting requests
   * @param proceed called when a write or a stream has ended, for which these requests may have waited
   */
  ActorTurns(TurnContext shared, String name, RequestQueue queue, Runnable proceed) {
    this.shared = shared;
    this.name = name;
    this.queue = queue;
    this.proceed = proceed;
    this.views = shared.views().apply(name);
    this.order = new CommitOrder(shared.context(), proceed);
  }

  /** Returns the present actor, which may be over, or null. */
  Activation active() {
    return active;
  }

  boolean hasActor() {
    return active != null && !active.isOver();
  }

  /** Returns whether nothing is on its way to the log or to callers. */
  boolean isIdle() {
    return unapplied == 0 && !(hasActor() && active.hasStreams());
  }

  /** Returns whether commit handlers wait for a write whose outcome is unknown, if {@link #isIdle} holds. */
  boolean awaitsOutcome() {
    return !order.isEmpty();
  }

  /** Returns the last write of a turn, which completes when it and all former ones are applied. */
  Future<?> written() {
    return written;
  }

  /** Returns whether no write of a turn is on its way. */
  boolean isApplied() {
    return unapplied == 0;
  }

  long writesSent() {
    return writesSent;
  }

  PartitionData views() {
    return views;
  }

  /** Ends the actor, which is notified by {@link #giveUp}. */
  void end(ActorEnd why) {
    if (active != null) {
      active.end(why);
    }
  }

  /** Ends and deactivates the actor. */
  void giveUp(ActorEnd why) {
    end(why);
    Activation former = active;
    active = null;
    if (former != null) {
      former.deactivate();
    }
  }

  /** Frees what the shard keeps for the partition's next turn. */
  void releaseLease() {
    if (lease != null) {
      lease.release();
      lease = null;
    }
  }

  /** Runs a request's turn. The future completes when the next turn may begin; the reply may come later. */
  Future<Void> run(ActorCall call) {
    TurnRequest request = call.request();
    if (request.trigger() != null) {
      return fire(call, turnOf(call, request.trigger()));
    } else if (request.onlyMigrates()) {
      return migrateOnly(call);
    } else if (request.read() && unapplied > 0) {
      endChain(); // the next one begins when these writes are applied
    }
    return begun(request)
        .compose(ready -> request.mayBeKnown() ? chain.storedReply(request)
            .compose(known -> known != null ? replay(call, known) : askActor(call)) : askActor(call))
        .recover(cause -> { // the turn has written nothing
          call.fail(Failures.of(cause));
          return Future.succeededFuture();
        });
  }

  private Future<Void> askActor(ActorCall call) {
    return withActor(call, () -> call.request().read() ? readAlone(call) : turn(call));
  }

  /** Begins a chain of turns when none is open, with an actor of the current term. */
  private Future<?> begun(TurnRequest request) {
    LeaderHint leader = request.leader();
    lingers = false;
    if (chain != null) {
      if (chain.leader().equals(leader) && hasActor() && chain.isKeptFor(request)) {
        return Future.succeededFuture();
      }
      endChain();
    }
    return nextChain(request)
        .compose(begun -> {
          if (lease != begun.start().permit()) {
            releaseLease();
            lease = begun.start().permit();
          }
          if (!shared.serves().test(name)) { // the actor of the partition's new deployment would miss this turn
            begun.abandon();
            return Future.failedFuture(TakenRequests.undeployed());
          }
          chain = begun;
          views.begun(begun.start());
          // Only now: the last write of a former turn has ended, and may have failed.
          if (active != null && (active.isOver() || !active.leader().equals(leader))) {
            giveUp(ActorEnd.LEADERSHIP_LOST);
          } else if (active != null && active.directWrite() != begun.directWrite()) {
            giveUp(ActorEnd.WRITTEN_DIRECTLY);
          }
          return shared.currentTerms().contains(leader) ? Future.succeededFuture() : begun.confirm(request)
              .onSuccess(current -> shared.currentTerms().add(leader));
        });
  }

  /**
   * Begins a chain by the lease when the former writes are applied, or else at the gate. The lease is tried in a later
   * task, so that the requests which came with this one are queued by then, and join its chain.
   */
  private Future<TurnChain> nextChain(TurnRequest request) {
    return !hasLease(request) ? beginChain(request)
        : CallerContext.later(shared.context(), written).transform(ended -> beginChain(request));
  }

  private Future<TurnChain> beginChain(TurnRequest request) {
    return TurnChain.begin(shared.replicas(), order, request, isApplied() && hasLease(request) ? lease : null);
  }

  /** A lease counts only while the actor lives: a write that has failed ends the actor, and may yet be applied. */
  private boolean hasLease(TurnRequest request) {
    return lease != null && hasActor() && active.leader().equals(request.leader()) && !request.isLate()
        && lease.isHeld();
  }

  /** Goes on when the partition has an actor, which it gets as {@link #whenCurrent} allows. */
  private Future<Void> withActor(ActorCall call, Supplier<Future<Void>> then) {
    return chain != null && hasActor() ? then.get() : whenCurrent(call, current -> {
      views.setVersionStored(!current.empty());
      return activated(call).compose(ready -> then.get());
    });
  }

  /** Goes on if the partition has the actors' version. An older one takes a step of its migration instead. */
  private Future<Void> whenCurrent(ActorCall call, Function<VersionCheck.Current, Future<Void>> then) {
    TurnRequest request = call.request();
    ReadableData state = views.ofActivation(openChain().leader(), request, chain.pending());
    return shared.versions().run(state, request.onlyMigrates())
        .recover(cause -> Future.failedFuture(!(cause instanceof UnknownOutcomeException) ? cause
            : ErrorCode.UNAVAILABLE.failure("the version of partition " + name + " was not read", cause)))
        .compose(verdict -> {
          if (verdict instanceof VersionCheck.Current current) {
            return then.apply(current);
          }
          call.setWaitsForVersion();
          BoroughException refusal = verdict instanceof VersionCheck.Refused refused ? refused.why()
              : shared.failedActivations().of(name, openChain().leader(), chain.directWrite());
          return refusal != null ? confirmed(call).compose(ended -> Future.failedFuture(refusal))
              : migrate(request, ((VersionCheck.Older) verdict).stored());
        });
  }

  /** Runs one step of a migration, and then makes the request the next one again. */
  private Future<Void> migrate(TurnRequest request, StoredVersion from) {
    ActorCall call = new ActorCall(shared, request.asTurn(), queue);
    MigrationTurn step = new MigrationTurn(shared, call, openChain(), views, from);
    return step.run()
        .recover(cause -> confirmed(call).compose(ended -> Future.failedFuture(cause)))
        .compose(ran -> Future.<WriteReply>future(applied -> sent(openChain(), 0, step.write(), applied::handle)))
        .transform(applied -> {
          if (applied.failed()) {
            endChain();
            return Future.failedFuture(step.fail(TurnChain.failureOf(name, applied.cause())));
          }
          step.end(applied.result().revision());
          if (shared.requests().admit(request)) {
            queue.addFirst(request);
          }
          return Future.succeededFuture();
        });
  }

  /** Answers a request that wants the partition's version, and no actor. */
  private Future<Void> migrateOnly(ActorCall call) {
    return begun(call.request())
        .compose(ready -> whenCurrent(call, current -> confirmed(call).onSuccess(ended ->
            call.reply(new MigrateReply(current.empty() ? MigrateReply.EMPTY : shared.options().getVersion())))))
        .recover(cause -> {
          call.fail(Failures.of(cause));
          return Future.succeededFuture();
        });
  }

  /** Makes and activates an actor. */
  private Future<Void> activated(ActorCall call) {
    if (chain == null) {
      return Future.failedFuture(TurnChain.over(name));
    }
    giveUp(ActorEnd.FAILED);
    BoroughException recent = shared.failedActivations().of(name, chain.leader(), chain.directWrite());
    if (recent != null) {
      return confirmed(call).compose(ended -> Future.failedFuture(recent));
    }
    ReadableData state = views.ofActivation(chain.leader(), call.request(), chain.pending());
    TurnChain begun = chain; // on a virtual thread the chain may end before the actor is called
    Context own = Strands.beside(shared.context());
    return call.runActivation(own, state, () -> {
      PartitionActor actor = shared.actors().get();
      Activation made = Strands.callOnMain(own, () -> {
        if (state.hasEnded()) { // the supplier has waited past the deadline, and another actor may be active by now
          return null;
        }
        active = new Activation(own, shared.metrics(), name, actor, begun.leader(), begun.directWrite(),
            shared.maxActorStreams());
        return active;
      });
      return made == null ? Future.<Void>succeededFuture() : made.activate(state);
    }).transform(done -> {
      state.end();
      if (done.succeeded()) {
        return Future.succeededFuture();
      }
      end(ActorEnd.FAILED);
      return confirmed(call).compose(ended -> Future.failedFuture(notActivated(call, begun, done.cause())));
    });
  }

  /** Notes that an activation has failed, and returns the failure for the caller. */
  private Throwable notActivated(ActorCall call, TurnChain begun, Throwable failure) {
    if (failure instanceof HandlerException || DeadlockDetector.isWithdrawal(failure)
        || ReadableData.isMoved(failure)) {
      return failure;
    }
    TurnRequest request = call.request();
    if (!request.read() || !request.isLate()) { // a reader that has left too little time must not lock others out
      shared.failedActivations().add(name, begun.leader(), begun.directWrite(), failure.getMessage());
    }
    return ErrorCode.ACTIVATION_FAILED.failure(failure.getMessage(), failure.getCause());
  }

  private Future<Void> replay(ActorCall call, StoredReply.Replay known) {
    if (known.streams().isEmpty()) {
      call.refuse();
    }
    int bytes = known.reply().heldBytes();
    if (!shared.replies().mayHold(bytes)) {
      return Future.failedFuture(ByteBudget.dropped()); // not OVERLOADED: the turn has taken effect
    }
    call.hold(bytes);
    return call.admitReplay().compose(admitted -> confirmed(call)).onSuccess(ended -> call.replay(known));
  }

  /** Calls the actor for a read while no direct write is let through. */
  private Future<Void> readAlone(ActorCall call) {
    Activation reader = active;
    return call.read(reader, views).transform(reply -> confirmed(call)
        .onSuccess(ended -> call.end(reply, reader, proceed))
        .onFailure(cause -> call.discard(reply)));
  }

  private Future<Void> turn(ActorCall call) {
    if (call.request().isLate()) { // nobody waits for it any more, and nothing has happened yet
      return Future.failedFuture(TurnRequest.late());
    }
    Activation called = active;
    TurnData view = views.ofTurn(chain.leader(), call.request(), call.receive(called), chain.pending());
    return call.runTurn(called, view, () -> called.call(view, actor -> actor.turn(view))).transform(reply -> {
      view.end();
      try {
        if (view.aborted() != null) {
          call.discard(reply);
          end(ActorEnd.FAILED); // it has gone on, and may have changed its fields
          throw view.aborted();
        } else if (view.failureOf(reply) != null) {
          call.discard(reply);
          throw view.failureOf(reply);
        }
        PayloadParts parts = call.encoded(reply.result(), active, proceed);
        if (view.hasWrites()) {
          TurnRequest request = call.request();
          write(call, view,
              StoredReply.dated(request.message(), request.inbound().remainingMs(), parts, shared.clock().wallMs()));
          return Future.succeededFuture();
        }
        HandlerReply unwritten = new HandlerReply(parts);
        return confirmed(call).onSuccess(ended -> call.committed(view, 0, () -> call.reply(unwritten)));
      } catch (BoroughException refusal) { // it tells what the turn has read, so that it has to be current too
        if (!call.observer().hasSparedActor() && (!(refusal instanceof HandlerException) || view.hasWrites())) {
          end(ActorEnd.FAILED); // its fields may have changed before it failed
        }
        return confirmed(call).compose(ended -> Future.failedFuture(refusal));
      } catch (RuntimeException | Error thrown) { // by the code of the reply's body or streams
        end(ActorEnd.FAILED); // its fields and its cache have writes that are not proposed
        throw thrown;
      }
    });
  }

  /** Ends the chain, because the reply to a request depends on what its turn has read. */
  private Future<Void> confirmed(ActorCall call) {
    if (shared.requests().isStopped()) { // an undeployed context may never get the answer
      endChain();
      return Future.failedFuture(TakenRequests.undeployed());
    }
    TurnChain ending = chain;
    chain = null;
    return ending == null ? Future.failedFuture(TurnChain.over(name)) : ending.end(call.request());
  }

  /** Proposes a turn's writes with its reply, which is sent when they are applied. */
  private void write(ActorCall call, TurnData view, PayloadParts reply) {
    TurnChain writing = openChain();
    TurnRequest request = call.request();
    long nextMs = nextMs(request);
    Future<WriteReply> applied = writing.write(call, view, StoredReply.of(request.message(), call.streamsRead(),
        reply, request.inbound().remainingMs()), nextMs);
    sent(writing, nextMs, call.observer().committing(applied), done -> {
      if (done.succeeded()) {
        long revision = done.result().revision();
        call.committed(view, revision, () -> call.reply(StoredReply.written(reply, revision)));
      } else {
        call.fail(TurnChain.failureOf(name, done.cause()));
      }
    });
  }

  /** Returns the chain of the open turn. Throws when a former write was not applied. */
  private TurnChain openChain() {
    if (chain == null) {
      throw TurnChain.over(name);
    }
    return chain;
  }

  /** Returns how long the partition is kept for the next turn; 0 when the next write ends the chain. */
  private long nextMs(TurnRequest writing) {
    TurnRequest following = queue.peekExclusive();
    if (following == null && !mayLinger() || chain.isFull()) {
      return 0;
    }
    return (following == null ? writing : following).openMs();
  }

  private boolean mayLinger() {
    return peakUnapplied >= Probes.limit("the writes of a busy partition", BUSY_WRITES, 1)
        || lease != null && lease.isNetworkSlow() && lease.isHeld();
  }

  /** Notes a turn's write, whose outcome decides about the turns after it. */
  private void sent(TurnChain writing, long nextMs, Future<WriteReply> applied,
      Handler<AsyncResult<WriteReply>> ended) {
    if (nextMs == 0) {
      chain = null;
    }
    lingers = chain != null && queue.peekExclusive() == null;
    unapplied++;
    peakUnapplied = Math.max(unapplied, peakUnapplied - 1);
    writesSent++;
    written = applied;
    views.proposed(applied);
    applied.onComplete(done -> {
      if (--unapplied == 0) {
        written = Future.succeededFuture();
        if (lingers) {
          endChain();
        }
      }
      if (done.failed()) {
        broken(writing);
      } else {
        views.applied(done.result().revision());
      }
      ended.handle(done);
      proceed.run();
    });
  }

  private TriggeredTurn turnOf(ActorCall call, Trigger trigger) {
    return trigger instanceof TimerBatch.Item timer ? new TimerTurn(call, timer, views)
        : trigger instanceof EndedTask task ? new TaskTurn(call, task.inbound())
        : new MessageTurn(call, (MessageBatch.Item) trigger, shared.options());
  }

  /** Runs a turn without a caller. */
  private Future<Void> fire(ActorCall call, TriggeredTurn turn) {
    if (chain != null && !turn.mayFollow(chain)) {
      endChain(); // the next one begins when its writes are applied
    }
    return begun(call.request())
        .compose(ready -> turn.begin(openChain()))
        .compose(due -> !due ? write(call, turn)
            : withActor(call, () -> turn.run(active, openChain(), views).compose(done -> write(call, turn))))
        .recover(cause -> {
          endChain();
          failed(call, turn, Failures.of(cause));
          return Future.succeededFuture();
        });
  }

  /** Queues the next trigger of the batch, and proposes the write of a trigger's turn. Completes at once. */
  private Future<Void> write(ActorCall call, TriggeredTurn turn) {
    TurnChain writing = openChain();
    TurnRequest following = call.mayGoOn() ? turn.following() : null;
    if (following != null) {
      queue.add(following);
    }
    long nextMs = nextMs(call.request());
    sent(writing, nextMs, call.observer().committing(turn.write(writing, nextMs)), applied -> {
      if (applied.succeeded()) {
        turn.end(applied.result().revision());
      } else {
        failed(call, turn, TurnChain.failureOf(name, applied.cause()));
      }
    });
    return Future.succeededFuture();
  }

  private void failed(ActorCall call, TriggeredTurn turn, BoroughException failure) {
    call.observer().end(failure);
    if (turn.hasCalledActor() && !call.observer().hasSparedActor()) {
      end(ActorEnd.FAILED); // the actor's fields may have changed before it failed
    }
    turn.fail(failure, queue);
  }

  /** Ends the chain, for which no request is queued, unless it lingers. An undeployed context may never end it. */
  void endIdleChain() {
    if (!lingers || !hasActor()) {
      endChain();
    }
  }

  /** Lets direct writes to the partition through. */
  private void endChain() {
    if (chain != null) {
      chain.abandon();
      chain = null;
    }
  }

  /** A write may not be in the log: what builds on it must be run again. */
  private void broken(TurnChain failed) {
    Probes.reached("a write fails while later turns build on it", unapplied > 0);
    end(ActorEnd.FAILED);
    if (chain == failed) {
      chain = null;
    }
    failed.abandon();
  }
}
