package io.borough.verticles.actor;

import io.borough.Deactivation;

/** Why an actor is not called any more. */
enum ActorEnd {
  IDLE(Deactivation.IDLE, "had no requests for a while"),
  LEADERSHIP_LOST(Deactivation.LEADERSHIP_LOST, "belongs to a former leader"),
  FAILED(Deactivation.FAILED, "has failed a turn, or could not confirm a turn's writes, as when its leader changes"),
  WRITTEN_DIRECTLY(Deactivation.WRITTEN_DIRECTLY, "does not know what was written to the partition directly"),
  UNDEPLOYED(Deactivation.UNDEPLOYED, "was undeployed");

  private final Deactivation deactivation;
  private final String reason;

  ActorEnd(Deactivation deactivation, String reason) {
    this.deactivation = deactivation;
    this.reason = reason;
  }

  /** Returns the cause that the actor is given. */
  Deactivation deactivation() {
    return deactivation;
  }

  /** Returns the end of a sentence about the actor, for the readers of its streams. */
  String reason() {
    return reason;
  }
}
