package io.borough.examples.peers.borough;

import io.borough.ServiceActor;
import io.borough.Value;

/** A counter as a service. */
public interface Counter {
  /** Adds to the count, and returns the new one. */
  long add(long amount);

  /** A counter in its partition. */
  final class Actor extends ServiceActor implements Counter {
    private final Value<Long> count = declareValue("count", Long.class, 0L);

    /** Called by the node for each partition. */
    public Actor() {}

    @Override
    public long add(long amount) {
      return count.update(last -> last + amount);
    }
  }
}
