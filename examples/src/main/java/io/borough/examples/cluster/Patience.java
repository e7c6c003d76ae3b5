package io.borough.examples.cluster;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.DoubleSupplier;

/**
 * Waits for the demo's steps, and for longer on a machine that has other work. Thread: any but an event loop.
 *
 * @param loadPerCore how many threads want to run on each core; negative where the system does not tell
 */
record Patience(DoubleSupplier loadPerCore) {
  static final Patience OF_MACHINE = new Patience(() ->
      ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage() / Runtime.getRuntime().availableProcessors());

  private static final int MAX_PERIODS = 15;
  private static final double BUSY = 4;

  /** Waits for as many periods as threads have had to share a core, and at least for one. */
  <T> T await(Future<T> step, Duration period) throws ExecutionException, InterruptedException, TimeoutException {
    double highestLoad = 0;
    for (int periods = 1; ; periods++) {
      try {
        return step.get(period.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        highestLoad = Math.max(highestLoad, loadPerCore.getAsDouble());
        if (periods >= Math.min(highestLoad, MAX_PERIODS)) {
          throw new TimeoutException("not within " + period.multipliedBy(periods).toSeconds() + " s");
        }
      }
    }
  }

  /** Returns what to say after a failed step if the machine may be its cause. */
  Optional<String> advice() {
    double load = loadPerCore.getAsDouble();
    return load < BUSY ? Optional.empty() : Optional.of("this machine may be too busy for the demo: its load is "
        + Math.round(load) + " on each core. Try again when it has less to do");
  }
}
