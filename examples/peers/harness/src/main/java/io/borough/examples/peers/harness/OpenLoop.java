package io.borough.examples.peers.harness;

import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Begins operations at a fixed rate, whether or not earlier ones have ended. A latency counts from the time at which
 * its operation was due, so a stall of the system or of this thread shows in all operations that it delays. Runs once.
 *
 * <p>Thread: the caller's begins all operations.
 */
final class OpenLoop {
  private final Load load;
  private final int perSecond;
  private final int maxOpen;
  private final Semaphore room;

  /**
   * Prepares one.
   *
   * @param maxOpen an operation that is due while so many are open is not begun, and counts as the error "dropped"
   */
  OpenLoop(Load load, int perSecond, int maxOpen) {
    this.load = load;
    this.perSecond = perSecond;
    this.maxOpen = maxOpen;
    this.room = new Semaphore(maxOpen);
  }

  /** Runs for so long, and waits for the last operations to end. */
  Result run(double seconds) throws InterruptedException {
    SplittableRandom random = new SplittableRandom(Load.SEED);
    long begins = System.nanoTime();
    Tally tally = new Tally(begins, seconds);
    long arrivals = Math.round(seconds * perSecond);
    for (long arrival = 0; arrival < arrivals; arrival++) {
      long due = begins + (long) (arrival * 1e9 / perSecond);
      while (System.nanoTime() - due < 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      // A client that blocks its caller must not make the run last without end.
      if (tally.isOver(System.nanoTime() - TimeUnit.SECONDS.toNanos(Tally.LATE_SECONDS)) || !room.tryAcquire()) {
        tally.errors().add("dropped", 1);
      } else {
        begin(random, due, tally);
      }
    }
    if (!room.tryAcquire(maxOpen, Tally.LATE_SECONDS, TimeUnit.SECONDS)) {
      tally.errors().add("unanswered", maxOpen - room.availablePermits());
    }
    return tally.result();
  }

  private void begin(SplittableRandom random, long due, Tally tally) {
    load.tryBegin(random).whenComplete((value, failure) -> {
      if (failure == null) {
        tally.succeeded(due, System.nanoTime());
      } else {
        tally.errors().add(failure);
      }
      room.release();
    });
  }
}
