package io.borough.verticles.admission;

import io.borough.error.BoroughException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Ticker;
import io.vertx.core.Context;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Lets the calls of actors or of a handler begin as their {@link ThreadBudget} allows. The others wait in a line, where
 * they can still be refused. The scheduler measures that line and the calls, and asks {@link Lateness} about each
 * request. Several schedulers on one thread share it evenly, because each has a round of its own.
 *
 * <p>The margins of {@link Lateness} also refuse requests that would end just in time. So they apply only during an
 * overload, which begins with a request that its wait alone makes late, and lasts while requests are refused. It is an
 * overload for that request's timeout: it says nothing about longer ones, and shorter ones do not prolong it.
 *
 * <p>Thread: the context. Bound: each waiter has a request that counts in the {@link RequestLimit}.
 */
public final class CallScheduler {
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long OVERLOAD_NANOS = TimeUnit.SECONDS.toNanos(5); // after the last refusal

  private final Context context;
  private final Ticker ticker;
  private final ThreadBudget budget;
  private final Set<Waiter> line = new LinkedHashSet<>();
  private final QueuePace pace = new QueuePace();
  private final RecentMean calls; // from the beginning of a call to its end
  private final RecentMean preparedCalls; // the same without the preparation
  private Waiter next; // which has just left the line; null for none
  private int begunByNext;
  private long entries; // into the application's code
  private long overloadEndNanos;
  private long overloadTimeoutNanos; // of the request that began the overload
  private boolean moving; // a task is posted that moves the line
  private boolean awaitsRound;
  private boolean awaitsLook;
  private boolean stopped;

  /** What has a call to begin: a partition, or a handler's request. */
  public interface Waiter {
    /** Called when the waiter has left the line. It may {@link #begin} calls within this method. */
    void leftLine();

    /** Refuses what would be too late if it began after a time. Called regularly while the waiter is in the line. */
    void refuseLate(long inNanos);
  }

  /**
   * Creates a scheduler without calls.
   *
   * @param maxOpen the most open calls that count
   */
  public CallScheduler(Context context, Ticker ticker, int maxOpen) {
    this.context = context;
    this.ticker = ticker;
    this.budget = new ThreadBudget(maxOpen);
    this.calls = new RecentMean(ticker.nanos());
    this.preparedCalls = new RecentMean(ticker.nanos());
    this.overloadEndNanos = ticker.nanos();
  }

  /** Returns how long a waiter that joins the line now will wait; 0 when that is not known. */
  public long waitNanos() {
    return pace.waitNanos(line.size());
  }

  /** Returns why a request that has just arrived, and is expected to wait for a time, is refused; or null. */
  public BoroughException refusalOfArrival(long waitNanos, long arrivedNanos, long remainingNanos) {
    return Lateness.refusesArrival(waitNanos, calls.nanos(), remainingNanos)
        && isOverloaded(arrivedNanos, remainingNanos, Lateness.wouldExpire(waitNanos, remainingNanos))
        ? Lateness.wouldWait(waitNanos, remainingNanos) : null;
  }

  /**
   * Returns why the call of a request is not begun, or null. Half of all calls take longer than the mean, so a call
   * needs one and a half times the mean.
   *
   * @param inNanos when the call would begin; 0 for now
   */
  public BoroughException refusalOfBegin(long inNanos, long arrivedNanos, long remainingNanos) {
    return refusal(inNanos + calls.nanos() + calls.nanos() / 2, arrivedNanos, remainingNanos);
  }

  private BoroughException refusal(long neededNanos, long arrivedNanos, long remainingNanos) {
    if (remainingNanos >= neededNanos) {
      return null;
    }
    long waitedNanos = ticker.nanos() - arrivedNanos;
    return Lateness.refusesBegin(neededNanos, waitedNanos, remainingNanos)
        && isOverloaded(arrivedNanos, remainingNanos, Lateness.isExpiring(waitedNanos, remainingNanos))
        ? Lateness.hasWaited(waitedNanos, remainingNanos) : null;
  }

  /** Returns whether an overload lasts or begins for a request that is within the margins, and extends it. */
  private boolean isOverloaded(long arrivedNanos, long remainingNanos, boolean begins) {
    long nowNanos = ticker.nanos();
    long timeoutNanos = nowNanos - arrivedNanos + remainingNanos; // with its wait for a context that lags
    if (nowNanos - overloadEndNanos >= 0 || Lateness.isLonger(timeoutNanos, overloadTimeoutNanos)) {
      if (!begins) {
        return false;
      }
      overloadTimeoutNanos = timeoutNanos;
    }
    if (!Lateness.isLonger(overloadTimeoutNanos, timeoutNanos)) {
      overloadEndNanos = nowNanos + OVERLOAD_NANOS;
    }
    return true;
  }

  /** Returns whether a waiter may begin a call now. */
  public boolean mayBegin(Waiter waiter) {
    return waiter == next && budget.fitsRound(begunByNext) || line.isEmpty() && budget.hasRoom() || stopped;
  }

