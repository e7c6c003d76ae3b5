package io.borough.impl.async;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;

/**
 * Sets the periodic timers that run on an idle node too. They fire when the node's ticker is at a multiple of their
 * period, so timers of 250 ms, 500 ms and one second wake their event loop together. A timer that is needed only
 * while something waits is a {@link SweepTimer}.
 */
public final class Ticks {
  private Ticks() {}

  /** Does what {@link Vertx#setPeriodic(long, Handler)} does, but the first period may be shorter. */
  public static long every(Vertx vertx, Ticker ticker, long periodMs, Handler<Long> handler) {
    long nowMs = Math.floorDiv(ticker.nanos(), 1_000_000);
    return vertx.setPeriodic(periodMs - Math.floorMod(nowMs, periodMs), periodMs, handler);
  }
}
