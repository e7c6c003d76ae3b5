package io.borough.verticles.actor;

import io.borough.error.BoroughException;
import io.borough.verticles.actor.TurnContext.RunnerSchedulers;
import io.borough.verticles.actor.queue.RequestQueue;
import io.borough.verticles.actor.queue.TurnRequest;
import io.borough.verticles.admission.CallScheduler;
import io.borough.verticles.admission.QueuePace;

/**
 * Admits the requests of one partition by time, and stands for the partition in the lines of its runner's schedulers.
 * A request waits for the thread, and for the requests before it in the partition's queue. Reads pass turns, so each of
 * the two has a pace of its own.
 *
 * <p>Thread: the runner's context.
 */
final class PartitionAdmission implements CallScheduler.Waiter {
  private final TurnContext shared;
  private final RequestQueue queue;
  private final Runnable proceed;
  private final QueuePace turns = new QueuePace();
  private final QueuePace reads = new QueuePace();
  private CallScheduler allowing; // which has allowed the next call; null for none
  private boolean inLine;

  /**
   * Creates the admission of a partition without requests.
   *
   * @param proceed called when the partition may begin a call for which it has waited
   */
  PartitionAdmission(TurnContext shared, RequestQueue queue, Runnable proceed) {
    this.shared = shared;
    this.queue = queue;
    this.proceed = proceed;
  }

  /** Returns why a request would be late behind those that wait, or null. A trigger has no caller who could go away. */
  BoroughException refusalOfArrival(TurnRequest request) {
    if (request.trigger() != null) {
      return null;
    }
    int ahead = waitingLike(request);
    if (ahead == 0) {
      paceOf(request).forget();
    }
    CallScheduler scheduler = shared.schedulers().of(request);
    long lineNanos = scheduler.waitNanos();
    long ownNanos = paceOf(request).waitNanos(ahead);
    if (ownNanos == 0 && inLine) {
      ownNanos = ahead * lineNanos; // each may have to pass the line
    }
    return scheduler.refusalOfArrival(lineNanos + ownNanos, request.arrivedNanos(), request.remainingNanos());
  }

  /** Returns why a request has waited too long to begin, or null. */
  BoroughException refusalOfBegin(TurnRequest request) {
    return refusalOfBegin(request, 0);
  }

  private BoroughException refusalOfBegin(TurnRequest request, long inNanos) {
    return request.isLate() ? TurnRequest.late() : request.trigger() != null ? null
        : shared.schedulers().of(request).refusalOfBegin(inNanos, request.arrivedNanos(), request.remainingNanos());
  }

  /**
   * Returns whether the call of the queue's next request may begin now. Otherwise the partition joins the line of the
   * triggers if it has one, and that of the callers if it has one. So neither waits for the other's backlog.
   */
  boolean mayBegin() {
    RunnerSchedulers all = shared.schedulers();
    CallScheduler first = all.of(queue.peek());
    CallScheduler second = first != all.triggers() ? queue.triggers() > 0 ? all.triggers() : first
        : queue.size() > queue.triggers() ? all.callers() : first;
    allowing = first.mayBegin(this) ? first : second.mayBegin(this) ? second : null;
    if (allowing == null) {
      inLine = true;
      first.join(this);
      second.join(this);
    }
    return allowing != null;
  }

  /** Begins the call of a request that has left the queue. */
  CallScheduler.Call begin(TurnRequest request) {
    CallScheduler scheduler = allowing != null ? allowing : shared.schedulers().of(request);
    allowing = null;
    leaveLines();
    if (request.trigger() == null) {
      paceOf(request).begun(waitingLike(request), shared.ticker().nanos());
    }
    return scheduler.begin(this);
  }

  /** Refuses the requests that have waited too long first, so that they do not cost the partition its place. */
  @Override
  public void leftLine() {
    leaveLines();
    refuseFirst(0);
    proceed.run();
  }

  @Override
  public void refuseLate(long inNanos) {
    if (refuseFirst(inNanos)) {
      proceed.run(); // the partition may rest now
    }
  }

  /** Refuses the requests at the head of the queue that are too late, and returns whether there were any. */
  private boolean refuseFirst(long inNanos) {
    int before = queue.size();
    for (BoroughException why; queue.peek() != null && (why = refusalOfBegin(queue.peek(), inNanos)) != null;) {
      shared.requests().fail(queue.poll(), why);
    }
    return queue.size() < before;
  }

  boolean isInLine() {
    return inLine;
  }

  void leaveLines() {
    if (inLine) {
      inLine = false;
      shared.schedulers().forEach(scheduler -> scheduler.leave(this));
    }
  }

  private QueuePace paceOf(TurnRequest request) {
    return request.mayShare() ? reads : turns;
  }

  private int waitingLike(TurnRequest request) {
    return request.mayShare() ? queue.reads() : queue.size() - queue.reads() - queue.triggers();
  }
}
