package io.borough.verticles.metrics;

import io.borough.Invocation.Kind;
import io.borough.impl.async.Ticker;
import io.borough.impl.intercept.CallTarget;
import io.borough.impl.message.StatusMessages.CalledMethod;
import io.borough.impl.message.StatusMessages.MethodFigures;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The meters of the methods and tasks that a node has run. Callers keep the meters that they get.
 *
 * <p>Thread: any. Bound: the patterns, methods and tasks of the application. No name that only a caller has chosen may
 * be passed.
 */
public final class MethodMeters implements MetricSource {
  private final TimerFamily turns = new TimerFamily("borough.turns.duration",
      "Turns and reads, from the call of the actor until the outcome is known");
  private final TimerFamily tasks = new TimerFamily("borough.tasks.duration", "Attempts of tasks");
  private final Map<CalledMethod, MethodMeter> meters = new LinkedHashMap<>();
  private final Ticker ticker;

  public MethodMeters(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Returns the meter of the turns or reads of one kind. */
  public synchronized MethodMeter ofTurns(String pattern, String method, Kind kind) {
    return meters.computeIfAbsent(new CalledMethod(pattern, method, CallTarget.label(kind)), key -> new MethodMeter(key,
        outcome -> turns.of("pattern", pattern, "method", method, "kind", key.kind(), "outcome", outcome)));
  }

  /** Returns the meter of the attempts of the tasks with a stored name. */
  public synchronized MethodMeter ofTasks(String name) {
    return meters.computeIfAbsent(new CalledMethod("", name, CallTarget.label(Kind.TASK)),
        key -> new MethodMeter(key, outcome -> tasks.of("task", name, "outcome", outcome)));
  }

  /** Returns the figures of the methods with the most failures, and then the most calls. */
  public List<MethodFigures> figures() {
    long nowNanos = ticker.nanos();
    return MethodFigures.ranked(all().stream().map(meter -> meter.figures(nowNanos))).limit(MethodFigures.MAX_NAMED)
        .toList();
  }

  private synchronized List<MethodMeter> all() {
    return List.copyOf(meters.values());
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register(turns);
    metrics.register(tasks);
  }
}
