package io.borough.impl.view;

import io.borough.impl.async.LastingLag;
import io.borough.impl.message.StatusMessages.KeeperLag;
import java.util.concurrent.TimeUnit;

/**
 * Decides from the states of a node's follower whether its view lags: it stays far behind, it is built again and again,
 * or its build does not end. One build is no lag, because every new version and every restore needs one. A stuck view
 * is reported as such.
 *
 * <p>Thread: the keeper's context; any thread may call {@link #verdict}.
 */
final class ViewArrears {
  /** 3: a failover may cost a second build. */
  private static final int TOO_MANY_BUILDS = 3;
  private static final long LONG_BUILD_MS = TimeUnit.MINUTES.toMillis(10);
  /** 60 s: a view that has been current for this long is done with its builds. */
  private static final long SETTLED_MS = 60_000;
  /** 15 s: longer than the pause between two followers of one node. After it, another node follows. */
  private static final long REPLACED_MS = 15_000;

  private final String name;
  private LastingLag lag; // null while this node is not the view's follower
  private long generation; // the last that the follower has written
  private int builds; // since the view has last settled
  private long followedNanos; // the last time that a follower ran
  private long builtNanos; // the last time that the view was not building
  private long behindNanos; // the last time that the view was building or late
  private volatile KeeperLag verdict;

  ViewArrears(String name) {
    this.name = name;
  }

  /** Returns how the view lags, or null. */
  KeeperLag verdict() {
    return verdict;
  }

  /** Takes the state of this node's follower. */
  void note(LocalFollower.Status status, long nowNanos) {
    if (!status.following()) {
      if (msBetween(followedNanos, nowNanos) >= REPLACED_MS) {
        forget();
      }
      return;
    }
    if (lag == null) {
      lag = new LastingLag();
      generation = status.building() ? ViewHead.NONE : status.generation();
      builtNanos = nowNanos;
      behindNanos = nowNanos;
    }
    followedNanos = nowNanos;
    countBuilds(status, nowNanos);
    if (!status.building() || status.stuck()) {
      builtNanos = nowNanos;
    }
    lag.note(status.building() || status.stuck() ? 0 : status.lagMs(), nowNanos);
    long buildingMs = msBetween(builtNanos, nowNanos);
    boolean lags = builds >= TOO_MANY_BUILDS || buildingMs >= LONG_BUILD_MS || lag.lastingMs() > 0;
    verdict = !lags || status.stuck() ? null : new KeeperLag(name, builds >= TOO_MANY_BUILDS ? builds : 0,
        buildingMs >= LONG_BUILD_MS ? buildingMs : 0, lag.lastingMs());
  }

  /** Counts by generations, because a small view's build may begin and end between two calls. */
  private void countBuilds(LocalFollower.Status status, long nowNanos) {
    boolean isNew = status.generation() != generation && status.generation() != ViewHead.NONE;
    if (isNew) {
      generation = status.generation();
      builds++;
    }
    if (isNew || status.building() || status.lagMs() >= LastingLag.LATE_MS) {
      behindNanos = nowNanos;
    } else if (msBetween(behindNanos, nowNanos) >= SETTLED_MS) {
      builds = 0;
    }
  }

  /** Forgets the view's past, since this node no longer follows it. */
  void forget() {
    lag = null;
    builds = 0;
    verdict = null;
  }

  private static long msBetween(long fromNanos, long toNanos) {
    return TimeUnit.NANOSECONDS.toMillis(toNanos - fromNanos);
  }
}
