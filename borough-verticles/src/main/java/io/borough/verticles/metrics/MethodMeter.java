package io.borough.verticles.metrics;

import io.borough.impl.message.StatusMessages.CalledMethod;
import io.borough.impl.message.StatusMessages.Latencies;
import io.borough.impl.message.StatusMessages.MethodFigures;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Counts the calls of one method on one node: for the metrics, and by the minute for the status of the cluster.
 *
 * <p>Thread: any. Only the first call of a minute allocates and takes a lock.
 */
public final class MethodMeter {
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(MethodFigures.PERIOD_MS);

  private final CalledMethod method;
  private final LongConsumer[] timers; // by outcome
  private volatile Minute[] minutes = {}; // those with calls, the latest first

  /** How a call has ended. */
  public enum Outcome {
    OK, REFUSED, FAILED;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private record Minute(long begunNanos, LatencyHistogram latency, LongAdder refusals, LongAdder failures) {}

  /**
   * Creates a meter without calls.
   *
   * @param timersOf returns what takes the nanoseconds of the calls with an outcome
   */
  MethodMeter(CalledMethod method, Function<Outcome, LongConsumer> timersOf) {
    this.method = method;
    this.timers = Stream.of(Outcome.values()).map(timersOf).toArray(LongConsumer[]::new);
  }

  public CalledMethod method() {
    return method;
  }

  boolean wasCalled() {
    return minutes.length > 0;
  }

  /** Counts a call that has just ended. */
  public void record(Outcome outcome, long begunNanos, long nowNanos) {
    Minute[] known = minutes;
    Minute minute = isCurrent(known, nowNanos) ? known[0] : beginMinute(nowNanos);
    minute.latency().record(nowNanos - begunNanos);
    if (outcome != Outcome.OK) {
      (outcome == Outcome.REFUSED ? minute.refusals() : minute.failures()).increment();
    }
    timers[outcome.ordinal()].accept(nowNanos - begunNanos);
  }

  private static boolean isCurrent(Minute[] minutes, long nowNanos) {
    return minutes.length > 0 && nowNanos - minutes[0].begunNanos() < MINUTE_NANOS;
  }

  private synchronized Minute beginMinute(long nowNanos) {
    if (!isCurrent(minutes, nowNanos)) {
      Minute next = new Minute(nowNanos, new LatencyHistogram(), new LongAdder(), new LongAdder());
      minutes = Stream.concat(Stream.of(next), recent(nowNanos)).toArray(Minute[]::new);
    }
    return minutes[0];
  }

  private Stream<Minute> recent(long nowNanos) {
    return Arrays.stream(minutes).filter(minute -> nowNanos - minute.begunNanos() < PERIOD_NANOS);
  }

  /** Returns the sums of the minutes that began within {@link MethodFigures#PERIOD_MS}. */
  MethodFigures figures(long nowNanos) {
    List<Minute> recent = recent(nowNanos).toList();
    // A call is counted before its outcome, and read after it, so that there are never more outcomes than calls.
    long refusals = recent.stream().mapToLong(minute -> minute.refusals().sum()).sum();
    long failures = recent.stream().mapToLong(minute -> minute.failures().sum()).sum();
    Latencies latency = LatencyHistogram.sumOf(recent.stream().map(Minute::latency).toList());
    return new MethodFigures(method, refusals, failures, latency);
  }
}
