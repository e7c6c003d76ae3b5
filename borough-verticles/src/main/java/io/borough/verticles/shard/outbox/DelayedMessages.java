package io.borough.verticles.shard.outbox;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.command.Command;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.message.OutboxMessages.DueMessage;
import io.borough.impl.message.OutboxMessages.DueMessages;
import io.borough.impl.message.OutboxMessages.DueMessagesRequest;
import io.borough.impl.probe.Probes;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.shard.term.LedTerm;
import io.borough.verticles.shard.time.DueAlarm;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Moves the delayed messages of a shard into their queues when they are due, the oldest first. Their time is that of
 * timers. No actor is called for this, so a busy sender delays none of them.
 *
 * <p>Thread: the event loop. Bounds: one round of writes.
 */
final class DelayedMessages {
  private static final int ROUND = 128; // the replicas copy each message
  private static final long LOOK_AHEAD_MS = 1_000; // for a sender's next message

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
   * Releases all messages of one sender that are due at a time. A round of {@link #poll} may run meanwhile: both
   * release the oldest first, and a second release of a message does nothing.
   *
   * @return for how many milliseconds after that time no other message of the sender is due
   */
  Future<Long> releaseOf(String sender, long nowMs) {
    long nextMs = led.store().nextMessageMs();
    if (nextMs > nowMs + LOOK_AHEAD_MS) {
      return Future.succeededFuture(LOOK_AHEAD_MS);
    }
    return led.<DueMessages>ask(new DueMessagesRequest(led.shard(), nowMs + LOOK_AHEAD_MS, round, sender))
        .map(DueMessages::messages).compose(next -> {
          List<DueMessage> due = next.stream().filter(each -> each.dueMs() <= nowMs).toList();
          Probes.reached("a turn waits for the release of its delayed messages", !due.isEmpty());
          return due.isEmpty() ? Future.succeededFuture(next.isEmpty() ? LOOK_AHEAD_MS : next.get(0).dueMs() - nowMs)
              : Future.all(release(due, nowMs)).compose(released -> releaseOf(sender, nowMs));
        });
  }

  /** A sender's messages share one write: a later one must not pass one whose own write was refused. */
  private List<Future<Void>> release(List<DueMessage> due, long nowMs) {
    assert due.stream().allMatch(each -> each.dueMs() <= nowMs) || broken("a delayed message is released early");
    Map<String, List<Command.Mutation>> bySender = new LinkedHashMap<>();
    due.forEach(each -> bySender.computeIfAbsent(each.queue().sender(), sender -> new ArrayList<>())
        .add(new OutboxChange.Release(each.queue().receiver(), each.number(), each.dueMs())));
    return bySender.entrySet().stream().map(sender -> led.write(sender.getKey(), sender.getValue())).toList();
  }
}
