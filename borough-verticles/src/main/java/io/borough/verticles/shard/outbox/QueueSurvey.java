package io.borough.verticles.shard.outbox;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.message.outbox.OutboxListMessages.QueueAges;
import io.borough.impl.message.outbox.OutboxListMessages.QueueAgesRequest;
import io.borough.impl.probe.Probes;
import io.borough.verticles.shard.term.LedTerm;
import io.borough.verticles.statemachine.outbox.OutboxTotals;
import java.util.List;

/**
 * Measures the message queues of one shard for the metrics: how many are stuck, and how old the oldest message is. It
 * also names a few partitions that have stuck queues or dead letters.
 *
 * <p>The leader does not keep paused queues in memory, so the figures must come from the store, where a backlog takes
 * long to read. The survey therefore reads all queues in the background, page by page. One such pass is a <i>round</i>.
 * A caller gets the figures of the last complete round at once, and its call begins the next round if one is due. A
 * shard without queued messages and dead letters is not read at all.
 *
 * <p>Thread: the event loop. Bound: one page is read at a time.
 */
final class QueueSurvey {
  private static final int PAGE_QUEUES = 512;
  private static final long PAGE_PAUSE_MS = 50; // so that reading a backlog takes a few percent of a core
  private static final long ROUND_PAUSE_MS = 5_000;

  private enum State {
    /** The next call may begin a round. */
    READY,
    /** A round is reading its pages. */
    READING,
    /** A round has just ended. Only the shard's first dead letter cuts the pause short. */
    PAUSING
  }

  private final long roundPauseMs = Probes.limit("the milliseconds between surveys", ROUND_PAUSE_MS, 300);
  private final LedTerm led;
  private final RoutingTable routes;
  private State state = State.READY;
  private long round; // the number of the round that began last
  private boolean hadDeadLetters; // whether the shard had dead letters when that round began
  private QueueAges figures = QueueAges.NONE; // the result of the last complete round

  QueueSurvey(LedTerm led, RoutingTable routes) {
    this.led = led;
    this.routes = routes;
  }

  /** Returns the figures of the last complete round, and begins the next round if it is due. */
  QueueAges measure() {
    OutboxTotals totals = led.store().outboxTotals();
    boolean hasDeadLetters = totals.dead() > 0;
    if (totals.queued() == 0 && !hasDeadLetters) {
      figures = QueueAges.NONE;
      hadDeadLetters = false;
    } else if (isRoundDue(hasDeadLetters)) {
      beginRound(hasDeadLetters);
    }
    // The totals are newer than the figures. If no message is queued, no queue is stuck, whatever the round found.
    return totals.queued() > 0 ? figures : new QueueAges(0, 0, 0, null, List.of(), figures.withDeadLetters());
  }

  private boolean isRoundDue(boolean hasDeadLetters) {
    return switch (state) {
      case READY -> true;
      case READING -> false;
      case PAUSING -> hasDeadLetters && !hadDeadLetters;
    };
  }

  private void beginRound(boolean hasDeadLetters) {
    state = State.READING;
    round++;
    hadDeadLetters = hasDeadLetters;
    readPage(QueueAges.NONE);
  }

  /** Reads the page that follows the queues which the round has summed up so far. */
  private void readPage(QueueAges soFar) {
    int queues = Probes.limit("the queues of a survey's page", PAGE_QUEUES, 1);
    led.<QueueAges>ask(new QueueAgesRequest(led.shard(), soFar.last(), led.timersMs(), queues, routes.longestWaitMs()))
        .map(soFar::plus)
        .onComplete(this::pageRead, failure -> endRound()); // a failed round leaves the former figures
  }

  private void pageRead(QueueAges soFar) {
    boolean hasMoreQueues = soFar.last() != null;
    if (hasMoreQueues) {
      led.after(PAGE_PAUSE_MS, () -> readPage(soFar));
    } else {
      figures = soFar;
      endRound();
    }
  }

  private void endRound() {
    assert state == State.READING || broken("a round of the survey ends in the state " + state);
    state = State.PAUSING;
    long ended = round;
    led.after(roundPauseMs, () -> {
      if (round == ended) { // otherwise a dead letter has cut this pause short
        state = State.READY;
      }
    });
  }
}
