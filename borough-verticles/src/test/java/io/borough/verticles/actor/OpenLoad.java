package io.borough.verticles.actor;

import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.verticles.kit.Waits;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/** Sends requests at a fixed rate, however slowly they are answered, and keeps their outcomes. Thread: any. */
final class OpenLoad {
  private static final long PROMPT_NANOS = Duration.ofSeconds(1).toNanos();

  private final Queue<Outcome> outcomes = new ConcurrentLinkedQueue<>();
  private final long startNanos;
  private final long nanos;
  private final int total;
  private int sent; // belongs to the timer's context

  /** The end of one request. The code is null for an answer. */
  private record Outcome(ErrorCode code, long sentNanos, long endedNanos) {}

  private OpenLoad(long startNanos, Duration time, double perSecond) {
    this.startNanos = startNanos;
    this.nanos = time.toNanos();
    this.total = (int) (perSecond * time.toMillis() / 1_000);
  }

  /** Runs a load, and returns when each of its requests has ended. */
  static OpenLoad run(Vertx vertx, Waits waits, Duration time, double perSecond, IntFunction<Future<?>> request) {
    OpenLoad load = new OpenLoad(waits.nanos(), time, perSecond);
    vertx.setPeriodic(5, timer -> {
      long nowNanos = waits.nanos();
      while (load.sent < Math.min(load.total, load.total * (nowNanos - load.startNanos) / load.nanos)) {
        request.apply(load.sent++).onComplete(done -> load.outcomes.add(
            new Outcome(done.succeeded() ? null : Failures.of(done.cause()).code(), nowNanos, waits.nanos())));
      }
      if (load.sent == load.total) {
        vertx.cancelTimer(timer);
      }
    });
    waits.until(time.plusSeconds(60), () -> load.outcomes.size() == load.total);
    return load;
  }

  private long count(Predicate<Outcome> which) {
    return outcomes.stream().filter(which).count();
  }

  long answered() {
    return count(each -> each.code() == null);
  }

  /** Returns the answers during the load, as a share of those that one thread gives with a time for each. */
  double shareOfCapacity(long eachNanos) {
    return count(each -> each.code() == null && each.endedNanos() - startNanos <= nanos) * (double) eachNanos / nanos;
  }

  long refused() {
    return count(each -> each.code() == ErrorCode.OVERLOADED);
  }

  /** Returns the requests that were refused within a second. */
  long refusedAtOnce() {
    return count(each -> each.code() == ErrorCode.OVERLOADED && each.endedNanos() - each.sentNanos() < PROMPT_NANOS);
  }

  /** Returns the requests that were neither answered nor refused. */
  long failed() {
    return total - answered() - refused();
  }

  @Override
  public String toString() {
    return total + " sent, " + answered() + " answered, " + refused() + " refused (" + refusedAtOnce()
        + " within a second), " + failed() + " failed otherwise";
  }
}
