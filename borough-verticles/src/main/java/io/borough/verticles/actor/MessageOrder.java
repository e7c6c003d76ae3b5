package io.borough.verticles.actor;

import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.Contexts;
import io.borough.impl.message.OutboxMessages.DueReleased;
import io.borough.impl.message.OutboxMessages.ReleaseDue;
import io.borough.verticles.actor.data.TurnData;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/**
 * Keeps the messages of an actor's turns behind its delayed messages that are due. The shard's leader releases those in
 * rounds and may be far behind, so a turn that sends has its own partition's released first. Only the actor adds
 * delayed messages, and so it need not ask again until the next one may be due.
 *
 * <p>Thread: the runner's context.
 */
final class MessageOrder {
  private long noneDueBeforeMs = Long.MIN_VALUE; // by the node's monotonic clock

  /** Completes when the messages of a turn that has succeeded may be proposed. */
  Future<Void> prepare(TurnData turn, TurnContext shared, long timeoutMs) {
    long nowMs = Math.floorDiv(shared.clock().nanos(), 1_000_000);
    long ownDueInMs = turn.messageDelaysMs().filter(ms -> ms > 0).reduce(Integer.MAX_VALUE, Math::min);
    if (nowMs < noneDueBeforeMs || turn.messageDelaysMs().noneMatch(ms -> ms == 0)) {
      noneDueBeforeMs = Math.min(noneDueBeforeMs, nowMs + ownDueInMs);
      return Future.succeededFuture();
    }
    Promise<DueReleased> released = Contexts.promise(shared.context());
    ReleaseDue request = new ReleaseDue(turn.leader().shard(), turn.partition());
    turn.formerWrites().compose(applied -> shared.replicas().<DueReleased>request(request, timeoutMs))
        .onComplete(released);
    return released.future().compose(reply -> {
      noneDueBeforeMs = nowMs + Math.min(reply.noneDueForMs(), ownDueInMs);
      return Future.succeededFuture();
    }, cause -> Future.failedFuture(ErrorCode.UNAVAILABLE.failure("the turn of partition " + turn.partition()
        + " has written nothing, because its delayed messages were not released: " + Failures.messageOf(cause))));
  }
}
