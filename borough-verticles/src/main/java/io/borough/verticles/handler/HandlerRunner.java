package io.borough.verticles.handler;

import io.borough.Channel;
import io.borough.Exchange;
import io.borough.Invocation.Kind;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Request;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.Callers;
import io.borough.impl.client.ClusterClient;
import io.borough.impl.client.call.LeaderWatch;
import io.borough.impl.client.exchange.ExchangeHeader;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.client.request.ReaderFault;
import io.borough.impl.client.request.RequestClient;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.ChannelReader;
import io.borough.impl.intercept.CallTarget;
import io.borough.impl.intercept.PayloadCopies;
import io.borough.impl.intercept.ServedCall;
import io.borough.impl.membership.Membership;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.payload.AnswerHost;
import io.borough.impl.payload.PayloadValue;
import io.borough.impl.stream.StreamRoom;
import io.borough.impl.topology.NodeId;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.admission.CallScheduler;
import io.borough.verticles.admission.FailurePlaces;
import io.borough.verticles.admission.ReceivedCall;
import io.borough.verticles.admission.Refusals;
import io.borough.verticles.admission.ReplyForecast;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * Passes requests to a node's handlers: each goes to the freest handler, and its reply or failure to the caller. The
 * sends of a run may have to stay with the handler that has taken the first.
 *
 * <p>Thread: the dispatcher's event loop, except where a method says otherwise.
 */
final class HandlerRunner {
  /** 1 ms: a handler is not called for a request with less time left. */
  static final long LEAST_MS = 1;
  /** While fewer partitions have requests, the only request of another one does not wait behind theirs. */
  private static final int FEW_PARTITIONS = 64;

  private final ClusterClient cluster;
  private final Callers callers;
  private final Membership membership;
  private final ByteBudget budget;
  private final ByteBudget.Account answeredBatches;
  private final StreamRoom room;
  private final NodeId nodeId;
  private final HandlerPool handlers;
  private final OpenRequests requests;
  private final KeptStreams kept;
  private final HandlerFailureLog failureLog;
  private final SendRuns runs = new SendRuns();

  /** Creates a runner without open requests. */
  HandlerRunner(ClusterClient cluster, Callers callers, Membership membership, ByteBudget budget, NodeId nodeId,
      HandlerPool handlers, OpenRequests requests, KeptStreams kept, HandlerFailureLog failureLog) {
    this.cluster = cluster;
    this.callers = callers;
    this.membership = membership;
    this.budget = budget;
    this.answeredBatches = budget.account(MemoryPlan.ANSWERED_BATCHES_SHARE);
    this.room = callers.streamRoom();
    this.nodeId = nodeId;
    this.handlers = handlers;
    this.requests = requests;
    this.kept = kept;
    this.failureLog = failureLog;
  }

  /** Passes a request to a handler, or fails it with an error that says that nothing happened. */
  void take(Inbound<HandlerRequest> inbound, LeaderHint leader) {
    if (handlers.isEmpty()) {
      inbound.fail(ErrorCode.NO_HANDLER.failure("node " + nodeId + " has no handler for partition \""
          + inbound.message().partition() + "\"; " + membership.describePatterns()));
      return;
    }
    take(inbound, leader, handlers);
  }

