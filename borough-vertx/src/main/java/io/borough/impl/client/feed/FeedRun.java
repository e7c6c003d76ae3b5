package io.borough.impl.client.feed;

import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.ChangeOptions;
import io.borough.error.BoroughException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.feed.ShardSource.Page;
import io.borough.impl.message.FeedMessages.FeedScope;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * A feed from one beginning until it fails: merges the pages of its shards in the order of their arrival, adds the
 * marks, and moves the position. A feed that starts over has a new run.
 *
 * <p>A shard is asked for its next page only when the last one was delivered. That bounds the memory, and serves the
 * shards in turn. Thread: the feed's context, except where a method says otherwise.
 */
final class FeedRun implements ShardSource.Sink {
  /** Half of the shortest {@code storage.scanIdleMs}. */
  private static final long KEEP_OPEN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Feeds node;
  private final Context context;
  private final ChangeOptions options;
  private final List<FeedScope> scopes;
  private final FeedCursor after; // null unless the run resumes
  private final FeedPosition position;
  private final Runnable onChange;
  private final Map<ShardId, ShardPoller> pollers = new HashMap<>(); // filled by the constructor
  private final List<ShardSnapshot> snapshots = new ArrayList<>();
  private final Queue<Page> pages = new ArrayDeque<>(); // the first one is being delivered
  private final BitSet served = new BitSet(); // by arc, as the next
  private final BitSet caughtUp = new BitSet();
  private Phase phase;
  private int unscanned; // shards whose entries are not all delivered
  private long keptOpenNanos; // when the idle time of the scans last began
  private boolean withinWrite;
  private boolean hasNews; // since the last CAUGHT_UP
  private boolean movedSilently; // since the last item
  private boolean stopped;
  private BoroughException failure;

  private enum Phase { BEFORE_SNAPSHOT, SNAPSHOT, CHANGES }

  /**
   * Creates a run that has not begun.
   *
   * @param startsOver whether to begin with a snapshot, whatever the options say
   * @param onChange called when the run may have another item, has started or has failed
   * @throws BoroughException when the cursor is not valid for this feed, or the node follows too many shards
   */
  FeedRun(Feeds node, Context context, FeedRequest request, Ring ring, boolean startsOver, Runnable onChange) {
    this.node = node;
    this.context = context;
    this.options = request.options();
    this.scopes = request.scopes(ring);
    this.onChange = onChange;
    FeedCursor.Origin origin = FeedCursor.Origin.of(ring.clusterId(), request.name(), request.byPrefix());
    long[] starts = request.byPrefix() ? scopes.stream().mapToLong(FeedScope::firstPoint).toArray() : new long[1];
    after = startsOver || options.getAfter() == null ? null : FeedCursor.of(options.getAfter());
    if (after != null) {
      after.ensureResumes(origin, starts, ring);
    }
    boolean hasSnapshot = after == null ? startsOver || options.isSnapshot() : after.isWithinSnapshot();
    phase = hasSnapshot ? Phase.BEFORE_SNAPSHOT : Phase.CHANGES;
    position = new FeedPosition(origin, starts, hasSnapshot);
    Permits largePages = new Permits(ShardPoller.LARGE_PAGES);
    for (int arc = 0; arc < scopes.size(); arc++) {
      FeedScope scope = scopes.get(arc);
      pollers.put(scope.shard(), new ShardPoller(node, context, this, scope, arc, options, scopes.size(), largePages));
      if (after != null && !hasSnapshot) {
        position.set(arc, after.revision(arc));
      }
    }
    node.reserve(scopes.size());
  }

  void begin() {
    Permits scans = new Permits(ShardSnapshot.OPEN_SCANS);
    boolean hasSnapshot = phase == Phase.BEFORE_SNAPSHOT;
    unscanned = hasSnapshot ? scopes.size() : 0;
    keptOpenNanos = node.messenger().ticker().nanos();
    for (int arc = 0; arc < scopes.size() && !stopped; arc++) {
      ShardPoller poller = pollers.get(scopes.get(arc).shard());
      if (hasSnapshot) {
        served.set(arc); // a snapshot needs no history, and has every write that begins from now on
        ShardSnapshot snapshot = new ShardSnapshot(node, context, this, scopes.get(arc), arc, scans, revision -> {
          unscanned--;
          poller.beginAfterRead(revision);
        });
        snapshots.add(snapshot);
        snapshot.begin();
      } else if (after == null) {
        poller.beginNow();
      } else {
        poller.beginAfter(after.revision(arc));
      }
    }
  }

