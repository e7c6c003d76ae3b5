package io.borough.verticles.actor;

import io.borough.Invocation.Kind;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.Cause;
import io.borough.impl.command.Command;
import io.borough.impl.command.TaskChange;
import io.borough.impl.command.TaskCondition;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.task.TaskMessages.EndTask;
import io.borough.impl.message.task.TaskMessages.StoredTask;
import io.borough.impl.message.task.TaskMessages.TaskTurnEnded;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.actor.data.PartitionData;
import io.borough.verticles.actor.data.TurnData;
import io.borough.verticles.actor.data.TurnOrigin;
import io.borough.verticles.actor.queue.RequestQueue;
import io.borough.verticles.actor.queue.TurnRequest;
import io.borough.verticles.statemachine.task.TaskOutcome;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.LongSupplier;

/**
 * The turn of a task's outcome. Its write removes the task, and has as its condition that the task is the one that has
 * ended. So the outcome takes effect once, and never for a task that was cancelled or started again.
 *
 * <p>A turn that fails writes nothing. The shard's leader stores the outcome and the failure, and asks again later.
 *
 * <p>Thread: the context of the partition's actor.
 */
final class TaskTurn implements TriggeredTurn, TurnOrigin {
  private final ActorCall call;
  private final Inbound<EndTask> inbound;
  private final StoredTask task;
  private final LongSupplier lastRevision;
  private Buffer outcome; // null when the task has changed since it was read
  private TaskResult result; // null until the actor is called
  private TurnData turn; // likewise
  private Principal principal; // likewise, and for nobody
  private boolean typed; // whether the task is of an interface
  private Payload callback; // the request that the outcome makes; null for none
  private Command changes; // null before the actor has succeeded

  /**
   * Creates the turn.
   *
   * @param lastRevision returns the revision of the partition's last write, or 0 if that is unknown
   */
  TaskTurn(ActorCall call, Inbound<EndTask> inbound, LongSupplier lastRevision) {
    this.call = call;
    this.lastRevision = lastRevision;
    this.inbound = inbound;
    this.task = inbound.message().task();
  }

  @Override
  public boolean mayFollow(OpenPipeline pipeline) {
    return pipeline.isTaskStored(task.key());
  }

  @Override
  public Future<Boolean> begin(OpenPipeline pipeline) {
    return currentOutcome(pipeline).map(found -> {
      outcome = found;
      if (outcome != null && NamePattern.isOfSchedule(task.partition(), task.name())
          && task.key().endsWith(":00Z") && !NamePattern.isOfSchedule(call.pattern())) { // the key of a run is its time
        throw TriggeredTurn.lacking(task.name());
      }
      return outcome != null;
    });
  }

  /**
   * Returns the outcome, or null when the task has changed. A task that the partition's last write has started needs no
   * read: the leader's own writes may store its outcome or a failure, but never remove it.
   */
  private Future<Buffer> currentOutcome(OpenPipeline pipeline) {
    Buffer unstored = inbound.message().outcome();
    if (unstored != null && task.started() / TaskChange.MAX_NUMBERED == lastRevision.getAsLong()) {
      Probes.reached("the turn of a task's outcome needs no read");
      return Future.succeededFuture(unstored);
    }
    return pipeline.storedTask(task.key(), call.request())
        .map(found -> !isCurrent(found.task()) ? null : found.task().ended() ? found.outcome() : unstored);
  }

  /** Returns whether the store has the task, and no further failure of this turn, whose pause would be cut short. */
  private boolean isCurrent(StoredTask stored) {
    return stored != null && stored.started() == task.started()
        && (!stored.ended() || stored.failures() == (task.ended() ? task.failures() : 0));
  }

  @Override
  public int storedBytes() {
    return outcome == null || outcome == inbound.message().outcome() ? 0 : outcome.length();
  }

  @Override
  public Future<Void> run(Activation active, OpenPipeline pipeline, PartitionData data) {
    try {
      TaskOutcome ended = TaskOutcome.of(outcome);
      principal = ended.principal();
      result = ended.toResult(task, call.rules().taskNames().apply(task.name()));
      typed = ended.callbacks() != null;
      callback = typed ? ended.callbacks().callOf(result) : null;
    } catch (RuntimeException e) { // of a type that this node does not know, for example
      throw ErrorCode.TURN_FAILED.failure("the task's result cannot be read: " + Failures.messageOf(e), e);
    }
    turn = data.ofTrigger(pipeline.leader(), callback != null ? callback : result.payload(), this, pipeline.pending());
    return call.runTurn(active, turn, () -> active.call(data.dated(turn), this::deliver))
        .transform(done -> {
          turn.end();
          BoroughException failure = turn.aborted() != null ? turn.aborted() : turn.failureOf(done);
          if (failure != null) {
            return Future.failedFuture(failure);
          }
          changes = turn.command(1).with(new TaskCondition.IsStarted(task.key(), task.started()).toCondition());
          return Future.succeededFuture();
        });
  }

  private Future<Void> deliver(PartitionActor actor) {
    if (callback != null) {
      return actor.turn(turn).mapEmpty();
    }
    boolean tellsNothing = typed && result.succeeded() && result.payload().rawBody() == null;
    return tellsNothing ? Future.succeededFuture() : actor.taskEnded(turn, result);
  }

  @Override
  public TurnRequest following() {
    return null;
  }

  @Override
  public Future<WriteReply> write(OpenPipeline pipeline, long nextMs) {
    return changes == null ? pipeline.writeNothing(call, nextMs) : pipeline.writeUnasked(call, turn, changes, nextMs);
  }

  @Override
  public void end(long revision) {
    if (turn == null) {
      reply(new TaskTurnEnded(false, null));
    } else {
      call.triggerFailures().ended(this::trigger);
      call.committed(turn, revision, () -> reply(new TaskTurnEnded(true, null)));
    }
  }

  @Override
  public boolean hasCalledActor() {
    return turn != null;
  }

  @Override
  public void fail(BoroughException failure, RequestQueue queue) {
    if (TriggeredTurn.isOfTurn(failure) || hasCalledActor() && failure.code() == ErrorCode.OVERLOADED) {
      call.triggerFailures().failed(trigger(), task.ended() ? task.failures() + 1 : 1, failure, hasCalledActor());
      reply(new TaskTurnEnded(false, StoredTimer.shortened(missingCallback() + Failures.messageOf(failure))));
    } else {
      call.fail(failure);
    }
  }

  /** Returns what a listing says before the failure of a turn that had no callback, or an empty text. */
  private String missingCallback() {
    return !typed || callback != null || turn == null ? "" : result.succeeded() ? "the task has no onSuccess: "
        : "the task has no onFailure for " + result.failure().reason() + ": ";
  }

  private void reply(TaskTurnEnded ended) {
    inbound.reply(ended);
    call.ended(true);
  }

  @Override
  public String id() {
    return result.id();
  }

  @Override
  public Cause cause() {
    return Cause.of(result.succeeded() ? "result" : "failure", result.id());
  }

  @Override
  public Principal principal() {
    return principal;
  }

  @Override
  public Kind kind() {
    return Kind.TASK_RESULT;
  }

  @Override
  public String methodOf(Payload payload) {
    return callback != null ? TurnOrigin.super.methodOf(callback) : task.name();
  }

  @Override
  public boolean continuesTrace() {
    return !task.ended() || task.failures() < Timer.STUCK_FAILURES; // this turn is tried again for ever
  }

  @Override
  public TaskResult taskResult() {
    return result;
  }

  private TriggerFailures.Id trigger() {
    return new TriggerFailures.Id(Kind.TASK_RESULT, task.partition(), task.key());
  }
}
