package io.borough.verticles.handler.turn.queue;

import io.borough.error.BoroughException;
import io.borough.impl.message.HandlerMessages.FireTimer;
import io.borough.impl.message.HandlerMessages.TimerFired;
import io.borough.impl.message.StorageMessages.DueTimer;
import io.borough.impl.transport.Inbound;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Due timers of one partition, which share one slot of their runner and one reply. Each joins the partition's queue
 * when the turn before it has ended, so that the requests that have come meanwhile are answered first.
 *
 * <p>Thread: the runner's context.
 */
public final class TimerBatch {
  /** After this time no further timer begins, so that each has its whole time before the batch's deadline. */
  private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Inbound<FireTimer> inbound;
  private final List<Integer> outcomes;
  private final long begunNanos;
  private int lastQueued; // an index
  private int open = 1; // turns that are queued, run, or wait for the log
  private BoroughException refusal; // the first one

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
    return inbound.message().nowMs() + TimeUnit.NANOSECONDS.toMillis(inbound.ticker().nanos() - begunNanos);
  }

  /** Returns whether a timer has ended without an outcome. It is fired again, and no later timer may pass it. */
  public boolean isRefused() {
    return refusal != null;
  }

  /** Returns whether the timer with an index is to be queued now, and then counts its turn as open. */
  public boolean tryQueue(int index) {
    if (index <= lastQueued || index >= outcomes.size() || isRefused()
        || inbound.ticker().nanos() - begunNanos > MAX_NANOS) {
      return false;
    }
    lastQueued = index;
    open++;
    return true;
  }

  /**
   * Ends a turn whose write is applied.
   *
   * @param count the timers that it has dealt with
   * @param outcome as {@link TimerFired} has it
   * @return whether the batch has its reply now
   */
  public boolean stored(int index, int count, int outcome) {
    Collections.fill(outcomes.subList(index, index + count), outcome);
    return turnEnded();
  }

  private boolean refused(BoroughException failure) {
    refusal = refusal == null ? failure : refusal;
    return turnEnded();
  }

  private boolean turnEnded() {
    if (--open > 0) {
      return false;
    }
    if (outcomes.stream().allMatch(outcome -> outcome == TimerFired.NOT_RUN)) {
      inbound.fail(refusal);
    } else {
      inbound.reply(new TimerFired(outcomes));
    }
    return true;
  }
}
