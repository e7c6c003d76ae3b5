package io.borough.verticles.actor;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.error.Failures;
import io.borough.impl.message.outbox.OutboxMessages.DueReleased;
import io.borough.impl.message.outbox.OutboxMessages.ReleaseDue;
import io.borough.impl.probe.Probes;
import io.borough.verticles.actor.data.TurnData;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Keeps the messages of an actor's turns behind its delayed messages that are due. The shard's leader releases those in
 * rounds and may be far behind, so a turn that sends releases its partition's in its own command.
 *
 * <p>Only the actor adds delayed messages. So it asks the leader for the next ones, for which its pending writes must
 * be applied, and need not ask again until one may be due that it does not know. A write that fails ends the actor, and
 * with it this knowledge.
 *
 * <p>Thread: the runner's context. Bound: twice the messages that the actor has released since it asked before.
 */
final class MessageOrder {
  private static final int LEAST_AHEAD = 8;
  private static final int MOST_AHEAD = 512;

  private DueReleased known; // null before the first reply
  private int released; // of the known messages
  private long untilMs; // by the time of timers; every message that is due before is known

  /** Completes when the messages of a turn that has succeeded may be proposed. */
  Future<Void> prepare(TurnData turn, TurnContext shared, long timeoutMs) {
    long nowMs = known == null ? 0 : known.nowMs() + (shared.clock().nanos() - known.nanos()) / 1_000_000;
    if (tryPrepare(turn, nowMs)) {
      return Future.succeededFuture();
    }
    Promise<DueReleased> next = Contexts.promise(shared.context());
    ReleaseDue request = new ReleaseDue(turn.leader().shard(), turn.partition(), turn.outbox().roomForReleases(),
        Math.max(LEAST_AHEAD, Math.min(MOST_AHEAD, 2 * released)));
    turn.formerWrites().compose(applied -> shared.replicas().<DueReleased>request(request, timeoutMs))
        .onComplete(next);
    return next.future().compose(reply -> {
      known = reply;
      released = 0;
      untilMs = reply.untilMs();
      boolean isPrepared = tryPrepare(turn, reply.nowMs());
      assert isPrepared || broken("a turn cannot release the delayed messages that it has asked for");
      return Future.succeededFuture();
    }, cause -> Future.failedFuture(ErrorCode.UNAVAILABLE.failure("the turn of partition " + turn.partition()
        + " has written nothing, because its delayed messages were not released: " + Failures.messageOf(cause))));
  }

  /** Returns false when the turn sends at once, and cannot release all that may be due. */
  private boolean tryPrepare(TurnData turn, long nowMs) {
    if (turn.outbox().delaysMs().anyMatch(ms -> ms == 0)) {
      if (nowMs >= untilMs) {
        return false;
      }
      int end = released;
      while (end < known.next().size() && known.next().get(end).dueMs() <= nowMs) {
        end++;
      }
      if (end > released) {
        if (end - released > turn.outbox().roomForReleases()) {
          return false;
        }
        Probes.reached("a turn releases its delayed messages in its own command");
        turn.outbox().release(known.next().subList(released, end));
        released = end;
      }
    }
    long ownDueInMs = turn.outbox().delaysMs().filter(ms -> ms > 0).reduce(Integer.MAX_VALUE, Math::min);
    untilMs = Math.min(untilMs, nowMs + ownDueInMs);
    return true;
  }
}
