package io.borough.verticles.handler.turn;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.handler.turn.Activation.End;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Timer;
import io.vertx.core.internal.ContextInternal;
import java.util.List;
import java.util.concurrent.TimeUnit;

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
final class ActivePartition {
  /** A tenth of the node's budget: with the writes that wait for the turn, less than a calling node may take. */
  private static final int QUEUE_BUDGET_SHARE = 10;

  private final TurnRunner runner;
  private final ClientRuntime client;
  private final ContextInternal context;
  private final String name;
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

  ActivePartition(TurnRunner runner, ClientRuntime client, ContextInternal context, String name) {
    this.runner = runner;
    this.client = client;
    this.context = context;
    this.name = name;
    this.turns = new ActorTurns(runner, client, this, name);
    this.queue = new RequestQueue(runner.numbers());
  }

  /** Queues a request, or fails it when too many wait, or too many bytes. */
  void add(TurnRequest request) {
    if (isFullFor(request)) {
      failExpired();
    }
    if (isFullFor(request)) {
      runner.fail(request, ErrorCode.OVERLOADED.failure(queue.size() + " requests of " + queue.bytes()
          + " bytes to partition " + name + " wait already"));
    } else {
      queue.add(request);
      resting = false;
      next();
    }
  }

  /** A timer always finds room, because a partition has one batch of them at a time. */
  private boolean isFullFor(TurnRequest request) {
    return request.timer() == null && (queue.size() >= runner.options().getMaxQueued()
        || queue.bytes() > 0 && queue.bytes() + request.bytes() > client.budget().maxBytes() / QUEUE_BUDGET_SHARE);
  }

  /** Returns how many requests are queued. */
  int waiting() {
    return queue.size();
  }

  /** Fails the queued requests whose callers wait no longer. */
  void failExpired() {
    queue.pollExpired().forEach(request -> runner.fail(request, late()));
  }

  /** Fails the last request of the queue, which is not empty. */
  void failLast(BoroughException failure) {
    runner.fail(queue.pollLast(), failure);
  }

  /** Queues a request before all others. */
  void addFirst(TurnRequest request) {
    queue.addFirst(request);
  }

  /** Queues the next timer of a batch while a turn is open. */
  void addLast(TurnRequest timer) {
    queue.add(timer);
  }

  /** Returns the next request that is no shared read, or null. */
  TurnRequest following() {
    return queue.peekExclusive();
  }

  boolean hasActor() {
    return turns.hasActor();
  }

  /** Fails the requests that wait, and ends the actor. */
  void stop() {
    queue.takeBack();
    for (TurnRequest request = queue.poll(); request != null; request = queue.poll()) {
      runner.fail(request, TurnRunner.undeployed());
    }
    end(End.UNDEPLOYED);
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
  void end(End why) {
    turns.end(why);
    next(); // it may have had nothing but readers of its streams
  }

  /** Gives up the actor. */
  void giveUp(End why) {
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
      turns.endChain();
      if (unanswered == 0 && turns.isIdle()) {
        resting = true;
        if (watch != null) {
          watch.cancel();
          watch = null;
        }
        runner.rest(name, this);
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
      runner.fail(request, Failures.of(e));
    }
    return Future.succeededFuture();
  }

  private void countRunning(int change) {
    runner.countRunning(calls, calls + change);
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
    CallerContext.runLater(context, this::next); // not at once: a long queue must not fill the stack
  }

  static BoroughException late() {
    return ErrorCode.UNAVAILABLE.failure("the turn did not begin before the request's deadline");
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
    while (reading < runner.maxReads() && mayShare(queue.peek())) {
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
      while (reader == second && reader.openReads() < runner.maxReads() && mayShare(queue.peekAside())) {
        read(queue.pollAside(), reader);
      }
    }
  }

  private void watchReads() {
    if (watch == null && queue.hasReads()) {
      watch = context.timer(runner.options().getReadWaitMs(), TimeUnit.MILLISECONDS);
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
        && running.isInTurnFor(runner.options().getReadWaitMs())) {
      activating = true;
      second = new ReadOnlyActor(turns, running);
      second.activate(runner).onComplete(done -> {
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

  /** Passes a read to the second actor. It has no streams, because it would never hear of later turns. */
  private void read(TurnRequest request, ReadOnlyActor reader) {
    ActorCall call = callOrFail(request);
    if (call != null) {
      unanswered++;
      reader.retain();
      callRead(call, reader.activation()).onComplete(reply -> {
        if (reader.isCurrent() && !call.hasStreams(reply)) {
          confirm(call, reply, reader.activation());
        } else {
          call.discard(reply);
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
    if (runner.isStopped()) {
      runner.fail(read, TurnRunner.undeployed());
    } else {
      queue.defer(read);
    }
    CallerContext.runLater(context, this::next);
  }

  /** Returns the call of a request; or fails the request and returns null, when it cannot begin. */
  private ActorCall callOrFail(TurnRequest request) {
    try {
      if (request.isLate()) {
        runner.fail(request, late());
      } else if (request.timer() == null && request.inbound().hasUnreadReplies()) {
        runner.fail(request, ByteBudget.exhausted());
      } else if (request.timer() == null && !runner.expectsRoomForReply(calls == 0)) {
        runner.fail(request, ReplyForecast.exhausted());
      } else {
        return new ActorCall(runner, client, context, request);
      }
    } catch (RuntimeException e) {
      runner.fail(request, Failures.of(e));
    }
    return null;
  }

  /** Sends a read's reply when this node is found to lead, and nobody has written directly; or has it run again. */
  private void confirm(ActorCall call, AsyncResult<Payload> reply, Activation reader) {
    TurnRequest request = call.request();
    Future<Long> confirmed = runner.isStopped() ? Future.failedFuture(TurnRunner.undeployed())
        : runner.confirmer().confirm(request.leader(), name, request.inbound().remainingMs());
    confirmed.onComplete(current -> {
      if (current.failed()) {
        call.discard(reply);
        call.fail(Failures.of(current.cause()));
      } else if (current.result() == reader.directWrite() && !(reader.isOver() && call.hasStreams(reply))) {
        call.end(reply, reader, this::next);
      } else {
        reader.end(End.WRITTEN_DIRECTLY);
        call.discard(reply);
        runner.again(request);
      }
      unanswered--; // not before, because its reply may have streams, which keep the actor
      next();
    });
  }
}
