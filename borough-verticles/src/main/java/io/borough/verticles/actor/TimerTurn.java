package io.borough.verticles.actor;

import io.borough.Invocation.Kind;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.Timer;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.Cause;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.Command.Mutation.RemoveTimer;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.TimerFired;
import io.borough.impl.spi.NamedTimers;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.actor.data.PartitionData;
import io.borough.verticles.actor.data.TurnData;
import io.borough.verticles.actor.data.TurnOrigin;
import io.borough.verticles.actor.queue.RequestQueue;
import io.borough.verticles.actor.queue.TimerBatch;
import io.borough.verticles.actor.queue.TurnRequest;
import io.vertx.core.Future;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The turn of a timer that is due. Its write has the timer's removal, its next time, or its failure.
 *
 * <p>Nothing else writes to the partition between {@link #begin} and that write. So the timer that was read is the one
 * that is removed, and one that somebody sets meanwhile comes after it in the log.
 *
 * <p>A timer that was dropped or replaced leaves a pointer in the store. Then the write removes that pointer, with all
 * such pointers that follow it in the batch, and no actor is called.
 *
 * <p>Thread: the context of the partition's actor.
 */
final class TimerTurn implements TriggeredTurn, TurnOrigin {
  private static final int LINEAGE_DIGITS = 12; // at the end of a cluster's id, which a restore keeps

  private final ActorCall call;
  private final PartitionData partition;
  private final TimerBatch.Item batched;
  private final DueTimer due;
  private StoredTimer stored;
  private int storedBytes;
  private Timer timer; // null until the actor is called
  private ShardId shard; // likewise
  private Command changes; // null before the turn's end
  private TurnData turn; // null when the actor was not called
  private int count = 1; // the timers that the write deals with
  private int outcome; // as TimerFired has it

  TimerTurn(ActorCall call, TimerBatch.Item batched, PartitionData partition) {
    this.call = call;
    this.partition = partition;
    this.batched = batched;
    this.due = batched.due();
  }

  @Override
  public boolean mayFollow(OpenPipeline pipeline) {
    return pipeline.isStored(due);
  }

  @Override
  public Future<Boolean> begin(OpenPipeline pipeline) {
    if (batched.failure() == null && batched.batch().isRefused()) { // it was queued before a former write failed
      return Future.failedFuture(OpenPipeline.over(due.partition()));
    }
    List<DueTimer> asked = batched.failure() != null ? List.of(due) : batched.batch().from(batched.index());
    return pipeline.storedTimers(asked, call.request()).map(found -> {
      if (found.get(0).value() == null) {
        count = (int) found.stream().filter(each -> each.value() == null).count();
        outcome = TimerFired.GONE;
        changes = new Command(due.partition(), 0, List.of(),
            asked.stream().limit(count).<Mutation>map(gone -> new RemoveTimer(gone.id(), gone.atMs())).toList());
        return false;
      }
      storedBytes = found.get(0).value().length();
      stored = withOrigin(StoredTimer.of(found.get(0).value()), found.get(0).revision());
      if (batched.failure() != null) {
        outcome = stored.failures() + 1;
        RandomGenerator random = call.request().inbound().ticker().environment().random();
        changes = Command.of(due.partition(), stored.failed(due.id(), due.atMs(), batched.failure(), random));
      } else if (stored.cron() != null && NamePattern.isOfSchedule(due.partition(), due.id().toString())
          && !call.pattern().equals(due.partition())) {
        throw TriggeredTurn.lacking(due.id().toString());
      }
      return changes == null;
    });
  }

  /**
   * Gives a timer without an origin a cause from what a restore keeps. The revision of a timer by cron is not among
   * that, because each node that starts sets its schedules again.
   */
  private StoredTimer withOrigin(StoredTimer read, long revision) {
    String cluster = read.origin() != null ? null : partition.clusterWithCauses();
    return read.causedBy(() -> Cause.of("timer", cluster.substring(Math.max(0, cluster.length() - LINEAGE_DIGITS)),
        due.id().toString(), read.cron() != null ? "" : revision + " " + read.dueMs(due.atMs())), cluster);
  }

  @Override
  public int storedBytes() {
    return storedBytes;
  }

  @Override
  public Future<Void> run(Activation active, OpenPipeline pipeline, PartitionData data) {
    shard = pipeline.leader().shard();
    try {
      timer = stored.toTimer(due.id(), due.atMs());
    } catch (RuntimeException e) { // of a type or a time zone that this node does not know
      throw ErrorCode.TURN_FAILED.failure("the timer" + (stored.cron() == null ? "'s payload" : "")
          + " cannot be read: " + Failures.messageOf(e), e);
    }
    data.reached(due.atMs());
    turn = data.ofTrigger(pipeline.leader(), timer.payload(), this, pipeline.pending());
    Mutation succeeded = stored.succeeded(due.id(), due.atMs(), batched.batch().nowMs(), batched.batch().mayBeBehind(),
        data.clusterWithCauses());
    return call.runTurn(active, turn, () -> active.call(data.dated(turn), actor -> actor.timer(turn, timer)))
        .onComplete(done -> turn.end())
        .map(done -> {
          if (turn.aborted() != null) {
            throw turn.aborted();
          }
          changes = turn.command(1).withFirst(succeeded); // the turn's own changes of the timer come after it
          return null;
        });
  }

  @Override
  public Timer timer() {
    return timer;
  }

  @Override
  public Cause cause() {
    return stored.causeOfRun(due.atMs());
  }

  @Override
  public Principal principal() {
    return stored.principal();
  }

  @Override
  public Kind kind() {
    return Kind.TIMER;
  }

  @Override
  public String methodOf(Payload payload) {
    return payload.headers().contains(Timer.CALLS_METHOD) ? TurnOrigin.super.methodOf(payload) : null;
  }

  @Override
  public boolean continuesTrace() {
    return timer.every() == null && timer.cron() == null && !timer.isStuck(); // each would add spans for ever
  }

  @Override
  public boolean hasCalledActor() {
    return turn != null;
  }

  @Override
  public TurnRequest following() {
    int index = batched.index() + count;
    return batched.batch().tryQueue(index) ? call.request().with(new TimerBatch.Item(batched.batch(), index, null))
        : null;
  }

  @Override
  public Future<WriteReply> write(OpenPipeline pipeline, long nextMs) {
    return pipeline.writeUnasked(call, turn, changes, nextMs);
  }

  @Override
  public void end(long revision) {
    Runnable stores = () -> call.ended(batched.batch().stored(batched.index(), count, outcome));
    if (turn != null) {
      call.triggerFailures().ended(this::trigger);
      call.committed(turn, revision, stores);
    } else {
      stores.run();
    }
  }

  /** Stores why the turn has failed. When the failure is no fault of the turn, the timer comes again instead. */
  @Override
  public void fail(BoroughException failure, RequestQueue queue) {
    if ((TriggeredTurn.isOfTurn(failure) || isFull(failure)) && batched.failure() == null) {
      int failures = stored == null ? 1 : stored.failures() + 1;
      if (failure instanceof HandlerException refusal && timer != null && NamedTimers.isNamed(timer.payload())) {
        call.triggerFailures().blocked(trigger(), failures, refusal);
        call.blockedRuns().refused(shard, trigger(), refusal);
      } else {
        call.triggerFailures().failed(trigger(), failures, failure, hasCalledActor());
      }
      queue.addFirst(call.request().with(new TimerBatch.Item(batched.batch(), batched.index(), failure.getMessage())));
    } else {
      call.fail(failure);
    }
  }

  /** An outbox may stay full until an operator acts, and the partition's later timers must not wait for that. */
  private boolean isFull(BoroughException failure) {
    return failure.code() == ErrorCode.OVERLOADED && turn != null && turn.hasMessagesOrTasks();
  }

  private TriggerFailures.Id trigger() {
    return new TriggerFailures.Id(Kind.TIMER, due.partition(), due.id().toString());
  }
}
