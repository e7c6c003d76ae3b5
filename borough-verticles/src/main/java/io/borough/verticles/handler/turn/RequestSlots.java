package io.borough.verticles.handler.turn;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The slots for one runner's requests, which its partitions share. One partition may use nearly all of them while no
 * other needs any. When none is free, a request takes the slot of the last request in a longer queue: so slow
 * partitions cannot keep the others out.
 *
 * <p>Timers leave half of the slots to callers: after an outage many are due, and they come again by themselves. The
 * long queues of other partitions do not count against a timer.
 *
 * <p>Thread: the runner's context, except where a method says otherwise.
 */
final class RequestSlots {
  private static final int MAX_LONG_QUEUES = 64; // so that the longest is found quickly

  private final int slots;
  private final int longQueue; // the requests from which on a queue is long
  private final AtomicInteger taken = new AtomicInteger();
  private final AtomicInteger contenders = new AtomicInteger(); // on their way to the context without a slot
  private final Set<ActivePartition> crowded = new HashSet<>(); // whose queue is long, or has been

  RequestSlots(int slots) {
    this.slots = slots;
    this.longQueue = Math.max(2, slots / MAX_LONG_QUEUES);
  }

  static BoroughException exhausted() {
    return ErrorCode.OVERLOADED.failure("the actors have reached maxRequestsInFlight");
  }

  /** Returns how many reads one actor may be called for at once. Further ones wait, and so can lose their slots. */
  int maxReads() {
    return Math.max(1, slots / 4);
  }

  /** Takes a free slot, or returns false. Any thread. */
  boolean tryTake(TurnRequest request) {
    return tryCount(taken, request.timer() == null ? slots : timerSlots());
  }

  private int timerSlots() {
    return Math.max(1, slots / 2);
  }

  /** Returns whether a request without a slot may go to the context, and there {@link #contend}. Any thread. */
  boolean mayContend() {
    return tryCount(contenders, slots);
  }

  private static boolean tryCount(AtomicInteger count, int max) {
    if (count.incrementAndGet() > max) {
      count.decrementAndGet();
      return false;
    }
    return true;
  }

  /**
   * Takes a slot that has become free, or one of a longer queue; or returns false.
   *
   * @param own the request's partition; null when it has no requests
   */
  boolean contend(TurnRequest request, ActivePartition own) {
    contenders.decrementAndGet();
    List.copyOf(crowded).forEach(ActivePartition::failExpired);
    crowded.removeIf(each -> each.waiting() < longQueue);
    ActivePartition longest = null;
    int ofOthers = 0;
    for (ActivePartition each : crowded) {
      ofOthers += each == own ? 0 : each.waiting();
      longest = longest == null || each.waiting() > longest.waiting() ? each : longest;
    }
    if (request.timer() != null && taken.get() - ofOthers >= timerSlots()) {
      return false;
    } else if (tryCount(taken, slots)) {
      return true;
    } else if (longest == null || own != null && own.waiting() + 1 >= longest.waiting()) {
      return false;
    }
    taken.incrementAndGet(); // first, so that no other thread takes the slot
    longest.failLast(exhausted());
    return true;
  }

  /** Frees the slot of a request that has its reply or its failure. Any thread. */
  void release() {
    taken.decrementAndGet();
  }

  /** Notes that a request was added to a partition's queue. */
  void queued(ActivePartition partition) {
    if (partition.waiting() >= longQueue) {
      crowded.add(partition);
    }
  }

  /** Forgets a partition that has no requests any more. */
  void forget(ActivePartition partition) {
    if (!crowded.isEmpty()) {
      crowded.remove(partition);
    }
  }
}
