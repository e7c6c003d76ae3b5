package io.borough.verticles.cluster.lives;

import io.borough.verticles.kit.HttpApi;
import java.util.List;

/** Reads a key of each partition again and again while something is done to the cluster, until it is closed. */
final class Probe implements AutoCloseable {
  private final Thread thread;
  private volatile long longestMs;
  private volatile boolean over;
  private volatile Throwable failure;

  /** Begins to read through these nodes, which must go on running. */
  Probe(Registers registers, List<HttpApi> apis) {
    thread = new Thread(() -> {
      try {
        while (!over) {
          for (HttpApi api : apis) {
            longestMs = Math.max(longestMs, registers.longestReadMs(api));
          }
        }
      } catch (AssertionError | RuntimeException e) {
        failure = e;
      }
    }, "probe");
    thread.start();
  }

  /** Returns how long the longest read has taken so far. */
  long longestMs() {
    return longestMs;
  }

  @Override
  public void close() {
    over = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    if (failure != null) {
      throw new AssertionError(failure);
    }
  }
}
