package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.async.Strands;
import io.borough.impl.client.sweep.StoredVersion;
import io.borough.impl.command.Command.Mutation.StoreReply;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.HandlerMessages.MigrateReply;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.verticles.actor.ActorFate.Outcome;
import io.borough.verticles.actor.ActorFate.Work;
import io.borough.verticles.actor.data.PartitionData;
import io.borough.verticles.actor.data.ReadableData;
import io.borough.verticles.actor.data.TurnData;
import io.borough.verticles.actor.deadlock.DeadlockDetector;
import io.borough.verticles.actor.memory.ActiveMemory;
import io.borough.verticles.actor.memory.ActiveMemory.Load;
import io.borough.verticles.actor.queue.MessageBatch;
import io.borough.verticles.actor.queue.RequestQueue;
import io.borough.verticles.actor.queue.TimerBatch;
import io.borough.verticles.actor.queue.Trigger;
import io.borough.verticles.actor.queue.TurnRequest;
import io.borough.verticles.actor.queue.TurnRequest.EndedTask;
import io.borough.verticles.actor.reply.StoredReply;
import io.borough.verticles.actor.version.VersionCheck;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The writing actor of one partition and its turns, which {@code ActivePartition} runs one after the other.
 *
 * <p>A turn enters the {@link WritePipeline}, gets an actor, calls it, and then either proposes a write or has its
 * reads confirmed. {@link ActorFate} decides whether the actor survives. The methods follow that order from {@link
 * #run} on: first for a request, then for a trigger, and then come the steps that both share.
 *
 * <p>Thread: the runner's context.
 */
final class ActorTurns {
  private final TurnContext shared;
  private final String name;
  private final RequestQueue queue;
  private final Runnable proceed;
  private final PartitionData data;
  private final WritePipeline pipeline;
  private Activation active; // null when there is no actor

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
    this.data = shared.data().apply(name);
    this.pipeline = new WritePipeline(shared, name, proceed);
  }

  /** Runs a turn. The future completes when the next turn may begin; the reply may come later. */
  Future<Void> run(ActorCall call) {
    Trigger trigger = call.request().trigger();
    return trigger == null ? runRequest(call) : runTrigger(call, turnOf(call, trigger));
  }

  // The turn of a request.

  private Future<Void> runRequest(ActorCall call) {
    if (call.request().read() && !pipeline.isApplied()) {
      pipeline.abandon(); // a read sees only applied state, and the pipeline opens again when it has drained
    }
    Future<Void> ended = inPipeline(call, () -> answer(call));
    return ended.succeeded() ? ended : ended.recover(cause -> { // the turn has written nothing
      call.fail(Failures.of(cause));
      return Future.succeededFuture();
    });
  }

  private Future<Void> answer(ActorCall call) {
    TurnRequest request = call.request();
    if (request.onlyMigrates()) {
      return withVersion(call, current -> replyWithVersion(call, current));
    } else if (request.mayBeKnown()) {
      return pipeline.current().storedReply(request)
          .compose(known -> known != null ? replay(call, known) : askActor(call));
    }
    return askActor(call);
  }

  private Future<Void> askActor(ActorCall call) {
    return withActor(call, () -> call.request().read() ? readAlone(call) : callTurn(call));
  }

  private Future<Void> callTurn(ActorCall call) {
    BoroughException late = call.refusal();
    if (late != null) { // its caller would not get the answer, and nothing has happened yet
      return Future.failedFuture(late);
    }
    Activation called = active;
    OpenPipeline open = pipeline.current();
    TurnData turn = data.ofTurn(open.leader(), call.request(), call.receive(called), open.pending());
    Future<Payload> reply = call.runTurn(called, turn, () -> called.call(turn, actor -> actor.turn(turn)));
    // The end of a stream may have begun this turn on another call's context, whose locals a codec must not see.
    return reply.succeeded() && Vertx.currentContext() == shared.context() ? endTurn(call, turn, reply)
        : reply.transform(done -> endTurn(call, turn, done));
  }

  private Future<Void> endTurn(ActorCall call, TurnData turn, AsyncResult<Payload> reply) {
    turn.end();
    BoroughException failure;
    try {
      failure = turn.aborted() != null ? turn.aborted() : turn.failureOf(reply);
      if (failure == null) {
        return commit(call, turn, call.encoded(reply.result(), active, proceed));
      }
      call.discard(reply);
    } catch (BoroughException notProposed) {
      failure = notProposed;
    } catch (RuntimeException | Error thrown) { // by the code of the reply's body or streams
      judge(Work.REQUEST, Outcome.FAILED, turn.hasWrites());
      throw thrown;
    }
    judge(Work.REQUEST, turn.aborted() != null ? Outcome.ABORTED : call.outcomeOf(failure), turn.hasWrites());
    return failConfirmed(call, failure);
  }

  /** Sends a turn's reply when its writes are applied or, if it has none, when its reads are confirmed. */
  private Future<Void> commit(ActorCall call, TurnData turn, PayloadParts parts) {
    if (!turn.hasWrites()) {
      HandlerReply unwritten = new HandlerReply(parts);
      return pipeline.confirm(call).onSuccess(current -> call.committed(turn, 0, () -> call.reply(unwritten)));
    }
    TurnRequest request = call.request();
    long remainingMs = request.inbound().remainingMs();
    PayloadParts reply = StoredReply.dated(request.message(), remainingMs, parts, shared.clock().wallMs());
    OpenPipeline open = pipeline.current();
    long nextMs = pipeline.nextMs(request, queue.peekExclusive());
    StoreReply stored = StoredReply.of(request.message(), call.streamsRead(), reply, remainingMs);
    awaitWrite(call, open, open.write(call, turn, stored, nextMs), nextMs, applied -> {
      if (applied.succeeded()) {
        long revision = applied.result().revision();
        call.committed(turn, revision, () -> call.reply(StoredReply.written(reply, revision)));
      } else {
        call.fail(OpenPipeline.failureOf(name, applied.cause()));
      }
    });
    return Future.succeededFuture();
  }

  /** Calls the actor for a read while the gate holds direct writes back. */
  private Future<Void> readAlone(ActorCall call) {
    assert pipeline.isApplied() || broken("a read sees an actor whose writes are pending");
    Activation reader = active;
    return call.read(reader, data).transform(reply -> pipeline.confirm(call)
        .onSuccess(current -> call.end(reply, reader, proceed))
        .onFailure(cause -> call.discard(reply)));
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
    return call.admitReplay().compose(admitted -> pipeline.confirm(call)).onSuccess(current -> call.replay(known));
  }

  private Future<Void> replyWithVersion(ActorCall call, VersionCheck.Current version) {
    MigrateReply reply = new MigrateReply(version.empty() ? MigrateReply.EMPTY : shared.options().getVersion());
    return pipeline.confirm(call).onSuccess(current -> call.reply(reply));
  }

  // The turn of a timer, a message or a task's outcome.

  private TriggeredTurn turnOf(ActorCall call, Trigger trigger) {
    return trigger instanceof TimerBatch.Item timer ? new TimerTurn(call, timer, data)
        : trigger instanceof EndedTask task ? new TaskTurn(call, task.inbound(), this::lastRevision)
        : new MessageTurn(call, (MessageBatch.Item) trigger, shared.options());
  }

  /**
   * Returns the revision of the partition's last write, or 0 if that is unknown. This holds once a turn is in the
   * pipeline, because an actor that has missed a direct write or a term has ended then.
   */
  private long lastRevision() {
    return hasActor() ? active.lastRevision() : 0;
  }

  private Future<Void> runTrigger(ActorCall call, TriggeredTurn turn) {
    if (pipeline.isOpen() && !turn.mayFollow(pipeline.current())) {
      pipeline.abandon(); // it opens again when it has drained
    }
    return inPipeline(call, () -> fire(call, turn)).recover(cause -> {
      pipeline.abandon();
      failTrigger(call, turn, Failures.of(cause));
      return Future.succeededFuture();
    });
  }

  private Future<Void> fire(ActorCall call, TriggeredTurn turn) {
    return turn.begin(pipeline.current()).compose(due -> !due ? commitTrigger(call, turn)
        : shared.loads().withPayload(turn.storedBytes(), () -> withActor(call,
            () -> turn.run(active, pipeline.current(), data).compose(ran -> commitTrigger(call, turn)))));
  }

  /** Queues the next trigger of the batch, and proposes the turn's write. Completes at once. */
  private Future<Void> commitTrigger(ActorCall call, TriggeredTurn turn) {
    OpenPipeline open = pipeline.current();
    TurnRequest following = call.mayGoOn() ? turn.following() : null;
    if (following != null) {
      queue.add(following);
    }
    long nextMs = pipeline.nextMs(call.request(), queue.peekExclusive());
    awaitWrite(call, open, turn.write(open, nextMs), nextMs, applied -> {
      if (applied.succeeded()) {
        turn.end(applied.result().revision());
      } else {
        failTrigger(call, turn, OpenPipeline.failureOf(name, applied.cause()));
      }
    });
    return Future.succeededFuture();
  }

  /** A trigger's turn counts as one that wrote, because it always has the trigger's own record to write. */
  private void failTrigger(ActorCall call, TriggeredTurn turn, BoroughException failure) {
    call.observer().end(failure);
    judge(workOf(call), turn.hasCalledActor() ? call.outcomeOf(failure) : Outcome.NOT_CALLED, true);
    turn.fail(failure, queue);
  }

  // The steps that all turns share.

  /** Joins the pipeline or opens it, and then takes a turn's further steps. What these throw fails the future. */
  private Future<Void> inPipeline(ActorCall call, Supplier<Future<Void>> steps) {
    TurnRequest request = call.request();
    if (hasActor() && pipeline.tryJoin(request)) {
      try {
        return steps.get();
      } catch (Throwable thrown) { // also by user code, such as a codec
        return Future.failedFuture(thrown);
      }
    }
    pipeline.abandon();
    return pipeline.open(request, this::hasActorOf).compose(open -> {
      data.begun(open.start());
      dropOutdatedActor(call, open);
      if (shared.currentTerms().contains(open.leader())) {
        return steps.get();
      }
      return open.confirm(request).compose(current -> {
        shared.currentTerms().add(open.leader());
        return steps.get();
      });
    });
  }

  /** This must wait until the pipeline has opened, because a former write may end the actor until then. */
  private void dropOutdatedActor(ActorCall call, OpenPipeline open) {
    if (!hasActorOf(open.leader())) {
      judge(workOf(call), Outcome.OTHER_TERM, false);
    } else if (active.directWrite() != open.directWrite()) {
      judge(workOf(call), Outcome.WRITTEN_DIRECTLY, false);
    }
    if (!hasActor()) {
      deactivate();
    }
  }

  /** Goes on when the partition has an actor, which it gets as {@link #withVersion} allows. */
  private Future<Void> withActor(ActorCall call, Supplier<Future<Void>> then) {
    if (pipeline.isOpen() && hasActor()) {
      assert active.directWrite() == pipeline.current().directWrite() || broken("an actor has missed a direct write");
      return then.get();
    }
    return withVersion(call, current -> {
      data.setVersionStored(!current.empty());
      return activate(call).compose(ready -> then.get());
    });
  }

  /** Goes on if the partition has the actors' version. An older one takes a step of its migration instead. */
  private Future<Void> withVersion(ActorCall call, Function<VersionCheck.Current, Future<Void>> then) {
    TurnRequest request = call.request();
    OpenPipeline open = pipeline.current();
    return shared.versions().run(data.ofActivation(open.leader(), request, open.pending()), request.onlyMigrates())
        .recover(cause -> Future.failedFuture(!(cause instanceof UnknownOutcomeException) ? cause
            : ErrorCode.UNAVAILABLE.failure("the version of partition " + name + " was not read", cause)))
        .compose(verdict -> {
          if (verdict instanceof VersionCheck.Current current) {
            return then.apply(current);
          }
          call.setWaitsForVersion();
          BoroughException refusal = verdict instanceof VersionCheck.Refused refused ? refused.why()
              : recentActivationFailure(pipeline.current());
          return refusal != null ? failConfirmed(call, refusal)
              : migrate(request, ((VersionCheck.Older) verdict).stored());
        });
  }

  /** Runs one step of a migration, and then makes the request the next one again. */
  private Future<Void> migrate(TurnRequest request, StoredVersion from) {
    ActorCall call = new ActorCall(shared, request.asTurn(), queue);
    MigrationTurn step = new MigrationTurn(shared, call, pipeline.current(), data, from);
    return shared.loads().run(request, step::run)
        .recover(cause -> failConfirmed(call, cause instanceof ActorLoads.NoMemory ? ActiveMemory.exhausted() : cause))
        .compose(ran ->
            Future.<WriteReply>future(ended -> awaitWrite(call, pipeline.current(), step.write(), 0, ended::handle)))
        .transform(applied -> {
          if (applied.failed()) {
            pipeline.abandon();
            return Future.failedFuture(step.fail(OpenPipeline.failureOf(name, applied.cause())));
          }
          step.end(applied.result().revision());
          if (shared.requests().admit(request)) {
            queue.addFirst(request);
          }
          return Future.succeededFuture();
        });
  }

  /** Makes and activates an actor, when the node has the memory for it. */
  private Future<Void> activate(ActorCall call) {
    OpenPipeline open = pipeline.current(); // it may close before the actor is called
    deactivate();
    BoroughException recent = recentActivationFailure(open);
    if (recent != null) {
      return failConfirmed(call, recent);
    }
    return shared.loads().run(call.request(), load -> load(call, open, load)).recover(cause -> pipeline.confirm(call)
        .compose(current -> Future.failedFuture(notActivated(call, open, cause))));
  }

  private Future<Void> load(ActorCall call, OpenPipeline open, Load load) {
    deactivate(); // the actor of a load that was stopped
    ReadableData state = data.ofActivation(open.leader(), call.request(), open.pending());
    Context own = Strands.beside(shared.context(), state.partition());
    return call.runActivation(own, state, () -> {
      PartitionActor actor = shared.actors().get();
      // The supplier may have waited past the deadline, and then another actor may be active.
      Activation made = Strands.callOnMain(own, () -> state.hasEnded() ? null : install(actor, own, open, load));
      return made == null ? Future.<Void>succeededFuture() : made.activate(state);
    }).andThen(done -> {
      state.end();
      if (done.failed()) {
        judge(Work.ACTIVATION, Outcome.FAILED, false);
      } else if (active != null) {
        active.weight().endLoad();
      }
    });
  }

  private Activation install(PartitionActor actor, Context own, OpenPipeline open, Load load) {
    assert shared.isOnThread();
    assert active == null || broken("a partition gets a second writing actor");
    active =
        new Activation(own, shared.metrics(), name, actor, open.leader(), open.directWrite(), shared.maxActorStreams());
    active.weight().beginLoad(load);
    if (!pipeline.isOpen()) { // a write has failed since the activation began, which still reads that write
      judge(Work.ACTIVATION, Outcome.WRITE_FAILED, false);
    }
    return active;
  }

  private BoroughException recentActivationFailure(OpenPipeline open) {
    return shared.failedActivations().of(name, open.leader(), open.directWrite());
  }

  /** Notes that an activation has failed, and returns the failure for the caller. */
  private Throwable notActivated(ActorCall call, OpenPipeline open, Throwable failure) {
    assert !hasActor() || broken("an actor survives the failure of its activation");
    if (failure instanceof ActorLoads.NoMemory) {
      return ActiveMemory.exhausted();
    } else if (failure instanceof HandlerException || DeadlockDetector.isWithdrawal(failure)
        || ReadableData.isMoved(failure)) {
      return failure;
    }
    TurnRequest request = call.request();
    if (!request.read() || !request.isLate()) { // a reader that has left too little time must not lock others out
      shared.failedActivations().add(name, open.leader(), open.directWrite(), failure.getMessage());
    }
    return ErrorCode.ACTIVATION_FAILED.failure(failure.getMessage(), failure.getCause());
  }

  /** Follows a turn's write to its outcome. The next turn does not wait for that. */
  private void awaitWrite(ActorCall call, OpenPipeline open, Future<WriteReply> write, long nextMs,
      Handler<AsyncResult<WriteReply>> ended) {
    call.observer().committing(write);
    long number = pipeline.proposed(write, nextMs, nextMs != 0 && queue.peekExclusive() != null);
    data.proposed(write);
    Activation writer = active;
    if (writer != null) {
      writer.setLastRevision(0);
    }
    write.onComplete(applied -> {
      pipeline.writeEnded(open, number, applied);
      if (applied.succeeded()) {
        data.applied(applied.result().revision());
        if (writer != null && number == pipeline.writesSent()) {
          writer.setLastRevision(applied.result().revision());
        }
      } else {
        judge(workOf(call), Outcome.WRITE_FAILED, true);
      }
      assert applied.succeeded() || !hasActor() && !pipeline.isOpen()
          || broken("an actor or its pipeline outlives a failed write");
      ended.handle(applied);
      proceed.run();
    });
  }

  /** Fails a turn once its reads are confirmed, because a failure may tell what the turn has read. */
  private Future<Void> failConfirmed(ActorCall call, Throwable failure) {
    return pipeline.confirm(call).compose(current -> Future.failedFuture(failure));
  }

  private void judge(Work work, Outcome outcome, boolean wrote) {
    if (active != null) {
      active.judge(work, outcome, wrote);
    }
  }

  private static Work workOf(ActorCall call) {
    Trigger trigger = call.request().trigger();
    if (trigger == null) {
      return call.request().read() ? Work.READ : Work.REQUEST;
    }
    return trigger instanceof TimerBatch.Item ? Work.TIMER : trigger instanceof EndedTask ? Work.TASK : Work.MESSAGE;
  }

  // Between turns.

  /** Closes the pipeline, for which no request is queued, unless it lingers for a live actor. */
  void closeIdlePipeline() {
    if (pipeline.state() != PipelineState.LINGERING || !hasActor()) { // an undeployed context may never drain it
      pipeline.abandon();
    }
  }

  /** Ends the actor for a reason outside its calls. It is notified by {@link #deactivate}. */
  void end(ActorEnd why) {
    if (active != null) {
      active.end(why);
    }
  }

  /** Notifies and forgets the actor, which is over. Does nothing without an actor. */
  void deactivate() {
    Activation former = active;
    active = null;
    if (former != null) {
      former.deactivate();
    }
  }

  /** Returns the present actor, which may be over, or null. */
  Activation active() {
    return active;
  }

  boolean hasActor() {
    return active != null && !active.isOver();
  }

  boolean hasActorOf(LeaderHint leader) {
    return hasActor() && active.leader().equals(leader);
  }

  /** Returns whether nothing is on its way to the log or to callers. */
  boolean isIdle() {
    return pipeline.isApplied() && !(hasActor() && active.hasStreams());
  }

  WritePipeline pipeline() {
    return pipeline;
  }

  PartitionData data() {
    return data;
  }
}