  /** Returns the poller of a shard, or null when the run does not read that shard. Any thread. */
  ShardPoller pollerOf(ShardId shard) {
    return pollers.get(shard);
  }

  /** Returns the position; null until the reader has been told to discard what it holds. */
  FeedPosition position() {
    return phase == Phase.BEFORE_SNAPSHOT ? null : position;
  }

  boolean hasStarted() {
    return served.cardinality() == scopes.size();
  }

  /** Returns why the run has ended; null while it goes on, or has delivered only a part of a write. */
  BoroughException failure() {
    return withinWrite ? null : failure;
  }

  /** Returns the next item, or null when there is none now. {@link #delivered} must follow before the next call. */
  Change next() {
    position.remember(pages.isEmpty() ? 0 : pages.peek().arc());
    if (!withinWrite) {
      if (stopped) {
        return null;
      } else if (phase == Phase.BEFORE_SNAPSHOT) {
        return mark(Kind.SNAPSHOT_BEGIN);
      } else if (phase == Phase.SNAPSHOT && unscanned == 0) {
        return mark(Kind.SNAPSHOT_END);
      }
    }
    if (!pages.isEmpty()) {
      return pages.peek().changes().next();
    } else if (!options.isProgress() || phase != Phase.CHANGES) {
      return null;
    } else if (after == null && !hasStarted()) {
      return null; // a mark asks the reader to save a cursor, which has no revision yet for some shards
    } else if (hasNews && caughtUp.cardinality() == scopes.size()) {
      return mark(Kind.CAUGHT_UP);
    }
    return movedSilently ? mark(Kind.PROGRESS) : null;
  }

  private static Change mark(Kind kind) {
    return new Change(kind, null, null, null, null, 0, null, null, null, true);
  }

  /** Moves the position over the item that {@link #next} has returned, before the reader's handler gets it. */
  void delivered(Change item) {
    movedSilently = false;
    hasNews = item.kind() != Kind.CAUGHT_UP;
    if (item.kind() == Kind.SNAPSHOT_BEGIN) {
      phase = Phase.SNAPSHOT;
    } else if (item.kind() == Kind.SNAPSHOT_END) {
      phase = Phase.CHANGES;
      position.endSnapshot();
    } else if (!item.isMark()) {
      withinWrite = !item.last();
      if (phase == Phase.SNAPSHOT) {
        keepScansOpen();
      }
      Page page = pages.element();
      if (!page.changes().hasNext()) {
        pages.remove();
        position.set(page.arc(), page.revision());
        page.delivered().run();
      } else if (item.last() && !page.ofSnapshot()) {
        position.set(page.arc(), item.revision());
      }
    }
  }

  /** A slow reader may need longer for the waiting pages than a scan may be idle. One that has paused loses them. */
  private void keepScansOpen() {
    long now = node.messenger().ticker().nanos();
    if (now - keptOpenNanos >= KEEP_OPEN_NANOS) {
      keptOpenNanos = now;
      snapshots.forEach(ShardSnapshot::keepOpen);
    }
  }

  @Override
  public void add(Page page) {
    if (page.changes().hasNext()) {
      pages.add(page);
    } else {
      if (position.set(page.arc(), page.revision())) {
        movedSilently = true;
        hasNews = true;
      }
      page.delivered().run();
    }
    onChange.run();
  }

  @Override
  public void served(int arc, boolean isCaughtUp) {
    served.set(arc);
    hasNews |= !caughtUp.get(arc);
    caughtUp.set(arc, isCaughtUp);
  }

  @Override
  public void stalled(int arc) {
    caughtUp.clear(arc);
  }

  @Override
  public void fail(BoroughException cause) {
    if (!stopped) {
      failure = cause;
      stop();
      CallerContext.runLater(context, onChange); // not at once: an item may be on its way to the reader
    }
  }

  /** Ends the calls of the run. Only the rest of a write that is being delivered can still be taken. */
  void stop() {
    if (!stopped) {
      stopped = true;
      node.release(scopes.size());
      pollers.values().forEach(ShardSource::stop);
      snapshots.forEach(ShardSource::stop);
    }
  }
}
