package io.borough.impl.view;

import io.borough.ChangeStream;
import io.borough.impl.async.Deadline;

/**
 * Detects that the follower of a view, which runs on another node, has died or hangs.
 *
 * <p>An idle follower writes nothing, not even heartbeats, so silence alone proves nothing. The watch therefore reads
 * the view's feed from the stored cursor. Once that feed shows work, the follower has a short time to write. A follower
 * that builds the view, or retries a failure, always has work.
 *
 * <p>Thread: the keeper's context.
 */
final class FollowerWatch {
  private static final long PATIENCE_MS = 2_000;
  /** A takeover begins a build without progress again, and a stuck follower pauses between its attempts. */
  private static final long LONG_PATIENCE_MS = 6_000;

  private enum State {
    /** The follower has just written. */
    ALIVE,
    /** The follower is silent, and the feed has shown no work for it. */
    IDLE,
    /** The follower has work, and must write before the deadline. */
    WRITE_DUE
  }

  private final ViewHost host;
  private final ViewProbe probe;
  private long lastSignOfLife;
  private ChangeStream feed; // opened on entering IDLE
  private Deadline deadline; // set on entering WRITE_DUE

  FollowerWatch(ViewHost host, ViewProbe probe) {
    this.host = host;
    this.probe = probe;
  }

  /**
   * Takes what the keeper has just read, and returns whether the follower has missed its deadline.
   *
   * @param signOfLife the revision of the last write of the head or the heartbeat
   */
  boolean findsAbandoned(ViewHead head, long signOfLife) {
    if (signOfLife != lastSignOfLife) {
      lastSignOfLife = signOfLife;
      reset();
    } else if (state() != State.WRITE_DUE && (head.isBuilding() || head.failure() != null)) {
      expectWriteWithin(head.progress() != null && head.failure() == null ? PATIENCE_MS : LONG_PATIENCE_MS);
    } else if (state() == State.ALIVE) {
      feed = probe.watch(head.cursor(), () -> expectWriteWithin(PATIENCE_MS));
    }
    return state() == State.WRITE_DUE && deadline.hasPassed();
  }

  private State state() {
    if (deadline != null) {
      return State.WRITE_DUE;
    }
    return feed != null ? State.IDLE : State.ALIVE;
  }

  private void expectWriteWithin(long patienceMs) {
    deadline = Deadline.after(host.ticker(), patienceMs);
  }

  /** Closes the feed, and regards the follower as alive. */
  void reset() {
    if (feed != null) {
      feed.close();
    }
    feed = null;
    deadline = null;
  }
}
