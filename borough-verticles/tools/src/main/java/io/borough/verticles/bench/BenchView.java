package io.borough.verticles.bench;

import io.borough.Borough;
import io.borough.View;
import io.borough.ViewRow;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** A view of the counters by their counts, which the bench's own node keeps while turns are measured. */
final class BenchView {
  private static final long SAMPLE_MS = 250;
  private static final Duration BUILD_LIMIT = Duration.ofMinutes(1);

  private BenchView() {}

  /** Measures beside the view, and adds the longest wait until it had all earlier writes to the result. Blocks. */
  static JsonObject around(Borough borough, Vertx vertx, Supplier<JsonObject> measure) {
    View view = borough.view("bench", 1, BenchCounter.PATTERN,
        (partition, entry) -> List.of(new ViewRow(entry.value(), entry.key())));
    view.awaitCurrent(BUILD_LIMIT).await();
    AtomicLong maxLagMs = new AtomicLong();
    long sampling = vertx.setPeriodic(SAMPLE_MS, tick -> {
      long askedNanos = System.nanoTime();
      view.awaitCurrent(BUILD_LIMIT).onSuccess(current ->
          maxLagMs.accumulateAndGet(Duration.ofNanos(System.nanoTime() - askedNanos).toMillis(), Math::max));
    });
    JsonObject result = measure.get();
    vertx.cancelTimer(sampling);
    view.awaitCurrent(BUILD_LIMIT).compose(current -> view.remove()).await();
    return result.put("maxViewLagMs", maxLagMs.get());
  }
}
