package io.borough.junit5;

import io.borough.impl.log.Escapes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;

/** What a test has done to its cluster. Thread: any. Bound: the last {@value #MAX_EVENTS} events. */
final class ActionLog {
  private static final int MAX_EVENTS = 1_000;

  private final long beginNanos = System.nanoTime();
  private final Deque<String> events = new ArrayDeque<>();

  synchronized void add(String event) {
    if (events.size() == MAX_EVENTS) {
      events.remove();
    }
    events.add(String.format(Locale.ROOT, "%7.3f s  %s", (System.nanoTime() - beginNanos) / 1e9,
        Escapes.line(event)));
  }

  @Override
  public synchronized String toString() {
    return events.isEmpty() ? "No faults so far." : "The faults so far:\n" + String.join("\n", events);
  }
}
