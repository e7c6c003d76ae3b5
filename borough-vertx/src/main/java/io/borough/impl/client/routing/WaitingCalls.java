package io.borough.impl.client.routing;

import io.borough.impl.async.Ticker;
import io.borough.impl.topology.ShardId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The calls of a node that wait for their next attempt, by the shard that they wait for. The first of them that
 * succeeds has the others sent too, so that the more of them wait, the less often each has to try: see {@link
 * RetryPolicy#waitMs}.
 *
 * <p>Calls that wait for the actors or the import of their partition say nothing of the shard. They are counted by
 * themselves, so that they neither lengthen the waits of other calls nor take all their capacity.
 *
 * <p>Calls that wait for a newer ring or for the end of a split count for the system shard, which holds the ring.
 * Thread: any.
 */
final class WaitingCalls {
  /** 250 ms: a shard that fails every other call does not have all of them sent after each success. */
  private static final long BETWEEN_WAKES_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Ticker ticker;
  private final Map<ShardId, Group> groups = new ConcurrentHashMap<>(); // at most one for each shard
  private final AtomicInteger size = new AtomicInteger();
  private final AtomicInteger forActors = new AtomicInteger(); // among them
  private final AtomicInteger forImports = new AtomicInteger(); // likewise

  /** A call that waits. */
  interface Waiter {
    /** Makes the next attempt if the call still waits. */
    void wake();

    /** Returns whether the success of another call to the same leader shows that this one may succeed too. */
    boolean mayFollow();

    /** Returns whether the call was refused because the leader lacks the actors of its partition. */
    default boolean waitsForActors() {
      return false;
    }

    /** Returns whether the call was refused because its partition has a part of an import. */
    default boolean waitsForImport() {
      return false;
    }
  }

  private static final class Group {
    private final Map<Waiter, AtomicInteger> calls; // with the size that counts each
    private final AtomicInteger size = new AtomicInteger();
    private final AtomicLong wokenNanos;

    Group(Ticker ticker) {
      calls = ticker.environment().newConcurrentMap();
      wokenNanos = new AtomicLong(ticker.nanos() - BETWEEN_WAKES_NANOS);
    }
  }

  WaitingCalls(Ticker ticker) {
    this.ticker = ticker;
  }

  void add(ShardId shard, Waiter call) {
    Group group = groups.computeIfAbsent(shard, first -> new Group(ticker));
    AtomicInteger counted = call.waitsForActors() ? forActors : call.waitsForImport() ? forImports : group.size;
    if (group.calls.putIfAbsent(call, counted) == null) {
      counted.incrementAndGet();
      size.incrementAndGet();
    }
  }

  /** Removes a call; returns false when it does not wait. Of several threads one removes it. */
  boolean remove(ShardId shard, Waiter call) {
    Group group = groups.get(shard);
    AtomicInteger counted = group == null ? null : group.calls.remove(call);
    if (counted == null) {
      return false;
    }
    counted.decrementAndGet();
    size.decrementAndGet();
    return true;
  }

  int size() {
    return size.get();
  }

  /** Returns how many calls wait for the actors of their partitions. */
  int forActors() {
    return forActors.get();
  }

  /** Returns how many calls were refused because of an import, and wait for their next attempt. */
  int forImports() {
    return forImports.get();
  }

  /** Returns how many other calls wait for a shard. */
  int size(ShardId shard) {
    Group group = groups.get(shard);
    return group == null ? 0 : group.size.get();
  }

  /** Wakes the calls of a shard, which has another leader, or of the system shard, which has another ring. */
  void wake(ShardId shard) {
    Group group = groups.get(shard);
    if (group != null) {
      group.calls.keySet().forEach(Waiter::wake);
    }
  }

  /** Wakes the calls that may succeed because another call to their shard's leader has. */
  void succeeded(ShardId shard) {
    Group group = groups.get(shard);
    if (group == null || group.calls.isEmpty()) {
      return;
    }
    long now = ticker.nanos();
    long last = group.wokenNanos.get();
    if (now - last >= BETWEEN_WAKES_NANOS && group.wokenNanos.compareAndSet(last, now)) {
      group.calls.keySet().stream().filter(Waiter::mayFollow).forEach(Waiter::wake);
    }
  }

  void forEach(Consumer<Waiter> action) {
    groups.values().forEach(group -> group.calls.keySet().forEach(action));
  }
}
