package io.borough.examples.peers.runner;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Stops one follower's process for 100 ms of every 200. Each follower has its share of the run, because a leader may
 * depend on one of them more than on the other.
 *
 * <p>Thread: one of its own sends the signals.
 */
final class SlowFollower {
  private static final long PAUSE_MS = 100; // far below an election timeout

  private final FutureTask<Void> pauses;

  /** Begins to disturb them, for so long in all. */
  SlowFollower(List<Child> followers, double seconds) {
    pauses = new FutureTask<>(() -> {
      for (Child follower : followers) {
        disturb(follower, seconds / followers.size());
      }
      return null;
    });
    Thread thread = new Thread(pauses, "slow-follower");
    thread.setDaemon(true);
    thread.start();
  }

  private static void disturb(Child follower, double seconds) throws InterruptedException {
    long ends = System.nanoTime() + (long) (seconds * TimeUnit.SECONDS.toNanos(1));
    while (System.nanoTime() - ends < 0) {
      follower.signal("STOP");
      TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
      follower.signal("CONT");
      TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
    }
  }

  /** Waits until all followers run again. */
  void awaitEnd() throws InterruptedException {
    try {
      pauses.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("a follower could not be slowed: " + e.getCause().getMessage(), e);
    }
  }
}