  /** Passes a request to one of a pool's handlers, or fails it when all of them are at their limits. */
  void take(Inbound<HandlerRequest> inbound, LeaderHint leader, HandlerPool pool) {
    if (!runs.isNext(inbound.message().repeat())) {
      inbound.fail(outOfOrder());
      return;
    }
    if (requests.hasSendsRepeatedBy(inbound.message())) {
      inbound.fail(ErrorCode.UNAVAILABLE.failure("node " + nodeId + " still handles the sends that this one repeats"));
      return;
    }
    int own = requests.of(inbound.message().partition());
    // Against a partition's only request each other partition counts once, so that a busy one cannot keep it out.
    IntSupplier open = () -> own == 0 ? Math.min(requests.partitions(), pool.open()) : pool.open();
    if (!pool.replies().hasRoom(open, budget)) {
      inbound.fail(ReplyForecast.exhausted());
      return;
    }
    Predicate<HandlerPool.Instance> takers = runs.takersOf(inbound.message().repeat());
    HandlerPool.Instance instance = pool.acquire(own, requests.partitions(), takers);
    if (instance == null && !pool.hasAnyOf(takers)) {
      inbound.fail(ErrorCode.UNAVAILABLE.failure("the handler has just been undeployed"));
      return;
    } else if (instance == null) {
      inbound.fail(ErrorCode.OVERLOADED.failure(
          "the requests of every handler of node " + nodeId + " fill its share of the heap, or maxRequestsInFlight if "
              + "that is set: send fewer requests at a time"));
      return;
    }
    OpenRequest opened =
        new OpenRequest(instance, pool.replies(), inbound, callers.payloadStreams(inbound.from()), requests.nowNanos());
    boolean passes = own == 0 && requests.partitions() < FEW_PARTITIONS;
    requests.begin(opened);
    runs.taken(inbound.message().repeat(), instance);
    try {
      Context context = instance.newContext();
      if (instance.strands() == null) {
        context.runOnContext(ready -> new Arrival(opened, leader, context, null).admit(passes));
      } else {
        opened.setStrand(new RequestStrand(context));
        Future<Void> earlier = runs.follow(inbound.message().repeat(), opened.strand().passed());
        instance.run(() -> new Arrival(opened, leader, context, earlier).admit(passes));
      }
    } catch (RejectedExecutionException e) { // its verticle is being undeployed, and was not called
      end(opened, ErrorCode.UNAVAILABLE.failure("the handler has just been undeployed", e));
    }
  }

  /** Ends what is still open. */
  void stop() {
    kept.stop();
    requests.stop();
  }

  /** A request that has reached its handler's context, until its call begins. Thread: the scheduler's. */
  private final class Arrival implements CallScheduler.Waiter {
    private final OpenRequest request;
    private final LeaderHint leader;
    private final Context own;
    private final Future<Void> earlier; // what a send on a strand waits for; or null
    private final CallScheduler scheduler;

    Arrival(OpenRequest request, LeaderHint leader, Context own, Future<Void> earlier) {
      this.request = request;
      this.leader = leader;
      this.own = own;
      this.earlier = earlier;
      this.scheduler = request.instance().scheduler();
    }

    void admit(boolean passesLine) {
      BoroughException refusal = scheduler.refusalOfArrival(passesLine ? 0 : scheduler.waitNanos(),
          request.beganNanos(), request.remainingNanos());
      if (refusal != null) {
        end(request, refusal);
      } else if (!passesLine && !scheduler.mayBegin(this)) {
        scheduler.join(this);
      } else if (request.strand() != null || request.instance().hasPosted()) {
        beginLater(); // on its own strand, or behind the requests that have left the line
      } else if (begin()) {
        handle(request, leader);
      }
    }

    /** The handler gets a task of its own: on a virtual thread it may wait, and the line must move meanwhile. */
    @Override
    public void leftLine() {
      beginLater();
    }

    private void beginLater() {
      if (!begin()) {
        return;
      }
      if (request.strand() != null) {
        Deadline deadline = new Deadline(request.inbound().ticker(), request.inbound().deadlineNanos());
        request.strand().call(earlier, deadline, () -> handle(request, leader));
      } else if (!request.instance().post(own, () -> handle(request, leader))) {
        end(request, ErrorCode.UNAVAILABLE.failure("the handler has just been undeployed"));
      }
    }

    @Override
    public void refuseLate(long inNanos) {
      BoroughException refusal = scheduler.refusalOfBegin(inNanos, request.beganNanos(), request.remainingNanos());
      if (refusal != null) {
        scheduler.leave(this);
        end(request, refusal);
      }
    }

