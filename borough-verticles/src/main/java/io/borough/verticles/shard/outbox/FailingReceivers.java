package io.borough.verticles.shard.outbox;

import io.borough.impl.message.outbox.OutboxMessages.Delivered;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.message.outbox.OutboxMessages.WaitingQueue;
import io.borough.impl.probe.Probes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.IntStream;

/**
 * Pauses the retries to receivers whose turns keep failing, so that thousands of senders cost as much as a few. Such a
 * receiver gets {@link #PROBES} retries in {@link #PAUSE_MS}, those that have been due for longest, until one arrives.
 * The first attempt of a message never waits for that.
 *
 * <p>Times are those of timers. Thread: the event loop. Bound: the {@link #MAX_RECEIVERS} that have failed last.
 */
final class FailingReceivers {
  /** After so many failures without a retry that has arrived, a receiver's retries are paused. */
  static final int FAILURES = 64;
  static final int PROBES = 16;
  static final long PAUSE_MS = 1_000;

  private static final int MAX_RECEIVERS = 1_024;

  private final int maxFailures = Probes.limit("the failures that pause a receiver", FAILURES, 2);
  private final int maxRetries = Probes.limit("the retries to a paused receiver", PROBES, 1);
  private final Map<String, Receiver> receivers = new LinkedHashMap<>(); // the latest failure last

  private static final class Receiver {
    private final PriorityQueue<WaitingQueue> oldest = // of this sweep; the head is the least overdue
        new PriorityQueue<>(1, Comparator.comparingLong(WaitingQueue::pausedUntilMs).reversed());
    private int failures;
    private long probedMs;
  }

  /** Notes the outcome of a delivery. Returns whether it ends the receiver's pause. */
  boolean delivered(String name, List<QueuedMessage> messages, Delivered outcome) {
    if (outcome.failures().isEmpty() && !receivers.containsKey(name)) {
      return false;
    } else if (IntStream.range(0, outcome.arrived().size())
        .anyMatch(i -> outcome.arrived().get(i) && messages.get(i).failure() != null)) {
      Receiver healed = receivers.remove(name);
      boolean wasPaused = healed != null && healed.failures >= maxFailures;
      Probes.reached("a retry ends the pause of a failing receiver", wasPaused);
      return wasPaused;
    } else if (!outcome.failures().isEmpty()) {
      Receiver former = receivers.remove(name);
      Receiver receiver = former == null ? new Receiver() : former;
      receiver.failures = Math.min(maxFailures, receiver.failures + outcome.failures().size());
      receivers.put(name, receiver);
      if (receivers.size() > MAX_RECEIVERS) {
        receivers.remove(receivers.keySet().iterator().next());
      }
    }
    return false;
  }

  /** Returns whether a queue that a sweep has found must wait for its receiver, and then notes it as a candidate. */
  boolean holdsBack(WaitingQueue queue, long nowMs) {
    Receiver receiver = queue.pausedUntilMs() == 0 ? null : receivers.get(queue.name().receiver());
    if (receiver == null || receiver.failures < maxFailures) {
      return false;
    }
    if (queue.pausedUntilMs() <= nowMs) {
      Probes.reached("a due retry waits for its failing receiver");
      receiver.oldest.add(queue);
      if (receiver.oldest.size() > maxRetries) {
        receiver.oldest.poll();
      }
    }
    return true;
  }

  /** Ends a sweep, and returns the candidates that are to be retried now. */
  List<QueueName> takeProbes(long nowMs) {
    List<QueueName> probes = new ArrayList<>();
    for (Receiver receiver : receivers.values()) {
      if (!receiver.oldest.isEmpty() && Math.abs(nowMs - receiver.probedMs) >= PAUSE_MS) { // the clock may be set back
        receiver.probedMs = nowMs;
        receiver.oldest.forEach(queue -> probes.add(queue.name()));
      }
      receiver.oldest.clear();
    }
    return probes;
  }
}
