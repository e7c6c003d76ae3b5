package io.borough.verticles.shard.outbox;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.message.outbox.OutboxMessages.Delivered;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.message.outbox.OutboxMessages.Queues;
import io.borough.impl.message.outbox.OutboxMessages.QueuesRequest;
import io.borough.impl.message.outbox.OutboxMessages.WaitingQueue;
import io.borough.impl.probe.Probes;
import io.borough.verticles.shard.term.LedTerm;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.outbox.NewMessage;
import java.util.List;

/**
 * Finds the queues that have messages and are not active: those of former terms, those whose pause has ended, and those
 * for which there was no capacity. So a backlog of any size costs no memory. A retry may also wait for
 * its receiver: see {@link FailingReceivers}.
 *
 * <p>Thread: the event loop. Bounds: one read.
 */
final class QueueSweep {
  private static final int PAGE = 1_024;
  private static final long REST_MS = 10; // between pages, so that a backlog is read at a few percent of a core
  private static final long AGAIN_MS = 250; // after a read has failed

  private final int pageQueues = Probes.limit("the queues of a sweep's page", PAGE, 1);
  private final LedTerm led;
  private final ActiveQueues active;
  private final Runnable found;
  private final FailingReceivers failing = new FailingReceivers();
  private long dueMs = Long.MIN_VALUE; // when the next pause ends, by the time of timers
  private boolean missed; // a queue has found no capacity
  private long leftAtBegin;
  private boolean first = true; // the first sweep of a term does not rest, because every queue waits for it
  private boolean sweeping;

  /**
   * Creates a sweep that is due.
   *
   * @param found called when queues may have become active
   */
  QueueSweep(LedTerm led, ActiveQueues active, Runnable found) {
    this.led = led;
    this.active = active;
    this.found = found;
  }

  /** Makes the queue of a message active: now, or in a sweep when there is capacity. */
  void add(NewMessage message) {
    missed |= !active.add(message);
    assert missed || active.contains(new QueueName(message.message().sender(), message.receiver()))
        || broken("no sweep would find the queue of a message that has no place");
  }

  /** Plans a sweep for the end of a pause. */
  void at(long pausedUntilMs) {
    dueMs = Math.min(dueMs, pausedUntilMs);
  }

  /** Notes the outcome of a delivery, by which the retries to its receiver are paused or go on. */
  void delivered(String receiver, List<QueuedMessage> messages, Delivered outcome) {
    if (failing.delivered(receiver, messages, outcome)) {
      at(Long.MIN_VALUE);
    }
  }

  /** Begins a sweep if one may find something. */
  void poll() {
    if (sweeping || led.timersMs() < dueMs && !(missed && active.left() > leftAtBegin)) {
      return;
    }
    dueMs = ShardStore.NEVER;
    missed = false;
    leftAtBegin = active.left();
    sweeping = true;
    read(null);
  }

  private void read(QueueName after) {
    led.<Queues>ask(new QueuesRequest(led.shard(), after, pageQueues))
        .onSuccess(page -> take(page.queues()))
        .onFailure(cause -> led.after(AGAIN_MS, () -> read(after)));
  }

  private void take(List<WaitingQueue> page) {
    assert led.checkThread();
    assert sweeping || broken("two sweeps have overlapped");
    long nowMs = led.timersMs();
    for (WaitingQueue queue : page) {
      if (!active.contains(queue.name()) && failing.holdsBack(queue, nowMs)) {
        at(Math.max(queue.pausedUntilMs(), nowMs + FailingReceivers.PAUSE_MS));
      } else if (queue.pausedUntilMs() > nowMs) {
        at(queue.pausedUntilMs());
      } else {
        missed |= !active.add(queue.name());
      }
    }
    assert page.stream().allMatch(queue -> queue.pausedUntilMs() <= nowMs && (missed || active.contains(queue.name()))
        || queue.pausedUntilMs() != 0 && dueMs <= Math.max(queue.pausedUntilMs(), nowMs + FailingReceivers.PAUSE_MS))
        || broken("a sweep passes a queue that no later sweep is due for");
    if (page.size() < pageQueues) {
      failing.takeProbes(nowMs).forEach(queue -> missed |= !active.add(queue));
      sweeping = false;
      first = false;
    } else {
      led.after(first ? 1 : REST_MS, () -> read(page.get(pageQueues - 1).name()));
    }
    found.run();
  }
}
