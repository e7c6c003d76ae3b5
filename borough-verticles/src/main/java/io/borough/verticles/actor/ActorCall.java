package io.borough.verticles.actor;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.OpenOperations;
import io.borough.impl.async.Strands;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.error.Failures;
import io.borough.impl.intercept.PayloadCopies;
import io.borough.impl.intercept.ServedCall;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.HandlerMessages.HandlerRefusal;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.PayloadParts;
import io.borough.impl.message.HandlerMessages.StreamDigest;
import io.borough.impl.stream.InboundStream;
import io.borough.impl.stream.OutboundStream;
import io.borough.impl.stream.StreamHasher;
import io.borough.impl.wire.WireMessage;
import io.borough.verticles.actor.ActorFate.Outcome;
import io.borough.verticles.actor.ActorFate.Work;
import io.borough.verticles.actor.data.PartitionData;
import io.borough.verticles.actor.data.ReadableData;
import io.borough.verticles.actor.data.SendRules;
import io.borough.verticles.actor.data.TurnData;
import io.borough.verticles.actor.deadlock.DeadlockDetector;
import io.borough.verticles.actor.queue.RequestQueue;
import io.borough.verticles.actor.queue.TakenRequests;
import io.borough.verticles.actor.queue.TurnRequest;
import io.borough.verticles.actor.reply.RequestFingerprint;
import io.borough.verticles.actor.reply.SessionReplies;
import io.borough.verticles.actor.reply.StoredReply;
import io.borough.verticles.actor.reply.StreamComparison;
import io.borough.verticles.admission.CallScheduler;
import io.borough.verticles.admission.Refusals;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * One request while its partition's actor answers it: calls the actor within the request's deadline, and ends the
 * request once, with its streams.
 *
 * <p>Thread: the runner's context.
 */
final class ActorCall {
  private static final Logger LOG = EscapingLogger.of(ActorCall.class);

  private final TurnContext shared;
  private final Context context;
  private final TurnRequest request;
  private final RequestQueue queue; // of the partition
  private final PayloadStreams streams;
  private final TurnObserver observer;
  private final List<StreamHasher> hashers = new ArrayList<>(0); // at most one for each stream of the request
  private Context own; // of the last turn or read, and of its streams; null before the first
  private boolean received; // own was made for the request's streams, and the actor is yet to be called on it
  private ReadableData replying; // whose scans the reply may read; null for a turn without a caller
  private PayloadParts replyParts; // without streams; null until the actor has replied
  private long turnBegunNanos;
  private boolean inTurn;
  private boolean waitsForVersion;
  private boolean besideTurn; // a second actor answers the request
  private CallAudit audit; // null without assertions
  private CallScheduler.Call scheduled; // null for a step of a migration

  private enum Purpose { TURN, READ, OTHER }

  ActorCall(TurnContext shared, TurnRequest request, RequestQueue queue) {
    this.queue = queue;
    this.shared = shared;
    this.context = shared.context();
    this.request = request;
    this.observer = new TurnObserver(shared);
    this.streams = shared.streams().apply(request.inbound().from());
  }

  TurnRequest request() {
    return request;
  }

  /** Sets what counts this call in its scheduler. */
  void schedule(CallScheduler.Call call) {
    scheduled = call;
  }

  /** Takes this call out of its scheduler's count when its write or its confirmation has ended. */
  void unscheduleAfter(Future<?> last) {
    if (last.isComplete()) {
      scheduled.end();
    } else {
      last.onComplete(done -> scheduled.end());
    }
  }

  /** Returns why a caller's turn that has its actor now has too little time left, or null. */
  BoroughException refusal() {
    return request.isLate() ? TurnRequest.late() : scheduled.refusal(request.arrivedNanos(), request.remainingNanos());
  }

  /** Returns the record of the call's steps, and checks the thread. Only assertions may ask. */
  CallAudit audit() {
    assert shared.isOnThread();
    audit = audit == null ? new CallAudit(request) : audit;
    return audit;
  }

