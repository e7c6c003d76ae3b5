package io.borough.verticles.gateway.flow;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * How many bytes of large requests may be under way without holding up other requests, judged by how long they take, as
 * in LEDBAT (RFC 6817). The quickest recent request of a size tells its time without queues. While requests take little
 * longer the window grows; otherwise it is halved. A window that is smaller than one request means pauses between
 * requests.
 *
 * <p>Not thread-safe. Times are those of the ticker.
 */
final class CongestionWindow {
  private static final long MIN_BYTES = 64 * 1_024;
  private static final long FIRST_BYTES = 4 << 20;
  private static final long MAX_BYTES = 32 << 20;
  private static final long STEP_BYTES = 128 * 1_024;
  private static final long QUEUEING_NANOS = TimeUnit.MILLISECONDS.toNanos(25); // a longer delay counts as a queue
  private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final int MAX_PAUSE = 4; // times as long as the request before it
  private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private long bytes = FIRST_BYTES;
  private Map<Long, Long> quickest = new HashMap<>(); // by the size as a power of two, since periodNanos
  private Map<Long, Long> quickestBefore = Map.of(); // in the period before
  private long periodNanos;
  private long halvedNanos;

  CongestionWindow(long nowNanos) {
    periodNanos = nowNanos;
    halvedNanos = nowNanos;
  }

  long bytes() {
    return bytes;
  }

  /**
   * Adapts the window to a request that has succeeded.
   *
   * @return for how many nanoseconds no other request should begin
   */
  long succeeded(long requestBytes, long begunNanos, long nowNanos) {
    long took = nowNanos - begunNanos;
    if (nowNanos - periodNanos > MEMORY_NANOS) {
      periodNanos = nowNanos;
      quickestBefore = quickest;
      quickest = new HashMap<>();
    }
    long size = Long.highestOneBit(requestBytes);
    long least = Math.min(quickest.merge(size, took, Math::min), quickestBefore.getOrDefault(size, took));
    if (took - least <= QUEUEING_NANOS) {
      bytes = Math.min(MAX_BYTES, bytes + STEP_BYTES * Math.min(bytes, requestBytes) / bytes);
    } else if (begunNanos - halvedNanos >= 0) { // once for all requests that were under way together
      halvedNanos = nowNanos;
      bytes = Math.max(MIN_BYTES, bytes / 2);
    }
    double pause = Math.max(0, Math.min(MAX_PAUSE, (double) requestBytes / bytes - 1));
    return Math.min(MAX_PAUSE_NANOS, (long) (took * pause));
  }
}
