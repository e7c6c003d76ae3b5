package io.borough.verticles.actor;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.actor.deadlock.BlockedRequests;
import io.borough.verticles.actor.queue.RequestQueue;
import io.borough.verticles.actor.queue.RequestSlots;
import io.borough.verticles.actor.queue.TakenRequests;
import io.borough.verticles.actor.queue.TurnRequest;
import io.borough.verticles.actor.reply.ReplyForecast;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Timer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One partition with its requests: has its actor answer them in their order, turns one after the other.
 *
 * <p>Reads see applied state only, also in the actor's fields. So the actor answers them between turns, when no write
 * is on its way; pipelined turns pass waiting reads for one round of the log. While a turn takes long, a {@link
 * ReadOnlyActor} answers them. Direct writes do not wait for reads: a read whose partition was written to meanwhile
 * runs again as a turn does, alone.
 *
 * <p>Thread: the runner's context.
 */
final class ActivePartition implements RequestSlots.Queue, BlockedRequests {
  private final TurnContext shared;
  private final String name;
  private final Consumer<ActivePartition> onRest;
  private final ActorTurns turns;
  private final RequestQueue queue;
  private Future<?> passing = Future.succeededFuture(); // until this write is applied, turns pass the waiting reads
  private ActorCall running; // whose turn is being begun, called or ended; null for none
  private ReadOnlyActor second; // of that turn; null for none
  private boolean activating; // a second actor is being activated, perhaps for a turn that has ended
  private Timer watch; // for the reads that wait for a turn; null for none
  private boolean beginning; // reads are being called
  private int calls; // turns and reads that run
  private int reading; // reads that are called and have not ended
  private int unanswered; // these, and those that wait until it is known that they are current
  private boolean resting; // there are no requests, and the runner has been told

  /**
   * Creates a partition without requests.
   *
   * @param onRest called whenever the partition has answered all of its requests
   */
  ActivePartition(TurnContext shared, String name, Consumer<ActivePartition> onRest) {
    this.shared = shared;
    this.name = name;
    this.onRest = onRest;
    this.queue = new RequestQueue(shared.metrics()::queued);
    this.turns = new ActorTurns(shared, name, queue, this::next);
  }

  String name() {
    return name;
  }

  /** Queues a request, or fails it when too many wait, or too many bytes. */
  void add(TurnRequest request) {
    BoroughException refusal = refusalOf(request);
    if (refusal != null) {
      shared.requests().fail(request, refusal);
    } else {
      queue.add(request);
      resting = false;
      next();
    }
  }

  /** Returns why a request cannot be queued, or null. */
  private BoroughException refusalOf(TurnRequest request) {
    try {
      if (isFullFor(request)) {
        failExpired();
      }
      return !isFullFor(request) ? null : ErrorCode.OVERLOADED.failure(queue.size() + " requests of " + queue.bytes()
          + " bytes to partition " + name + " wait already");
    } catch (BoroughException e) { // the node has stopped, and has no budget
      return e;
    }
  }

  /** A trigger always fits: a partition has one batch of timers at a time, and one of messages from each shard. */
  private boolean isFullFor(TurnRequest request) {
    return request.trigger() == null && (queue.size() >= shared.options().getMaxQueued()
        || queue.bytes() > 0 && queue.bytes() + request.bytes() > maxQueuedBytes());
  }

  private long maxQueuedBytes() {
    return Probes.limit("the bytes that wait for an actor",
        MemoryPlan.actorQueueBytes(shared.budget().get().maxBytes()), 32 << 10);
  }

  @Override
  public int waiting() {
    return queue.size();
  }

  @Override
  public void failExpired() {
    queue.pollExpired(shared.ticker().nanos()).forEach(request -> shared.requests().fail(request, TurnRequest.late()));
  }

  @Override
  public void failLast(BoroughException failure) {
    shared.requests().fail(queue.pollLast(), failure);
  }

  @Override
  public boolean isBlocked(Predicate<HandlerRequest> which) {
    return findBlocked(which) != null;
  }

  @Override
  public boolean withdraw(Predicate<HandlerRequest> which, BoroughException failure) {
    TurnRequest request = findBlocked(which);
    if (request != null) {
      queue.remove(request);
      shared.requests().fail(request, failure);
      next();
    }
    return request != null;
  }

  private TurnRequest findBlocked(Predicate<HandlerRequest> which) {
    return queue.find(request -> which.test(request.message()) && !mayPass(request));
  }

