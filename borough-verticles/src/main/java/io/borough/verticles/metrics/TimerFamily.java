package io.borough.verticles.metrics;

import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Timers of one name, one for each set of labels, in every registry that shows them. A timer is made when it records
 * for the first time, so the owner must bound the labels. Thread: any.
 */
public final class TimerFamily {
  private final String name;
  private final String description;
  private volatile List<NodeMeters> shown = List.of();

  private record Timers(List<NodeMeters> shown, Timer[] each) {}

  /** The timers of one set of labels. They are looked up again only when a registry has come or gone. */
  final class Series {
    private final String[] namesAndValues;
    private volatile Timers timers = new Timers(null, null);

    private Series(String[] namesAndValues) {
      this.namesAndValues = namesAndValues;
    }

    void record(long nanos) {
      List<NodeMeters> now = shown;
      Timers found = timers;
      if (found.shown() != now) {
        found = new Timers(now,
            now.stream().map(meters -> meters.timer(name, description, Tags.of(namesAndValues))).toArray(Timer[]::new));
        timers = found;
      }
      for (Timer timer : found.each()) {
        timer.record(nanos, TimeUnit.NANOSECONDS);
      }
    }
  }

  /** Creates timers that no registry shows. Their name must be explained in docs/reference/metrics.md. */
  TimerFamily(String name, String description) {
    this.name = name;
    this.description = description;
  }

  Series of(String... namesAndValues) {
    return new Series(namesAndValues);
  }

  synchronized void showIn(NodeMeters meters) {
    shown = Stream.concat(shown.stream(), Stream.of(meters)).toList();
  }

  synchronized void hideIn(NodeMeters meters) {
    shown = shown.stream().filter(each -> each != meters).toList();
  }
}
