package io.borough.verticles.raft.snapshot;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;

/**
 * Knows from which entry on the followers of one group are catching up, so that its leader keeps that part of the log.
 *
 * <p>Any thread. Bound: one entry for each follower, while this replica leads.
 */
public final class FollowerNeeds {
  /** Stands for the first needed entry when no follower needs any. */
  public static final long NONE = Long.MAX_VALUE;

  private final Set<Follower> followers = ConcurrentHashMap.newKeySet();

  /** What the leader knows of one follower. Any thread. */
  interface Follower {
    /** Returns the first entry that the log must keep for the follower, or {@link #NONE}. */
    long firstNeeded();

    /** Returns whether the follower needs a snapshot, or has got one and is still behind the leader's newest. */
    boolean isCopying();
  }

  FollowerNeeds() {}

  void add(Follower follower) {
    followers.add(follower);
  }

  void remove(Follower follower) {
    followers.remove(follower);
  }

  /** Returns the first entry that any follower needs, or {@link #NONE}. */
  public long firstIndex() {
    return followers.stream().mapToLong(Follower::firstNeeded).min().orElse(NONE);
  }

  /** Returns the first needed entry of each follower that copies the shard by a snapshot and the log after it. */
  public LongStream copies() {
    return followers.stream().filter(Follower::isCopying).mapToLong(Follower::firstNeeded)
        .filter(index -> index != NONE);
  }
}
