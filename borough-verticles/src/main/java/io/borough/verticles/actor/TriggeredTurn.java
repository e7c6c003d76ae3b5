package io.borough.verticles.actor;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.error.RejectedException;
import io.borough.impl.message.RaftMessages.WriteReply;
import io.borough.verticles.actor.data.PartitionData;
import io.borough.verticles.actor.queue.RequestQueue;
import io.borough.verticles.actor.queue.Trigger;
import io.borough.verticles.actor.queue.TurnRequest;
import io.vertx.core.Future;

/**
 * The steps of the turn of a {@link Trigger}, in their order. The turn ends with one write, which has the actor's
 * writes and the record that the trigger has had its effect: so neither happens twice, nor one without the other.
 *
 * <p>Thread: the context of the partition's actor.
 */
interface TriggeredTurn {
  /** Returns whether the turn can begin while the writes of a pipeline are on their way to the log. */
  boolean mayFollow(OpenPipeline pipeline);

  /** Reads what the store has of the trigger. Completes with whether the actor is to be called. */
  Future<Boolean> begin(OpenPipeline pipeline);

  /** Returns the bytes that {@link #begin} has read and keeps, unless the node's budget counts them. */
  default int storedBytes() {
    return 0;
  }

  /** Calls the actor. */
  Future<Void> run(Activation active, OpenPipeline pipeline, PartitionData data);

  /** Returns the request of the batch's next trigger, which is to be queued, or null. */
  TurnRequest following();

  /**
   * Proposes the write that ends the turn.
   *
   * @param nextMs how long the partition is kept for the next turn; 0 ends the pipeline
   */
  Future<WriteReply> write(OpenPipeline pipeline, long nextMs);

  /** Ends the turn, whose write is applied with this revision. */
  void end(long revision);

  /** Returns whether the actor was called, and so may have changed its fields. */
  boolean hasCalledActor();

  /**
   * Ends the turn after a failure of any step. Nothing of it is written, or its outcome is unknown.
   *
   * @param queue the partition's, for what is to run next
   */
  void fail(BoroughException failure, RequestQueue queue);

  /** Returns whether a failure is the fault of the application's code, so that it counts against the trigger. */
  static boolean isOfTurn(BoroughException failure) {
    return failure instanceof RejectedException || failure instanceof HandlerException;
  }

  /** Fails the work of a cluster's schedule before an actor of a shorter pattern could take or migrate it. */
  static BoroughException lacking(String schedule) {
    return ErrorCode.TURN_FAILED.failure("no node has the schedule " + schedule);
  }
}
