package io.borough.verticles.floods;

import io.borough.Borough;
import io.borough.impl.error.Failures;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** A thousand puts a second, whether the cluster keeps up or not. Thread: the test's. */
final class PacedPuts implements AutoCloseable {
  private static final int PUTS_A_TICK = 10;
  private static final long TICK_MS = 10;
  private static final int PARTITIONS = 8;
  private static final Buffer VALUE = Buffer.buffer(new byte[100]);

  private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
  private final Histogram micros = new ConcurrentHistogram(TimeUnit.MINUTES.toMicros(2), 2);
  private final Map<String, Integer> failures = new ConcurrentHashMap<>();
  private final BiFunction<String, Buffer, Future<?>> put;
  private long n;

  PacedPuts(Borough client) {
    this((partition, key) -> client.partition(partition).put(key, VALUE));
  }

  /** Begins puts that a function makes from a partition's name and a key, for example by a turn. */
  PacedPuts(BiFunction<String, Buffer, Future<?>> put) {
    this.put = put;
    clock.scheduleAtFixedRate(this::tick, 0, TICK_MS, TimeUnit.MILLISECONDS);
  }

  private void tick() {
    for (int i = 0; i < PUTS_A_TICK; i++) {
      n++;
      long begun = System.nanoTime();
      put.apply("puts-" + n % PARTITIONS, Buffer.buffer("k" + n % 10_000)).onComplete(done -> {
        micros.recordValue(Math.min(micros.getHighestTrackableValue(), (System.nanoTime() - begun) / 1_000));
        if (done.failed()) {
          failures.merge(Failures.of(done.cause()).code().name(), 1, Integer::sum);
        }
      });
    }
  }

  /** What has been measured since the last call. */
  record Figures(long puts, double p50Ms, double p99Ms, Map<String, Integer> failures) {
    @Override
    public String toString() {
      return String.format("%,d puts, p50 %.1f ms, p99 %.1f ms, failed %s", puts, p50Ms, p99Ms, failures);
    }
  }

  Figures take() {
    Figures figures = new Figures(micros.getTotalCount(), micros.getValueAtPercentile(50) / 1_000.0,
        micros.getValueAtPercentile(99) / 1_000.0, new TreeMap<>(failures));
    micros.reset();
    failures.clear();
    return figures;
  }

  @Override
  public void close() {
    clock.shutdownNow();
  }
}