  SessionReplies sessionReplies() {
    return shared.sessionReplies();
  }

  SendRules rules() {
    return shared.rules();
  }

  TurnObserver observer() {
    return observer;
  }

  TriggerFailures triggerFailures() {
    return shared.metrics().triggerFailures();
  }

  BlockedRuns blockedRuns() {
    return shared.metrics().blockedRuns();
  }

  void setWaitsForVersion() {
    waitsForVersion = true;
  }

  /** Finds whether only another version of the actors takes a call. Completes on the runner's context. */
  Future<Boolean> isForOtherCode(Payload payload) {
    return CallerContext.later(context, rules().isForOtherCode().apply(request.message().partition(), payload));
  }

  /** Returns whether the partition or the call needs another version, so that a failure is no fault of the request. */
  boolean waitsForVersion() {
    return waitsForVersion;
  }

  /** Returns what the caller has sent, with streams that belong to the context of the turn or read that follows. */
  Payload receive(Activation actor) {
    HandlerRequest message = request.message();
    own = newContext(actor);
    received = true;
    Payload payload = Contexts.call(own, () -> streams.receive(message, request.inbound()));
    streams.failOnUnhandledItem(payload, this::failUnlessEnded);
    if (!payload.streamNames().isEmpty()) {
      streams.failOnThrow(own, this::failUnlessEnded);
    }
    for (String name : payload.streamNames()) {
      if (message.named() && message.digestOf(name) == null) {
        StreamHasher hasher = new StreamHasher(name);
        ((InboundStream) payload.stream(name)).hashInto(hasher);
        hashers.add(hasher);
      }
    }
    return payload;
  }

  private void failUnlessEnded(Throwable cause) {
    if (replying != null) {
      replying.failUnlessEnded(cause);
    }
  }

  /** Tracers and interceptors expect a call to begin without locals. */
  private Context newContext(Activation actor) {
    return ServedCall.isObserved(context, shared.interceptors()) ? Contexts.duplicate(actor.context())
        : actor.newContext();
  }

  /** Returns a context for what outlives the actor's call. It has the call's locals, but not a service's turn. */
  private Context afterCall() {
    if (Contexts.localOfType(own, ReadableData.class) != null) {
      own = Contexts.copy(own);
      Contexts.locals(own).values().removeIf(ReadableData.class::isInstance);
    }
    return own;
  }

  /** Returns what the turn has read of the streams of a named request that came without their digests. */
  List<StreamDigest> streamsRead() {
    return hashers.isEmpty() ? List.of() : hashers.stream().map(StreamHasher::finish).toList();
  }

  /** Completes when the interceptors let the request have its stored reply. */
  Future<Void> admitReplay() {
    Context strand = Contexts.duplicate(Strands.beside(context));
    Supplier<Future<Void>> interceptors = observer.beginReplay(strand, request.message());
    return interceptors == null ? Future.succeededFuture() : run(strand, interceptors, Purpose.OTHER).recover(cause ->
        Future.failedFuture(cause instanceof BoroughException known && known.code() == ErrorCode.TURN_FAILED
            ? ErrorCode.INTERNAL.failure("a request with this id has taken effect, and an interceptor failed", cause)
            : cause));
  }

  /** Sends a stored reply, if the request's streams are those of its request. Other turns do not wait for them. */
  void replay(StoredReply.Replay known) {
    // The future needs the context, because the comparison's timeout fires on another thread.
    Future<Boolean> same = known.streams().isEmpty() ? Future.succeededFuture(true)
        : Contexts.succeeded(context, known.streams()).compose(this::compareStreams);
    same.onComplete(found -> {
      if (found.failed()) {
        fail(ErrorCode.CONNECTION_LOST.failure("a request with this id has taken effect, and the streams of this one"
            + " could not be compared with its own: " + Failures.messageOf(found.cause())));
      } else if (found.result()) {
        shared.metrics().replayed();
        reply(known.reply());
      } else {
        fail(RequestFingerprint.reused(request.message()));
      }
    });
  }

