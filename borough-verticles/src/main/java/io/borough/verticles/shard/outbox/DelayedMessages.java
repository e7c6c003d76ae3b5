package io.borough.verticles.shard.outbox;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.command.Command;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.message.outbox.OutboxMessages.DueMessage;
import io.borough.impl.message.outbox.OutboxMessages.DueMessages;
import io.borough.impl.message.outbox.OutboxMessages.DueMessagesRequest;
import io.borough.impl.message.outbox.OutboxMessages.DueReleased;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.message.outbox.OutboxMessages.ReleaseDue;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.shard.term.LedTerm;
import io.borough.verticles.shard.time.DueAlarm;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Moves the delayed messages of a shard into their queues when they are due, the oldest first. Their time is that of
 * timers. No actor is called for this, so a busy sender delays none of them.
 *
 * <p>Thread: the event loop. Bounds: one round of writes, and a {@link ReleaseWindow} of those for senders.
 */
final class DelayedMessages {
  private static final int ROUND = OutboxChange.MAX_MESSAGES; // the store ends a page of large messages sooner
  private static final int SENDER_ROUND = 128;
  private static final int TURN_BYTES = 16 << 10; // that a sender releases itself before it asks again
  private static final int WRITE_BYTES = 48 << 10; // fits into the smallest entry that the options allow
  private static final int RELEASE_BYTES = 24; // of a mutation, besides the receiver's name
  private static final long LOOK_AHEAD_MS = 1_000; // for a sender's next messages

  private final int round = Probes.limit("the delayed messages of a round", ROUND, 1);
  private final LedTerm led;
  private final DueAlarm<ShardId> alarm;
  private boolean releasing;

  DelayedMessages(LedTerm led) {
    this.led = led;
    this.alarm = led.newAlarm();
  }

  /** Releases the messages that are due, or sets a timer for those that are due before the next call. */
  void poll() {
    long nextMs = led.store().nextMessageMs();
    if (releasing || nextMs == ShardStore.NEVER) {
      return;
    }
    long nowMs = led.timersMs();
    if (alarm.isDue(led.shard(), nextMs, nowMs, this::poll)) {
      release(nowMs);
    }
  }

  private void release(long nowMs) {
    assert !releasing || broken("two rounds of releases overlap");
    releasing = true;
    led.<DueMessages>ask(new DueMessagesRequest(led.shard(), nowMs, round, null))
        .compose(due -> Future.join(release(due.messages(), nowMs)).map(due.messages()))
        .onComplete(done -> {
          releasing = false;
          if (done.succeeded() && !done.result().isEmpty()) { // otherwise at the next poll
            poll();
          }
        });
  }

  /**
   * Answers a sender's request. A round of {@link #poll} may run meanwhile, and beside the sender's turns: all release
   * the oldest first, and a second release of a message does nothing.
   *
   * @param nanos the node's monotonic clock at the time {@code nowMs}
   */
  Future<DueReleased> nextOf(ReleaseDue request, ReleaseWindow window, long nowMs, long nanos) {
    long endMs = nowMs + LOOK_AHEAD_MS;
    if (led.store().nextMessageMs() >= endMs) {
      return Future.succeededFuture(new DueReleased(List.of(), endMs, nowMs, nanos));
    }
    int limit = Math.max(Math.min(round, SENDER_ROUND), request.ahead());
    return led.<DueMessages>ask(new DueMessagesRequest(led.shard(), endMs - 1, limit, request.sender()))
        .map(DueMessages::messages).compose(next -> {
          List<DueMessage> due = next.stream().takeWhile(each -> each.dueMs() <= nowMs).toList();
          int fitting = countWithin(next, TURN_BYTES);
          if (due.size() > Math.min(request.room(), fitting) || due.size() == limit) {
            Probes.reached("a turn waits for the release of its delayed messages");
            List<DueMessage> first =
                due.subList(0, Math.max(1, Math.min(SENDER_ROUND, countWithin(due, ReleaseWindow.MAX_BYTES))));
            return window.run(first.stream().mapToLong(DueMessage::bytes).sum(), () -> releaseRest(first, nowMs))
                .compose(released -> nextOf(request, window, nowMs, nanos));
          }
          int end = Math.min(Math.min(limit - 1, fitting), due.size() + request.ahead()); // the first that is left out
          long untilMs = end < next.size() ? next.get(end).dueMs() : endMs;
          return Future.succeededFuture(new DueReleased(
              next.stream().takeWhile(each -> each.dueMs() < untilMs).toList(), untilMs, nowMs, nanos));
        });
  }

  /** Releases messages, unless the rounds have released all that are due meanwhile. */
  private Future<?> releaseRest(List<DueMessage> due, long nowMs) {
    return led.store().nextMessageMs() > nowMs ? Future.succeededFuture() : Future.all(release(due, nowMs));
  }

  /** Returns how many of the first messages have at most so many bytes together. */
  private static int countWithin(List<DueMessage> messages, long maxBytes) {
    int count = 0;
    for (long bytes = 0; count < messages.size() && (bytes += messages.get(count).bytes()) <= maxBytes;) {
      count++;
    }
    return count;
  }

  /** A sender's messages share one write: a later one must not pass one whose own write was refused. */
  private List<Future<Void>> release(List<DueMessage> due, long nowMs) {
    assert due.stream().allMatch(each -> each.dueMs() <= nowMs) || broken("a delayed message is released early");
    Map<String, List<Command.Mutation>> bySender = new LinkedHashMap<>();
    Map<String, Integer> bytes = new HashMap<>();
    for (DueMessage each : due) {
      QueueName queue = each.queue();
      OutboxChange release = new OutboxChange.Release(queue.receiver(), each.number(), each.dueMs());
      int size = RELEASE_BYTES + queue.receiver().getBytes(StandardCharsets.UTF_8).length;
      if (bytes.merge(queue.sender(), size, Integer::sum) <= WRITE_BYTES) { // the others are left to the next round
        bySender.computeIfAbsent(queue.sender(), sender -> new ArrayList<>()).add(release);
      }
    }
    return bySender.entrySet().stream().map(sender -> led.write(sender.getKey(), sender.getValue())).toList();
  }
}
