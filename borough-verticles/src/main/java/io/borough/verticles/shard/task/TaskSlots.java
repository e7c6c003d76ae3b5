package io.borough.verticles.shard.task;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The slots for the attempts of one name, which the shards of a node share in turns. A queue is read only for slots
 * that it has been given, so the tasks that wait stay on the disk.
 *
 * <p>Thread: the event loop.
 */
final class TaskSlots {
  private static final int MAX_PAGE = 256;

  private final Set<Taker> waiting = new LinkedHashSet<>();
  private final int size;
  private int free;

  /** A queue that has due tasks. */
  interface Taker {
    /** Returns whether it takes the slots, which it has to release later. */
    boolean take(int slots);
  }

  TaskSlots(int slots) {
    this.size = slots;
    this.free = slots;
  }

  /** Offers slots to a queue once, as soon as some are free. */
  void await(Taker queue) {
    waiting.add(queue);
    release(0);
  }

  void forget(Taker queue) {
    waiting.remove(queue);
  }

  void release(int slots) {
    free += slots;
    assert free <= size : "a slot was released twice";
    while (free > 0 && !waiting.isEmpty()) {
      Taker first = waiting.iterator().next();
      waiting.remove(first);
      int share = Math.min(MAX_PAGE, (free + 1) / 2); // other shards need not wait for this one's read
      free -= share;
      if (!first.take(share)) {
        free += share;
      }
    }
  }
}