  /** Puts a waiter at the end of the line, unless it is in the line. */
  public void join(Waiter waiter) {
    line.add(waiter);
    moveLater();
  }

  /** Takes a waiter out of the line, if it is there. */
  public void leave(Waiter waiter) {
    if (line.remove(waiter) && line.isEmpty()) {
      pace.forget();
    }
  }

  /** Begins a call, also one that {@link #mayBegin} has not allowed. The caller must {@link Call#end} it. */
  public Call begin(Waiter waiter) {
    long nowNanos = ticker.nanos();
    if (waiter == next && begunByNext++ == 0) {
      pace.begun(line.size(), nowNanos);
    }
    Call call = new Call(budget.begin(), nowNanos);
    lookLater();
    return call;
  }

  /** Lets all waiters go on, now and later: the timers of an undeployed context do not fire. */
  public void stop() {
    stopped = true;
    move();
  }

  private void move() {
    while (!line.isEmpty() && (stopped || budget.hasRoom())) {
      Iterator<Waiter> first = line.iterator();
      Waiter waiter = first.next();
      first.remove();
      next = waiter;
      try {
        waiter.leftLine();
      } finally {
        next = null;
        begunByNext = 0;
      }
    }
    if (line.isEmpty()) {
      pace.forget();
    }
    moveLater();
  }

  private void moveLater() {
    lookLater();
    if (line.isEmpty()) {
      return;
    }
    if (budget.hasRoom()) {
      if (!moving) {
        moving = true;
        CallerContext.runLater(context, () -> {
          moving = false;
          move();
        });
      }
    } else if (budget.needsRound() && !awaitsRound) {
      awaitsRound = true;
      moveAfter(1, () -> { // a timer, so that an event loop also serves its sockets between two rounds
        awaitsRound = false;
        budget.nextRound();
      });
    }
  }

  private void lookLater() {
    if (awaitsLook || stopped || line.isEmpty() && !budget.needsLook()) {
      return;
    }
    awaitsLook = true;
    long sinceNanos = ticker.nanos();
    budget.watch(sinceNanos);
    moveAfter(TimeUnit.NANOSECONDS.toMillis(LOOK_NANOS), () -> {
      budget.look(sinceNanos + LOOK_NANOS, ticker.nanos());
      awaitsLook = false;
      List.copyOf(line).forEach(waiter -> waiter.refuseLate(2 * LOOK_NANOS)); // the next look may be late
    });
  }

  private void moveAfter(long ms, Runnable first) {
    try {
      Contexts.setTimer(context, ms, timer -> {
        first.run();
        move();
      });
    } catch (RejectedExecutionException | IllegalStateException e) { // the verticle is undeployed, or Vert.x closed
      stopped = true;
    }
  }

  /** One call, from its beginning until it has its answer. */
  public final class Call {
    private final ThreadBudget.Place place;
    private final long begunNanos;
    private long entry; // the number of its last entry into the application's code
    private long enteredNanos;
    private long preparedNanos;
    private long costNanos;
    private boolean prepared;
    private boolean answered;
    private boolean ended;

    private Call(ThreadBudget.Place place, long begunNanos) {
      this.place = place;
      this.begunNanos = begunNanos;
    }

    /** Returns why the call does not go on to the application's code, or null. Its preparation may have taken long. */
    public BoroughException refusal(long arrivedNanos, long remainingNanos) {
      return CallScheduler.this.refusal(preparedCalls.nanos(), arrivedNanos, remainingNanos);
    }

    /**
     * Notes that the application's code is called.
     *
     * @param answers false for code that only prepares the call, such as an activation
     */
    public void enter(boolean answers) {
      enteredNanos = ticker.nanos();
      if (answers && !prepared && !ended) {
        prepared = true;
        preparedNanos = enteredNanos;
        budget.prepared(place);
        moveLater(); // on a virtual thread the code may wait, and others run meanwhile
      }
      entry = ++entries;
    }

    /** Notes that the code has returned. If other code was entered meanwhile, this one has not held the thread. */
    public void exit() {
      long nanos = entry == entries ? ticker.nanos() - enteredNanos : 0;
      costNanos += nanos;
      budget.spent(nanos);
      if (prepared) {
        budget.timed(costNanos);
      }
      moveLater();
    }

    /** Notes that the code's future has completed. */
    public void answered() {
      if (prepared && !answered) {
        answered = true;
        budget.answered(ticker.nanos());
      }
    }

    /** Ends the call, unless it has ended. */
    public void end() {
      if (ended) {
        return;
      }
      ended = true;
      answered();
      if (prepared) {
        long nowNanos = ticker.nanos();
        calls.add(nowNanos - begunNanos, nowNanos);
        preparedCalls.add(nowNanos - preparedNanos, nowNanos);
      } else {
        budget.prepared(place);
      }
      budget.end(place);
      moveLater();
    }
  }
}
