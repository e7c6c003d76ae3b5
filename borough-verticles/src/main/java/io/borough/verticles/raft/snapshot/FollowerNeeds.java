package io.borough.verticles.raft.snapshot;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Knows from which entry on the followers of one group are catching up, so that its leader keeps that part of the log.
 *
 * <p>Any thread. Bound: one entry for each follower, while this replica leads.
 */
public final class FollowerNeeds {
  /** Stands for the first needed entry when no follower needs any. */
  public static final long NONE = Long.MAX_VALUE;

  private final Set<LongSupplier> followers = ConcurrentHashMap.newKeySet();

  FollowerNeeds() {}

  void add(LongSupplier firstNeeded) {
    followers.add(firstNeeded);
  }

  void remove(LongSupplier firstNeeded) {
    followers.remove(firstNeeded);
  }

  /** Returns the first entry that any follower needs, or {@link #NONE}. */
  public long firstIndex() {
    return followers.stream().mapToLong(LongSupplier::getAsLong).min().orElse(NONE);
  }
}
