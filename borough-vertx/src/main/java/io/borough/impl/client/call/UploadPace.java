package io.borough.impl.client.call;

import io.borough.impl.async.Deadline;
import io.borough.impl.message.RaftMessages.WriteReply;
import java.util.concurrent.TimeUnit;

/**
 * Remembers whether the leader's last reply has asked one upload or import to yield to the shard's other writes. It
 * then sends one small part at a time, until its patience ends.
 *
 * <p>Over a long line, or beside slow turns, small parts would make the upload many times slower. So it yields only
 * while its writes are less than a second behind a minimum rate. The waits for its source do not count.
 *
 * <p>Thread: any.
 */
public final class UploadPace {
  /** The most bytes of values in a part of an upload that yields, unless one value is larger. */
  public static final int SMALL_PART_BYTES = 192 * 1024;

  private static final long MIN_RATE = 8 << 20; // bytes a second
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Deadline patience; // null if it has no end
  private volatile boolean asked;
  private volatile long behindNanos; // two seconds at most, so that a long fault is forgotten
  private Long lastEndNanos; // of a write; null before the first. Guarded by this

  UploadPace(Deadline patience) {
    this.patience = patience;
  }

  public boolean yields() {
    return asked && mayYield(this);
  }

  /** Returns whether a write offers the leader to yield, given the pace of its upload or null. */
  static boolean mayYield(UploadPace pace) {
    return pace != null && pace.behindNanos < SECOND_NANOS
        && (pace.patience == null || !pace.patience.hasPassed());
  }

  /** Notes the end of one of the upload's writes. The time in which writes overlap counts once. */
  synchronized void written(int bytes, long beginNanos, long endNanos) {
    long nanos = Math.min(endNanos - beginNanos, lastEndNanos == null ? Long.MAX_VALUE : endNanos - lastEndNanos);
    lastEndNanos = endNanos;
    behindNanos = Math.max(0, Math.min(2 * SECOND_NANOS, behindNanos + nanos - bytes * SECOND_NANOS / MIN_RATE));
  }

  /** Returns how large the next part may be, given its size in an upload that is alone. */
  public int partBytes(int fullBytes) {
    return yields() ? Math.min(SMALL_PART_BYTES, fullBytes) : fullBytes;
  }

  /** Returns the revision in a reply, and tells the pace of the write's upload, which is null for other writes. */
  static long revisionOf(WriteReply reply, UploadPace pace) {
    if (pace != null) {
      pace.asked = reply.asksToYield();
    }
    return reply.revision();
  }
}
