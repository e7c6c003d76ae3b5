package io.borough.verticles.actor;

import java.util.Optional;

/**
 * Decides whether an actor survives a call. An actor's fields are a cache of the store, so the actor ends whenever the
 * two could differ.
 *
 * <p>Thread: any.
 */
final class ActorFate {
  /** What an actor is called for. */
  enum Work { REQUEST, MESSAGE, TIMER, TASK, READ, ACTIVATION, MIGRATION }

  /** How a call has ended. */
  enum Outcome {
    /** The actor has succeeded. */
    SUCCEEDED,
    /** The call has failed before it reached the actor's code, in an interceptor for example. */
    NOT_CALLED,
    /** The actor has answered with a {@code HandlerException}. */
    REFUSED,
    /** The actor has aborted its turn, and its code has gone on. */
    ABORTED,
    /** The actor has thrown or has run out of time, or its result is unusable. */
    FAILED,
    /** The actor blocks its strand although it was interrupted, so no later call would reach it. */
    STUCK,
    /** The turn's write was refused, or has an unknown outcome. */
    WRITE_FAILED,
    /** The call belongs to another leadership than the actor. */
    OTHER_TERM,
    /** The call has found a direct write that the actor does not know. */
    WRITTEN_DIRECTLY
  }

  private static final Optional<ActorEnd> SURVIVES = Optional.empty();
  private static final Optional<ActorEnd> FAILS = Optional.of(ActorEnd.FAILED);

  private ActorFate() {}

  /**
   * Returns why the actor ends, or nothing if it survives.
   *
   * @param wrote whether the call has written something, or has tried to
   */
  static Optional<ActorEnd> of(Work work, Outcome outcome, boolean wrote) {
    return switch (outcome) {
      case SUCCEEDED -> work == Work.MIGRATION ? Optional.of(ActorEnd.IDLE) : SURVIVES; // each step has its own actor
      case NOT_CALLED -> SURVIVES;
      case REFUSED -> switch (work) {
        case READ -> SURVIVES;
        case REQUEST, MESSAGE -> wrote ? FAILS : SURVIVES; // an actor must refuse before it changes a field
        case TIMER, TASK, ACTIVATION, MIGRATION -> FAILS;
      };
      case FAILED -> work == Work.READ ? SURVIVES : FAILS;
      case ABORTED, STUCK, WRITE_FAILED -> FAILS;
      case OTHER_TERM -> Optional.of(ActorEnd.LEADERSHIP_LOST);
      case WRITTEN_DIRECTLY -> Optional.of(ActorEnd.WRITTEN_DIRECTLY);
    };
  }
}
