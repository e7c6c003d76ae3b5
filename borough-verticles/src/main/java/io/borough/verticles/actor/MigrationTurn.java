package io.borough.verticles.actor;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Strands;
import io.borough.impl.client.sweep.StoredVersion;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.error.Failures;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.impl.schema.OldForms;
import io.borough.verticles.actor.ActorFate.Outcome;
import io.borough.verticles.actor.ActorFate.Work;
import io.borough.verticles.actor.data.PartitionData;
import io.borough.verticles.actor.data.ReadableData;
import io.borough.verticles.actor.data.TurnData;
import io.borough.verticles.actor.deadlock.DeadlockDetector;
import io.borough.verticles.actor.memory.ActiveMemory.Load;
import io.borough.verticles.actor.version.MigrationCheck;
import io.borough.verticles.actor.version.StepRehearsal;
import io.borough.verticles.actor.version.StepRows;
import io.borough.verticles.actor.version.VersionTroubles;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One step of a migration, which runs in the place of a request. Its write has the actor's writes and the partition's
 * next {@link StoredVersion}, and ends the pipeline. The next step reads that entry again, so each takes effect once. A
 * step that leaves rows passes a {@link StepRehearsal} first.
 *
 * <p>Each run has an actor of its own, which no other call reaches. Thread: the runner's context.
 */
final class MigrationTurn implements StepRehearsal.Actors {
  private final TurnContext shared;
  private final ActorCall call;
  private final OpenPipeline pipeline;
  private final PartitionData data;
  private final StoredVersion from;
  private final Map<String, String> begun; // the progress before the step
  private final String partition;
  private final VersionTroubles troubles;
  private OldForms forms;
  private StepRows rows;
  private TurnData step;
  private BoroughException again; // null unless the step is to be repeated, usually with fewer rows
  private Predicate<Mutation> omitted = write -> false;
  private StoredVersion.Origin origin; // what the check of the state leaves for the next step, or null
  private StoredVersion next; // null before the actor has succeeded
  private Load load; // of the next actor; null when an actor has taken it
  private Throwable refusal; // null unless the step has failed before its write

  MigrationTurn(TurnContext shared, ActorCall call, OpenPipeline pipeline, PartitionData data, StoredVersion from) {
    this.shared = shared;
    this.call = call;
    this.pipeline = pipeline;
    this.data = data;
    this.from = from;
    this.begun = from.isMigrating() ? from.progress() : Map.of();
    this.partition = call.request().message().partition();
    this.troubles = shared.metrics().versions();
  }

  /** Makes an actor and calls it. It may be called again after the load was stopped. */
  Future<Void> run(Load first) {
    load = first;
    return shared.rules().oldForms().of(partition, from.originVersion(), shared.context())
        .compose(known -> {
          forms = known;
          return attempt();
        }).andThen(done -> refusal = done.cause());
  }

  /** Runs the step, and again with fewer rows if it was too large. Without time for that, the caller tries again. */
  private Future<Void> attempt() {
    again = null;
    rows = new StepRows(troubles.sizes().of(partition));
    step = rows.serve(data.dated(data.ofTrigger(pipeline.leader(), Payload.of(null), rows, pipeline.pending())));
    Map<String, String> progress = new HashMap<>(begun);
    Future<Void> checked = withActor(own -> {
      AtomicBoolean failed = new AtomicBoolean();
      return call.runTurn(own, step, () -> migrateChecked(own, progress).andThen(done -> failed.set(done.failed())))
          .recover(cause -> Future.failedFuture((step.isTooLarge() || isSlow(cause, failed.get())) && shrink() != null
              ? again : cause));
    }).transform(done -> {
      step.end();
      BoroughException failure = again != null ? again : step.abortOrFailureOf(done);
      return failure != null ? Future.failedFuture(failure) : check(done.result(), progress);
    });
    return checked.recover(cause -> cause == again && pipeline.isKeptFor(call.request())
        ? attempt() : Future.failedFuture(cause));
  }

  private static boolean isSlow(Throwable cause, boolean actorFailed) {
    return !actorFailed && Failures.of(cause).code() == ErrorCode.TURN_FAILED;
  }

  private Future<Void> check(boolean ended, Map<String, String> progress) {
    if (!ended && !step.hasWrites() && progress.equals(begun)) {
      throw ErrorCode.TURN_FAILED.failure("migrateState asked for another step, and had changed nothing");
    }
    rows.requireNoEarlyClear(step);
    return repeatedWork(progress).map(repeated -> {
      omitted = repeated;
      next = new StoredVersion(from.version() + (ended ? 1 : 0), ended ? null : progress, origin);
      return null;
    });
  }

  /** Returns the messages and tasks that the step leaves to the next one. Fails if a rehearsal refuses the step. */
  private Future<Predicate<Mutation>> repeatedWork(Map<String, String> progress) {
    return rows.hasMore() ? new StepRehearsal(this, step, rows, begun, progress).check()
        : Future.succeededFuture(write -> false);
  }

