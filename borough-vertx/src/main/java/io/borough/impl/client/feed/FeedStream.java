package io.borough.impl.client.feed;

import io.borough.Change;
import io.borough.ChangeCursor;
import io.borough.ChangeStream;
import io.borough.TypedChange;
import io.borough.TypedChangeStream;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.client.feed.FeedRun.Beginning;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.PullStream;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireFormatException;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.streams.ReadStream;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A change feed as a stream: begins a {@link FeedRun}, delivers its items, and starts over or fails when it ends.
 *
 * <p>Thread: the context on which it was made owns the state; public methods may be called from any.
 *
 * @param <T> the items
 * @param <S> the interface of the API that the stream has
 */
public abstract class FeedStream<T, S extends ReadStream<T>> extends PullStream<T, S> {
  /** A reader that is slower than the writers starts over again and again, and each time scans its partitions. */
  private static final Backoff START_OVER = new Backoff(10, 10_000);

  private static final long RING_WAIT_MS = 100;
  private static final EscapingLog LOG = new EscapingLog(FeedStream.class);

  private final Context context; // null when the node does not run and the caller has none
  private final Function<Change, T> decode;
  private final Promise<Void> started = Promise.promise();
  private final Events events = new Events();
  private Feeds node; // null until the feed is open
  private FeedRequest request;
  private volatile FeedRun run; // null before the first, between two, and after the last
  private volatile FeedPosition position; // of the last run that has one
  private volatile ChangeCursor given;
  private int startsOver; // in quick succession
  private long begunNanos; // of the last run

  private FeedStream(Context context, Function<Change, T> decode) {
    super(context);
    this.context = context;
    this.decode = decode;
  }

  /**
   * What a feed is opened with.
   *
   * @param context the caller's; may be null when {@code node} throws
   * @param node throws while the node does not run
   * @param request throws when an argument is invalid
   */
  public record Opening(Context context, Supplier<Feeds> node, Supplier<FeedRequest> request) {
    /** Returns the feed for a view, which must see the end of every entry from which it may have rows. */
    public Opening ofView() {
      return new Opening(context, node, () -> {
        FeedRequest asked = request.get();
        return new FeedRequest(asked.name(), asked.byPrefix(), asked.options(), true);
      });
    }
  }

  /** Opens a feed. One that cannot begin reports that to its exception handler. */
  public static ChangeStream of(Opening opening) {
    Untyped feed = new Untyped(opening.context());
    feed.open(opening);
    return feed;
  }

  /** Opens a feed whose changes are decoded by a function, which throws only a {@link BoroughException}. */
  public static <K, V> TypedChangeStream<K, V> typed(Opening opening, Function<Change, TypedChange<K, V>> decode) {
    Typed<K, V> feed = new Typed<>(opening.context(), decode);
    feed.open(opening);
    return feed;
  }

  final void open(Opening opening) {
    try {
      request = opening.request().get();
      given = request.options().getAfter();
      node = opening.node().get();
    } catch (BoroughException e) {
      fail(e); // on this thread, which alone knows the stream so far
      return;
    }
    if (!run(this::register)) {
      started.tryFail(Feeds.stopped());
    }
  }

  private void register() {
    try {
      node.add(events);
    } catch (BoroughException e) {
      fail(e);
      return;
    }
    if (Contexts.isDeployment(context)) {
      if (Contexts.isClosed(context)) { // it takes no more hooks, and nobody would close the feed
        fail(ErrorCode.STOPPED.failure("the feed's verticle is undeployed"));
        return;
      }
      Contexts.addCloseHook(context, events);
    }
    begin(Beginning.AS_ASKED);
  }

  private void begin(Beginning beginning) {
    if (isDone()) {
      return;
    }
    Ring ring = node.ring();
    if (ring == null) { // the node has not joined yet
      ShardSource.after(context, RING_WAIT_MS, () -> begin(beginning));
      return;
    }
    begunNanos = node.messenger().ticker().nanos();
    try {
      node.ensureOpen();
      run = new FeedRun(node, context, request, ring, beginning, this::changed);
    } catch (BoroughException e) {
      ended(e, Beginning.OVER);
      return;
    }
    showPosition();
    run.begin();
    changed();
  }

  private void showPosition() {
    FeedPosition next = run.position();
    if (next != null) {
      position = next;
    }
  }

