package io.borough.verticles.bench;

import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A closed-loop load generator: it keeps a fixed number of operations in flight and starts the next when one ends. Only
 * operations that end, and units that are completed, within the measured period count. {@link #atLeast} extends that
 * period, and {@link #paced} limits the rate.
 *
 * <p>Thread: the context that it runs on.
 */
final class LoadGenerator {
  private static final long PAUSE_MS = 1; // after a failure, which may be immediate

  private final Context context;
  private final Step step;
  private final int inFlight;
  private final Ticker ticker;
  private final Promise<Measurement> ended = Promise.promise();
  private Measurement measurement = new Measurement(); // of the warm-up until the measured period begins
  private long begins; // of the measured period, by the ticker
  private long ends;
  private long intervalNanos; // between two starts; 0 without a pace
  private long nextStart;
  private int open;
  private int minOperations;
  private boolean measuring; // the measured period has begun
  private boolean measured; // and has ended
  private WrongResultException wrong; // the first; null while there is none
  private Runnable onBegin = () -> { };
  private Runnable onEnd = () -> { };

  LoadGenerator(Context context, Step step, int inFlight) {
    this(context, step, inFlight, Ticker.SYSTEM);
  }

  LoadGenerator(Context context, Step step, int inFlight, Ticker ticker) {
    this.ticker = ticker;
    this.context = context;
    this.step = step;
    this.inFlight = inFlight;
  }

  /** Extends the measured period until so many operations have ended in it, with or without success. */
  LoadGenerator atLeast(int operations) {
    minOperations = operations;
    return this;
  }

  /** Starts so many operations a second, as far as those in flight allow it; 0 starts each at once. */
  LoadGenerator paced(int perSecond) {
    intervalNanos = perSecond == 0 ? 0 : nanos(1) / perSecond;
    return this;
  }

  /** Sets callbacks for the begin and the end of the measured period. */
  LoadGenerator around(Runnable begin, Runnable end) {
    onBegin = begin;
    onEnd = end;
    return this;
  }

  /**
   * Runs the generator; may be called once.
   *
   * @param progress receives the current measurement every second
   * @return completes when the last operation has ended; fails then if an operation had a wrong result
   */
  Future<Measurement> run(double warmUpSeconds, double seconds, Consumer<Measurement> progress) {
    nextStart = ticker.nanos();
    begins = nextStart + nanos(warmUpSeconds);
    ends = begins + nanos(seconds);
    long ticking = context.owner().setPeriodic(1_000, tick -> progress.accept(measurement));
    ended.future().onComplete(done -> context.owner().cancelTimer(ticking));
    for (int i = 0; i < inFlight; i++) {
      open++;
      next();
    }
    return ended.future();
  }

  private static long nanos(double seconds) {
    return (long) (seconds * TimeUnit.SECONDS.toNanos(1));
  }

  private void next() {
    long due = nextStart - ends > 0 && minOperations == 0 ? ends : nextStart;
    nextStart += intervalNanos;
    if (intervalNanos == 0 || due - ticker.nanos() <= 0) {
      start();
    } else {
      context.owner().setTimer(TimeUnit.NANOSECONDS.toMillis(due - ticker.nanos()) + 1, waited -> start());
    }
  }

  /** Starts an operation. Those that end immediately do not recurse, and are not paced. */
  private void start() {
    while (true) {
      long now = ticker.nanos();
      if (isOver(now)) {
        end();
        return;
      }
      beginIfDue(now);
      Future<?> done = step.run(this::count);
      if (!done.succeeded()) {
        done.onSuccess(value -> {
          record(now);
          next();
        }).onFailure(this::failed);
        return;
      }
      record(now);
    }
  }

  private void failed(Throwable cause) {
    if (wrong == null && cause instanceof WrongResultException first) {
      wrong = first;
    }
    if (measuring && !isOver(ticker.nanos())) {
      measurement.failed(Failures.of(cause).code().name());
    }
    context.owner().setTimer(PAUSE_MS, paused -> next());
  }

  /** Returns whether the measured period is over. Moves its end while too few operations have ended. */
  private boolean isOver(long now) {
    if (now - ends >= 0 && (measuring ? measurement.ended() : 0) < minOperations) {
      ends = now + 1;
    }
    return now - ends >= 0;
  }

  private void beginIfDue(long now) {
    if (!measuring && now - begins >= 0) {
      measuring = true;
      measurement = new Measurement();
      begins = now;
      onBegin.run();
    }
  }

  private void record(long begun) {
    long now = ticker.nanos();
    if (!isOver(now)) {
      measurement.done(now - begun);
    }
  }

  /** Units also begin and end the measured period, because the open operations may all outlast it. */
  private void count(long units) {
    long now = ticker.nanos();
    if (!isOver(now)) {
      measurement.count(units);
      beginIfDue(now);
    } else {
      endPeriod();
    }
  }

  private void endPeriod() {
    if (measuring && !measured) {
      measured = true;
      measurement.tookSeconds((ends - begins) / 1e9);
      onEnd.run();
    }
  }

  private void end() {
    endPeriod();
    open--;
    if (open == 0 && wrong != null) {
      ended.fail(wrong);
    } else if (open == 0) {
      ended.complete(measuring ? measurement : new Measurement());
    }
  }

  /** Runs one operation. Thread: the driver's event loop. */
  @FunctionalInterface
  interface Step {
    /**
     * Runs the operation once.
     *
     * @param units receives the number of completed units: at the end, or for a stream as its bytes are sent
     */
    Future<?> run(LongConsumer units);
  }
}