    private boolean begin() {
      BoroughException refusal = request.inbound().expiresWithin(LEAST_MS) ? expired()
          : scheduler.refusalOfBegin(0, request.beganNanos(), request.remainingNanos());
      if (refusal != null) {
        end(request, refusal);
      } else {
        request.schedule(scheduler.begin(this));
      }
      return refusal == null;
    }
  }

  private static BoroughException expired() {
    return ErrorCode.UNAVAILABLE.failure("the handler's context was busy until the request's deadline");
  }

  private BoroughException outOfOrder() {
    return ErrorCode.UNAVAILABLE.failure("node " + nodeId + " has not taken the send before this one");
  }

  /** Runs on the request's own context. */
  private void handle(OpenRequest request, LeaderHint leader) {
    if (request.isEnded()) {
      runs.refused(request.message().repeat());
      return; // it ended while it waited for the handler's context
    }
    if (request.inbound().expiresWithin(LEAST_MS)) {
      end(request, expired());
      return;
    }
    if (request.inbound().hasUnreadReplies()) { // a burst is admitted before its first reply is made
      end(request, ByteBudget.exhausted());
      return;
    }
    HandlerRequest message = request.message();
    if (!runs.mayBegin(message.repeat())) {
      end(request, outOfOrder());
      return;
    }
    BoroughException refusal = ExchangeHeader.marks(message.payload()) ? refusalOfExchange(request) : null;
    if (refusal != null) {
      end(request, refusal);
      return;
    }
    Payload payload;
    try {
      payload = request.receive();
    } catch (Throwable e) { // the handler was not called
      request.streams().refuse(message.payload());
      end(request, Failures.of(e));
      return;
    }
    if (payload != null) {
      LocalRequest local = new LocalRequest(cluster, callers, request, kept, budget, room, leader, payload);
      request.streams().failOnUnhandledItem(payload, cause -> completed(request, local, Future.failedFuture(cause)));
      if (!payload.streamNames().isEmpty()) {
        int maxBytes = cluster.callsOf(request.partition()).limits().maxBatchBytes();
        ((PayloadValue) payload).setAnswerHost(new AnswerHost(Vertx.currentContext(), maxBytes, answeredBatches));
      }
      request.streams().failOnThrow(Vertx.currentContext(), new ThrowingCall(request, local));
      request.enter();
      Future<Payload> answer = call(request, local);
      request.exit();
      answer.onComplete(reply -> {
        local.end();
        request.instance().streams().beforeEnd();
        try {
          completed(request, local, reply);
        } finally {
          request.instance().streams().afterEnd();
        }
      });
    }
  }

  /** An exchange needs both of its streams, so its handler is not called without room for them. */
  private BoroughException refusalOfExchange(OpenRequest request) {
    BoroughException refusal = room.refusalOfPair(request.inbound().from().equals(membership.self().busId()));
    return refusal == null ? null : RequestClient.metIn(request.partition(), refusal); // so that it is counted once
  }

  /** A request, for when its handler throws while it reads a stream. */
  private final class ThrowingCall implements ReaderFault.Call {
    private final OpenRequest request;
    private final LocalRequest local;

    ThrowingCall(OpenRequest request, LocalRequest local) {
      this.request = request;
      this.local = local;
    }

    @Override
    public void failUnlessEnded(Throwable thrown) {
      if (!request.isEnded()) {
        completed(request, local, Future.failedFuture(thrown));
      }
    }

    @Override
    public BoroughException failureOfStream(Throwable thrown) {
      if (isExchange() && ExchangeFailures.isBreak(request, thrown)) {
        return ExchangeFailures.breakBy(thrown);
      }
      failureLog.failed(request, thrown);
      return ReaderFault.Call.super.failureOfStream(thrown);
    }

    @Override
    public boolean isExchange() {
      return local.exchange != null;
    }
  }

