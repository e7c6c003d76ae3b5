package io.borough.verticles.metrics;

import io.borough.impl.message.StatusMessages.Latencies;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** The sums of all requests of a node's gateway. Thread: any. */
public final class HttpLoad {
  private final LongAdder requests = new LongAdder();
  private final LongAdder errors = new LongAdder();
  private final LatencyHistogram latency = new LatencyHistogram();
  private final Consumer<Throwable> failures;

  /**
   * Creates the sums.
   *
   * @param failures takes the failure of each request, for the node's count of refusals
   */
  public HttpLoad(Consumer<Throwable> failures) {
    this.failures = failures;
  }

  /** Notes the failure with which the gateway answers a request. */
  public void failed(Throwable cause) {
    failures.accept(cause);
  }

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
