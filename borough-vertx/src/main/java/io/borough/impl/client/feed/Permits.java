package io.borough.impl.client.feed;

import java.util.ArrayDeque;
import java.util.Queue;

/** Lets a few shards of a feed do something at once; the others follow in the order in which they asked. One thread. */
final class Permits {
  private final Queue<Runnable> waiting = new ArrayDeque<>(); // at most one for each shard
  private int free;

  Permits(int count) {
    free = count;
  }

  /** Runs a task when a permit is free, which may be at once. */
  void acquire(Runnable task) {
    if (free > 0) {
      free--;
      task.run();
    } else {
      waiting.add(task);
    }
  }

  void release() {
    free++;
    if (!waiting.isEmpty()) {
      acquire(waiting.poll());
    }
  }
}
