package io.borough.impl.client.feed;

import io.borough.Change;
import io.borough.Change.Kind;
import io.borough.ChangeOptions;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.feed.ShardSource.Page;
import io.borough.impl.message.feed.FeedMessages.FeedScope;
import io.borough.impl.message.feed.ScanStart;
import io.borough.impl.message.feed.SnapshotProgress;
import io.borough.impl.topology.OwnPartitions;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.vertx.core.Context;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * A feed from one beginning until it fails: merges the pages of its shards in the order of their arrival, adds the
 * marks, and moves the position. A feed that starts over has a new run. When a shard splits, the run goes on with
 * one more arc.
 *
 * <p>A shard is asked for its next page only when the last one was delivered. That bounds the memory, and serves the
 * shards in turn. Only during a snapshot does a {@link ReadAhead} read further, and in an interleaved one the changes
 * go before the entries. Thread: the feed's context, except where a method says otherwise.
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
  private final boolean hasSnapshot;
  private final boolean interleaves;
  private final FeedPosition position;
  private final Runnable onChange;
  private final List<ShardPoller> pollers = new ArrayList<>(); // also those that were replaced, as the next
  private final List<ShardSnapshot> snapshots = new ArrayList<>();
  private final Map<Integer, RangedSnapshot> ranged = new TreeMap<>(); // by arc
  private final List<ReadAhead> readAheads = new ArrayList<>();
  private final Set<ShardId> polled = ConcurrentHashMap.newKeySet();
  private final Permits largePages = new Permits(ShardPoller.LARGE_PAGES);
  private final Permits scans = new Permits(ShardSnapshot.OPEN_SCANS);
  private final Queue<Page> pages = new ArrayDeque<>(); // the first one is being delivered
  private final Queue<Page> ranges = new ArrayDeque<>(); // the entries of an interleaved snapshot; after the pages
  private final BitSet served = new BitSet(); // by arc, as the next
  private final BitSet caughtUp = new BitSet();
  private Phase phase;
  private int unscanned; // shards whose entries are not all delivered
  private long keptOpenNanos; // when the idle time of the scans last began
  private boolean withinWrite;
  private boolean hasNews; // since the last CAUGHT_UP
  private boolean movedSilently; // since the last item
  private boolean hasCaughtUp; // at any time
  private boolean stopped;
  private BoroughException failure;

  private enum Phase { BEFORE_SNAPSHOT, SNAPSHOT, CHANGES }

  /** How a run begins. */
  enum Beginning {
    /** As the options say. */
    AS_ASKED,
    /** With a snapshot, whatever the options say. */
    OVER,
    /** With an interleaved snapshot, whatever the options say. */
    OVER_INTERLEAVED
  }

  /**
   * Creates a run that has not begun.
   *
   * @param onChange called when the run may have another item, has started or has failed
   * @throws BoroughException when the cursor is not valid for this feed, or the node follows too many shards
   */
  FeedRun(Feeds node, Context context, FeedRequest request, Ring ring, Beginning beginning, Runnable onChange) {
    this.node = node;
    this.context = context;
    this.request = request;
    this.options = request.options();
    this.onChange = onChange;
    FeedCursor.Origin origin = FeedCursor.Origin.of(ring.clusterId(), request.name(), request.byPrefix());
    boolean startsOver = beginning != Beginning.AS_ASKED;
    SnapshotProgress progress = !startsOver && options.getAfter() instanceof SnapshotProgress given ? given : null;
    after = startsOver || progress != null || options.getAfter() == null ? null : FeedCursor.of(options.getAfter());
    if (after != null) {
      after.ensureResumes(origin, ring);
    } else if (progress != null) {
      progress.ensureResumes(origin.ofProgress());
    }
    hasSnapshot = after == null ? startsOver || progress != null || options.isSnapshot() : after.isWithinSnapshot();
    interleaves = hasSnapshot
        && (options.isInterleaved() || progress != null || beginning == Beginning.OVER_INTERLEAVED);
    boolean resumes = after != null && !hasSnapshot;
    phase = progress != null ? Phase.SNAPSHOT : hasSnapshot ? Phase.BEFORE_SNAPSHOT : Phase.CHANGES;
    scopes = request.scopes(ring, resumes ? after.starts() : progress != null ? progress.starts() : new long[1]);
    long[] starts = request.byPrefix() ? scopes.stream().mapToLong(FeedScope::firstPoint).toArray() : new long[1];
    position = new FeedPosition(origin, starts, hasSnapshot, interleaves && request.isOfView());
    for (int arc = 0; resumes && arc < starts.length; arc++) {
      position.set(arc, after.revisionAt(starts[arc]));
    }
    for (int arc = 0; interleaves && arc < starts.length; arc++) {
      SnapshotProgress.Arc had = progress == null ? null : progress.arcAt(starts[arc]);
      position.set(arc, had == null ? 0 : had.revision(), had == null ? ScanStart.at(0) : had.unread());
    }
    node.reserve(scopes.size());
  }

  void begin() {
    keptOpenNanos = node.messenger().ticker().nanos();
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
    if (interleaves) {
      proceed(arc);
      return;
    }
    unscanned++;
    ShardSnapshot snapshot =
        new ShardSnapshot(node, context, this, scopes.get(arc), arc, scans, newReadAhead(arc), () -> unscanned--);
    snapshots.add(snapshot);
    snapshot.begin();
  }

  /** Continues an arc during the snapshot at its position: follows its changes, and reads what is unread in ranges. */
  private void proceed(int arc) {
    SnapshotProgress.Arc had = position.of(arc);
    ScanStart unread = had.unread() == null ? null : had.unread().within(scopes.get(arc));
    position.set(arc, had.revision(), unread);
    if (unread == null) {
      newReadAhead(arc).follow(had.revision());
      return;
    }
    unscanned++;
    RangedSnapshot snapshot =
        new RangedSnapshot(node, context, this, scopes.get(arc), arc, scans, newReadAhead(arc), (revision, rest) -> {
          position.set(arc, revision, rest);
          unscanned -= rest == null ? 1 : 0;
        });
    ranged.put(arc, snapshot);
    snapshot.begin(had.revision(), unread);
  }

  private ReadAhead newReadAhead(int arc) {
    // With progress, a replica soon answers the waiting polls that the ranges have abandoned.
    ChangeOptions own = interleaves ? new ChangeOptions(options).setProgress(true) : options;
    ReadAhead ahead = new ReadAhead(node, this, arc, sink -> newPoller(arc, sink, own), () -> phase != Phase.CHANGES);
    readAheads.add(ahead);
    return ahead;
  }

  private ShardPoller newPoller(int arc) {
    return newPoller(arc, this, options);
  }

  private ShardPoller newPoller(int arc, ShardSource.Sink sink, ChangeOptions own) {
    ShardPoller poller = new ShardPoller(node, context, sink, scopes.get(arc), arc, own, largePages);
    pollers.add(poller);
    polled.add(poller.scope.shard());
    return poller;
  }

  @Override
  public void pollParts(int arc, OptionalLong after) {
    if (phase == Phase.CHANGES) {
      divide(arc, part -> {
        ShardPoller poller = newPoller(part);
        after.ifPresentOrElse(poller::beginAfter, poller::beginNow);
      });
    } else if (position.of(arc).unread() == null) {
      divide(arc, this::proceed);
    } else {
      ranged.remove(arc).abandon();
      scanParts(arc);
    }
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
    Page page = due().peek();
    position.remember(page == null ? 0 : page.arc());
    if (!withinWrite) {
      if (stopped) {
        return null;
      } else if (phase == Phase.BEFORE_SNAPSHOT) {
        return mark(Kind.SNAPSHOT_BEGIN);
      } else if (phase == Phase.SNAPSHOT && unscanned == 0) {
        return mark(Kind.SNAPSHOT_END);
      }
    }
    if (page != null) {
      return page.changes().next();
    }
    hasCaughtUp = hasCaughtUp || phase == Phase.CHANGES && caughtUp.cardinality() == scopes.size();
    if (!options.isProgress() || phase != Phase.CHANGES) {
      return null;
    } else if (after == null && !hasStarted()) {
      return null; // a mark asks the reader to save a cursor, which has no revision yet for some shards
    } else if (hasNews && caughtUp.cardinality() == scopes.size()) {
      return mark(Kind.CAUGHT_UP);
    }
    return movedSilently ? mark(Kind.PROGRESS) : null;
  }

  /** Returns the queue whose first page is being delivered. */
  private Queue<Page> due() {
    return pages.isEmpty() ? ranges : pages;
  }

  /**
   * Returns how the next run begins after this one has lost its history. A snapshot of one moment that the changes have
   * outrun would be outrun again. If an interleaved one is outrun, the reader is slower than the writers, and only a
   * snapshot of one moment ever ends. Only the reader of a prefix expects changes within a snapshot without asking.
   */
  Beginning afterCompaction() {
    return isBehindItsSnapshot() && !interleaves && request.byPrefix() ? Beginning.OVER_INTERLEAVED : Beginning.OVER;
  }

  /** Returns whether the run began with a snapshot, and has not caught up with the changes since. */
  boolean isBehindItsSnapshot() {
    return hasSnapshot && !hasCaughtUp;
  }

  /** Returns the failure of a run whose changes have outrun its snapshot, where another snapshot is no cure. */
  private BoroughException outrun(BoroughException compacted) {
    String cure = interleaves ? "read faster"
        : "ask for an interleaved snapshot (ChangeOptions.setInterleaved, the parameter interleaved, or --interleaved)";
    return ErrorCode.COMPACTED.failure("the history has lost changes that were written since the snapshot began: "
        + cure + ", or keep more by feed.historyBytes", compacted);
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
      Queue<Page> due = due();
      Page page = due.element();
      if (!page.changes().hasNext()) {
        due.remove();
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
      (interleaves && page.ofSnapshot() ? ranges : pages).add(page);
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
      failure = cause.code() == ErrorCode.COMPACTED && isBehindItsSnapshot() ? outrun(cause) : cause;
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
      ranged.values().forEach(ShardSource::stop);
      readAheads.forEach(ReadAhead::stop);
    }
  }

  /** The changes of a page without the writes to those of {@link OwnPartitions} that a prefix does not name. */
  private static final class ApplicationChanges implements Iterator<Change> {
    private final String prefix;
    private final Iterator<Change> all;
    private Change next;
    private boolean withinWrite;

    ApplicationChanges(String prefix, Iterator<Change> all) {
      this.prefix = prefix;
      this.all = all;
    }

    @Override
    public boolean hasNext() {
      while (next == null && all.hasNext()) {
        Change change = all.next();
        boolean isWholeWrite = change.last() && !withinWrite; // a reader waits for the last change of a write
        withinWrite = !change.last();
        next = OwnPartitions.isFollowed(prefix, change.partition(), isWholeWrite ? change.key() : null)
            || OwnPartitions.isSharedDataOfAll(prefix, change.partition()) ? change : null;
      }
      return next != null;
    }

    @Override
    public Change next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      Change taken = next;
      next = null;
      return taken;
    }
  }
}
