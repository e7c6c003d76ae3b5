package io.borough.verticles.actor.memory;

import io.borough.impl.async.HeapUse;
import java.util.concurrent.TimeUnit;

/**
 * Decides how much the idle actors may weigh. Their own fields are not weighed, and show only as a full heap.
 *
 * <p>When the heap is full, no idle actor is kept for a second, because any of them may be the heavy ones. They may
 * then weigh half of what they did, and the limit grows back. If the next collection leaves the heap full all the same,
 * something else fills it: the limit is restored, and only further growth of the heap counts.
 *
 * <p>Thread: one at a time.
 */
final class IdleLimit {
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MIN_BYTES = 4 * ActorWeight.BASE_BYTES;
  /** The heap is full when a collection leaves so much of it in use. */
  private static final int LIVE_PERCENT = 75;
  /** The old generation of some collectors is smaller than three quarters of the heap. */
  private static final int LIVE_PERCENT_OF_OLD = 90;
  /** G1 does not collect an old generation without garbage until the heap is exhausted. */
  private static final int HELD_PERCENT = 85;
  private static final int GROWTH_PERCENT = 5;

  private final long maxBytes;
  private final long heapBytes;
  private long limitBytes;
  private long changedNanos; // of the limit, while that is below its maximum
  private long liveBytes; // as last seen; another number means another collection
  private long toleratedBytes; // the live bytes that no eviction has lowered, with a margin; 0 for none
  private boolean paused; // no idle actor is kept
  private boolean awaitsRelief; // no collection has shown yet what the last pause has freed

  IdleLimit(long maxBytes, long heapBytes) {
    this.maxBytes = maxBytes;
    this.heapBytes = heapBytes;
    this.limitBytes = maxBytes;
  }

  /**
   * Returns the limit from now on.
   *
   * @param idleBytes what the idle actors weigh
   */
  long next(HeapUse heap, long idleBytes, long nowNanos) {
    boolean collected = heap.liveBytes() != liveBytes;
    liveBytes = heap.liveBytes();
    long fullBytes = Math.min(ofHeap(LIVE_PERCENT), heap.maxBytes() / 100 * LIVE_PERCENT_OF_OLD);
    if (collected && liveBytes <= fullBytes) {
      awaitsRelief = false;
      toleratedBytes = 0;
    }
    if (paused) {
      paused = nowNanos - changedNanos < SECOND_NANOS;
    } else if (awaitsRelief && collected) {
      awaitsRelief = false;
      toleratedBytes = liveBytes + ofHeap(GROWTH_PERCENT);
      limitBytes = maxBytes;
    } else if (!awaitsRelief && isFull(heap, collected, Math.max(fullBytes, toleratedBytes))) {
      paused = true;
      awaitsRelief = true;
      limitBytes = Math.min(limitBytes, Math.max(MIN_BYTES, idleBytes / 2));
      changedNanos = nowNanos;
    } else {
      grow(heap.heldBytes() < fullBytes / 3 * 2 ? 4 : 64, nowNanos);
    }
    return paused ? 0 : limitBytes;
  }

  private boolean isFull(HeapUse heap, boolean collected, long fullBytes) {
    return collected && liveBytes > fullBytes
        || heap.heldBytes() > Math.max(ofHeap(HELD_PERCENT), toleratedBytes + ofHeap(GROWTH_PERCENT));
  }

  /** Raises the limit by this part of it for each second that has passed. */
  private void grow(int part, long nowNanos) {
    while (limitBytes < maxBytes && nowNanos - changedNanos >= SECOND_NANOS) {
      changedNanos += SECOND_NANOS;
      limitBytes = Math.min(maxBytes, limitBytes + limitBytes / part);
    }
  }

  private long ofHeap(int percent) {
    return heapBytes / 100 * percent;
  }
}
