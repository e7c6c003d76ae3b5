package io.borough.verticles.metrics;

import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Timers of one name, one for each set of labels, in every registry that shows them. A timer is made when it records
 * for the first time, so the owner must bound the labels. Thread: any.
 *
 * @param <K> the labels
 */
public final class TimerFamily<K extends TimerFamily.Labels> {
  private final String name;
  private final String description;
  private final List<Shown<K>> shown = new CopyOnWriteArrayList<>();

  /** The labels of one timer, as a key. */
  public interface Labels {
    /** Returns names and values in turn. */
    String[] namesAndValues();
  }

  private record Shown<K>(NodeMeters meters, Map<K, Timer> timers) {}

  /** Creates timers that no registry shows. Their name must be explained in docs/reference/metrics.md. */
  public TimerFamily(String name, String description) {
    this.name = name;
    this.description = description;
  }

  /** Returns whether any registry shows the timers. */
  public boolean isShown() {
    return !shown.isEmpty();
  }

  public void record(K labels, long nanos) {
    for (Shown<K> each : shown) {
      Timer timer = each.timers().get(labels);
      if (timer == null) {
        timer = each.meters().timer(name, description, Tags.of(labels.namesAndValues()));
        each.timers().put(labels, timer);
      }
      timer.record(nanos, TimeUnit.NANOSECONDS);
    }
  }

  void showIn(NodeMeters meters) {
    shown.add(new Shown<>(meters, new ConcurrentHashMap<>()));
  }

  void hideIn(NodeMeters meters) {
    shown.removeIf(each -> each.meters() == meters);
  }
}