  private Future<Boolean> compareStreams(List<StreamDigest> digests) {
    Payload payload = streams.receive(request.message(), request.inbound());
    List<Future<Boolean>> each = digests.stream()
        .map(digest -> StreamComparison.run(payload.stream(digest.name()), digest, Contexts.promise(context))).toList();
    Future<Boolean> same = Future.all(each).map(all -> each.stream().allMatch(Future::result));
    return request.inbound().ticker().environment().timeout(same, Math.max(1, request.longestMs()));
  }

  /** Releases the streams of a request that the actor is not called for. */
  void refuse() {
    streams.refuse(request.message().payload());
  }

  /**
   * Calls the actor. It has the time of {@link #callMs}. The future completes on the runner's context, whichever
   * thread completes the actor's, and fails with what the caller may be told.
   *
   * @param strand the actor's context, of which the call gets a duplicate
   */
  <T> Future<T> run(Context strand, Supplier<Future<T>> call) {
    return run(Contexts.duplicate(strand), call, Purpose.OTHER);
  }

  private <T> Future<T> run(Context strand, Supplier<Future<T>> call, Purpose purpose) {
    boolean turn = purpose == Purpose.TURN;
    if (shared.requests().isStopped()) {
      return Future.failedFuture(TakenRequests.undeployed());
    }
    long untilNanos = turn ? shared.ticker().nanos() + TimeUnit.MILLISECONDS.toNanos(callMs()) : 0;
    Promise<T> ended = Contexts.promise(context);
    boolean mayBlock = !context.isEventLoopContext(); // then the time within the call counts too
    if (Activation.mayAwait(context)) {
      Deadline deadline = Deadline.after(shared.ticker(), callMs());
      Strands.beginCall(strand, deadline, () -> call(strand, call, ended, purpose, untilNanos), ended.future());
      shared.deadlines().addLater(context, ended, deadline);
      ended.future().onFailure(cause -> interruptIfAbandoned(strand, cause, purpose));
    } else {
      if (mayBlock) {
        setDeadline(ended);
      }
      call(strand, call, ended, purpose, untilNanos);
    }
    Future<T> result = ended.future();
    if (!mayBlock && !result.isComplete()) {
      setDeadline(ended);
    }
    return result.succeeded() ? result : result.recover(cause -> Future.failedFuture(failure(cause)));
  }

  /**
   * Interrupts an actor that still blocks or awaits, in a later task: by then its call has ended. A read whose time has
   * passed interrupts only its own threads, because the actor may block for another read that has more time.
   */
  private void interruptIfAbandoned(Context strand, Throwable cause, Purpose purpose) {
    boolean stopped = shared.requests().isStopped();
    if (stopped || cause instanceof CallDeadlines.Passed) {
      CallerContext.runLater(context, () -> Strands.abandon(strand, stopped || purpose != Purpose.READ));
    }
  }

  /** Thread: the actor's context. */
  private <T> void call(Context strand, Supplier<Future<T>> call, Promise<T> ended, Purpose purpose,
      long untilNanos) {
    if (Activation.mayAwait(context) && ended.future().isComplete()) {
      return; // the call has failed while its task waited
    }
    try {
      Future<T> done = timed(strand, call, purpose);
      if (done == null) {
        ended.tryFail("the actor returned a null future");
      } else {
        // Within the actor's task, so that the call ends and the reply is encoded before the actor goes on.
        done.onComplete(outcome -> {
          if (Activation.mayAwait(context) && outcome.result() instanceof Payload reply) {
            streams.prepare(reply); // a getter of the body may block, which the runner's strand must not
          }
          Strands.runOnMain(context, () -> answer(outcome, ended, purpose, untilNanos));
        });
      }
    } catch (Throwable thrown) { // user code; the caller must see any failure
      Strands.runOnMain(context, () -> ended.tryFail(BoroughException.unwrap(thrown)));
    }
  }

