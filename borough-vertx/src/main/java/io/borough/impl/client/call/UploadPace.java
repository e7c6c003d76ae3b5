package io.borough.impl.client.call;

import io.borough.impl.async.Deadline;
import io.borough.impl.message.RaftMessages.WriteReply;

/**
 * Remembers whether the leader's last reply has asked one upload or import to yield to the shard's other writes. It
 * then sends one small part at a time, until its patience ends.
 *
 * <p>Thread: any.
 */
public final class UploadPace {
  /** The most bytes of values in a part of an upload that yields, unless one value is larger. */
  public static final int SMALL_PART_BYTES = 192 * 1024;

  private final Deadline patience; // null if it has no end
  private volatile boolean asked;

  UploadPace(Deadline patience) {
    this.patience = patience;
  }

  public boolean yields() {
    return asked && mayYield(this);
  }

  /** Returns whether a write offers the leader to yield, given the pace of its upload or null. */
  static boolean mayYield(UploadPace pace) {
    return pace != null && (pace.patience == null || !pace.patience.hasPassed());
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
