package io.borough.verticles.handler;

import io.borough.impl.message.HandlerMessages.RunPlace;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The last request that this node's handlers have taken of each recent run. A request is refused unless it is the next
 * one, so none passes a request that was refused, or that went to another node. A forgotten run only costs its sender a
 * repetition.
 *
 * <p>Thread: any.
 */
final class SendRuns {
  private static final int MAX_RUNS = 8_192;

  private final Map<Long, Run> runs = new LinkedHashMap<>(16, 0.75f, true); // the least recent first; guarded by this

  private static final class Run {
    private long taken;
    private long firstRefused = Long.MAX_VALUE; // of the requests that were taken
  }

  /** Returns whether a request may be taken now. The place may be null, as in the other methods. */
  boolean isNext(RunPlace place) {
    if (place == null || place.position() == 0) {
      return true;
    }
    synchronized (this) {
      Run run = runs.get(place.run());
      return run != null && run.taken == place.position() - 1;
    }
  }

  /** Notes that a request was passed to a handler's context. */
  void taken(RunPlace place) {
    if (place != null && place.isOrdered()) {
      synchronized (this) {
        runs.computeIfAbsent(place.run(), id -> new Run()).taken = place.position();
        if (runs.size() > MAX_RUNS) {
          runs.remove(runs.keySet().iterator().next());
        }
      }
    }
  }

  /** Notes that a request was taken, and that its handler will not be called. */
  void refused(RunPlace place) {
    if (place != null && place.isOrdered()) {
      synchronized (this) {
        Run run = runs.get(place.run());
        if (run != null) {
          run.firstRefused = Math.min(run.firstRefused, place.position());
        }
      }
    }
  }

  /** Returns whether a request that was taken may reach its handler: no earlier one was refused meanwhile. */
  boolean mayBegin(RunPlace place) {
    if (place == null || place.position() == 0) {
      return true;
    }
    synchronized (this) {
      Run run = runs.get(place.run());
      return run != null && run.firstRefused > place.position();
    }
  }
}