  private <T> void answer(AsyncResult<T> outcome, Promise<T> ended, Purpose purpose, long untilNanos) {
    if (purpose != Purpose.OTHER && scheduled != null && Contexts.inThread(context)) {
      scheduled.answered(); // on another thread the end of the call notes it
    }
    if (outcome.failed()) {
      ended.tryFail(BoroughException.unwrap(outcome.cause()));
      return;
    }
    // a turn that blocks its context holds up the timer too
    if (purpose == Purpose.TURN && shared.ticker().nanos() - untilNanos > 0) {
      ended.tryFail(new CallDeadlines.Passed());
    }
    if (!ended.tryComplete(outcome.result()) && outcome.result() instanceof Payload late) {
      CallerContext.run(context, () -> streams.discard(late));
    }
  }

  /** Calls the actor, and tells the scheduler how long that has held the thread. Thread: the actor's context. */
  private <T> Future<T> timed(Context strand, Supplier<Future<T>> call, Purpose purpose) {
    if (scheduled == null) {
      return Contexts.call(strand, call);
    }
    Strands.runOnMain(context, () -> scheduled.enter(purpose != Purpose.OTHER));
    try {
      return Contexts.call(strand, call);
    } finally {
      Strands.runOnMain(context, scheduled::exit);
    }
  }

  /** Returns the pattern under which the actor is deployed. */
  String pattern() {
    return shared.pattern();
  }

  /** Activates an actor, as {@link #run} calls one. */
  Future<Void> runActivation(Context strand, ReadableData state, Supplier<Future<Void>> call) {
    Context ofActivation = Contexts.duplicate(strand);
    state.runOn(ofActivation);
    return observer.activate(ofActivation, request.message(), () -> run(ofActivation, call, Purpose.OTHER));
  }

  private <T> Future<T> runObserved(Activation actor, ReadableData data, Supplier<Future<T>> call, Purpose purpose) {
    assert audit().calls(actor);
    own = received ? own : newContext(actor);
    received = false;
    data.runOn(own);
    data.discardBy(this::discardUnused);
    replying = request.trigger() == null ? data : null;
    Supplier<Future<T>> code = replying == null ? call : () -> data.keepScansFor(call.get());
    return run(own, observer.begin(actor, data, code, this::discardUnused), purpose);
  }

  private void discardUnused(Object result) {
    if (result instanceof Payload reply) {
      CallerContext.run(context, () -> streams.discard(reply));
    }
  }

  /** Calls the actor for a turn through the interceptors, as {@link #run} does, and counts it. */
  <T> Future<T> runTurn(Activation actor, TurnData data, Supplier<Future<T>> call) {
    TurnMetrics metrics = shared.metrics();
    TurnMetrics.Open turn = metrics.begun(request.message().partition(), queue);
    inTurn = true;
    turnBegunNanos = shared.ticker().nanos();
    return runObserved(actor, data, call, Purpose.TURN).transform(done -> {
      inTurn = false;
      assert audit().returned(data, done, !observer.hasSparedActor());
      metrics.ended(turn);
      if (done.failed()) {
        if (!(done.cause() instanceof HandlerException)) {
          metrics.failed();
        }
        return Future.failedFuture(done.cause());
      }
      T result = done.result();
      if (!data.hasMessagesOrTasks()) {
        return Future.succeededFuture(result);
      }
      data.end();
      return actor.messageOrder().prepare(data, shared, request.workMs()).onFailure(cause -> discardUnused(result))
          .map(result);
    });
  }

  /** Returns what a failure of the turn means for its actor. */
  Outcome outcomeOf(BoroughException failure) {
    return observer.hasSparedActor() ? Outcome.NOT_CALLED
        : failure instanceof HandlerException ? Outcome.REFUSED : Outcome.FAILED;
  }

  /** Returns whether the actor is in this request's turn, and has been for a time. */
  boolean isInTurnFor(long ms) {
    return inTurn && shared.ticker().nanos() - turnBegunNanos >= TimeUnit.MILLISECONDS.toNanos(ms);
  }

  /** Notes that a second actor answers the request, before {@link #read}. */
  void runBesideTurn() {
    besideTurn = true;
  }

