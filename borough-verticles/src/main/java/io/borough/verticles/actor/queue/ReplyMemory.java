package io.borough.verticles.actor.queue;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.async.Ticker;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.admission.ReplyForecast;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Counts the waiting replies of one runner in the node's budget, and forecasts whether further replies will fit.
 *
 * <p>Thread: the runner's context, except {@link #release}. Bound: the open requests of the runner.
 */
public final class ReplyMemory {
  private final Supplier<ByteBudget> budget;
  private final ReplyForecast forecast;
  private final Set<Inbound<?>> holding = ConcurrentHashMap.newKeySet(); // the requests whose replies are counted
  private int running; // turns and reads
  private int runningPartitions; // that have any

  public ReplyMemory(Supplier<ByteBudget> budget, Ticker ticker) {
    this.budget = budget;
    this.forecast = new ReplyForecast(ticker);
  }

  /** Notes that the number of a partition's running turns and reads has changed. */
  public void countRunning(int before, int after) {
    running += after - before;
    runningPartitions += Integer.signum(after) - Integer.signum(before);
    assert after >= 0 && runningPartitions >= Integer.signum(running) && running >= Math.max(after, runningPartitions)
        || broken(running + " calls run in " + runningPartitions + " partitions, and " + after + " in one of them");
  }

  /** Notes the size of an actor's reply. */
  public void replied(int bytes) {
    forecast.replied(bytes, budget.get());
  }

  /**
   * Returns whether one more reply is likely to fit, after those of the running turns and reads. Against a partition's
   * only call each other partition counts once, so that the many reads of one cannot keep it out.
   */
  public boolean expectsCapacity(boolean isOnlyCall) {
    return forecast.hasRoom(() -> isOnlyCall ? runningPartitions : running, budget.get());
  }

  /** Returns whether the budget has capacity for a reply that waits. */
  public boolean mayHold(int bytes) {
    return !budget.get().isOverdrawn() || bytes < ByteBudget.COUNTED_BYTES;
  }

  /** Counts a reply in the budget until its request is answered, or until {@link #releaseAll}. */
  public void hold(TurnRequest request, int bytes) {
    holding.add(request.inbound());
    request.inbound().holdReply(bytes);
  }

  /** Returns how many replies of other requests count in the budget. A read that runs again may still have its own. */
  int waitingBesides(TurnRequest request) {
    return holding.size() - (holding.contains(request.inbound()) ? 1 : 0);
  }

  /** Forgets a request whose answer has released its bytes. */
  void release(TurnRequest request) {
    holding.remove(request.inbound());
  }

  /** Takes all waiting replies out of the budget. */
  void releaseAll() {
    holding.forEach(inbound -> inbound.holdReply(0));
  }
}
