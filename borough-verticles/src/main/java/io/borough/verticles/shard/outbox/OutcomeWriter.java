package io.borough.verticles.shard.outbox;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.command.Command;
import io.borough.impl.command.OutboxChange;
import io.borough.impl.message.outbox.OutboxMessages.DeliveryFailure;
import io.borough.impl.message.outbox.OutboxMessages.QueueName;
import io.borough.impl.probe.Probes;
import io.borough.verticles.shard.outbox.ActiveQueues.Queue;
import io.borough.verticles.shard.term.LedTerm;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Stores what has become of delivered messages: removes those that have arrived, and notes failures with their pauses.
 * It gathers outcomes for a moment, so that they share entries of the log. A few removals ride in the entry of
 * another write, so that no lone turn waits behind them.
 *
 * <p>Thread: the event loop. Bounds: the active queues, and one round of writes.
 */
final class OutcomeWriter {
  private static final long GATHER_MS = 20;
  private static final long AGAIN_MS = 250; // after a write has failed
  private static final int ROUND_WRITES = 1_024;
  private static final int MAX_RIDERS = 64; // more are worth an entry, and other queues may wait for their places

  private final int roundWrites = Probes.limit("the outcomes of queues in a round", ROUND_WRITES, 2);
  private final LedTerm led;
  private final ActiveQueues active;
  private final Runnable written;
  private final Set<Queue> waiting = new LinkedHashSet<>();
  private boolean busy; // a round is planned or under way

  /**
   * Creates a writer.
   *
   * @param written called after each round
   */
  OutcomeWriter(LedTerm led, ActiveQueues active, Runnable written) {
    this.led = led;
    this.active = active;
    this.written = written;
  }

  void add(Queue queue) {
    waiting.add(queue);
    plan(GATHER_MS);
  }

  boolean isBusy() {
    return busy;
  }

  private void plan(long delayMs) {
    assert led.checkThread();
    if (!busy && !waiting.isEmpty()) {
      busy = true;
      led.after(delayMs, this::writeRound);
    }
  }

  private void writeRound() {
    assert busy && !waiting.isEmpty() || broken("a second round of outcomes was planned");
    List<Queue> round = new ArrayList<>();
    for (Iterator<Queue> each = waiting.iterator(); each.hasNext() && round.size() < roundWrites; each.remove()) {
      round.add(each.next());
    }
    boolean rides = round.size() <= Probes.limit("the removals that ride in other entries", MAX_RIDERS, 1);
    Future.join(round.stream().map(queue -> write(queue, rides)).toList()).onComplete(done -> {
      assert busy || broken("two rounds of outcomes have overlapped");
      assert round.stream().allMatch(queue -> queue.hasUnstoredOutcome() == waiting.contains(queue))
          || broken("the queues that wait for the next round are not those with unstored outcomes");
      busy = false;
      plan(done.failed() ? AGAIN_MS : waiting.size() >= roundWrites ? 1 : GATHER_MS);
      assert busy != waiting.isEmpty() || broken("outcomes wait without a round, or a round has no outcomes");
      written.run();
    });
  }

  private Future<Void> write(Queue queue, boolean rides) {
    QueueName name = queue.name();
    long upTo = queue.arrived();
    DeliveryFailure failure = queue.failure();
    List<Command.Mutation> changes = new ArrayList<>(2);
    if (queue.hasArrived()) {
      changes.add(new OutboxChange.RemoveArrived(name.receiver(), upTo));
    }
    if (failure != null) {
      long pauseMs = failure.refusal() != null ? 0 : StoredTimer.pauseMs(failure.failures() - 1, led.random());
      changes.add(new OutboxChange.NoteFailure(name.receiver(), failure.number(), failure.toBuffer(), pauseMs));
    }
    assert !changes.isEmpty() || broken("a queue without an outcome is written");
    assert changes.stream().noneMatch(each -> each instanceof OutboxChange.RemoveArrived removal
        && removal.upTo() != queue.arrived()) || broken("a removal does not end at the last acknowledged message");
    Future<Void> applied = rides && failure == null ? led.writeAsRider(name.sender(), changes)
        : led.write(name.sender(), changes);
    return applied.andThen(done -> {
      if (done.succeeded()) {
        active.stored(queue, upTo, failure);
      } else {
        waiting.add(queue); // both changes may be applied twice
      }
    });
  }
}
