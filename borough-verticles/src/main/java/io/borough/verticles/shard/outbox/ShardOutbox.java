package io.borough.verticles.shard.outbox;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.async.Backoff;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.command.OutboxChange.SetAside;
import io.borough.impl.message.outbox.OutboxListMessages.QueueAges;
import io.borough.impl.message.outbox.OutboxMessages.Batch;
import io.borough.impl.message.outbox.OutboxMessages.Batches;
import io.borough.impl.message.outbox.OutboxMessages.BatchesRequest;
import io.borough.impl.message.outbox.OutboxMessages.Delivered;
import io.borough.impl.message.outbox.OutboxMessages.QueuedMessage;
import io.borough.impl.probe.Probes;
import io.borough.verticles.shard.outbox.ActiveQueues.Receiver;
import io.borough.verticles.shard.term.LedTerm;
import io.borough.verticles.shard.term.TermDriver;
import io.borough.verticles.statemachine.outbox.NewMessage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Delivers the messages of one shard during one term. The store reports each new message, and a {@link QueueSweep}
 * finds the other queues.
 *
 * <p>A receiver has one delivery open, with the next messages of all its queues in this shard. So a slow receiver takes
 * one place however many messages wait for it, and a busy one gets large batches, whose turns are pipelined.
 *
 * <p>Thread: the event loop. Bounds: those of {@link ActiveQueues}, one read, and the bytes of the open deliveries.
 */
final class ShardOutbox implements TermDriver.Work {
  private static final int BATCH_MESSAGES = 256;
  private static final long BATCH_BYTES = 256 << 10;
  private static final int READ_RECEIVERS = 256;
  private static final long READ_BYTES = 1 << 20;
  private static final long TAIL_BYTES = 1 << 20; // new messages that wait in memory, so that no read is needed
  private static final int BATCH_SHARE = 16; // of the free bytes, so that slow receivers leave some to the others
  private static final Backoff AGAIN = new Backoff(20, 1_000); // after a delivery without any outcome

  private final int batchMessages = Probes.limit("the messages of a delivery", BATCH_MESSAGES, 2);
  private final LedTerm led;
  private final RoutingTable routes;
  private final Courier courier;
  private final OutboxMetrics metrics;
  private final ActiveQueues active;
  private final QueueSweep sweep;
  private final OutcomeWriter outcomes;
  private final DelayedMessages delayed;
  private final ReleaseWindow releaseWindow = new ReleaseWindow();
  private final QueueSurvey survey;
  private final long maxBytes;
  private long freeBytes;
  private boolean reading;

  ShardOutbox(LedTerm led, RoutingTable routes, Courier courier, OutboxMetrics metrics, Executor eventLoop) {
    this.led = led;
    this.routes = routes;
    this.courier = courier;
    this.metrics = metrics;
    this.maxBytes = Probes.limit("the bytes of open deliveries", led.memory().deliveryBytes(), 4_000);
    this.freeBytes = maxBytes;
    this.active = new ActiveQueues(routes::ring,
        Math.min(Probes.limit("the bytes of new messages in memory", TAIL_BYTES, 200), freeBytes / 4));
    this.sweep = new QueueSweep(led, active, this::proceed);
    this.outcomes = new OutcomeWriter(led, active, this::poll);
    this.delayed = new DelayedMessages(led);
    this.survey = new QueueSurvey(led, routes);
    led.store().onMessages(queued -> eventLoop.execute(() -> added(queued))); // before the first sweep reads
  }

  @Override
  public LedTerm led() {
    return led;
  }

  ReleaseWindow releaseWindow() {
    return releaseWindow;
  }

  /** Returns how long the queues have waited, as of some seconds ago. */
  QueueAges ages() {
    return survey.measure();
  }

  @Override
  public void end() {
    led.store().onMessages(null);
  }

  @Override
  public void poll() {
    assert !reading || active.hasOpenReceiver() || broken("the outbox waits for a read that has ended");
    if (routes.ring() != null) {
      sweep.poll();
    }
    delayed.poll();
    proceed();
  }

  private void added(List<NewMessage> queued) {
    if (led.isCurrent()) {
      queued.forEach(sweep::add);
      delayed.poll();
      proceed();
    }
  }

