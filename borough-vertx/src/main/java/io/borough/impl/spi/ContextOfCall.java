package io.borough.impl.spi;

import io.vertx.core.Context;

/** A turn or a read for which the node has made a context. Thread: the actor's. */
public interface ContextOfCall {
  /** Returns the duplicated context that no other call has; null when the node has made none. */
  Context ownContext();

  /** Returns whether the actor has answered, or has no more time. */
  boolean hasEnded();
}
