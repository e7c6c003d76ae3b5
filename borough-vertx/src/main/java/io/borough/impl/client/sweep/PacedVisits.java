package io.borough.impl.client.sweep;

import io.borough.error.BoroughException;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.timer.StoredTimer;
import io.borough.impl.error.Failures;
import io.borough.info.MigrationReport;
import io.borough.info.MigrationReport.Failure;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;

/** Visits the partitions of one step of a sweep in their order, evenly spaced, and counts their versions. */
public final class PacedVisits {

  /** Slow migrations lower the rate, and do not pile up in the queues that other requests need. */
  static final int MAX_OPEN = 16;

  /** How much lost time is made up for: enough for a late timer, and too little for a burst after a stall. */
  private static final long CATCH_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private final List<String> names;
  private final Function<String, Future<Integer>> visit;
  private final long intervalNanos;
  private final Deadline lastBegin;
  private final LongFunction<Future<Void>> pause;
  private final Promise<Void> ended = Promise.promise();
  private final Map<Integer, Long> versions = new HashMap<>();
  private final List<Failure> failures = new ArrayList<>();
  private long nextNanos;
  private int begun;
  private int open;
  private boolean pausing;
  private boolean advancing; // a visit may complete within the call that begins it

  /**
   * Creates the visits.
   *
   * @param visit returns a partition's version, or null for an empty partition
   * @param lastBegin after it only the first visit begins, so that each step makes progress
   * @param pause returns a future that completes after so many milliseconds
   */
  public PacedVisits(List<String> names, Function<String, Future<Integer>> visit, int rate, Deadline lastBegin,
      LongFunction<Future<Void>> pause) {
    this.names = names;
    this.visit = visit;
    this.intervalNanos = TimeUnit.SECONDS.toNanos(1) / rate;
    this.lastBegin = lastBegin;
    this.pause = pause;
  }

  /** Completes when the visits have ended and another one is due, so that steps in a row keep the rate too. */
  public Future<Void> run() {
    nextNanos = lastBegin.ticker().nanos();
    advance();
    return ended.future();
  }

  /** Returns the last visited partition if the time has not sufficed for all, and otherwise null. */
  public String cutAfter() {
    return begun < names.size() ? names.get(begun - 1) : null;
  }

  public MigrationReport report(double progress) {
    return new MigrationReport(versions, failures.size(), failures, progress);
  }

  private void advance() {
    if (pausing || advancing) {
      return;
    }
    long now = lastBegin.ticker().nanos();
    if (now - nextNanos > CATCH_UP_NANOS) {
      nextNanos = now - CATCH_UP_NANOS;
    }
    advancing = true;
    while (hasNext() && open < MAX_OPEN && now - nextNanos >= 0) {
      nextNanos += intervalNanos;
      open++;
      String name = names.get(begun++);
      Future.succeededFuture(name).compose(visit).onComplete(version -> visited(name, version));
    }
    advancing = false;
    if (nextNanos - now > 0) {
      pausing = true;
      pause.apply(Math.max(1, TimeUnit.NANOSECONDS.toMillis(nextNanos - now))).onFailure(ended::fail).onSuccess(due -> {
        pausing = false;
        advance();
      });
    } else if (open == 0) {
      ended.complete();
    }
  }

  private boolean hasNext() {
    return begun < names.size() && (begun == 0 || !lastBegin.hasPassed());
  }

  private void visited(String name, AsyncResult<Integer> version) {
    open--;
    if (version.failed()) {
      BoroughException failure = Failures.of(version.cause());
      failures.add(new Failure(name, failure.code(), StoredTimer.shortened(Failures.messageOf(failure))));
    } else if (version.result() != null) {
      versions.merge(version.result(), 1L, Long::sum);
    }
    advance();
  }
}
