package io.borough.verticles.bench;

import io.borough.Borough;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewRow;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** The view that the bench's own node keeps while an operation is measured. */
final class BenchView {
  static final String OF_ENTRIES = "bench-entries";

  private static final long SAMPLE_MS = 250;
  private static final Duration LAG_LIMIT = Duration.ofMinutes(1);
  private static final Duration BUILD_LIMIT = Duration.ofHours(1);
  private static final int GROUPS = 16;

  /** A key of two parts, so that each row counts in three totals. */
  private record Key(int outer, long inner) {}

  private BenchView() {}

  /** Measures beside the operation's view, and adds what the view has done to the result. Blocks. */
  static JsonObject around(Borough borough, Vertx vertx, Operation operation, Supplier<JsonObject> measure) {
    View view = declare(borough, operation);
    view.awaitCurrent(BUILD_LIMIT).await();
    JsonObject result = operation == Operation.TOTAL
        ? measure.get().put("viewRows", view.totals(Buffer.buffer()).await().count()) : withLag(view, vertx, measure);
    view.remove().await();
    return result;
  }

  /** The views differ in their names, because a node refuses another function under the same name and version. */
  private static View declare(Borough borough, Operation operation) {
    return switch (operation) {
      case TOTAL -> borough.view(OF_ENTRIES, 1, Workload.PREFIX + "*", summed((partition, entry) ->
          !entry.key().toString().startsWith(Workload.KEY_PREFIX) ? List.of()
              : row(partition, Math.floorMod(entry.key().toString().hashCode(), GROUPS))));
      case TOTALTURN -> borough.view("bench-totals", 1, BenchCounter.PATTERN, summed((partition, entry) ->
          !entry.key().equals(BenchCounter.KEY) ? List.of() : row(partition, entry.value().getLong(0))));
      default -> borough.view("bench", 1, BenchCounter.PATTERN,
          (partition, entry) -> List.of(new ViewRow(entry.value(), entry.key())));
    };
  }

  private static ViewFunction summed(ViewFunction function) {
    return function.withTotals(Key.class, Buffer.class, Map.of("sum", value -> value.getLong(0)));
  }

  private static List<ViewRow> row(String partition, long number) {
    return List.of(ViewRow.of(new Key(Math.floorMod(partition.hashCode(), GROUPS), number),
        Buffer.buffer().appendLong(number)));
  }

  /** Adds the longest wait until the view had all earlier writes. */
  private static JsonObject withLag(View view, Vertx vertx, Supplier<JsonObject> measure) {
    AtomicLong maxLagMs = new AtomicLong();
    long sampling = vertx.setPeriodic(SAMPLE_MS, tick -> {
      long askedNanos = System.nanoTime();
      view.awaitCurrent(LAG_LIMIT).onSuccess(current ->
          maxLagMs.accumulateAndGet(Duration.ofNanos(System.nanoTime() - askedNanos).toMillis(), Math::max));
    });
    JsonObject result = measure.get();
    vertx.cancelTimer(sampling);
    view.awaitCurrent(LAG_LIMIT).await();
    return result.put("maxViewLagMs", maxLagMs.get());
  }
}
