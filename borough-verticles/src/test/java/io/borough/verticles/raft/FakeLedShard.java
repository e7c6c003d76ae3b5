package io.borough.verticles.raft;

import io.borough.impl.topology.ShardId;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.shard.time.LedShard;
import io.borough.verticles.statemachine.ShardStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/** A shard whose clock and whose log the test moves. */
public final class FakeLedShard implements LedShard {
  public final List<LogEntry> proposed = new ArrayList<>();
  public boolean leads = true;
  public boolean writable = true;
  public boolean expiring;
  public long nowMs = 1_000_000;
  long appliedMs = nowMs;
  public long nextExpiryMs = ShardStore.NEVER;
  public long nextTimerMs = ShardStore.NEVER;
  public Long lagMs = 0L;
  public long appliedLagMs;
  private final List<Runnable> inFlight = new ArrayList<>();

  @Override
  public boolean mayPropose() {
    return leads;
  }

  @Override
  public boolean mayWrite() {
    return leads && writable;
  }

  @Override
  public boolean isExpiring() {
    return expiring;
  }

  @Override
  public long nextExpiryMs() {
    return nextExpiryMs;
  }

  @Override
  public ShardId shard() {
    return ShardId.of(1);
  }

  @Override
  public long nextTimerMs() {
    return nextTimerMs;
  }

  @Override
  public long appliedMs() {
    return appliedMs;
  }

  @Override
  public long appliedClockLagMs() {
    return appliedLagMs;
  }

  @Override
  public long withheldMs() {
    return 0;
  }

  @Override
  public long clockMs() {
    return nowMs;
  }

  @Override
  public boolean mayTimersBeBehind() {
    return false;
  }

  @Override
  public Long clockLagMs() {
    return lagMs;
  }

  @Override
  public void propose(LongFunction<byte[]> encoder, Runnable ended) {
    proposed.add(LogEntry.of(encoder.apply(nowMs)));
    inFlight.add(ended);
  }

  /** Has the entries in flight applied. */
  public void apply() {
    appliedMs = nowMs;
    end();
  }

  /** Has the entries in flight fail. */
  public void end() {
    List<Runnable> ended = List.copyOf(inFlight);
    inFlight.clear();
    ended.forEach(Runnable::run);
  }
}
