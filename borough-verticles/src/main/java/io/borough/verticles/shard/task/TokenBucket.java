package io.borough.verticles.shard.task;

/**
 * The tokens of a rate. The bucket begins empty, and holds the tokens of a second, but at least one. At a rate of 0 it
 * loses its tokens.
 *
 * <p>Thread: one at a time.
 */
final class TokenBucket {
  private static final double MICROS = 1e6;

  private double tokens;
  private double perSecond;
  private long filledNanos;

  TokenBucket(long nowNanos) {
    filledNanos = nowNanos;
  }

  /** Adds the tokens that the rate so far has earned, and goes on at another rate. */
  void setRate(double nextPerSecond, long nowNanos) {
    fill(nowNanos);
    perSecond = nextPerSecond;
    tokens = Math.min(tokens, capacity());
  }

  /** Adds the tokens that have been earned since the last call. */
  void fill(long nowNanos) {
    tokens = Math.min(capacity(), tokens + perSecond * (nowNanos - filledNanos) / 1e9);
    filledNanos = nowNanos;
  }

  void fillUp() {
    tokens = capacity();
  }

  /** Returns the millionths of tokens, or {@code Long.MAX_VALUE} without a rate. */
  long microTokens() {
    return perSecond == 0 ? Long.MAX_VALUE : (long) (tokens * MICROS);
  }

  void limitTo(long microTokens) {
    tokens = Math.min(tokens, microTokens / MICROS);
  }

  /** Keeps at most the tokens that the rate earns in a time. */
  void limitToEarnedIn(long ms) {
    tokens = Math.min(tokens, perSecond * Math.max(0, ms) / 1_000);
  }

  double capacity() {
    return perSecond == 0 ? 0 : Math.max(1, perSecond);
  }

  /** Returns the whole tokens. */
  int tokens() {
    return (int) tokens;
  }

  void take(long count) {
    tokens = Math.max(0, tokens - count);
  }

  /** Returns the milliseconds from the last filling until there is a whole token; {@code Long.MAX_VALUE} for never. */
  long untilTokenMs() {
    return (long) Math.ceil(1_000 * (1 - tokens) / perSecond);
  }
}
