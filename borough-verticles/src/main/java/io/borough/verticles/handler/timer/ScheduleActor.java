package io.borough.verticles.handler.timer;

import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.client.timer.ScheduleState;
import io.vertx.core.Future;
import java.time.Instant;

/** The turns of a cluster's schedule. Its timer has the schedule's name as its id, and starts the task of that name. */
final class ScheduleActor extends PartitionActor {
  private final String name;

  ScheduleActor(String name) {
    this.name = name;
  }

  @Override
  public Future<Payload> turn(Turn turn) {
    return Future.failedFuture(
        new HandlerException(403, ErrorCode.FORBIDDEN.name(), "the schedule " + name + " takes no calls"));
  }

  @Override
  public Future<Void> timer(Turn turn, Timer timer) {
    return timer.id().equals(name) ? run(turn, timer.due()) : super.timer(turn, timer);
  }

  private Future<Void> run(Turn turn, Instant time) {
    // Asks the store whether a run is open, because a task that an operator cancels runs no turn.
    return turn.otherPartition(turn.partition()).tasks(null, 1).compose(open -> stateOf(turn).map(state -> {
      if (time.toEpochMilli() <= state.lastMs()) { // a node whose clock is behind has changed the expression
        return null;
      } else if (open.isEmpty()) {
        turn.startTask(time.toString(), name, null);
      }
      ScheduleState next = open.isEmpty() ? state.started(time.toEpochMilli()) : state.skippedOnce();
      turn.put(ScheduleState.key(), next.toBuffer());
      return null;
    }));
  }

  @Override
  public Future<Void> taskEnded(Turn turn, TaskResult result) {
    return result.succeeded() ? Future.succeededFuture() : stateOf(turn)
        .map(state -> turn.put(ScheduleState.key(), state.failed(result.failure().getMessage()).toBuffer())).mapEmpty();
  }

  private static Future<ScheduleState> stateOf(Turn turn) {
    return turn.get(ScheduleState.key()).map(ScheduleState::of);
  }
}