  /** Returns whether a queued request may begin although an open turn or read of the actor does not end. */
  private boolean mayPass(TurnRequest request) {
    if (!mayShare(request) || queue.isDeferred(request)) {
      return false;
    } else if (running == null) {
      return reading >= shared.slots().maxReads(); // it waits for any one read; otherwise for a turn before it
    } else if (second != null) {
      return activating || second.isCurrent();
    }
    long turnMs = Math.min(shared.options().getTurnTimeoutMs(), running.request().callMs());
    return running.isInTurnFor(0) && shared.options().getReadWaitMs() < turnMs; // a second actor is to come
  }

  boolean hasActor() {
    return turns.hasActor();
  }

  boolean hasCachedValues() {
    return hasActor() && turns.active().hasCachedValues();
  }

  /** Fails the requests that wait, and ends the actor. */
  void stop() {
    queue.takeBack();
    for (TurnRequest request = queue.poll(); request != null; request = queue.poll()) {
      shared.requests().fail(request, TakenRequests.undeployed());
    }
    end(ActorEnd.UNDEPLOYED);
    turns.releaseLease(); // the context may take no later task
  }

  /** Returns the shard of the partition, which has an actor. */
  ShardId shard() {
    return turns.active().leader().shard();
  }

  /** Returns whether the actor belongs to another leadership than a shard has now, which is null for none. */
  boolean isLedOtherwise(ShardId shard, LeaderHint now) {
    return hasActor() && turns.active().leader().shard().equals(shard) && !turns.active().leader().equals(now);
  }

  boolean matches(String pattern) {
    return NamePattern.longest(List.of(pattern), name) != null;
  }

  /** Ends the actor. */
  void end(ActorEnd why) {
    turns.end(why);
    next(); // it may have had nothing but readers of its streams
  }

  /** Deactivates the actor of a partition that the runner forgets. */
  void giveUp(ActorEnd why) {
    turns.releaseLease();
    turns.giveUp(why);
  }

  /** Goes on with the requests that wait. */
  void next() {
    if (beginning || resting) {
      return;
    } else if (running != null) {
      readBesideTurn();
      return;
    }
    readBetweenTurns();
    if (queue.peek() == null) {
      turns.endIdleChain();
      if (unanswered == 0 && turns.isIdle() && turns.awaitsOutcome()) {
        turns.giveUp(ActorEnd.FAILED); // the partition stays, so that its next turns follow the late commit handlers
      } else if (unanswered == 0 && turns.isIdle()) {
        resting = true;
        if (watch != null) {
          watch.cancel();
          watch = null;
        }
        turns.views().rest();
        onRest.accept(this);
      }
    } else if (reading == 0 && (!queue.hasAside() || !passing.isComplete())) {
      runOrFail(queue.poll()).onComplete(done -> turnEnded());
    }
  }

  /** Runs a request's turn. The future completes when the next turn may begin; the reply may come later. */
  private Future<Void> runOrFail(TurnRequest request) {
    running = callOrFail(request);
    try {
      if (running != null) {
        countRunning(1);
        watchReads();
        return turns.run(running);
      }
    } catch (RuntimeException e) { // the node was stopped
      shared.requests().fail(request, Failures.of(e));
    }
    return Future.succeededFuture();
  }

  private void countRunning(int change) {
    shared.replies().countRunning(calls, calls + change);
    calls += change;
  }

  private void turnEnded() {
    ReadOnlyActor former = second;
    if (running != null) {
      countRunning(-1);
    }
    running = null;
    second = null;
    if (former != null) {
      former.turnEnded();
    }
    if (queue.peek() == null && !turns.isApplied()) {
      next(); // it calls no actor, and the partition rests only when its write has ended
    } else {
      CallerContext.runLater(shared.context(), this::next); // not at once: a long queue must not fill the stack
    }
  }

  private boolean mayShare(TurnRequest request) {
    return request != null && request.mayShare() && hasActor() && turns.active().leader().equals(request.leader());
  }

  private void readBetweenTurns() {
    if (turns.isApplied()) {
      queue.takeBack();
    } else if (!queue.hasAside()) {
      passing = turns.written();
    }
    beginning = true; // a read may end at once, and then next() is called
    while (reading < shared.slots().maxReads() && mayShare(queue.peek())) {
      if (turns.isApplied()) {
        read(queue.poll());
      } else {
        queue.setNextAside();
      }
    }
    beginning = false;
  }

