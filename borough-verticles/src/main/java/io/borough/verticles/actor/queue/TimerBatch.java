package io.borough.verticles.actor.queue;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.impl.message.timer.TimerMessages.DueTimer;
import io.borough.impl.message.timer.TimerMessages.FireTimer;
import io.borough.impl.message.timer.TimerMessages.TimerFired;
import io.borough.impl.transport.Inbound;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Due timers of one partition. Thread: the runner's context. */
public final class TimerBatch extends TurnBatch {
  private final Inbound<FireTimer> inbound;
  private final List<Integer> outcomes;
  private final long begunNanos;

  /**
   * One timer of a batch.
   *
   * @param failure why the timer's turn has failed, which is to be stored instead of another turn; null before
   */
  public record Item(TimerBatch batch, int index, String failure) implements Trigger {
    public DueTimer due() {
      return batch.from(index).get(0);
    }

    @Override
    public boolean refused(BoroughException refusal) {
      return batch.refused(refusal);
    }

    @Override
    public boolean mayCallActor() {
      return failure == null;
    }
  }

  TimerBatch(Inbound<FireTimer> inbound) {
    super(inbound.message().timers().size());
    this.inbound = inbound;
    this.begunNanos = inbound.ticker().nanos();
    this.outcomes = new ArrayList<>(Collections.nCopies(inbound.message().timers().size(), TimerFired.NOT_RUN));
  }

  /** Returns the timers from an index on. */
  public List<DueTimer> from(int index) {
    return inbound.message().timers().subList(index, outcomes.size());
  }

  /** Returns the time by which the shard's timers run. */
  public long nowMs() {
    return inbound.message().nowMs() + elapsedMs();
  }

  /** Returns whether {@link #nowMs} may lack an outage. */
  public boolean mayBeBehind() {
    return inbound.message().mayBeBehind();
  }

  @Override
  long elapsedMs() {
    return TimeUnit.NANOSECONDS.toMillis(inbound.ticker().nanos() - begunNanos);
  }

  /**
   * Ends a turn whose write is applied.
   *
   * @param count the timers that it has dealt with
   * @param outcome as {@link TimerFired} has it
   * @return whether the batch has its reply now
   */
  public boolean stored(int index, int count, int outcome) {
    assert index <= lastQueued() && outcomes.get(index) == TimerFired.NOT_RUN
        || broken("timer " + index + " of a batch gets a second outcome, or one without a turn");
    Collections.fill(outcomes.subList(index, index + count), outcome);
    return turnEnded();
  }

  @Override
  void reply(BoroughException refusal) {
    if (outcomes.stream().allMatch(outcome -> outcome == TimerFired.NOT_RUN)) {
      inbound.fail(refusal);
    } else {
      inbound.reply(new TimerFired(outcomes));
    }
  }
}
