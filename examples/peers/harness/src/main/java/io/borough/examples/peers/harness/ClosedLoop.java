package io.borough.examples.peers.harness;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps so many operations open: each that ends is followed by the next. Runs once.
 *
 * <p>Thread: an operation begins on the thread on which the one before it ended.
 */
final class ClosedLoop {
  private static final long MAX_PAUSE_MS = 128; // after failures, which may come at once

  private final Load load;
  private final List<Slot> slots = new ArrayList<>();
  private final CountDownLatch open;
  private Tally tally; // written before the first operation begins

  ClosedLoop(Load load, int inFlight) {
    this.load = load;
    this.open = new CountDownLatch(inFlight);
    SplittableRandom random = new SplittableRandom(Load.SEED);
    for (int i = 0; i < inFlight; i++) {
      slots.add(new Slot(random.split()));
    }
  }

  /** Runs for so long, and waits for the last operations to end. */
  Result run(double seconds) throws InterruptedException {
    tally = new Tally(System.nanoTime(), seconds);
    slots.forEach(Slot::turn);
    if (!open.await((long) seconds + Tally.LATE_SECONDS, TimeUnit.SECONDS)) {
      tally.errors().add("unanswered", open.getCount());
    }
    return tally.result();
  }

  /** One operation after the other. */
  private final class Slot {
    private final SplittableRandom random;
    private final AtomicInteger turns = new AtomicInteger(); // asked for; whoever asks first takes the others' too
    private long pauseMs = 1;

    Slot(SplittableRandom random) {
      this.random = random;
    }

    /** Begins the next operation, without recursion when they end at once. */
    void turn() {
      if (turns.getAndIncrement() > 0) {
        return;
      }
      do {
        begin();
      } while (turns.decrementAndGet() > 0);
    }

    private void begin() {
      long now = System.nanoTime();
      if (tally.isOver(now)) {
        open.countDown();
        return;
      }
      load.tryBegin(random).whenComplete((value, failure) -> ended(now, failure));
    }

    private void ended(long begun, Throwable failure) {
      if (failure != null) {
        failed(failure);
        return;
      }
      tally.succeeded(begun, System.nanoTime());
      pauseMs = 1;
      turn();
    }

    private void failed(Throwable failure) {
      tally.errors().add(failure);
      Executor later = CompletableFuture.delayedExecutor(pauseMs, TimeUnit.MILLISECONDS);
      pauseMs = Math.min(MAX_PAUSE_MS, pauseMs * 2);
      later.execute(this::turn);
    }
  }
}
