package io.borough.verticles.actor.queue;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.timer.TimerMessages.FireTimer;
import io.borough.impl.probe.Probes;
import io.borough.impl.transport.Inbound;
import io.borough.verticles.admission.RequestLimit;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The slots for one runner's requests, as many as its {@link RequestLimit} has. One partition may use nearly all of
 * them while no other needs any. When none is free, a request takes the slot of the last request in a longer queue: so
 * slow partitions cannot keep the others out.
 *
 * <p>The due timers of a partition share one slot. Triggers have at most half of {@code maxRequestsInFlight}: after an
 * outage many are due, and they come again by themselves. Callers cannot take these slots, unless the limit is fixed.
 *
 * <p>Thread: the runner's context, except where a method says otherwise.
 */
public final class RequestSlots {
  private static final int MAX_LONG_QUEUES = 64; // so that the longest is found quickly

  private final int slots; // without the room that the node's instances share
  private final boolean isFixed;
  private final int longQueue; // the requests from which on a queue is long
  private final RequestLimit.Count taken;
  private final AtomicInteger timers = new AtomicInteger(); // the slots among these that timers have
  private final AtomicInteger contenders = new AtomicInteger(); // on their way to the context without a slot
  private final AtomicInteger backlog = new AtomicInteger(); // the timers' slots that a backlog has
  private final Set<Queue> crowded = new LinkedHashSet<>(); // whose queue is long, or has been
  private final Set<Queue> busy = new LinkedHashSet<>(); // that have a queue, or have had one
  /** The requests that have a slot. Only assertions fill this set. */
  private final Set<Inbound<?>> holders = Collections.synchronizedSet(
      Collections.newSetFromMap(new IdentityHashMap<>()));

  /** The queue of one partition. */
  public interface Queue {
    /** Returns how many requests are queued. */
    int waiting();

    /** Fails the queued requests whose deadline has passed. */
    void failExpired();

    /** Fails the last request of the queue, which is not empty. */
    void failLast(BoroughException failure);
  }

  public RequestSlots(RequestLimit limit) {
    this.slots = limit.perInstance();
    this.isFixed = limit.isFixed();
    this.taken = limit.newCount();
    this.longQueue = Math.max(2, slots / MAX_LONG_QUEUES);
  }

  public static BoroughException exhausted() {
    return ErrorCode.OVERLOADED.failure("the requests that wait for these actors fill their share of the heap, or "
        + "maxRequestsInFlight if that is set: send fewer requests at a time");
  }

  /** Returns how many reads one actor may be called for at once. Further ones wait, and so can lose their slots. */
  public int maxReads() {
    return Math.max(1, slots / 4);
  }

  /** Takes a free slot, or returns false. Any thread. */
  public boolean tryTake(TurnRequest request) {
    if (exceedsTimers(request)) {
      return false;
    } else if (request.trigger() != null && !isFixed) {
      taken.take();
      return took(request);
    }
    return taken.tryTake() && took(request);
  }

  private boolean exceedsTimers(TurnRequest request) {
    return request.trigger() != null && timers.get() >= Math.max(1, slots / 2)
        || isOfBacklog(request) && backlog.get() >= Math.max(1, slots / 4);
  }

  /** A backlog of timers leaves half of the triggers' slots to new timers, messages and tasks. */
  private static boolean isOfBacklog(TurnRequest request) {
    return request.inbound().message() instanceof FireTimer batch && batch.ofBacklog();
  }

  private boolean took(TurnRequest request) {
    assert holders.add(request.inbound()) || broken("a request takes a second slot");
    if (request.trigger() != null) {
      timers.incrementAndGet();
      backlog.addAndGet(isOfBacklog(request) ? 1 : 0);
    }
    return true;
  }

  /** Returns whether a request without a slot may go to the context, and there {@link #contend}. Any thread. */
  public boolean mayContend() {
    return tryCount(contenders, slots);
  }

  private static boolean tryCount(AtomicInteger count, int max) {
    if (count.incrementAndGet() > max) {
      count.decrementAndGet();
      return false;
    }
    return true;
  }

  /**
   * Takes a slot that has become free, or one of a longer queue; or returns false.
   *
   * @param own the request's partition; null when it has no requests
   */
  public boolean contend(TurnRequest request, Queue own) {
    int others = contenders.decrementAndGet();
    assert others >= 0 || broken("a request contends for a slot without having been counted");
    List.copyOf(crowded).forEach(Queue::failExpired);
    if (tryTake(request)) {
      return true;
    }
    Queue longest = exceedsTimers(request) ? null : longest();
    if (longest == null || own != null && own.waiting() + 1 >= longest.waiting()) {
      return false;
    }
    Probes.reached("a request takes the slot of one in a longer queue");
    taken.take(); // first, so that no other thread takes the slot
    longest.failLast(exhausted());
    return took(request);
  }

  /** Returns the partition with the longest queue, or null. Of short queues only some are compared. */
  private Queue longest() {
    crowded.removeIf(each -> each.waiting() < longQueue);
    Queue longest = null;
    int compared = 0;
    for (Iterator<Queue> all = (crowded.isEmpty() ? busy : crowded).iterator();
        all.hasNext() && compared <= MAX_LONG_QUEUES;) {
      Queue each = all.next();
      if (each.waiting() == 0) {
        all.remove();
      } else {
        compared++;
        longest = longest == null || each.waiting() > longest.waiting() ? each : longest;
      }
    }
    return longest;
  }

  /** Frees the slot of a request that has its reply or its failure. Any thread. */
  void release(TurnRequest request) {
    assert holders.remove(request.inbound()) || broken("a request frees a slot that it does not have");
    taken.release();
    if (request.trigger() != null) {
      timers.decrementAndGet();
      backlog.addAndGet(isOfBacklog(request) ? -1 : 0);
    }
    assert taken.get() >= 0 && timers.get() >= 0 || broken("more slots are freed than were taken");
  }

  /** Checks that a request has a slot, and that there is another taken slot for each waiting reply of the others. */
  boolean checkAdmitted(TurnRequest request, int waitingReplies) {
    assert holders.contains(request.inbound()) || broken("a request is admitted without a slot");
    return waitingReplies < holders.size() || broken("a reply counts in the budget after its request was answered");
  }

  /** Notes that a request was added to a partition's queue. */
  public void queued(Queue partition) {
    if (partition.waiting() > 0) {
      busy.add(partition);
    }
    if (partition.waiting() >= longQueue) {
      crowded.add(partition);
    }
  }

  /** Forgets a partition that has no requests any more. */
  public void forget(Queue partition) {
    assert partition.waiting() == 0 || broken("a partition is forgotten with " + partition.waiting() + " requests");
    busy.remove(partition);
    crowded.remove(partition);
  }
}
