package io.borough.verticles.metrics;

import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Timers of one name, one for each set of labels, in every registry that shows them. A timer is shown before it
 * records, because a rate misses what a series has counted before its first sample. The owner must bound the labels.
 * Thread: any.
 */
public final class TimerFamily {
  private final String name;
  private final String description;
  private final List<NodeMeters> shown = new ArrayList<>();
  private final List<Series> all = new ArrayList<>();

  /** The timers of one set of labels. */
  final class Series {
    private final String[] namesAndValues;
    private volatile Timer[] timers;

    private Series(String[] namesAndValues) {
      this.namesAndValues = namesAndValues;
    }

    private void show() {
      timers = shown.stream().map(meters -> meters.timer(name, description, Tags.of(namesAndValues)))
          .toArray(Timer[]::new);
    }

    void record(long nanos) {
      for (Timer timer : timers) {
        timer.record(nanos, TimeUnit.NANOSECONDS);
      }
    }
  }

  /** Creates timers that no registry shows. Their name must be explained in docs/reference/metrics.md. */
  TimerFamily(String name, String description) {
    this.name = name;
    this.description = description;
  }

  synchronized Series of(String... namesAndValues) {
    shown.removeIf(NodeMeters::isClosed);
    Series series = new Series(namesAndValues);
    series.show();
    all.add(series);
    return series;
  }

  synchronized void showIn(NodeMeters meters) {
    shown.removeIf(NodeMeters::isClosed);
    shown.add(meters);
    all.forEach(Series::show);
  }
}
