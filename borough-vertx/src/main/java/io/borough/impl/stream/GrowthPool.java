package io.borough.impl.stream;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.topology.BusId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The bytes by which the windows of a node's incoming streams may grow. They are reserved in the node's budget before
 * they are granted, because credit cannot be taken back from a writer.
 *
 * <p>Thread: any.
 */
final class GrowthPool {
  private final ByteBudget.Account account;
  private final long maxPeerBytes;
  private final Map<BusId, Long> lent = new ConcurrentHashMap<>(); // has no peer without bytes

  /** Makes a pool of which the streams of one peer get at most half of what they may have in flight. */
  GrowthPool(ByteBudget budget, long peerBudgetBytes) {
    account = budget.account(MemoryPlan.WINDOW_GROWTH_SHARE);
    maxPeerBytes = peerBudgetBytes / 2;
  }

  /** Reserves at most that many bytes for a stream from a peer, and returns their number, which may be 0. */
  synchronized long borrow(BusId peer, long wanted) {
    long bytes = Math.min(wanted, Math.min(maxPeerBytes - lentFor(peer), account.maxBytes() - account.reserved()));
    if (bytes <= 0 || account.isScarce() || !account.tryReserve(bytes)) {
      return 0;
    }
    lent.merge(peer, bytes, Long::sum);
    return bytes;
  }

  synchronized void giveBack(BusId peer, long bytes) {
    long left = lentFor(peer) - bytes;
    assert left >= 0 || broken("a window gives back " + -left + " bytes more than its peer has borrowed");
    if (left == 0) {
      lent.remove(peer);
    } else {
      lent.put(peer, left);
    }
    account.release(bytes);
  }

  /** Returns the bytes by which the windows of a peer's streams have grown. */
  long lentFor(BusId peer) {
    return lent.getOrDefault(peer, 0L);
  }
}
