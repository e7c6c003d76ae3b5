package io.borough.verticles.actor.queue;

import static io.borough.impl.invariant.Invariants.broken;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The requests that wait for one partition's actor, in their order. Reads can be set aside, so that turns pass them
 * or they pass turns. Triggers alternate with the requests of callers, however many of these wait.
 *
 * <p>Thread: the runner's context.
 */
public final class RequestQueue {
  /** Stays empty. It replaces the queues that a partition has not needed, because a node has many idle actors. */
  private static final ArrayDeque<TurnRequest> UNUSED = new ArrayDeque<>(0);

  private final IntConsumer onChange; // is given by how many requests the queue has grown or shrunk
  private final ArrayDeque<TurnRequest> ordered = new ArrayDeque<>(2);
  private ArrayDeque<TurnRequest> aside = UNUSED;
  private ArrayDeque<TurnRequest> deferred = UNUSED; // aside too, but not for a second actor
  private int reads; // that may share, in all queues
  private int triggers; // which are never set aside
  private long bytes; // of the requests in all queues
  private long earliestNanos; // no request in the queues has an earlier deadline

  public RequestQueue(IntConsumer onChange) {
    this.onChange = onChange;
  }

  public int size() {
    return ordered.size() + aside.size() + deferred.size();
  }

  public long bytes() {
    return bytes;
  }

  public boolean hasReads() {
    return reads > 0;
  }

  /** Returns how many of the requests are reads that may share the actor. */
  public int reads() {
    return reads;
  }

  /** Returns how many of the requests are triggers. */
  public int triggers() {
    return triggers;
  }

  /** Adds a caller's request at the end. A trigger goes behind the other triggers, and behind one more request. */
  public void add(TurnRequest request) {
    if (request.trigger() == null || ordered.size() <= triggers + 1) {
      ordered.add(counted(request, 1));
      return;
    }
    int before = triggers;
    counted(request, 1);
    ArrayDeque<TurnRequest> head = new ArrayDeque<>();
    while (before > 0) {
      head.add(ordered.remove());
      before -= head.getLast().trigger() != null ? 1 : 0;
    }
    if (!ordered.isEmpty()) {
      head.add(ordered.remove());
    }
    head.add(request);
    head.descendingIterator().forEachRemaining(ordered::addFirst);
  }

  public void addFirst(TurnRequest request) {
    ordered.addFirst(counted(request, 1));
  }

  /** Returns the next request that is not set aside, or null. */
  public TurnRequest peek() {
    return ordered.peek();
  }

  public TurnRequest poll() {
    return counted(ordered.poll(), -1);
  }

  /** Returns the next request that needs the partition for itself, or null. */
  public TurnRequest peekExclusive() {
    for (TurnRequest request : ordered) {
      if (!request.mayShare()) {
        return request;
      }
    }
    return null;
  }

  /** Sets a read aside that only {@link #takeBack} returns. */
  public void defer(TurnRequest read) {
    deferred = writable(deferred);
    deferred.add(counted(read, 1));
  }

  private static ArrayDeque<TurnRequest> writable(ArrayDeque<TurnRequest> queue) {
    return queue == UNUSED ? new ArrayDeque<>(2) : queue;
  }

  public boolean hasAside() {
    return !aside.isEmpty() || !deferred.isEmpty();
  }

  /** Returns the first read that is set aside, or null. */
  public TurnRequest peekAside() {
    return aside.peek();
  }

  public TurnRequest pollAside() {
    return counted(aside.poll(), -1);
  }

  public void setNextAside() {
    aside = writable(aside);
    aside.add(ordered.poll());
  }

  public void setAside(Predicate<TurnRequest> which) {
    aside = writable(aside);
    ordered.stream().filter(which).forEach(aside::add);
    ordered.removeIf(which);
  }

  /** Puts the reads that were set aside before all other requests. */
  public void takeBack() {
    while (hasAside()) {
      ordered.addFirst((aside.isEmpty() ? deferred : aside).pollLast());
    }
  }

  /** Returns a request that matches, or null. */
  public TurnRequest find(Predicate<TurnRequest> which) {
    return Stream.of(aside, deferred, ordered).flatMap(ArrayDeque::stream).filter(which).findFirst().orElse(null);
  }

  public boolean isDeferred(TurnRequest request) {
    return deferred.stream().anyMatch(each -> each == request);
  }

  /** Removes a request that {@link #find} has returned. */
  public void remove(TurnRequest request) {
    assert find(each -> each == request) != null || broken("a request is removed that is not queued");
    List.of(aside, deferred, ordered).forEach(queue -> queue.removeIf(each -> each == request));
    counted(request, -1);
  }

  /** Removes the request that would be answered last, or returns null. */
  public TurnRequest pollLast() {
    return counted((!ordered.isEmpty() ? ordered : !aside.isEmpty() ? aside : deferred).pollLast(), -1);
  }

  /** Removes and returns the requests whose deadline has passed. Goes through the queues only when there may be one. */
  public List<TurnRequest> pollExpired(long nowNanos) {
    if (nowNanos - earliestNanos < 0) {
      return List.of();
    }
    earliestNanos = nowNanos + Long.MAX_VALUE / 2;
    List<TurnRequest> expired = new ArrayList<>();
    for (ArrayDeque<TurnRequest> queue : List.of(ordered, aside, deferred)) {
      for (int left = queue.size(); left > 0; left--) {
        TurnRequest request = queue.poll();
        if (nowNanos - request.inbound().deadlineNanos() >= 0) {
          expired.add(counted(request, -1));
        } else {
          noteDeadline(request);
          queue.add(request);
        }
      }
    }
    return expired;
  }

  private void noteDeadline(TurnRequest request) {
    long deadlineNanos = request.inbound().deadlineNanos();
    if (deadlineNanos - earliestNanos < 0) {
      earliestNanos = deadlineNanos;
    }
  }

  private TurnRequest counted(TurnRequest request, int change) {
    if (request != null) {
      if (size() == 0 && change > 0) {
        earliestNanos = request.inbound().deadlineNanos();
      } else if (change > 0) {
        noteDeadline(request);
      }
      onChange.accept(change);
      bytes += (long) change * request.bytes();
      reads += request.mayShare() ? change : 0;
      triggers += request.trigger() != null ? change : 0;
      assert checkCounts(size() + Math.max(0, change)); // a new request is counted before it is added
    }
    return request;
  }

  private boolean checkCounts(int requests) {
    assert UNUSED.isEmpty() || broken("a request is in the placeholder that all partitions share");
    return reads >= 0 && triggers >= 0 && reads + triggers <= requests && (requests == 0 ? bytes == 0 : bytes >= 0)
        || broken("a queue of " + requests + " requests counts " + reads + " reads, " + triggers + " triggers and "
            + bytes + " bytes");
  }
}
