package io.borough.verticles.shard.write;

import io.borough.impl.async.Ticker;
import io.borough.impl.topology.FeatureLevel;
import io.borough.options.RaftOptions;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Makes batchers whose entries never wait for more writes. */
public final class Batchers {
  private Batchers() {}

  static CommandBatcher of(RaftOptions options, FeatureLevel features, IntPredicate clockAllows,
      Consumer<InFlightEntry> proposer, Ticker ticker) {
    return new CommandBatcher(options, features, clockAllows, () -> false, _ -> false, proposer, neverGathering(ticker),
        new EntryOverlap(() -> 0), ticker);
  }

  /** Returns the gathering of a shard whose node never counts as busy. */
  public static EntryGathering neverGathering(Ticker ticker) {
    return new EntryGathering(new WriteLoad(() -> 0, Runnable::run, ticker), (delayMs, task) -> { }, ticker);
  }
}
