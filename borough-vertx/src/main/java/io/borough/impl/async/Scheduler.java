package io.borough.impl.async;

/** Runs tasks later, on the context that its user runs on. A test runs the tasks itself, and so needs no timer. */
@FunctionalInterface
public interface Scheduler {
  /** Runs a task once, when a delay has passed. */
  void after(long delayMs, Runnable task);
}