  private void changed() {
    FeedRun current = run;
    if (current != null && !started.future().isComplete() && current.hasStarted()) {
      started.tryComplete();
    }
    deliver();
  }

  @Override
  protected final T poll() {
    try {
      Change change = run == null ? null : run.next();
      if (change == null) {
        return null;
      }
      T item = decode.apply(change); // first, so that the cursor never passes a change that the reader did not get
      run.delivered(change);
      if (change.isMark()) {
        showPosition();
      }
      return item;
    } catch (BoroughException | WireFormatException e) {
      fail(Failures.of(e));
      return null;
    }
  }

  @Override
  protected final void aborted(BoroughException cause) {
    release();
    if (position != null) {
      position.rewind();
    }
    started.tryFail(cause);
  }

  @Override
  protected final void advance() {
    BoroughException failure = run == null ? null : run.failure();
    if (failure != null) {
      boolean isCompacted = failure.code() == ErrorCode.COMPACTED;
      Beginning next = isCompacted ? run.afterCompaction() : Beginning.OVER;
      boolean mayRepeat = isCompacted && run.isBehindItsSnapshot() && next == Beginning.OVER;
      if (mayRepeat && request.options().isStartOver() && node.mayWarn()) { // its reader gets no failure
        LOG.warn("A feed starts over, and may never catch up, because " + failure.getMessage());
      }
      run = null;
      ended(failure, next);
    }
  }

  private void ended(BoroughException failure, Beginning next) {
    if (failure.code() == ErrorCode.SCAN_EXPIRED
        || failure.code() == ErrorCode.COMPACTED && request.options().isStartOver()) {
      startsOver = node.messenger().ticker().nanos() - begunNanos > 2 * START_OVER.maxNanos() ? 0 : startsOver;
      ShardSource.after(context, START_OVER.delayMs(startsOver++), () -> begin(next));
    } else {
      fail(failure);
    }
  }

  private void fail(BoroughException cause) {
    BoroughException failure = Failures.received(cause);
    release();
    if (hadHandler() && context != null) {
      emitFailureOrReport(failure);
    } else {
      emitFailure(failure); // the reader may still be setting its handlers
    }
    started.tryFail(failure);
  }

  private void release() {
    if (run != null) {
      run.stop();
      run = null;
    }
    if (node != null) {
      node.remove(events);
      Contexts.removeCloseHook(context, events);
    }
  }

  @Override
  protected final void readerLeft() {
    close();
  }

  /** See {@link ChangeStream#cursor()}. */
  public final ChangeCursor cursor() {
    FeedPosition known = position;
    return known == null ? given : known.cursor();
  }

  /** See {@link ChangeStream#started()}. */
  public final Future<Void> started() {
    return CallerContext.returning(started.future());
  }

  /** See {@link ChangeStream#close()}. */
  public final Future<Void> close() {
    Promise<Void> closed = Promise.promise();
    boolean accepted = run(() -> {
      endSilently();
      release();
      started.tryFail(ErrorCode.STOPPED.failure("the feed was closed"));
      closed.complete();
    });
    return accepted ? CallerContext.returning(closed.future()) : Future.succeededFuture();
  }

  /** Takes what happens to the feed's node and to its verticle. Thread: any. */
  private final class Events implements Feeds.Listener, Closeable {
    @Override
    public void leaderChanged(ShardId shard) {
      FeedRun current = run;
      if (current != null && current.hasPolled(shard)) {
        CallerContext.runLater(context, () -> current.leaderChanged(shard));
      }
    }

    @Override
    public void nodeStopped() {
      CallerContext.runLater(context, () -> {
        if (run == null) {
          fail(Feeds.stopped());
        } else {
          run.fail(Feeds.stopped());
          deliver();
        }
      });
    }

    @Override
    public void close(Completable<Void> completion) {
      FeedStream.this.close().onComplete(completion);
    }
  }

  private static final class Untyped extends FeedStream<Change, ChangeStream> implements ChangeStream {
    Untyped(Context context) {
      super(context, Function.identity());
    }
  }

  private static final class Typed<K, V> extends FeedStream<TypedChange<K, V>, TypedChangeStream<K, V>>
      implements TypedChangeStream<K, V> {
    Typed(Context context, Function<Change, TypedChange<K, V>> decode) {
      super(context, decode);
    }
  }
}
