package io.borough.verticles.shard.write;

import io.borough.impl.async.Ticker;
import io.borough.impl.message.GatePermit;
import io.borough.impl.message.RaftMessages.TurnBegun;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * The leases by which the active partitions of a shard begin turns without a message.
 *
 * <p>When a turn ends and no direct write waits, the shard {@linkplain #offer offers} the next turn in the lease. The
 * actor's thread takes that offer by a compare-and-set. Before the shard touches the partition's gate again, it
 * {@linkplain #withdraw withdraws} the offer from the same variable. Either the shard comes first, and the actor has to
 * ask at the gate; or the actor does, and the shard learns of an open turn. Neither thread waits for the other.
 *
 * <p>Thread: the event loop, except the methods of {@link GatePermit}. Bound: one lease for each active partition,
 * which releases it when it is evicted.
 */
final class GatePermits {
  private final BooleanSupplier slowNetwork;
  private final Ticker ticker;
  private final Map<String, Lease> byPartition;

  /** A turn that has begun by a lease. */
  record Taken(long turn, long term, boolean takesMessages, long deadlineNanos) {}

  GatePermits(BooleanSupplier slowNetwork, Ticker ticker) {
    this.slowNetwork = slowNetwork;
    this.ticker = ticker;
    this.byPartition = ticker.environment().newConcurrentMap();
  }

  boolean isEmpty() {
    return byPartition.isEmpty();
  }

  List<String> partitions() {
    return isEmpty() ? List.of() : List.copyOf(byPartition.keySet()); // an empty map keeps its table
  }

  /**
   * Returns a new lease, which has no offer yet.
   *
   * @param directWrite stays the partition's last one, because the next one revokes the lease
   * @param readings are taken on the actor's thread
   */
  GatePermit grant(String partition, long term, long directWrite, TurnReadings readings) {
    Lease lease = new Lease(partition, term, directWrite, readings);
    byPartition.put(partition, lease);
    return lease;
  }

  /** Lets the holder of a partition's lease begin one turn. Does nothing without a lease. */
  void offer(String partition, long turn) {
    Lease lease = byPartition.get(partition);
    if (lease != null) {
      lease.offer.set(turn);
    }
  }

  /** Ends a partition's offer, and returns the turn that has taken it, or null. */
  Taken withdraw(String partition) {
    Lease lease = byPartition.get(partition);
    long offer = lease == null ? 0 : lease.offer.getAndSet(0);
    return offer < 0 ? new Taken(-offer, lease.term, lease.takesMessages, lease.deadlineNanos) : null;
  }

  /** Removes the lease of a partition that has no offer. */
  void revoke(String partition) {
    byPartition.remove(partition);
  }

  private final class Lease implements GatePermit {
    private final String partition;
    private final long term;
    private final long directWrite;
    private final TurnReadings readings;
    private final AtomicLong offer = new AtomicLong(); // the number of a turn, negated when it is taken; 0 for none
    private boolean takesMessages; // of the turn that takes the offer, whose compare-and-set publishes it
    private long deadlineNanos; // likewise

    Lease(String partition, long term, long directWrite, TurnReadings readings) {
      this.partition = partition;
      this.term = term;
      this.directWrite = directWrite;
      this.readings = readings;
    }

    @Override
    public boolean isHeld() {
      return byPartition.get(partition) == this;
    }

    @Override
    public boolean isNetworkSlow() {
      return slowNetwork.getAsBoolean();
    }

    @Override
    public TurnBegun tryBegin(long openMs, boolean messages) {
      long turn = offer.get();
      if (turn <= 0) {
        return null;
      }
      takesMessages = messages;
      deadlineNanos = ticker.nanos() + TimeUnit.MILLISECONDS.toNanos(openMs);
      return offer.compareAndSet(turn, -turn) ? readings.begun(turn, directWrite, this) : null;
    }

    @Override
    public void release() {
      byPartition.remove(partition, this);
    }
  }
}