  /** Calls an actor for a read of the applied state, as {@link #run} does, and counts it. */
  Future<Payload> read(Activation reader, PartitionData partition) {
    ReadableData data;
    try {
      data = partition.ofRead(reader.leader(), request, receive(reader));
    } catch (Throwable e) { // the payload cannot be decoded
      refuse();
      return Future.failedFuture(e);
    }
    if (besideTurn) {
      data.runBesideTurn(request.message());
    }
    shared.metrics().read(request.message().partition());
    return runObserved(reader, data, () -> reader.call(data, actor -> actor.read(data)), Purpose.READ)
        .onComplete(ended -> {
          data.end();
          if (ended.failed()) {
            reader.judge(Work.READ, Strands.isStuck(reader.context()) ? Outcome.STUCK : Outcome.FAILED, false);
          }
        }).map(this::encodeAtOnce);
  }

  /**
   * Encodes a reply before the actor is called again: a later turn may change a field that is the reply's body.
   *
   * @return the reply's streams without its body, which would wait in memory beside its encoding
   * @throws BoroughException when it cannot be encoded; {@code OVERLOADED} when the budget has no capacity for it
   */
  private Payload encodeAtOnce(Payload reply) {
    Payload payload = reply == null ? Payload.of(null) : reply;
    PayloadParts parts;
    int bytes;
    try {
      parts = streams.encode(payload);
      bytes = parts.heldBytes();
      shared.replies().replied(bytes);
      if (!shared.replies().mayHold(bytes)) {
        throw ByteBudget.exhausted();
      }
    } catch (RuntimeException | Error e) { // also by the code of the reply's body
      streams.discard(payload);
      throw e;
    }
    replyParts = payload.rawBody() instanceof Buffer field // the only body that is its own encoding
        ? new PayloadParts(parts.kind(), parts.typeName(), field.copy(), parts.headers(), List.of()) : parts;
    hold(bytes);
    if (payload.streamNames().isEmpty()) {
      return Payload.received(null, payload.headers(), Map.of());
    }
    return PayloadCopies.of(payload, null, payload.headers());
  }

  /** Counts a reply in the node's budget while it waits for the log or for a confirmation. */
  void hold(int bytes) {
    if (bytes >= ByteBudget.COUNTED_BYTES && !shared.requests().isStopped()) {
      shared.replies().hold(request, bytes);
    }
  }

  /** Returns how long the actor has for a call that begins now. */
  long callMs() {
    return Math.min(request.callMs(), shared.options().getTurnTimeoutMs());
  }

  private void setDeadline(Promise<?> ended) {
    shared.deadlines().add(context.owner(), ended, callMs());
  }

  private BoroughException failure(Throwable cause) {
    if (Refusals.isAnswer(cause)) {
      hold(HandlerRefusal.of((HandlerException) cause).heldBytes());
      return (HandlerException) cause; // the actor's reply, not a failure
    } else if (shared.requests().isStopped()) {
      return TakenRequests.undeployed();
    } else if (cause instanceof CallDeadlines.Passed) {
      // Not logged: the actor may only have lacked a thread, and the watch of stalls names the code that holds it.
      return ErrorCode.TURN_FAILED.failure("the actor had not finished within its time; nothing was written");
    }
    if (DeadlockDetector.isWithdrawal(cause) || ReadableData.isMoved(cause)) {
      // no bug of the actor's: it may be repeated
      LOG.debug("a turn of partition {} failed: {}", request.message().partition(), cause.getMessage());
      return (BoroughException) cause;
    }
    String text = "a turn of partition {} failed; nothing was written";
    if (cause instanceof BoroughException known && known.code() == ErrorCode.OVERLOADED) {
      LOG.debug(text, request.message().partition(), cause);
    } else {
      shared.metrics().failureLog().warn(LOG, request.trigger() != null, text, request.message().partition(), cause);
    }
    return ErrorCode.TURN_FAILED.failure(OpenOperations.withRemedy(Failures.messageOf(cause)), cause);
  }

