package io.borough.verticles.shard.task;

/**
 * The tokens for one node's share of a rate. The bucket begins empty, and holds the tokens of a second, but at least
 * one. At a rate of 0 it loses its tokens, so a node that leads no shard saves none for its next term.
 *
 * <p>Thread: one at a time.
 */
final class TokenBucket {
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

  private double capacity() {
    return perSecond == 0 ? 0 : Math.max(1, perSecond);
  }

  /** Returns the whole tokens. */
  int tokens() {
    return (int) tokens;
  }

  void take() {
    tokens--;
  }

  /** Returns the milliseconds from the last filling until there is a whole token; {@code Long.MAX_VALUE} for never. */
  long untilTokenMs() {
    return (long) Math.ceil(1_000 * (1 - tokens) / perSecond);
  }
}
