package io.borough.impl.client.routing;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The calls of a node that wait for the end of their partition's import, in a line or for their next attempt. A failed
 * import never ends by itself, so they have a bound of their own.
 *
 * <p>Thread: any.
 */
final class ImportWaiters {
  private final Map<Long, Set<WaitingCalls.Waiter>> byPoint = new HashMap<>(); // guarded by this, as the size
  private final int maxSize;
  private int size;

  ImportWaiters(int maxSize) {
    this.maxSize = maxSize;
  }

  /** Adds a call unless it is there. Returns false when there is no room for it. */
  synchronized boolean add(long point, WaitingCalls.Waiter call) {
    if (size == maxSize) {
      return byPoint.getOrDefault(point, Set.of()).contains(call);
    }
    size += byPoint.computeIfAbsent(point, _ -> new LinkedHashSet<>()).add(call) ? 1 : 0;
    return true;
  }

  synchronized void remove(long point, WaitingCalls.Waiter call) {
    Set<WaitingCalls.Waiter> calls = byPoint.get(point);
    if (calls != null && calls.remove(call)) {
      size--;
      if (calls.isEmpty()) {
        byPoint.remove(point);
      }
    }
  }

  /** Removes and wakes the calls of a partition whose import has ended. */
  void wake(long point) {
    removeAll(point).forEach(WaitingCalls.Waiter::wake);
  }

  private synchronized Set<WaitingCalls.Waiter> removeAll(long point) {
    Set<WaitingCalls.Waiter> calls = byPoint.containsKey(point) ? byPoint.remove(point) : Set.of();
    size -= calls.size();
    return calls;
  }
}
