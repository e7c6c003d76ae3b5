package io.borough.verticles.raft.outbox;

import io.borough.impl.message.OutboxListMessages.QueueAges;
import io.borough.impl.message.OutboxListMessages.QueueAgesRequest;

/**
 * Measures the queues of one shard for the metrics: how many are stuck, and the age of the oldest message. It reads the
 * store, because paused queues are not in memory, and only while the shard has queued messages.
 *
 * <p>Thread: the event loop. Bounds: one read.
 */
final class QueueSurvey {
  private static final int PAGE = 512;
  private static final long REST_MS = 50; // between pages, so that a backlog is read at a few percent of a core
  private static final long EVERY_MS = 5_000;
  private static final QueueAges NONE = new QueueAges(0, 0, null);

  private final LedOutbox led;
  private QueueAges ages = NONE; // of the last complete round
  private boolean busy; // with a round, or the pause after it

  QueueSurvey(LedOutbox led) {
    this.led = led;
  }

  /** Returns the figures of the last round, and begins the next one when it is due. */
  QueueAges measure() {
    if (led.store().outboxTotals().queued() == 0) {
      ages = NONE;
    } else if (!busy) {
      busy = true;
      read(NONE);
    }
    return ages;
  }

  private void read(QueueAges before) {
    led.<QueueAges>ask(new QueueAgesRequest(led.shard(), before.last(), led.nowMs(), PAGE))
        .map(page -> new QueueAges(before.stuck() + page.stuck(), Math.max(before.oldestAgeMs(), page.oldestAgeMs()),
            page.last()))
        .onComplete(sum -> {
          if (sum.succeeded() && sum.result().last() != null) {
            led.after(REST_MS, () -> read(sum.result()));
          } else {
            ages = sum.succeeded() ? sum.result() : ages;
            led.after(EVERY_MS, () -> busy = false);
          }
        });
  }
}
