package io.borough.verticles.simulation.loop;

import io.borough.impl.invariant.Invariants;

/**
 * While it is open, a broken invariant fails a world, and checks of threads tell the world's event loops apart.
 *
 * <p>Thread: the world's.
 */
public final class InvariantWatch implements Invariants.Observer, AutoCloseable {
  private final Invariants.Observer outer = Invariants.observer();
  private final World world;

  /** Begins to observe the calling thread. */
  public InvariantWatch(World world) {
    this.world = world;
    Invariants.observe(this);
  }

  @Override
  public void onBroken(AssertionError error) {
    world.failByInvariant(error);
    outer.onBroken(error); // so that the test fails even if it expects some failure of the run
  }

  /** Scripts, faults and checks belong to no process, and may look into a node. A process's workers count as one. */
  @Override
  public Object currentThread() {
    return world.currentLoop() != null ? world.currentLoop() : world.current();
  }

  @Override
  public void close() {
    Invariants.observe(outer);
  }
}
