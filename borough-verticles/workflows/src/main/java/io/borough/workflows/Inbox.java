package io.borough.workflows;

import io.borough.error.HandlerException;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The signals of a run, numbered by name in the order of their arrival. A signal that a step has taken stays in its
 * table, where a migration finds it, and the step has its number. One thread.
 */
final class Inbox {
  static final String TABLES = "signal.";
  static final String KEYS = ":" + TABLES;

  static final int MAX_WAITING = 1_000;
  private static final int MAX_WAITING_BYTES = 1 << 20;
  private static final int MAX_SIGNAL_BYTES = 64 << 10;
  private static final int SIGNAL_BYTES = 150; // of the heap, besides the value

  private final Map<String, Queue> queues = new HashMap<>();

  /** The signals of one name. */
  private static final class Queue {
    private final NavigableMap<Integer, Buffer> values = new TreeMap<>();
    private int taken; // the number of the last one that a step has
  }

  private Queue queueOf(String name) {
    return queues.computeIfAbsent(name, absent -> new Queue());
  }

  /** Adds a stored entry, if it is a signal. */
  void load(String key, Buffer value) {
    int slash = key.indexOf('/');
    if (key.startsWith(KEYS) && slash > 0) {
      queueOf(key.substring(KEYS.length(), slash)).values.put(Integer.valueOf(key.substring(slash + 1)), value);
    }
  }

  /** Adds a signal and returns its number, or refuses it. */
  int add(String name, Buffer value) {
    if (value.length() > MAX_SIGNAL_BYTES) {
      throw Run.tooLarge("a signal", value, MAX_SIGNAL_BYTES);
    }
    int count = 1;
    long bytes = value.length();
    for (Queue each : queues.values()) {
      for (Buffer waiting : each.values.tailMap(each.taken, false).values()) {
        count++;
        bytes += waiting.length();
      }
    }
    if (count > MAX_WAITING || bytes > MAX_WAITING_BYTES) {
      throw new HandlerException(429, "TOO_MANY_SIGNALS",
          "at most " + MAX_WAITING + " signals with " + MAX_WAITING_BYTES + " bytes wait for their steps");
    }
    Queue queue = queueOf(name);
    int number = Math.max(queue.taken, queue.values.isEmpty() ? 0 : queue.values.lastKey()) + 1;
    queue.values.put(number, value);
    return number;
  }

  /** Estimates the memory of the signals that no step has taken. */
  long waitingBytes() {
    return queues.values().stream().flatMap(each -> each.values.tailMap(each.taken, false).values().stream())
        .mapToLong(waiting -> SIGNAL_BYTES + waiting.length()).sum();
  }

  /** Returns the entries of the signals that no step has taken, numbered from 1 for a new round. */
  SortedMap<String, Buffer> waitingEntries() {
    SortedMap<String, Buffer> entries = new TreeMap<>();
    queues.forEach((name, queue) -> queue.values.tailMap(queue.taken, false)
        .forEach((number, value) -> entries.put(KEYS + name + "/" + StepRow.keyOf(number - queue.taken), value)));
    return entries;
  }

  /** Returns the number of the oldest signal that waits, or 0. */
  int next(String name) {
    Queue queue = queueOf(name);
    Integer number = queue.values.higherKey(queue.taken);
    return number == null ? 0 : number;
  }

  /** Records that a step has its signal, which from then on counts as an outcome. */
  void takenBy(StepRow step) {
    Queue queue = queueOf(step.givenName());
    queue.taken = Math.max(queue.taken, step.signal);
    Buffer value = valueOf(step);
    step.outcomeBytes = value == null ? 0 : value.length();
  }

  /** Returns the signal that a step has taken, or null when its row is gone. */
  Buffer valueOf(StepRow step) {
    return queueOf(step.givenName()).values.get(step.signal);
  }
}
