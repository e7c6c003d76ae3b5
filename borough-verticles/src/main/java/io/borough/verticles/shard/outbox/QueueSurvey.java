package io.borough.verticles.shard.outbox;

import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.OutboxListMessages.QueueAges;
import io.borough.impl.message.OutboxListMessages.QueueAgesRequest;
import io.borough.impl.probe.Probes;
import io.borough.verticles.shard.term.LedTerm;
import io.borough.verticles.statemachine.OutboxTotals;
import java.util.List;

/**
 * Measures the queues of one shard for the metrics: how many are stuck, and the age of the oldest message. It also
 * names a few partitions with stuck queues or dead letters. It reads the store, because paused queues are not in
 * memory, and only while the shard has queued messages or dead letters.
 *
 * <p>Thread: the event loop. Bounds: one read.
 */
final class QueueSurvey {
  private static final int PAGE = 512;
  private static final long REST_MS = 50; // between pages, so that a backlog is read at a few percent of a core
  private static final long EVERY_MS = 5_000;

  private final long everyMs = Probes.limit("the milliseconds between surveys", EVERY_MS, 300);
  private final LedTerm led;
  private final RoutingTable routes;
  private QueueAges ages = QueueAges.NONE; // of the last complete round
  private long rounds; // that have begun
  private boolean reading;
  private boolean pausing; // after a round
  private boolean hadDeadLetters; // when the last round began

  QueueSurvey(LedTerm led, RoutingTable routes) {
    this.led = led;
    this.routes = routes;
  }

  /** Returns the figures of the last round, and begins the next one when it is due. A first dead letter makes it so. */
  QueueAges measure() {
    OutboxTotals totals = led.store().outboxTotals();
    boolean hasDeadLetters = totals.dead() > 0;
    if (totals.queued() == 0 && !hasDeadLetters) {
      ages = QueueAges.NONE;
      hadDeadLetters = false;
    } else if (!reading && (!pausing || hasDeadLetters && !hadDeadLetters)) {
      reading = true;
      hadDeadLetters = hasDeadLetters;
      read(++rounds, QueueAges.NONE);
    }
    return totals.queued() > 0 ? ages : new QueueAges(0, 0, null, List.of(), ages.withDeadLetters());
  }

  private void read(long round, QueueAges before) {
    int queues = Probes.limit("the queues of a survey's page", PAGE, 1);
    led.<QueueAges>ask(new QueueAgesRequest(led.shard(), before.last(), led.timersMs(), queues, routes.longestWaitMs()))
        .map(before::plus)
        .onComplete(sum -> {
          if (sum.succeeded() && sum.result().last() != null) {
            led.after(REST_MS, () -> read(round, sum.result()));
          } else {
            ages = sum.succeeded() ? sum.result() : ages;
            reading = false;
            pausing = true;
            led.after(everyMs, () -> pausing &= rounds != round);
          }
        });
  }
}
