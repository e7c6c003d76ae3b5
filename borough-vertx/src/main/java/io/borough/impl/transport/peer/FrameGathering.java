package io.borough.impl.transport.peer;

import io.borough.impl.probe.Probes;
import java.util.function.BooleanSupplier;

/**
 * Decides whether a request to an actor waits for others to the same peer.
 *
 * <p>The more nodes there are, the fewer requests of one tick go to the same one. A wait of {@value #WAIT_MS} ms fills
 * their frames, but only adds latency unless the processors are saturated and further requests are likely to come. So
 * the previous period of 2 ms must have had {@value #BUSY_REQUESTS} requests.
 *
 * <p>Thread: the messenger's; any may call {@link #gatherWhile}.
 */
final class FrameGathering {
  static final long WAIT_MS = 1;
  static final long PERIOD_NANOS = 2_000_000;
  static final int BUSY_REQUESTS = 8;

  private volatile BooleanSupplier saturated = () -> false;
  private long period;
  private int requests;
  private int previousRequests;

  void gatherWhile(BooleanSupplier isSaturated) {
    saturated = isSaturated;
  }

  /** Counts a request, and returns whether it waits. */
  boolean waits(long nowNanos) {
    long current = Math.floorDiv(nowNanos, PERIOD_NANOS);
    if (current != period) {
      previousRequests = current == period + 1 ? requests : 0;
      requests = 0;
      period = current;
    }
    requests++;
    return previousRequests >= Probes.limit("the requests of a busy sender", BUSY_REQUESTS, 0)
        && saturated.getAsBoolean();
  }
}
