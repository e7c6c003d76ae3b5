package io.borough.verticles.kit;

import io.borough.testing.Futures;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;

/** How a test waits and reads the time, so that the same steps run on real nodes and in the simulation. */
public interface Waits {
  /** Blocks the test's thread. */
  Waits REAL = new Waits() {
    @Override
    public <T> T await(Future<T> future) {
      return Futures.await(future);
    }

    @Override
    public void until(Duration limit, BooleanSupplier condition) {
      Awaitility.await().pollInSameThread().pollInterval(Duration.ofMillis(5)).atMost(limit)
          .until(condition::getAsBoolean);
    }

    @Override
    public Instant now() {
      return Instant.now();
    }

    @Override
    public long nanos() {
      return System.nanoTime();
    }
  };

  /** Returns a future's result, or throws its cause. */
  <T> T await(Future<T> future);

  /** Polls a condition, which may itself wait, and fails at the limit. */
  void until(Duration limit, BooleanSupplier condition);

  default void until(BooleanSupplier condition) {
    until(Futures.PATIENCE, condition);
  }

  Instant now();

  long nanos();
}
