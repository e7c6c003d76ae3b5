package io.borough.verticles.handler.turn;

import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.UnknownOutcomeException;
import io.borough.impl.client.request.StoredVersion;
import io.borough.impl.command.Command;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.verticles.handler.deadlock.DeadlockDetector;
import io.borough.verticles.handler.turn.view.PartitionViews;
import io.borough.verticles.handler.turn.view.TurnOrigin;
import io.borough.verticles.handler.turn.view.TurnView;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One step of a migration, which runs in the place of a request. Its write has the actor's writes and the partition's
 * next {@link StoredVersion}, and ends the chain. The next step reads that entry again, so each takes effect once.
 *
 * <p>The step has an actor of its own, which no other call reaches. Thread: the runner's context.
 */
final class MigrationTurn implements TurnOrigin {
  private final TurnContext shared;
  private final ActorCall call;
  private final TurnChain chain;
  private final StoredVersion from;
  private final Map<String, String> progress;
  private final TurnView view;
  private StoredVersion next; // null before the actor has succeeded

  MigrationTurn(TurnContext shared, ActorCall call, TurnChain chain, PartitionViews views, StoredVersion from) {
    this.shared = shared;
    this.call = call;
    this.chain = chain;
    this.from = from;
    this.progress = new HashMap<>(from.isMigrating() ? from.progress() : Map.of());
    this.view = views.dated(views.ofTrigger(chain.leader(), Payload.of(null), this, chain.pending()));
  }

  /** Makes an actor and calls it. */
  Future<Void> run() {
    return call.run(() -> Future.succeededFuture(shared.actors().get())).compose(actor -> {
      Activation own =
          new Activation(shared.metrics(), view.partition(), actor, chain.leader(), chain.directWrite(), 0);
      return call.runTurn(own, view, () -> own.migrate(view, from.version(), progress))
          .andThen(done -> own.end(done.succeeded() ? ActorEnd.IDLE : ActorEnd.FAILED));
    }).transform(done -> {
      view.end();
      BoroughException failure = view.aborted() != null ? view.aborted() : view.failureOf(done);
      if (failure != null) {
        return Future.failedFuture(failure);
      } else if (!done.result() && !view.hasWrites()
          && progress.equals(from.isMigrating() ? from.progress() : Map.of())) {
        throw ErrorCode.TURN_FAILED.failure("migrateState asked for another step, and had changed nothing");
      }
      next = done.result() ? new StoredVersion(from.version() + 1, null) : new StoredVersion(from.version(), progress);
      return Future.succeededFuture();
    });
  }

  /** Proposes the write that ends the step and its chain. */
  Future<WriteReply> write() {
    return chain.writeUnasked(call, view,
        view.command(1).withLast(List.of(new Command.Mutation.Put(StoredVersion.KEY, next.toBuffer()))), 0);
  }

  /** Ends the step, whose write is applied with this revision. */
  void end(long revision) {
    shared.metrics().versions().stepped(view.partition(), !next.isMigrating());
    call.committed(view, revision, () -> { });
  }

  /** Notes the failure of the step, and returns that of the request, which has had no effect. */
  BoroughException fail(BoroughException cause) {
    String step = "the migration of partition " + view.partition() + " from version " + from.version();
    if (cause instanceof UnknownOutcomeException) {
      return ErrorCode.UNAVAILABLE.failure(step + " was interrupted: " + cause.getMessage());
    } else if (!TriggeredTurn.isOfTurn(cause) || DeadlockDetector.isWithdrawal(cause)) {
      return cause;
    }
    BoroughException failure = ErrorCode.ACTIVATION_FAILED.failure(step + " has failed: " + cause.getMessage(), cause);
    shared.failedActivations().add(view.partition(), chain.leader(), chain.directWrite(), failure.getMessage());
    shared.metrics().versions().failed(chain.leader().shard(), view.partition(), failure);
    return failure;
  }

  @Override
  public boolean isMigration() {
    return true;
  }
}