  /** Calls the handler, within a span and through the interceptors if the node has any. */
  private Future<Payload> call(OpenRequest request, Request local) {
    HandlerPool.Instance handler = request.instance();
    if (!ServedCall.isObserved(Vertx.currentContext(), cluster.interceptors())) {
      return handler.call(local);
    }
    MultiMap headers = local.payload().headers();
    CallTarget target =
        CallTarget.of(Kind.REQUEST, request.partition(), cluster.patternOf(request.partition()), headers);
    ServedCall served = new ServedCall(Vertx.currentContext(), cluster.interceptors(), target, headers,
        ServedCall.Origin.ofCaller(local.principal()));
    request.observe(served);
    return served.run(() -> handler.call(local), request::isEnded, unused -> {
      if (unused != null) {
        request.streams().discard(unused);
      }
    });
  }

  /** Runs on the thread that completes the handler's future. */
  private void completed(OpenRequest request, LocalRequest local, AsyncResult<Payload> reply) {
    if (isInterrupted(request, local, reply)) {
      interrupt(request, reply);
      return;
    }
    Throwable failure = BoroughException.unwrap(reply.cause());
    if (reply.failed() && local.isResent() && ExchangeFailures.isBreak(request, failure)) {
      if (requests.end(request)) {
        ExchangeFailures.reset(request, failure);
      }
      return;
    }
    if (reply.failed() && isCutShort(request, failure)) {
      requests.breakOff(request, "the handler was undeployed");
      return;
    }
    if (reply.failed()) {
      failureLog.failed(request, failure);
    }
    if (!requests.end(request)) {
      if (reply.succeeded() && reply.result() != null) {
        request.streams().discard(reply.result()); // the request has timed out
      }
    } else if (reply.failed()) {
      fail(request, failure);
      request.streams().abandon();
      request.revokeChannels();
    } else {
      reply(request, local, reply.result());
      if (!request.channels().isEmpty()) {
        request.streams().ended().onComplete(ended -> request.revokeChannels());
      }
    }
  }

  /** Returns whether an idempotent request has failed in a handler whose {@code stop} may have closed its clients. */
  private static boolean isCutShort(OpenRequest request, Throwable failure) {
    return request.instance().isUndeployed() && request.message().repeat() != null && !Refusals.isAnswer(failure)
        && !Refusals.isOwnRejection(failure);
  }

  /** A send of a run is repeated also after a success, if the write of a later one may have passed its own. */
  private static boolean isInterrupted(OpenRequest request, LocalRequest local, AsyncResult<Payload> reply) {
    return local.watch != null && (reply.failed() ? local.watch.explains(reply.cause())
        : request.message().repeat().isOrdered() && local.watch.mayBePassed());
  }

  /** Has the caller repeat an idempotent request. The outcome is unknown, because the handler may have written. */
  private void interrupt(OpenRequest request, AsyncResult<Payload> reply) {
    if (reply.result() != null) {
      request.streams().discard(reply.result());
    }
    if (requests.end(request)) {
      BoroughException lost = ErrorCode.LEADERSHIP_LOST.failure("node " + nodeId + " has lost the leadership during the"
          + " request" + (reply.failed() ? ": " + Failures.messageOf(reply.cause()) : ""), reply.cause());
      request.report(lost);
      request.inbound().fail(lost);
      request.streams().abandon();
      request.revokeChannels();
    }
  }

  private void end(OpenRequest request, BoroughException failure) {
    runs.refused(request.message().repeat());
    if (request.strand() != null) {
      request.strand().pass();
    }
    if (requests.end(request)) {
      request.inbound().fail(failure);
    }
  }

