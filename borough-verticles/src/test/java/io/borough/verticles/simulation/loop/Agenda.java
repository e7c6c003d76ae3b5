package io.borough.verticles.simulation.loop;

import io.borough.verticles.simulation.loop.World.Task;
import java.util.PriorityQueue;

/** A world's tasks in their order. Timeouts, which are many and mostly cancelled, are kept apart from prompt tasks. */
final class Agenda {
  private static final long SOON_NANOS = 2_000_000;

  private final PriorityQueue<Task> soon = new PriorityQueue<>();
  private final PriorityQueue<Task> later = new PriorityQueue<>();

  void add(Task task, long nowNanos) {
    (task.dueNanos() - nowNanos < SOON_NANOS ? soon : later).add(task);
  }

  /** Removes and returns the first task if it is due by a time, and otherwise returns null. */
  Task pollUntil(long endNanos) {
    PriorityQueue<Task> first = later.isEmpty() || !soon.isEmpty() && soon.peek().compareTo(later.peek()) < 0
        ? soon : later;
    return first.isEmpty() || first.peek().dueNanos() > endNanos ? null : first.poll();
  }

  /** Returns whether a task is due by a time. */
  boolean hasUntil(long endNanos) {
    return !soon.isEmpty() && soon.peek().dueNanos() <= endNanos
        || !later.isEmpty() && later.peek().dueNanos() <= endNanos;
  }

  void clear() {
    soon.clear();
    later.clear();
  }
}
