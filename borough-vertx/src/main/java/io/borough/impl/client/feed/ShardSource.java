package io.borough.impl.client.feed;

import io.borough.Change;
import io.borough.error.BoroughException;
import io.borough.error.RejectedException;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.Contexts;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.vertx.core.Context;
import java.time.Duration;
import java.util.Iterator;
import java.util.OptionalLong;
import java.util.concurrent.RejectedExecutionException;
import java.util.random.RandomGenerator;

/** The part of a feed that reads from one shard, one page at a time. Thread: the feed's context. */
abstract class ShardSource {
  /** Each pause is random, up to this delay, because the feeds of a node that dies fail together. */
  private static final Backoff BACKOFF = new Backoff(10, 1_000);

  private static final int LOGGED_FAILURES = 30; // after a quarter of a minute or more
  private static final LogLimiter LIMITER = new LogLimiter(1, Duration.ofSeconds(10)); // thousands may wait
  private static final EscapingLog LOG = new EscapingLog(ShardSource.class);

  final Feeds node;
  final Sink sink;
  final FeedScope scope;
  final int arc;
  private final Context context;
  private int failures; // in a row
  private boolean stopped;

  /**
   * Changes or entries of one shard.
   *
   * @param revision the shard's position when all are delivered
   * @param ofSnapshot whether the changes are entries of a snapshot, whose revisions are no positions
   * @param delivered called when all are delivered
   * @param bytes of a poll's changes; 0 for any other page
   */
  record Page(int arc, Iterator<Change> changes, long revision, boolean ofSnapshot, Runnable delivered, int bytes) {
    Page(int arc, Iterator<Change> changes, long revision, boolean ofSnapshot, Runnable delivered) {
      this(arc, changes, revision, ofSnapshot, delivered, 0);
    }
  }

  /** Takes what the sources of a feed have read. */
  interface Sink {
    /** Takes a page, which may be empty. A source has one page at a time. */
    void add(Page page);

    /** Notes that a replica has served the arc's position. The page follows. */
    void served(int arc, boolean caughtUp);

    /** Notes that a call has failed and is repeated. */
    void stalled(int arc);

    /**
     * Replaces the poller of an arc that has moved or split by one for each of its shards.
     *
     * @param after the revision after which they begin; without one, each begins at its shard's last
     */
    void pollParts(int arc, OptionalLong after);

    /** Replaces the unopened scan of an arc that has moved or split by one for each of its shards. */
    void scanParts(int arc);

    /** Returns how many arcs the feed has now. */
    int arcs();

    /** Ends all sources of the feed. */
    void fail(BoroughException failure);
  }

  /**
   * Creates a source that has not begun.
   *
   * @param arc the number of the scope's arc in the feed
   */
  ShardSource(Feeds node, Context context, Sink sink, FeedScope scope, int arc) {
    this.node = node;
    this.context = context;
    this.sink = sink;
    this.scope = scope;
    this.arc = arc;
  }

  /** Ends the source: it sends nothing more, and ignores replies. */
  void stop() {
    stopped = true;
  }

  final boolean isStopped() {
    return stopped;
  }

  /** Returns whether a split has given the scope, or a part of it, to another shard. */
  final boolean hasMoved() {
    return !scope.agreesWith(node.ring());
  }

  /** Resets the back-off. */
  final void succeeded() {
    failures = 0;
  }

  /** Runs a task after a back-off, or fails the feed when the failure says that no attempt can succeed. */
  final void retry(BoroughException failure, Runnable task) {
    if (failure instanceof RejectedException) {
      sink.fail(failure);
      return;
    }
    if (failures == LOGGED_FAILURES && LIMITER.allows()) {
      LOG.warn("A feed has failed " + LOGGED_FAILURES + " times in a row to read shard " + scope.shard()
          + ", and keeps trying: " + failure);
    }
    sink.stalled(arc);
    after(context, 1 + random().nextLong(BACKOFF.delayMs(failures++)), () -> {
      if (!stopped) {
        task.run();
      }
    });
  }

  /** Runs a task on a context after a delay, unless the context ends first. */
  static void after(Context context, long delayMs, Runnable task) {
    try {
      Contexts.setTimer(context, delayMs, timer -> task.run());
    } catch (RejectedExecutionException e) {
      return; // the Vert.x was closed, and no handler can be called any more
    }
  }

  final RandomGenerator random() {
    return node.messenger().ticker().environment().random();
  }
}
