package io.borough.verticles.actor;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The partitions whose actors could not be activated within the last second. Their requests get the same failure, so
 * that a thousand of them do not load a partition a thousand times. A direct write may have fixed the partition, and
 * ends the wait, as another term does.
 *
 * <p>Thread: the runner's context. Bound: {@link #MAX_BYTES}, for the latest ones.
 */
final class FailedActivations {
  private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int MAX_BYTES = 1 << 20; // some thousand partitions, or thirty with the longest messages
  private static final int ENTRY_BYTES = 200;

  private final Ticker ticker;
  private final Map<String, Failed> failed = new LinkedHashMap<>(); // the oldest first
  private long bytes;

  private record Failed(LeaderHint leader, long directWrite, String message, long atNanos, int bytes) {}

  FailedActivations(Ticker ticker) {
    this.ticker = ticker;
  }

  void add(String partition, LeaderHint leader, long directWrite, String message) {
    Failed former = failed.remove(partition);
    int added = ENTRY_BYTES + Character.BYTES * (partition.length() + (message == null ? 0 : message.length()));
    failed.put(partition, new Failed(leader, directWrite, message, ticker.nanos(), added));
    bytes += added - (former == null ? 0 : former.bytes);
    forgetOld();
  }

  /** Returns the failure for a partition's request, or null when an actor may be made. */
  BoroughException of(String partition, LeaderHint leader, long directWrite) {
    if (failed.isEmpty()) {
      return null;
    }
    forgetOld();
    Failed last = failed.get(partition);
    return last != null && last.leader.equals(leader) && last.directWrite == directWrite
        ? ErrorCode.ACTIVATION_FAILED.failure(last.message) : null;
  }

  private void forgetOld() {
    long now = ticker.nanos();
    Iterator<Failed> oldest = failed.values().iterator();
    while (oldest.hasNext()) {
      Failed next = oldest.next();
      if (now - next.atNanos < HOLD_NANOS && bytes <= MAX_BYTES) {
        return;
      }
      bytes -= next.bytes;
      oldest.remove();
    }
  }
}
