package io.borough.verticles.metrics;

import io.borough.Invocation.Kind;
import io.borough.impl.async.Ticker;
import io.borough.impl.intercept.CallTarget;
import io.borough.impl.message.StatusMessages.CalledMethod;
import io.borough.impl.message.StatusMessages.MethodFigures;
import io.borough.verticles.metrics.MethodMeter.Outcome;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * The meters of the methods and tasks of a node. Callers keep the meters that they get.
 *
 * <p>A rate misses what a series has counted before its first sample, so deployments declare their methods. A histogram
 * for each kind of call would make hundreds of series for a method. So only the usual kind is declared, beside a plain
 * counter of all kinds.
 *
 * <p>Thread: any. Bound: the patterns, methods and tasks of the application. No name that only a caller has chosen may
 * be passed.
 */
public final class MethodMeters implements MetricSource {
  /** Stands for the method of a call that names none. */
  public static final String NO_METHOD = "(none)";
  /** Stands for the names that a service lacks. */
  public static final String OTHER_METHOD = "(other)";

  private final GaugeFamily calls = new GaugeFamily("borough.calls.total", "Turns and reads that have ended");
  private final Map<List<String>, LongAdder> counters = new HashMap<>(); // by their labels
  private final TimerFamily turns = new TimerFamily("borough.turns.duration",
      "Turns and reads, from the call of the actor until the outcome is known");
  private final TimerFamily tasks = new TimerFamily("borough.tasks.duration", "Attempts of tasks");
  private final Map<CalledMethod, MethodMeter> meters = new LinkedHashMap<>();
  private final Ticker ticker;

  public MethodMeters(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Shows the counters of a pattern's methods, and of its calls without one. */
  public synchronized void declare(String pattern, Collection<String> methods) {
    Stream.concat(Stream.of(NO_METHOD, OTHER_METHOD), methods.stream())
        .forEach(method -> Stream.of(Outcome.values()).forEach(outcome -> counterOf(pattern, method, outcome)));
  }

  private LongAdder counterOf(String pattern, String method, Outcome outcome) {
    return counters.computeIfAbsent(labelsOf(pattern, method, outcome), labels -> {
      LongAdder counter = new LongAdder();
      calls.add(labels, counter::sum);
      return counter;
    });
  }

  private static List<String> labelsOf(String pattern, String method, Outcome outcome) {
    return List.of("pattern", pattern, "method", method, "outcome", outcome.label());
  }

  /** Returns the meter of the turns or reads of one kind. */
  public synchronized MethodMeter ofTurns(String pattern, String method, Kind kind) {
    return meters.computeIfAbsent(new CalledMethod(pattern, method, CallTarget.label(kind)), key -> {
      // A result without a callback has the name of its task, which no pattern declares.
      boolean namesTask = kind == Kind.TASK_RESULT && !counters.containsKey(labelsOf(pattern, method, Outcome.OK));
      return new MethodMeter(key, outcome -> {
        LongAdder counter = counterOf(pattern, namesTask ? NO_METHOD : method, outcome);
        TimerFamily.Series timers =
            turns.of("pattern", pattern, "method", method, "kind", key.kind(), "outcome", outcome.label());
        return nanos -> {
          counter.increment();
          timers.record(nanos);
        };
      });
    });
  }

  /** Returns the meter of the attempts of the tasks with a stored name. */
  public synchronized MethodMeter ofTasks(String name) {
    return meters.computeIfAbsent(new CalledMethod("", name, CallTarget.label(Kind.TASK)),
        key -> new MethodMeter(key, outcome -> tasks.of("task", name, "outcome", outcome.label())::record));
  }

  /** Returns the figures of the methods with the most failures, and then the most calls. */
  public List<MethodFigures> figures() {
    long nowNanos = ticker.nanos();
    return MethodFigures.ranked(all().stream().filter(MethodMeter::wasCalled).map(meter -> meter.figures(nowNanos)))
        .limit(MethodFigures.MAX_NAMED).toList();
  }

  private synchronized List<MethodMeter> all() {
    return List.copyOf(meters.values());
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    metrics.register(calls);
    metrics.register(turns);
    metrics.register(tasks);
  }
}