  private void readBesideTurn() {
    ReadOnlyActor reader = second;
    if (reader == null) {
      watchReads();
    } else if (reader.isCurrent() && queue.hasReads()) {
      queue.setAside(this::mayShare);
      // A read may end the turn, and with it the second actor.
      while (reader == second && reader.openReads() < shared.slots().maxReads() && mayShare(queue.peekAside())) {
        read(queue.pollAside(), reader);
      }
    }
  }

  private void watchReads() {
    if (watch == null && queue.hasReads()) {
      watch = Contexts.timer(shared.context(), shared.options().getReadWaitMs());
      watch.onSuccess(over -> readsHaveWaited());
    }
  }

  /** Lets reads pass the queued turns, and has a second actor made for them when the open turn takes long. */
  private void readsHaveWaited() {
    watch = null;
    if (running == null || second != null) {
      return;
    }
    queue.setAside(this::mayShare);
    if (!activating && mayShare(queue.peekAside()) && turns.isApplied()
        && running.isInTurnFor(shared.options().getReadWaitMs())) {
      activating = true;
      second = new ReadOnlyActor(turns, running);
      second.activate(shared).onComplete(done -> {
        activating = false;
        next();
      });
    } else {
      watchReads();
    }
  }

  /** Passes a read to the actor. Turns wait for it. */
  private void read(TurnRequest request) {
    ActorCall call = callOrFail(request);
    if (call != null) {
      Activation reader = turns.active();
      reading++;
      unanswered++;
      callRead(call, reader).onComplete(reply -> {
        reading--;
        confirm(call, reply, reader);
        next();
      });
    }
  }

  /** Passes a read to the second actor. It has no streams, because it would never learn of later turns. */
  private void read(TurnRequest request, ReadOnlyActor reader) {
    ActorCall call = callOrFail(request);
    if (call != null) {
      unanswered++;
      reader.retain();
      call.runBesideTurn();
      callRead(call, reader.activation()).onComplete(reply -> {
        if (reader.isCurrent() && !call.hasStreams(reply)) {
          confirm(call, reply, reader.activation());
        } else {
          call.discard(reply);
          call.superseded();
          unanswered--;
          defer(request);
        }
        reader.release();
      });
    }
  }

  private Future<Payload> callRead(ActorCall call, Activation reader) {
    Future<Payload> reply = call.read(reader, turns.views());
    countRunning(1);
    return reply.onComplete(ended -> countRunning(-1));
  }

  private void defer(TurnRequest read) {
    Probes.reached("a read of a second actor runs again after the turn");
    if (shared.requests().isStopped()) {
      shared.requests().fail(read, TakenRequests.undeployed());
    } else {
      queue.defer(read);
    }
    CallerContext.runLater(shared.context(), this::next);
  }

  /** Returns the call of a request; or fails the request and returns null, when it cannot begin. */
  private ActorCall callOrFail(TurnRequest request) {
    try {
      if (request.isLate()) {
        shared.requests().fail(request, TurnRequest.late());
      } else if (request.trigger() == null && request.inbound().hasUnreadReplies()) {
        shared.requests().fail(request, ByteBudget.exhausted());
      } else if (request.trigger() == null && !shared.replies().expectsCapacity(calls == 0)) {
        shared.requests().fail(request, ReplyForecast.exhausted());
      } else {
        return new ActorCall(shared, request, queue);
      }
    } catch (RuntimeException e) {
      shared.requests().fail(request, Failures.of(e));
    }
    return null;
  }

  /** Sends a read's reply when this node is found to lead, and nobody has written directly; or has it run again. */
  private void confirm(ActorCall call, AsyncResult<Payload> reply, Activation reader) {
    TurnRequest request = call.request();
    Future<Long> confirmed = shared.requests().isStopped() ? Future.failedFuture(TakenRequests.undeployed())
        : shared.confirmer().confirm(request.leader(), name, request.inbound().remainingMs());
    confirmed.onComplete(current -> {
      if (current.failed()) {
        call.discard(reply);
        call.fail(Failures.of(current.cause()));
      } else if (current.result() == reader.directWrite() && !(reader.isOver() && call.hasStreams(reply))) {
        call.end(reply, reader, this::next);
      } else {
        reader.end(ActorEnd.WRITTEN_DIRECTLY);
        call.discard(reply);
        call.superseded();
        runAgain(request);
      }
      unanswered--; // not before, because its reply may have streams, which keep the actor
      next();
    });
  }

  /** Queues a read again, to run alone. */
  private void runAgain(TurnRequest read) {
    if (shared.requests().admit(read)) {
      add(read.again());
      shared.slots().queued(this);
    }
  }
}
