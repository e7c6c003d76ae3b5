package io.borough.impl.invariant;

import static io.borough.impl.invariant.Invariants.broken;

/**
 * The one thread that may use an object which knows no context, for {@code assert owner.isCurrent()}. The first thread
 * that is checked becomes the owner, so another thread may construct the object. This suits an event loop or a
 * dedicated thread, but no worker, whose tasks run on many threads.
 *
 * <p>Thread: any.
 */
public final class OwnerThread {
  private volatile Object owner; // a thread, or an event loop of the simulation

  /** Reports a call by another thread than the owner, as {@link Invariants#broken} does. */
  public boolean isCurrent() {
    Object current = Invariants.observer().currentThread();
    if (owner == null) {
      owner = current;
    }
    return owner == current || current == null || broken(current + " uses what belongs to " + owner);
  }
}
