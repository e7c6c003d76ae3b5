package io.borough.impl.client.feed;

import io.borough.Change;
import io.borough.error.BoroughException;
import io.borough.impl.client.feed.ShardSource.Page;
import io.borough.impl.client.feed.ShardSource.Sink;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Follows the changes of one arc during a snapshot, and holds those that the reader must not or does not take yet. So
 * writes to other partitions cannot push the snapshot's revision out of the history, however long the snapshot takes.
 *
 * <p>The changes are passed on up to a <i>limit</i>, which the arc's scan moves. While too many bytes are held, the
 * poller waits, and the history has to keep the rest. The end of a poller is passed on only when its changes are
 * needed. Once the snapshot has ended and nothing is held, one page is read at a time. Thread: the feed's context.
 */
final class ReadAhead implements Sink {
  private static final long ALL = Long.MAX_VALUE;
  private static final int ARC_BYTES = 1 << 20; // so that one busy arc does not take what the node's feeds share
  private static final int FEED_BYTES = 4 << 20; // for the arcs whose changes wait only for the reader
  private static final int PAGE_OVERHEAD_BYTES = 256;

  private final Feeds node;
  private final Sink run;
  private final int arc;
  private final Function<Sink, ShardPoller> pollers;
  private final BooleanSupplier inSnapshot;
  private final Queue<Page> held = new ArrayDeque<>();
  private Change first; // taken from the held pages, and not passed on; or null
  private long heldBytes;
  private long reached; // the revision up to which the changes are read
  private long passed; // and up to which they are delivered
  private long limit;
  private Runnable atLimit; // or null
  private ShardPoller poller; // null before the beginning, and after an end that nobody has needed
  private Runnable nextPoll; // null unless the poller waits
  private Runnable ending; // passes the poller's end on; or null
  private boolean answered; // whether a page has come since the last one was passed on
  private boolean delivering;
  private boolean readsAhead = true;
  private boolean stopped;

  /**
   * Creates a follower that has not begun.
   *
   * @param pollers makes a poller of the arc, which the run stops
   */
  ReadAhead(Feeds node, Sink run, int arc, Function<Sink, ShardPoller> pollers, BooleanSupplier inSnapshot) {
    this.node = node;
    this.run = run;
    this.arc = arc;
    this.pollers = pollers;
    this.inSnapshot = inSnapshot;
  }

  /** Begins to read after the revision of a scan that was just opened, and passes nothing on. */
  void beginAfterRead(long revision) {
    newPoller(revision).beginAfterRead(revision);
  }

  /** Begins to read after a revision that the shard may never have had, and passes everything on. */
  void follow(long revision) {
    ShardPoller begun = newPoller(revision);
    limit = ALL;
    begun.beginAfter(revision);
  }

  private ShardPoller newPoller(long revision) {
    reached = revision;
    passed = revision;
    limit = revision;
    poller = pollers.apply(this);
    return poller;
  }

  /** Passes nothing on that is read from now on, and returns the last revision that may still be delivered. */
  long hold() {
    limit = Math.min(limit, reached);
    return limit;
  }

  /** Passes the changes up to a revision on, and runs a task when they are delivered. */
  void passThrough(long revision, Runnable then) {
    atLimit = then;
    raise(revision);
  }

  /** Passes all changes on. */
  void passAll() {
    raise(ALL);
  }

  private void raise(long revision) {
    limit = revision;
    if (poller == null && !stopped && limit > reached) { // its failure may have passed, and must follow the entries
      poller = pollers.apply(this);
      poller.beginAfterRead(reached);
    } else if (limit > reached && limit != ALL) {
      poller.hurry();
    }
    advance();
  }

  private void advance() {
    long through = Math.min(limit, reached);
    if (stopped || delivering) {
      pollIfRoom();
    } else if (through > passed || answered && limit == ALL) {
      delivering = true;
      answered = false;
      run.add(new Page(arc, new Changes(through), through, false, () -> delivered(through)));
      pollIfRoom();
    } else if (ending != null && limit > passed) {
      stop();
      ending.run();
    } else {
      readsAhead &= limit != ALL || inSnapshot.getAsBoolean();
      pollIfRoom();
      if (atLimit != null && passed >= limit) {
        Runnable task = atLimit;
        atLimit = null;
        task.run();
      }
    }
  }

  private void delivered(long revision) {
    delivering = false;
    passed = revision;
    advance();
  }

  private void pollIfRoom() {
    int share = limit == ALL ? Math.min(ARC_BYTES, FEED_BYTES / run.arcs()) : ARC_BYTES;
    boolean hasRoom = held.isEmpty() && first == null && !delivering
        || readsAhead && heldBytes < share && node.mayReadAhead();
    if (nextPoll != null && hasRoom && !stopped) {
      Runnable poll = nextPoll;
      nextPoll = null;
      poll.run();
    }
  }

  @Override
  public void add(Page page) {
    if (page.changes().hasNext()) {
      held.add(page);
      count(PAGE_OVERHEAD_BYTES + page.bytes());
    }
    reached = page.revision();
    answered = true;
    nextPoll = page.delivered();
    advance();
    if (nextPoll != null && limit != ALL && poller != null) { // it may wait for the whole scan
      poller.suspend();
    }
  }

  private void count(long bytes) {
    if (!stopped) {
      heldBytes += bytes;
      node.countReadAhead(bytes);
    }
  }

  @Override
  public void served(int own, boolean caughtUp) {
    run.served(arc, caughtUp);
  }

  @Override
  public void stalled(int own) {
    run.stalled(arc);
  }

  @Override
  public void pollParts(int own, OptionalLong after) {
    ended(() -> run.pollParts(arc, after));
  }

  @Override
  public void fail(BoroughException failure) {
    ended(() -> run.fail(failure));
  }

  private void ended(Runnable passOn) {
    run.stalled(arc);
    poller.suspend();
    poller.stop();
    if (limit > reached) {
      ending = passOn;
      advance();
    } else {
      poller = null;
    }
  }

  @Override
  public void scanParts(int own) {
    run.scanParts(arc);
  }

  @Override
  public int arcs() {
    return run.arcs();
  }

  /** Passes no further page on. The page that is being delivered stays readable. */
  void stop() {
    count(-heldBytes);
    stopped = true;
  }

  /** The held changes up to a revision. */
  private final class Changes implements Iterator<Change> {
    private final long through;

    Changes(long through) {
      this.through = through;
    }

    @Override
    public boolean hasNext() {
      if (first == null && !held.isEmpty()) {
        Iterator<Change> page = held.element().changes();
        first = page.next();
        if (!page.hasNext()) {
          count(-PAGE_OVERHEAD_BYTES - held.remove().bytes());
        }
      }
      return first != null && first.revision() <= through;
    }

    @Override
    public Change next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      Change taken = first;
      first = null;
      pollIfRoom();
      return taken;
    }
  }
}