  private void reply(OpenRequest request, LocalRequest local, Payload result) {
    PayloadStreams streams = request.streams();
    Payload payload = result == null ? Payload.of(null) : result;
    boolean keepsReading = local.keepsReading;
    try {
      if (keepsReading) {
        payload = PayloadCopies.of(payload);
        payload.headers().set(HandlerReply.KEEPS_READING, "true");
      }
      HandlerReply reply = new HandlerReply(streams.send(payload));
      if (local.exchange != null || ((PayloadValue) local.payload).hasItemAnswers()) {
        ExchangeFailures.nameOwn(request, failureLog);
      }
      if (local.served != null) {
        local.served.replies(payload.streamNames());
      }
      if (request.strand() != null && !keepsReading) {
        request.strand().follow(streams.sent());
      }
      request.forecast().replied(reply.heldBytes(), budget);
      request.report(null);
      request.inbound().reply(reply);
      request.instance().streams().addReply(request, payload, local.exchange != null);
      if (keepsReading || local.exchange != null) {
        kept.add(request.partition(), local.leader, streams);
      } else {
        kept.addReply(request, local.leader);
      }
      if (!keepsReading) {
        streams.abandonAfterSent();
      }
    } catch (Throwable e) { // the caller must receive a failure
      if (streams.sent().isEmpty()) {
        streams.discard(payload);
      }
      streams.abandon();
      Throwable unsendable = e instanceof BoroughException known ? Failures.received(known) : e; // no answer
      failureLog.failed(request, unsendable);
      fail(request, unsendable);
    }
  }

  /**
   * Passes on what the handler has given as its answer. The codes of other failures, such as a read's timeout or a
   * write's refusal, would misstate the outcome of the request.
   */
  private void fail(OpenRequest request, Throwable cause) {
    if (Refusals.isAnswer(cause)) {
      request.report((HandlerException) cause);
      Refusals.send(request.inbound(), request.message(), (HandlerException) cause, ErrorCode.HANDLER_FAILED);
      return;
    }
    BoroughException failure = Refusals.isOwnRejection(cause) ? (RejectedException) cause
        : ErrorCode.HANDLER_FAILED.failure(Failures.messageOf(cause), cause);
    request.report(failure);
    request.inbound().fail(FailurePlaces.named(failure, nodeId::text));
  }

  /** The request that a handler receives. Belongs to the handler's context. */
  private static final class LocalRequest extends ReceivedCall implements Request {
    private final ClusterClient cluster;
    private final Partition partition;
    private final Payload payload;
    private final Exchange.Position exchange; // null for a request of no exchange, as the next one
    private final ServedExchange served;
    private final LeaderHint leader;
    private final OpenRequest open;
    private final ByteBudget budget;
    private final KeptStreams kept;
    private final LeaderWatch watch; // null unless the caller repeats the request
    private volatile boolean keepsReading;

    LocalRequest(ClusterClient cluster, Callers callers, OpenRequest open, KeptStreams kept, ByteBudget budget,
        StreamRoom room, LeaderHint leader, Payload payload) {
      super(callers, open.inbound(), open.message());
      this.budget = budget;
      this.open = open;
      this.kept = kept;
      this.cluster = cluster;
      this.watch = open.message().repeat() == null ? null : cluster.watch(leader);
      this.partition = cluster.partitionOfRequest(open.partition(), leader, watch, open.patience());
      this.payload = payload;
      this.exchange = ExchangeHeader.read(payload.headers());
      this.served = exchange == null ? null : new ServedExchange(room, Vertx.currentContext(), open.streams());
      this.leader = leader;
    }

    /** Returns whether the caller sends again after a break. A send's break must be one at its own partition. */
    boolean isResent() {
      return exchange != null || watch != null && open.message().repeat().isOrdered() && watch.hasFailedCall();
    }

    @Override
    public void keepReading() {
      if (hasEnded()) {
        throw new IllegalStateException("keepReading() must be called before the handler's future completes");
      }
      keepsReading = true;
    }

    @Override
    public <T> Channel<T> channel() {
      if (hasEnded()) {
        throw new IllegalStateException("channel() must be called before the handler's future completes");
      }
      Channel<T> channel = Channel.create();
      ((ChannelReader) channel.reader()).queue().chargeTo(budget.writeQueues());
      kept.add(open.partition(), leader, open.adopt(channel));
      return channel;
    }

    @Override
    public Partition partition() {
      return partition;
    }

    @Override
    public Partition otherPartition(String name) {
      return cluster.partitionOfRequest(name, null, null, open.patience());
    }

    @Override
    public Payload payload() {
      return payload;
    }

    @Override
    public Exchange.Position exchange() {
      return exchange;
    }
  }
}
