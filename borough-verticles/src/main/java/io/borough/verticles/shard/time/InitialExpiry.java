package io.borough.verticles.shard.time;

import io.borough.impl.async.Ticker;
import io.borough.verticles.statemachine.ShardStore;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a new leader from serving until it has removed what expired before its term: nothing is removed while a shard
 * has no leader. A leader serves after {@link #MAX_MS} in any case, because the backlog may be large, or the time of
 * day unknown.
 *
 * <p>Thread: the event loop.
 */
public final class InitialExpiry {
  /** 2,000 ms: with an election, that fits into the default deadline of a call. */
  public static final long MAX_MS = 2_000;

  private final LedShard shard;
  private final Ticker ticker;
  private long term = -1; // no term yet
  private long begunNanos;
  private long upToMs; // when the term began, with what the clock withholds; 0 while the leader does not know it
  private boolean done;

  /** Creates the state of one replica. */
  public InitialExpiry(LedShard shard, Ticker ticker) {
    this.shard = shard;
    this.ticker = ticker;
  }

  /** Returns whether the replica, which leads in a term and has applied all former entries, must not serve yet. */
  public boolean isPending(long ledTerm) {
    if (ledTerm != term) {
      term = ledTerm;
      begunNanos = ticker.nanos();
      upToMs = 0;
      done = false;
    }
    if (!done) {
      long nextMs = shard.nextExpiryMs();
      if (upToMs == 0 && nextMs != ShardStore.NEVER) {
        upToMs = shard.clockMs() + shard.withheldMs();
      }
      done = nextMs == ShardStore.NEVER || upToMs != 0 && nextMs > upToMs
          || ticker.nanos() - begunNanos >= TimeUnit.MILLISECONDS.toNanos(MAX_MS);
    }
    return !done;
  }
}
