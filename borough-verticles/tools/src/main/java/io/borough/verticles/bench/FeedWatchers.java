package io.borough.verticles.bench;

import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.impl.error.Failures;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Feeds of one partition each, and puts at a steady rate that do not wait for them. A value begins with the time at
 * which its put was sent, so the measured time includes the commit. Thread: the driver's event loop.
 */
final class FeedWatchers {
  private static final int MAX_OPEN_PUTS = 4_096; // beyond that the rate falls, which the result shows

  private final Borough borough;
  private final Vertx vertx;
  private final Workload workload;
  private final Buffer value;
  private final SplittableRandom random = Workload.random();
  private final List<ChangeStream> feeds = new ArrayList<>();
  private Measurement changes = new Measurement();
  private Measurement puts = new Measurement();
  private long begunNanos;
  private long timer = -1;
  private long due; // the puts whose time has come
  private int open;
  private int failedFeeds;

  /** The deliveries of changes, and the puts beside them. */
  record Result(Measurement changes, Measurement puts) {}

  FeedWatchers(Borough borough, Vertx vertx, Workload workload) {
    this.borough = borough;
    this.vertx = vertx;
    this.workload = workload;
    this.value = workload.value();
  }

  /** Opens the feeds, of one partition after the other, and then begins the puts. */
  Future<?> start(int readers, int putsPerSecond) {
    for (int reader = 0; reader < readers; reader++) {
      feeds.add(borough.partition(workload.partition(reader)).changes(new ChangeOptions())
          .exceptionHandler(this::feedFailed)
          .handler(change -> record(changes, change.value().getLong(0))));
    }
    return Future.all(feeds.stream().map(ChangeStream::started).toList()).onSuccess(started -> {
      long first = System.nanoTime();
      timer = vertx.setPeriodic(1, tick -> putUpTo((long) ((System.nanoTime() - first) / 1e9 * putsPerSecond)));
    });
  }

  private void feedFailed(Throwable cause) {
    failedFeeds++;
    changes.failed(Failures.of(cause).code().name());
  }

  private void putUpTo(long count) {
    for (; due < count && open < MAX_OPEN_PUTS; due++) {
      int entry = random.nextInt(workload.keys());
      long sentNanos = System.nanoTime();
      open++;
      borough.partition(workload.partition(entry)).put(Workload.key(entry), value.copy().setLong(0, sentNanos))
          .onSuccess(revision -> record(puts, sentNanos))
          .onFailure(cause -> changes.failed(Failures.of(cause).code().name()))
          .onComplete(done -> open--);
    }
    due = count;
  }

  private static void record(Measurement measurement, long sentNanos) {
    measurement.done(System.nanoTime() - sentNanos);
    measurement.count(1);
  }

  /** Ends the warm-up. Its errors still count, because a feed that has failed does not come back. */
  void begin() {
    changes.forgetOperations();
    puts.forgetOperations();
    begunNanos = System.nanoTime();
  }

  /** Returns whether there are fewer deliveries since {@link #begin}, and errors, and a feed can still deliver. */
  boolean awaits(int operations) {
    return changes.ended() < operations && failedFeeds < feeds.size();
  }

  /** Ends the puts and the feeds, and returns what was measured since {@link #begin}. */
  Future<Result> end() {
    vertx.cancelTimer(timer);
    Result result = new Result(changes, puts);
    Stream.of(changes, puts).forEach(each -> each.tookSeconds((System.nanoTime() - begunNanos) / 1e9));
    changes = new Measurement(); // takes what is under way
    puts = new Measurement();
    return Future.all(feeds.stream().map(ChangeStream::close).toList()).map(result);
  }
}
