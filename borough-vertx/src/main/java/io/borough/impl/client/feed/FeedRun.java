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
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * A feed from one beginning until it fails: merges the pages of its shards in the order of their arrival, adds the
 * marks, and moves the position. A feed that starts over has a new run. When a shard splits, the run goes on with
 * one more arc.
 *
 * <p>A shard is asked for its next page only when the last one was delivered. That bounds the memory, and serves the
 * shards in turn. Thread: the feed's context, except where a method says otherwise.
 */
final class FeedRun implements ShardSource.Sink {
  /** Half of the shortest {@code storage.scanIdleMs}. */
  private static final long KEEP_OPEN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Feeds node;
  private final Context context;
  private final FeedRequest request;
  private final ChangeOptions options;
  private final List<FeedScope> scopes; // by arc
  private final FeedCursor after; // null unless the run resumes
  private final FeedPosition position;
  private final Runnable onChange;
  private final List<ShardPoller> pollers = new ArrayList<>(); // also those that were replaced, as the next
  private final List<ShardSnapshot> snapshots = new ArrayList<>();
  private final Set<ShardId> polled = ConcurrentHashMap.newKeySet();
  private final Permits largePages = new Permits(ShardPoller.LARGE_PAGES);
  private final Permits scans = new Permits(ShardSnapshot.OPEN_SCANS);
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
    this.request = request;
    this.options = request.options();
    this.onChange = onChange;
    FeedCursor.Origin origin = FeedCursor.Origin.of(ring.clusterId(), request.name(), request.byPrefix());
    after = startsOver || options.getAfter() == null ? null : FeedCursor.of(options.getAfter());
    if (after != null) {
      after.ensureResumes(origin, ring);
    }
    boolean hasSnapshot = after == null ? startsOver || options.isSnapshot() : after.isWithinSnapshot();
    boolean resumes = after != null && !hasSnapshot;
    phase = hasSnapshot ? Phase.BEFORE_SNAPSHOT : Phase.CHANGES;
    scopes = request.scopes(ring, resumes ? after.starts() : new long[1]);
    long[] starts = request.byPrefix() ? scopes.stream().mapToLong(FeedScope::firstPoint).toArray() : new long[1];
    position = new FeedPosition(origin, starts, hasSnapshot);
    for (int arc = 0; resumes && arc < starts.length; arc++) {
      position.set(arc, after.revisionAt(starts[arc]));
    }
    node.reserve(scopes.size());
  }

  void begin() {
    keptOpenNanos = node.messenger().ticker().nanos();
    boolean hasSnapshot = phase == Phase.BEFORE_SNAPSHOT;
    int arcs = scopes.size(); // an arc that is added meanwhile has begun
    for (int arc = 0; arc < arcs && !stopped; arc++) {
      if (hasSnapshot) {
        scan(arc);
      } else if (after == null) {
        newPoller(arc).beginNow();
      } else {
        newPoller(arc).beginAfter(after.revisionAt(scopes.get(arc).firstPoint()));
      }
    }
  }

  private void scan(int arc) {
    served.set(arc); // a snapshot needs no history, and has every write that begins from now on
    unscanned++;
    ShardSnapshot snapshot = new ShardSnapshot(node, context, this, scopes.get(arc), arc, scans, revision -> {
      unscanned--;
      if (!stopped) {
        newPoller(arc).beginAfterRead(revision);
      }
    });
    snapshots.add(snapshot);
    snapshot.begin();
  }

  private ShardPoller newPoller(int arc) {
    ShardPoller poller = new ShardPoller(node, context, this, scopes.get(arc), arc, options, largePages);
    pollers.add(poller);
    polled.add(poller.scope.shard());
    return poller;
  }

  @Override
  public void pollParts(int arc, OptionalLong after) {
    divide(arc, part -> {
      ShardPoller poller = newPoller(part);
      after.ifPresentOrElse(poller::beginAfter, poller::beginNow);
    });
  }

  @Override
  public void scanParts(int arc) {
    divide(arc, this::scan);
    unscanned--;
  }

  /** Gives each shard that holds a part of an arc its own arc, and begins these. The first keeps the number. */
  private void divide(int arc, IntConsumer begin) {
    if (stopped) {
      return;
    }
    List<FeedScope> parts = scopes.get(arc).partsIn(node.ring());
    try {
      node.reserve(parts.size() - 1);
    } catch (BoroughException e) {
      fail(e);
      return;
    }
    int firstAdded = scopes.size();
    scopes.set(arc, parts.get(0));
    caughtUp.clear(arc);
    for (FeedScope part : parts.subList(1, parts.size())) {
      served.set(scopes.size(), served.get(arc));
      position.divide(arc, part.firstPoint());
      scopes.add(part);
    }
    for (int part = 0; part < parts.size() && !stopped; part++) {
      begin.accept(part == 0 ? arc : firstAdded + part - 1);
    }
  }

  @Override
  public int arcs() {
    return scopes.size();
  }

  /** Returns whether the run has had a poller of a shard. Any thread. */
  boolean hasPolled(ShardId shard) {
    return polled.contains(shard);
  }

  void leaderChanged(ShardId shard) {
    pollers.stream().filter(poller -> poller.scope.shard().equals(shard)).toList().forEach(ShardPoller::leaderChanged);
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
  public void add(Page read) {
    Page page = request.withOwn() ? read : new Page(read.arc(), new ApplicationChanges(request.name(), read.changes()),
        read.revision(), read.ofSnapshot(), read.delivered());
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
      pollers.forEach(ShardSource::stop);
      snapshots.forEach(ShardSource::stop);
    }
  }
}