  /**
   * Encodes the actor's reply, whose streams belong to the actor.
   *
   * @param ended called when one of these streams has ended
   * @throws BoroughException when it cannot be sent
   */
  PayloadParts encoded(Payload reply, Activation writer, Runnable ended) {
    Payload payload = replyParts == null ? encodeAtOnce(reply) : reply;
    PayloadParts parts;
    try {
      parts = Contexts.call(payload.streamNames().isEmpty() ? own : afterCall(),
          () -> streams.send(payload, replyParts));
    } catch (BoroughException e) {
      streams.discard(payload);
      throw e;
    }
    writer.add(streams.sent(), ended);
    return StoredReply.withoutOwnHeaders(parts);
  }

  boolean hasStreams(AsyncResult<Payload> reply) {
    return reply.succeeded() && reply.result() != null && !reply.result().streamNames().isEmpty();
  }

  /** Releases the streams of a reply that is not sent. */
  void discard(AsyncResult<Payload> reply) {
    if (hasStreams(reply)) {
      streams.discard(reply.result());
    }
  }

  void reply(WireMessage reply) {
    assert audit().replies();
    observer.end(null);
    request.inbound().reply(reply);
    closeScansAfter(streams.sent());
    streams.abandonAfterSent();
    assert audit().ends();
    shared.requests().answered(request);
  }

  /**
   * Ends the turn of a trigger that has an outcome.
   *
   * @param batchIsAnswered whether it was the last open turn of its batch
   */
  void ended(boolean batchIsAnswered) {
    assert audit().ends();
    observer.end(null);
    if (batchIsAnswered) {
      shared.requests().answered(request);
    }
  }

  /** Returns whether the runner takes further turns. */
  boolean mayGoOn() {
    return !shared.requests().isStopped();
  }

  /** Calls the commit handlers of a turn that has taken effect, and then what replies. */
  void committed(TurnData data, long revision, Runnable reply) {
    assert audit().commits();
    blockedRuns().committed(data.partition(), data::mutations);
    Context ofHandlers = data.hasCommitHandlers() ? afterCall() : own;
    if (Activation.mayAwait(context) && !data.hasCommitHandlers()) {
      callCommitHandlers(data, revision);
    } else if (Activation.mayAwait(context)) { // as a call of their own, so that no other's timeout interrupts them
      Strands.beginCall(ofHandlers, Deadline.after(shared.ticker(), shared.options().getTurnTimeoutMs()),
          () -> callCommitHandlers(data, revision));
      if (CallerContext.runLater(context, reply::run)) {
        return;
      }
    } else {
      Contexts.dispatch(ofHandlers, data, turn -> callCommitHandlers(turn, revision));
    }
    reply.run();
  }

  private void callCommitHandlers(TurnData data, long revision) {
    data.committed(revision, cause -> shared.metrics().failureLog()
        .warn(LOG, false, "a commit handler of partition {} failed", data.partition(), cause));
  }

  /** Ends a read with the actor's reply or failure. */
  void end(AsyncResult<Payload> reply, Activation reader, Runnable streamEnded) {
    BoroughException failure;
    try {
      if (reply.succeeded()) {
        reply(new HandlerReply(encoded(reply.result(), reader, streamEnded)));
        return;
      }
      failure = Failures.of(reply.cause());
    } catch (BoroughException e) { // the reply cannot be sent
      failure = e;
    }
    fail(failure);
  }

  /** Notes that the reply of a read is not used, because the read runs again. */
  void superseded() {
    assert audit().ends();
    closeScansAfter(List.of());
    observer.endUncounted(ErrorCode.UNAVAILABLE.failure("the partition has changed during the read, which runs again"));
  }

  private void closeScansAfter(List<OutboundStream> sent) {
    if (replying != null) {
      replying.closeScansAfter(sent);
    }
  }

  void fail(BoroughException failure) {
    assert audit().fails(failure) && audit().ends();
    closeScansAfter(List.of());
    observer.end(failure);
    streams.abandon();
    shared.requests().fail(request, failure);
  }
}
