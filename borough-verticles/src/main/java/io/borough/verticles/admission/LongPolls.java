package io.borough.verticles.admission;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Finds the long polls among open calls that fill their limit. Calls that queue, for the log or a pool, end in a row,
 * and all younger calls may wait behind them. An old call with no such row ahead of it is a poll. Polls of one length
 * also end in a row, but the first of them have been found by then, and the ends of polls are ignored.
 *
 * <p>For the same reason a queue that is taken for polls, as in a stall, would not be recognized again. So no poll is
 * found for a while after a queue has filled the limit.
 *
 * <p>Thread: the context.
 *
 * @param <C> a call
 */
final class LongPolls<C> {
  /** An age in looks, so that a stall of the thread ages no call. It passes before a {@link QueuePace} estimates. */
  private static final int OLD_LOOKS = 8;
  /** A queue of 1,024 that takes so long leaves looks without progress, and so the limit does not hold it anyway. */
  private static final int VERY_OLD_LOOKS = 130;
  private static final int ROW = 8; // by how many the ended calls of a row outnumber the open ones among them
  private static final long QUEUE_NANOS = TimeUnit.MINUTES.toNanos(1); // outlasts a stall that calls can survive

  private final Consumer<C> found;
  private final Map<C, Long> watched = new LinkedHashMap<>(); // the open calls that are no polls, with their first look
  private final Queue<Set<C>> earlier = new ArrayDeque<>(); // the watched calls at each of the last looks
  private long looks;
  private int polls; // that are open
  private boolean watchedEnded; // since the last look
  private boolean pollEnded; // since the last look
  private boolean queues;
  private long queuedNanos; // when a queue has last filled the limit

  /**
   * Creates a search without calls.
   *
   * @param found told each poll once
   */
  LongPolls(Consumer<C> found) {
    this.found = found;
  }

  /** Returns the number of the open calls that are not known as polls. */
  int watched() {
    return watched.size();
  }

  void begun(C call) {
    watched.put(call, looks);
  }

  void ended(C call) {
    if (watched.remove(call) != null) {
      watchedEnded = true;
    } else {
      pollEnded = true;
      polls--;
    }
    forgetIfIdle();
  }

  /**
   * Finds the polls. Calls that fill the limit are all taken for polls if none of them ends, or if the known polls come
   * and go in such numbers that the limit could not hold a queue beside them.
   */
  void look(long limit, long nowNanos) {
    looks++;
    boolean full = watched.size() >= limit;
    Set<C> old = earlier.size() == OLD_LOOKS ? earlier.remove() : Set.of();
    List<C> staying = new ArrayList<>();
    if (findRow(old, staying) && full && old.size() >= limit && staying.size() < limit / 4) {
      queues = true;
      queuedNanos = nowNanos;
    }
    queues &= nowNanos - queuedNanos < QUEUE_NANOS;
    if (!queues) {
      boolean all = full && (!watchedEnded || pollEnded && polls >= limit);
      for (C call : all ? List.copyOf(watched.keySet()) : staying) {
        if (full || looks - watched.get(call) >= VERY_OLD_LOOKS) {
          watched.remove(call);
          earlier.forEach(calls -> calls.remove(call));
          polls++;
          found.accept(call);
        }
      }
    }
    watchedEnded = false;
    pollEnded = false;
    earlier.add(new LinkedHashSet<>(watched.keySet()));
    forgetIfIdle();
  }

  private void forgetIfIdle() {
    if (watched.isEmpty()) { // no look follows that would drop the ended calls
      earlier.clear();
    }
  }

  /** Returns whether old calls have ended in a row, and collects those that stay open ahead of it, or else all. */
  private boolean findRow(Set<C> old, List<C> staying) {
    int row = 0;
    for (C call : old) {
      if (watched.containsKey(call)) {
        row = Math.max(0, row - 1);
        staying.add(call);
      } else if (++row == ROW) {
        return true;
      }
    }
    return false;
  }
}
