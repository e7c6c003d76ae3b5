package io.borough.verticles.storage.feed;

import io.borough.impl.message.feed.FeedMessages.FeedPoll;
import io.borough.impl.transport.Inbound;
import java.util.concurrent.TimeUnit;

/** A poll from its arrival to its answer. One thread has it at a time: a worker, or one with its window's lock. */
final class OpenPoll {
  private final Inbound<FeedPoll> inbound;
  private final FeedWindow window;
  private final long waitsUntilNanos;
  private long position;
  private boolean due;

  /**
   * Opens a poll.
   *
   * @param waitMs how long it may wait for a change
   */
  OpenPoll(Inbound<FeedPoll> inbound, FeedWindow window, long waitMs) {
    this.inbound = inbound;
    this.window = window;
    this.waitsUntilNanos = inbound.ticker().nanos() + TimeUnit.MILLISECONDS.toNanos(waitMs);
    this.position = inbound.message().after();
  }

  Inbound<FeedPoll> inbound() {
    return inbound;
  }

  FeedPoll request() {
    return inbound.message();
  }

  FeedWindow window() {
    return window;
  }

  /** Returns the revision up to which the feed is known to have no change. */
  long position() {
    return position;
  }

  /** Notes that the feed has no change up to a revision. */
  void pass(long revision) {
    position = Math.max(position, revision);
  }

  /** Has the poll answered, also without a change. */
  void endWait() {
    due = true;
  }

  boolean mayWait() {
    return !due && inbound.ticker().nanos() - waitsUntilNanos < 0;
  }
}
