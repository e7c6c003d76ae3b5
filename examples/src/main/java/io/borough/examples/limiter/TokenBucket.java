package io.borough.examples.limiter;

import io.borough.ServiceActor;
import io.borough.error.HandlerException;

/** Lets one call a second pass, and twenty after a pause. Writes nothing: another node begins with a full bucket. */
public final class TokenBucket extends ServiceActor implements Limiter {
  private static final double SIZE = 20; // full again before an actor without calls is evicted
  private static final double TOKENS_PER_SECOND = 1;

  private double tokens = SIZE;
  private long filledMs;

  @Override
  public void take() {
    tokens = tokensNow();
    filledMs = turn().now().toEpochMilli();
    if (tokens < 1) {
      throw new HandlerException(429, "RATE_LIMITED", "one call a second is allowed"); // the fields stay as they are
    }
    tokens--;
  }

  @Override
  public int remaining() { // shared: it reads the fields, and changes none
    return (int) tokensNow();
  }

  private double tokensNow() {
    long passedMs = Math.max(0, state().now().toEpochMilli() - filledMs);
    return Math.min(SIZE, tokens + passedMs / 1e3 * TOKENS_PER_SECOND);
  }
}