  /** Delivers the next messages of the receivers that are ready, from memory or else from the store. */
  private void proceed() {
    assert checkState();
    while (!reading && freeBytes > 0 && !routes.isResting()) {
      List<Receiver> ready = active.takeReady(Probes.limit("the receivers of a read", READ_RECEIVERS, 1));
      if (ready.isEmpty()) {
        return;
      }
      reading = true; // also meanwhile: a delivery may end at once
      List<Receiver> unknown = new ArrayList<>();
      for (Receiver receiver : ready) {
        List<QueuedMessage> messages = active.readTails(receiver, batchMessages, batchBytes());
        if (messages == null) {
          unknown.add(receiver);
        } else {
          deliver(receiver, messages);
        }
      }
      reading = !unknown.isEmpty();
      if (reading) {
        read(unknown);
      }
    }
  }

  private long batchBytes() {
    return Math.max(1, Math.min(BATCH_BYTES, freeBytes / BATCH_SHARE));
  }

  private void read(List<Receiver> receivers) {
    BatchesRequest request = new BatchesRequest(led.shard(),
        receivers.stream().map(each -> active.beginRead(each, batchMessages)).toList(), led.timersMs(), batchMessages,
        batchBytes(), Math.min(Probes.limit("the bytes of a read of messages", READ_BYTES, 200), freeBytes));
    led.<Batches>ask(request).onComplete(read -> {
      assert reading || broken("two reads of an outbox have overlapped");
      for (int i = 0; i < receivers.size(); i++) {
        if (read.succeeded()) {
          deliver(receivers.get(i), read.result().batches().get(i));
        } else {
          receivers.get(i).endRead(new Batch(List.of()));
          pause(receivers.get(i));
        }
      }
      reading = false;
      proceed();
    });
  }

  private void deliver(Receiver receiver, Batch batch) {
    receiver.endRead(batch);
    batch.queues().stream().filter(page -> page.pausedUntilMs() != 0).forEach(page -> sweep.at(page.pausedUntilMs()));
    deliver(receiver, batch.queues().stream().flatMap(page -> page.messages().stream()).toList());
  }

  private void deliver(Receiver receiver, List<QueuedMessage> messages) {
    if (messages.isEmpty()) {
      active.release(receiver);
      return;
    }
    assert led.isCurrent() || broken("messages are delivered after the term of their outbox");
    assert receiver.checkDelivery(messages);
    long bytes = messages.stream().mapToLong(QueuedMessage::bytes).sum();
    freeBytes -= bytes;
    Future<Delivered> delivered = led.resultOf(courier.deliver(receiver.name(), messages));
    delivered.compose(outcome -> setAside(receiver.name(), messages, outcome)).onComplete(done -> {
      freeBytes += bytes;
      Delivered outcome = done.succeeded() ? done.result() : new Delivered(List.of(), List.of());
      metrics.delivered(outcome);
      sweep.delivered(receiver.name(), messages, outcome);
      if (receiver.endDelivery(messages, outcome, outcomes::add)) {
        active.release(receiver);
      } else {
        pause(receiver);
      }
      proceed();
    });
  }

  /**
   * Has the store make dead letters of the messages that lie below their floors, and then returns the outcome. Their
   * removal must not come first, so a failure here counts as a delivery without an outcome. The delivery keeps its
   * bytes meanwhile, which bounds what the replicas copy.
   */
  private Future<Delivered> setAside(String receiver, List<QueuedMessage> messages, Delivered outcome) {
    if (outcome.floors().isEmpty()) {
      return Future.succeededFuture(outcome);
    }
    Map<String, SetAside> bySender = new LinkedHashMap<>();
    for (int i = 0; i < messages.size(); i++) {
      if (outcome.isBelowFloor(i)) {
        QueuedMessage message = messages.get(i);
        bySender.put(message.sender(), new SetAside(receiver, message.number(), outcome.floors().get(i)));
      }
    }
    return Future.join(bySender.entrySet().stream()
        .map(each -> led.write(each.getKey(), List.of(each.getValue()))).toList()).map(outcome);
  }

  /** Has a receiver wait, without its place among the open ones. */
  private void pause(Receiver receiver) {
    led.after(AGAIN.delayMs(active.pause(receiver)), () -> {
      active.resume(receiver);
      proceed();
    });
  }

  private boolean checkState() {
    assert led.checkThread();
    assert freeBytes == maxBytes || freeBytes < maxBytes && active.hasOpenReceiver()
        || broken((maxBytes - freeBytes) + " bytes are counted for deliveries that are not open");
    return active.checkState(outcomes.isBusy());
  }
}
