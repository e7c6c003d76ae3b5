package io.borough.verticles.metrics;

import io.borough.impl.message.StatusMessages.Latencies;
import java.util.concurrent.atomic.LongAdder;

/** The sums of all requests of a node's gateway. Thread: any. */
public final class HttpLoad {
  private final LongAdder requests = new LongAdder();
  private final LongAdder errors = new LongAdder();
  private final LatencyHistogram latency = new LatencyHistogram();

  /**
   * Counts a request that has ended.
   *
   * @param status 0 when the client has left before the response
   * @param endless whether the response was a stream without an end, whose duration is no latency
   */
  public void record(int status, boolean endless, long nanos) {
    requests.increment();
    if (status == 429 || status >= 500) {
      errors.increment();
    }
    if (!endless) {
      latency.record(nanos);
    }
  }

  public long requests() {
    return requests.sum();
  }

  public long errors() {
    return errors.sum();
  }

  public Latencies latencies() {
    return latency.latencies();
  }
}
