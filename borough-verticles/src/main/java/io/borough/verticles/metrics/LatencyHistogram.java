package io.borough.verticles.metrics;

import io.borough.impl.message.StatusMessages.Latencies;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Counts durations in fixed buckets, without labels, so that reading it costs next to nothing. Thread: any. */
public final class LatencyHistogram {
  // The histograms of several nodes are added up bucket by bucket, so a version may only append bounds.
  private static final long[] BOUNDS_MS = {1, 2, 5, 10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000, 20_000,
    30_000, 60_000, 120_000, 300_000, 900_000, 3_600_000, 21_600_000, 86_400_000};

  private final LongAdder[] counts = Stream.generate(LongAdder::new).limit(BOUNDS_MS.length + 1)
      .toArray(LongAdder[]::new);

  /** Counts a duration in the first bucket whose bound it does not exceed. */
  public void record(long nanos) {
    int bucket = 0;
    while (bucket < BOUNDS_MS.length && nanos > BOUNDS_MS[bucket] * 1_000_000) {
      bucket++;
    }
    counts[bucket].increment();
  }

  /** Returns the counts since the histogram was created. */
  public Latencies latencies() {
    return sumOf(List.of(this));
  }

  static Latencies sumOf(List<LatencyHistogram> histograms) {
    return new Latencies(Arrays.stream(BOUNDS_MS).boxed().toList(), IntStream.rangeClosed(0, BOUNDS_MS.length)
        .mapToObj(bucket -> histograms.stream().mapToLong(each -> each.counts[bucket].sum()).sum()).toList());
  }
}
