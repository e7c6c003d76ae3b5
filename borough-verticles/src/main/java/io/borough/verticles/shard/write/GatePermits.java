package io.borough.verticles.shard.write;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.async.Ticker;
import io.borough.impl.message.GatePermit;
import io.borough.impl.message.RaftMessages.TurnBegun;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * The permits by which the active partitions of a shard begin turns without a message.
 *
 * <p>When a turn ends and no direct write waits, the shard {@linkplain #offer offers} the next turn in the permit. The
 * actor's thread takes that offer by a compare-and-set. Before the shard touches the partition's gate again, it
 * {@linkplain #withdraw withdraws} the offer from the same variable. Either the shard comes first, and the actor has to
 * ask at the gate; or the actor does, and the shard learns of an open turn. Neither thread waits for the other.
 *
 * <p>Thread: the event loop, except the methods of {@link GatePermit}. Bound: one permit for each active partition,
 * which releases it when it is evicted.
 */
final class GatePermits {
  private final BooleanSupplier slowNetwork;
  private final Ticker ticker;
  private final Map<String, Permit> byPartition;

  /** A turn that has begun by a permit. */
  record Taken(long turn, long term, boolean takesMessages, long deadlineNanos) {}

  GatePermits(BooleanSupplier slowNetwork, Ticker ticker) {
    this.slowNetwork = slowNetwork;
    this.ticker = ticker;
    this.byPartition = ticker.environment().newConcurrentMap();
  }

  /** May still count a permit that its actor has just released, whereas {@link #partitions} does not list it. */
  boolean isEmpty() {
    return byPartition.isEmpty();
  }

  boolean has(String partition) {
    return byPartition.containsKey(partition);
  }

  /** Returns whether a partition's permit offers a turn, or has begun one that the shard has not seen. */
  boolean hasOffer(String partition) {
    Permit permit = byPartition.get(partition);
    return permit != null && permit.offer.get() != 0;
  }

  List<String> partitions() {
    return isEmpty() ? List.of() : List.copyOf(byPartition.keySet()); // an empty map keeps its table
  }

  /**
   * Returns a new permit, which has no offer yet.
   *
   * @param directWrite stays the partition's last one, because the next one revokes the permit
   * @param readings are taken on the actor's thread
   */
  GatePermit grant(String partition, long term, long directWrite, TurnReadings readings) {
    assert !has(partition) || broken("a partition gets a second permit");
    Permit permit = new Permit(partition, term, directWrite, readings);
    byPartition.put(partition, permit);
    return permit;
  }

  /** Lets the holder of a partition's permit begin one turn. Does nothing without a permit. */
  void offer(String partition, long turn) {
    Permit permit = byPartition.get(partition);
    if (permit != null) {
      assert permit.offer.get() == 0 || broken("turn " + turn + " is offered beside turn " + permit.offer);
      permit.offer.set(turn);
    }
  }

  /** Ends a partition's offer, and returns the turn that has taken it, or null. */
  Taken withdraw(String partition) {
    Permit permit = byPartition.get(partition);
    long offer = permit == null ? 0 : permit.offer.getAndSet(0);
    return offer < 0 ? new Taken(-offer, permit.term, permit.takesMessages, permit.deadlineNanos) : null;
  }

  /** Removes the permit of a partition that has no offer. */
  void revoke(String partition) {
    assert !hasOffer(partition) || broken("a revoked permit keeps its offer, so a turn could run unseen");
    byPartition.remove(partition);
  }

  private final class Permit implements GatePermit {
    private final String partition;
    private final long term;
    private final long directWrite;
    private final TurnReadings readings;
    private final AtomicLong offer = new AtomicLong(); // the number of a turn, negated when it is taken; 0 for none
    private boolean takesMessages; // of the turn that takes the offer, whose compare-and-set publishes it
    private long deadlineNanos; // likewise

    Permit(String partition, long term, long directWrite, TurnReadings readings) {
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
      boolean taken = offer.compareAndSet(turn, -turn);
      assert offer.get() != turn || broken("turn " + turn + " could begin twice");
      return taken ? readings.begun(turn, directWrite, this) : null;
    }

    @Override
    public void release() {
      byPartition.remove(partition, this);
    }
  }
}