  private <T> Future<T> withActor(Function<Activation, Future<T>> run) {
    Context strand = Strands.beside(shared.context(), partition);
    return call.run(strand, () -> Future.succeededFuture(shared.actors().get())).compose(actor -> {
      Activation own =
          new Activation(strand, shared.metrics(), partition, actor, pipeline.leader(), pipeline.directWrite(), 0);
      if (load != null) {
        own.weight().beginLoad(load);
        load = null;
      }
      return run.apply(own)
          .andThen(done -> own.judge(Work.MIGRATION, done.succeeded() ? Outcome.SUCCEEDED : Outcome.FAILED, true));
    });
  }

  private Future<Boolean> migrateChecked(Activation own, Map<String, String> progress) {
    Map<Buffer, Buffer> lastKeys = troubles.checked().of(partition, pipeline.leader(), forms);
    MigrationCheck state =
        new MigrationCheck(forms, step, from, lastKeys, Deadline.after(shared.ticker(), call.callMs() / 2));
    step.reportDecodingTo(state);
    return migrate(own, step, progress).compose(ended ->
        state.afterStep(progress.keySet(), ended && from.version() + 1 == shared.options().getVersion()).map(left -> {
          origin = left;
          if (state.hasLeftRows()) {
            troubles.checked().keep(partition, pipeline.leader(), forms, lastKeys);
            again = ErrorCode.UNAVAILABLE.failure(describe() + " goes on with the check of its rows");
          }
          return ended;
        }));
  }

  private Future<Boolean> migrate(Activation own, TurnData turn, Map<String, String> progress) {
    return Future.succeededFuture().compose(now -> own.migrate(turn, from.version(), progress));
  }

  @Override
  public Future<AsyncResult<Boolean>> migrate(TurnData turn, Map<String, String> progress) {
    if (!pipeline.isKeptFor(call.request())) { // the step's write would come too late
      return Future.failedFuture(ErrorCode.TURN_FAILED.failure("no time is left for a rehearsal"));
    }
    return withActor(own -> call.run(own.context(), () -> migrate(own, turn, progress)
        .recover(cause -> Future.failedFuture(cause instanceof BoroughException ? cause
            : ErrorCode.TURN_FAILED.failure(Failures.messageOf(cause), cause)))
        .transform(Future::succeededFuture)));
  }

  /** A step that cannot have fewer rows is repeated too: a pause or a caller's deadline may have cut the run off. */
  @Override
  public BoroughException repetitionAfter(TurnData run, boolean isCutOff) {
    if (!isCutOff && !run.isTooLarge()) {
      return null;
    } else if (shrink() == null && isCutOff && troubles.sizes().repeat(partition)) {
      again = ErrorCode.UNAVAILABLE.failure(describe() + " repeats a step, because a trial run took too long");
    }
    return again;
  }

  /** Returns the failure that repeats the step with fewer rows, or null when it cannot have fewer. */
  private BoroughException shrink() {
    if (troubles.sizes().shrink(partition, rows.mostRows())) {
      again = ErrorCode.UNAVAILABLE.failure(describe() + " goes on with fewer rows, because a step of "
          + rows.mostRows() + " took too long or wrote too much");
    }
    return again;
  }

  /** Proposes the write that ends the step and its pipeline. */
  Future<WriteReply> write() {
    Command all = step.command(1);
    List<Mutation> kept = all.mutations().stream().filter(omitted.negate()).toList();
    return pipeline.writeUnasked(call, step, new Command(partition, 0, all.conditions(), kept)
        .withLast(List.of(new Mutation.Put(StoredVersion.KEY, next.toBuffer()))), 0);
  }

  /** Ends the step, whose write is applied with this revision. */
  void end(long revision) {
    troubles.stepped(partition, !next.isMigrating());
    if (next.isMigrating() && call.request().isLate()) {
      troubles.unfinished(pipeline.leader().shard(), partition,
          describe() + " has not ended within the deadline of a call, and the next call goes on with it");
    }
    call.committed(step, revision, () -> { });
  }

  /** Notes the failure of the step, and returns that of the request, which has had no effect. */
  BoroughException fail(BoroughException cause) {
    if (cause instanceof UnknownOutcomeException) {
      return ErrorCode.UNAVAILABLE.failure(describe() + " was interrupted: " + cause.getMessage());
    } else if (!TriggeredTurn.isOfTurn(cause) || DeadlockDetector.isWithdrawal(cause)) {
      // A refusal is passed on only when this node still leads. Other failures end with its leadership.
      if (cause == refusal && !ReadableData.isMoved(cause) || cause.code() == ErrorCode.OVERLOADED) {
        troubles.unfinished(pipeline.leader().shard(), partition,
            cause == again ? cause.getMessage() : describe() + " waits: " + cause.getMessage());
      }
      return cause;
    }
    String written = begun.isEmpty() ? "" : ". Its earlier steps are written, and corrected code goes on behind the"
        + " values and rows that they have passed";
    BoroughException failure =
        ErrorCode.ACTIVATION_FAILED.failure(describe() + " has failed: " + cause.getMessage() + written, cause);
    shared.failedActivations().add(partition, pipeline.leader(), pipeline.directWrite(), failure.getMessage());
    troubles.failed(pipeline.leader().shard(), partition, failure);
    return failure;
  }

  private String describe() {
    return "the migration of partition " + partition + " from version " + from.version();
  }
}
