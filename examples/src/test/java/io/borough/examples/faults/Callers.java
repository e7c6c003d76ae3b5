package io.borough.examples.faults;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.verticles.kit.Pace;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.awaitility.Awaitility;

/** Callers that each make one call after the other, with chances of their own. Thread: the test's. */
final class Callers implements AutoCloseable {
  private final Random seeds;
  private final AtomicInteger replies = new AtomicInteger();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final List<Future<Void>> ends = new ArrayList<>();
  private volatile boolean over;

  Callers(long seed) {
    seeds = new Random(seed);
  }

  /** Begins so many callers, which pause after each call. */
  void add(int count, long pauseMs, Function<Random, Future<?>> call) {
    for (int i = 0; i < count; i++) {
      Promise<Void> end = Promise.promise();
      ends.add(end.future());
      next(new Random(seeds.nextLong()), pauseMs, call, end);
    }
  }

  private void next(Random random, long pauseMs, Function<Random, Future<?>> call, Promise<Void> end) {
    if (over) {
      end.complete();
      return;
    }
    call.apply(random).onFailure(failures::add).onComplete(ended -> {
      replies.incrementAndGet();
      Pace.after(pauseMs, () -> next(random, pauseMs, call, end));
    });
  }

  /** Waits until so many more calls have ended. */
  void awaitReplies(int more) {
    int target = replies.get() + more;
    Awaitility.await().atMost(Duration.ofSeconds(90)).until(() -> replies.get() >= target);
  }

  /** Waits for the open calls, and fails if any call has failed. */
  void finish() {
    over = true;
    await(Future.all(ends));
    assertThat(failures).as("the failures among %d calls", replies.get()).isEmpty();
  }

  @Override
  public void close() {
    over = true;
  }
}
