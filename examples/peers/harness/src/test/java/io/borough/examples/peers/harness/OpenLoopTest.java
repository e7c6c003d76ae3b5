package io.borough.examples.peers.harness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class OpenLoopTest {
  @Test
  void operationsBeginByTheClockWhileNoneHasEnded() throws InterruptedException {
    List<Long> begun = new ArrayList<>();
    CompletableFuture<Void> lastHasBegun = new CompletableFuture<>();
    long before = System.nanoTime();
    Result result = new OpenLoop(random -> {
      begun.add(System.nanoTime() - before);
      if (begun.size() == 100) {
        lastHasBegun.complete(null);
      }
      return lastHasBegun;
    }, 500, 1_000).run(0.2);

    assertEquals(100, begun.size());
    assertEquals(Map.of(), result.errors());
    for (int i = 0; i < begun.size(); i++) {
      assertTrue(begun.get(i) >= TimeUnit.MILLISECONDS.toNanos(2L * i), "operation " + i + " began early");
    }
  }

  /** Measured from their real start, all operations but the first would seem to take no time. */
  @Test
  void aStallCountsForEveryOperationThatItDelays() throws InterruptedException {
    AtomicInteger begun = new AtomicInteger();
    Result result = new OpenLoop(random -> {
      if (begun.incrementAndGet() == 1) {
        new CompletableFuture<Void>().completeOnTimeout(null, 300, TimeUnit.MILLISECONDS).join();
      }
      return CompletableFuture.completedFuture(null);
    }, 1_000, 1_000).run(0.1);

    assertEquals(100, begun.get());
    assertTrue(result.p50Ms() >= 200, result.toLine());
    assertEquals(0, result.operations());
  }

  @Test
  void arrivalsBeyondTheBoundAreErrors() throws InterruptedException {
    AtomicInteger begun = new AtomicInteger();
    CompletableFuture<Void> end = new CompletableFuture<>();
    Thread loop = Thread.currentThread();
    Thread ender = new Thread(() -> { // the loop parks without a blocker until it waits for the last replies
      while (!end.isDone()) {
        if (begun.get() > 0 && LockSupport.getBlocker(loop) != null) {
          end.complete(null);
        }
        Thread.yield();
      }
    });
    ender.start();
    Result result = new OpenLoop(random -> {
      begun.incrementAndGet();
      return end;
    }, 1_000, 5).run(0.05);

    assertEquals(5, begun.get());
    assertEquals(Map.of("dropped", 45L), result.errors());
  }

  @Test
  void aRefusalIsAnErrorAndFreesItsPlace() throws InterruptedException {
    Result result = new OpenLoop(random -> {
      throw new IllegalStateException();
    }, 1_000, 1).run(0.02);

    assertEquals(Map.of("IllegalStateException", 20L), result.errors());
  }
}
