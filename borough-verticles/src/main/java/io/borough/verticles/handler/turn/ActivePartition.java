package io.borough.verticles.handler.turn;

import io.borough.PartitionActor;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.CallerContext;
import io.borough.verticles.handler.turn.Activation.End;
import io.vertx.core.Future;
import io.vertx.core.internal.ContextInternal;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;

/**
 * One partition with its requests: has its actor answer them in their order, turns one after the other.
 *
 * <p>Reads run beside each other and beside writes that are on their way, and never while a turn is called: the actor's
 * fields would be those of an unfinished turn. They see the state with the writes on their way, so that their replies
 * wait until these are applied. Direct writes do not wait for reads: a read whose partition was written to meanwhile
 * runs again as a turn does, alone.
 *
 * <p>Thread: the runner's context.
 */
final class ActivePartition {
  private final TurnRunner runner;
  private final ClientRuntime client;
  private final ContextInternal context;
  private final String name;
  private final ActorTurns turns;
  private final ArrayDeque<TurnRequest> queue = new ArrayDeque<>();
  private boolean busy; // a turn is being begun, called or ended
  private boolean beginning; // reads are being called
  private int reading; // reads that are called and have not ended
  private int unanswered; // these, and those that wait until it is known that they are current
  private boolean resting; // there are no requests, and the runner has been told

  ActivePartition(TurnRunner runner, ClientRuntime client, ContextInternal context, String name,
      Supplier<? extends PartitionActor> actors) {
    this.runner = runner;
    this.client = client;
    this.context = context;
    this.name = name;
    this.turns = new ActorTurns(runner, client, this, name, actors);
  }

  /** Queues a request, or fails it when too many wait. */
  void add(TurnRequest request) {
    if (queue.size() >= runner.options().getMaxQueued()) {
      runner.fail(request, ErrorCode.OVERLOADED.failure(queue.size() + " requests to partition " + name
          + " wait already"));
    } else {
      queue.add(request);
      runner.numbers().queued(1);
      resting = false;
      next();
    }
  }

  /** Queues a request before all others. */
  void addFirst(TurnRequest request) {
    queue.addFirst(request);
    runner.numbers().queued(1);
  }

  private TurnRequest poll() {
    TurnRequest request = queue.poll();
    if (request != null) {
      runner.numbers().queued(-1);
    }
    return request;
  }

  /** Returns the next request, or null. */
  TurnRequest following() {
    return queue.peek();
  }

  boolean hasActor() {
    return turns.hasActor();
  }

  /** Fails the requests that wait, and ends the actor. */
  void stop() {
    for (TurnRequest request = poll(); request != null; request = poll()) {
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
    if (busy || beginning || resting) {
      return;
    }
    beginning = true; // a read may end at once, and then this is called
    while (!queue.isEmpty() && mayShare(queue.peek())) {
      read(poll());
    }
    beginning = false;
    if (reading > 0 && !queue.isEmpty()) {
      return; // a turn waits for the reads before it, and later reads for the turn
    }
    TurnRequest request = poll();
    if (request != null) {
      busy = true;
      runOrFail(request).onComplete(done -> {
        busy = false;
        CallerContext.runLater(context, this::next); // not at once: a long queue must not fill the stack
      });
      return;
    }
    turns.endChain();
    if (unanswered == 0 && turns.isIdle()) {
      resting = true;
      runner.rest(name, this);
    }
  }

  /** Runs a request's turn. The future completes when the next turn may begin; the reply may come later. */
  private Future<Void> runOrFail(TurnRequest request) {
    try {
      if (!request.isLate()) {
        return turns.run(new ActorCall(runner, client, context, request));
      }
      runner.fail(request, late());
    } catch (RuntimeException e) { // the node was stopped
      runner.fail(request, Failures.of(e));
    }
    return Future.succeededFuture();
  }

  static BoroughException late() {
    return ErrorCode.UNAVAILABLE.failure("the turn did not begin before the request's deadline");
  }

  private boolean mayShare(TurnRequest request) {
    return request.mayShare() && hasActor() && turns.active().leader().equals(request.leader());
  }

  /** Calls the actor for a read beside others. */
  private void read(TurnRequest request) {
    if (request.isLate()) {
      runner.fail(request, late());
      return;
    }
    ActorCall call = new ActorCall(runner, client, context, request);
    Activation reader = turns.active();
    Future<?> seen = turns.written();
    reading++;
    unanswered++;
    turns.read(call, turns.pending()).onComplete(reply -> {
      reading--;
      seen.transform(applied -> applied.failed() ? Future.failedFuture(TurnChain.over(name))
              : runner.confirmer().confirm(request.leader(), name, request.inbound().remainingMs()))
          .onComplete(current -> {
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
      next();
    });
  }
}
