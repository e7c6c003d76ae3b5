package io.borough.impl.client.request;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.Subscribers;
import io.borough.Subscription;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Scheduler;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.routing.Breaks;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.PullStream;
import io.borough.impl.flow.Reading;
import io.borough.impl.flow.SourceClaim;
import io.borough.impl.flow.Sources;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.log.LogLimiter;
import io.vertx.core.AsyncResult;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.streams.ReadStream;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Reads a stream, and asks for it again from the last item when it breaks.
 *
 * <p>It has one source at a time, of which it fetches one item at a time. A source that breaks while an item waits is
 * replaced when that item was read, so that a reader that has paused costs nobody anything.
 *
 * <p>Thread: the context on which it was made owns the state; methods may be called from any.
 */
public final class FollowingStream<T, C extends Comparable<? super C>> extends PullStream<T, Subscription<T>>
    implements Subscription<T>, Closeable {
  /** Each pause is random, up to this delay, because thousands of readers lose their streams together. */
  private static final Backoff BACKOFF = new Backoff(100, 10_000);
  private static final int LOGGED_LOSSES = 10; // after some 20 seconds
  private static final LogLimiter LIMITER = new LogLimiter(1, Duration.ofSeconds(10)); // thousands may wait
  private static final EscapingLog LOG = new EscapingLog(FollowingStream.class);

  private final Context context;
  private final Scheduler scheduler;
  private final BooleanSupplier nodeRuns;
  private final Function<C, Future<ReadStream<T>>> subscribe;
  private final Function<T, C> cursorOf;
  private final Ticker ticker;

  private C last; // the cursor of the last item
  private C askedAfter; // the cursor of the last request
  private ReadStream<T> source; // null while there is none
  private Reading reading; // of the last source
  private SourceClaim claim; // to the last source; null before the first
  private boolean busy; // asks for a source, or pauses before that
  private boolean subscribed; // has had a source
  private long subscribedNanos;
  private boolean gained; // the last source has given something new
  private int losses; // since the last new item
  private T held; // an item that its reader has not asked for yet
  private boolean ended; // by its source, or by a failure
  private BoroughException failure;
  private boolean begun; // has asked for a source

  public FollowingStream(Context context, Scheduler scheduler, BooleanSupplier nodeRuns, C after,
      Function<C, Future<ReadStream<T>>> subscribe, Function<T, C> cursorOf, Ticker ticker) {
    super(context);
    this.context = context;
    this.scheduler = scheduler;
    this.nodeRuns = nodeRuns;
    this.ticker = ticker;
    this.last = after;
    this.subscribe = subscribe;
    this.cursorOf = cursorOf;
  }

  @Override
  public Future<Void> close() {
    Promise<Void> closed = CallerContext.promise(context.owner());
    boolean accepted = run(() -> {
      abandon();
      closed.complete();
    });
    return accepted ? closed.future() : Future.succeededFuture();
  }

  /** Called when the context's verticle is undeployed. */
  @Override
  public void close(Completable<Void> completion) {
    close().onComplete(completion);
  }

  @Override
  protected T poll() {
    T item = held;
    held = null;
    return item;
  }

  @Override
  protected void delivered(T item) {
    if (source != null) {
      of(source, () -> source.fetch(1));
    }
  }

  @Override
  protected void aborted(BoroughException cause) {
    abandon();
  }

  @Override
  protected void advance() {
    if (held != null) {
      return;
    }
    if (ended) {
      release();
      if (failure == null) {
        emitEnd();
      } else {
        emitFailureOrReport(failure);
      }
    } else if (source == null && !busy && (begun ? hasHandler() : hadHandler())) { // the first handler begins it
      ask();
    }
  }

  @Override
  protected void readerLeft() {
    abandon();
  }

  private void ask() {
    assert source == null && !busy && held == null && !ended
        || broken("a followed stream is requested beside a source, a request, an unread item or its end");
    assert askedAfter == null || last.compareTo(askedAfter) >= 0 || broken("a followed stream's cursor has gone back");
    askedAfter = last;
    if (!begun && Contexts.isDeployment(context)) {
      Contexts.addCloseHook(context, this);
    }
    begun = true;
    busy = true;
    Future<ReadStream<T>> asked;
    try {
      asked = Objects.requireNonNullElse(subscribe.apply(last), Future.succeededFuture());
    } catch (Throwable e) { // the application's function
      asked = Future.failedFuture(e);
    }
    asked.onComplete(answer -> {
      if (!run(() -> answered(answer))) {
        letGo(answer.result());
      }
    });
  }

  private void answered(AsyncResult<ReadStream<T>> answer) {
    assert busy && source == null || broken("a followed stream gets a source that it has not asked for");
    busy = false;
    ReadStream<T> next = answer.result();
    if (isDone()) {
      letGo(next);
    } else if (answer.failed()) {
      lost(answer.cause());
    } else if (next == null) {
      stop(Failures.received(
          ErrorCode.INVALID_ARGUMENT.failure("the function that asks for the stream returned none")));
    } else {
      subscribed = true;
      subscribedNanos = ticker.nanos();
      gained = false;
      source = next;
      of(next, () -> read(next));
    }
  }

  private void read(ReadStream<T> next) {
    reading = Reading.of(next, "the stream");
    claim = SourceClaim.open(next);
    if (!claim.take()) {
      throw SourceClaim.refusal();
    }
    next.pause().exceptionHandler(cause -> of(next, () -> sourceFailed(cause)))
        .endHandler(Sources.atEnd(next, () -> of(next, this::ended)));
    next.handler(item -> of(next, () -> take(item))).fetch(1);
  }

  /** Runs a task that concerns a source, unless the source was released. What it throws ends the subscription. */
  private void of(ReadStream<T> one, Runnable task) {
    run(() -> {
      try {
        if (source == one) {
          task.run();
        }
      } catch (Throwable e) { // the application's source or function, or its cursor is null
        stop(Failures.of(e));
      }
    });
  }

  private void take(T item) {
    reading.took(0);
    C cursor = cursorOf.apply(item);
    if (last != null && cursor.compareTo(last) <= 0) {
      source.fetch(1);
      return;
    }
    last = cursor;
    gained = true;
    losses = 0;
    held = item;
    deliver();
  }

  private void ended() {
    reading.ended();
    forgetSource();
    ended = true;
    deliver();
  }

  private void stop(BoroughException cause) {
    leaveSource();
    failure = cause;
    ended = true;
    deliver();
  }

  private void sourceFailed(Throwable cause) {
    forgetSource();
    if (ticker.nanos() - subscribedNanos > BACKOFF.maxNanos()) {
      losses = 0; // it has worked, though there may have been nothing new
    }
    lost(cause);
  }

  /** Asks again, after a break or a refusal. */
  private void lost(Throwable cause) {
    BoroughException loss = Failures.of(cause);
    if (!isTemporary(loss, subscribed, nodeRuns)) {
      stop(loss);
      return;
    }
    if (losses == LOGGED_LOSSES && LIMITER.allows()) {
      LOG.warn("A followed stream has failed " + LOGGED_LOSSES + " times in a row, and is requested again: "
          + loss);
    }
    long most = hasMore(loss) && gained ? 1 : BACKOFF.delayMs(losses++);
    busy = true;
    scheduler.after(1 + ticker.environment().random().nextLong(most), () -> {
      busy = false;
      deliver();
    });
  }

  private static boolean hasMore(BoroughException loss) {
    return loss instanceof HandlerException answer && answer.reason().equals(Subscribers.MORE);
  }

  /** Returns whether the stream is requested again: after a break, and after the failures that are named here. */
  static boolean isTemporary(BoroughException loss, boolean subscribed, BooleanSupplier nodeRuns) {
    return switch (loss.code()) {
      case HANDLER_REFUSED -> hasMore(loss);
      case STOPPED -> nodeRuns.getAsBoolean(); // otherwise another node has stopped
      case REPLY_HAD_STREAMS -> true; // whoever asks twice has two streams
      case NO_HANDLER, TURN_FAILED, ACTIVATION_FAILED, HANDLER_FAILED ->
          subscribed; // it has worked: nodes may be being replaced
      default -> Breaks.isBreak(loss);
    };
  }

  private void abandon() {
    endSilently();
    held = null;
    release();
  }

  private void release() {
    Contexts.removeCloseHook(context, this);
    leaveSource();
  }

  private void leaveSource() {
    ReadStream<T> gone = source;
    forgetSource(); // first: it may give something while it is released
    run(() -> letGo(gone)); // the context reports what the source throws
  }

  private void forgetSource() {
    source = null;
    if (claim != null) {
      claim.close();
    }
  }

  /** Abandons a stream, perhaps one that has had no handler yet. Ignores null, and what another call has. */
  private static void letGo(ReadStream<?> stream) {
    if (stream != null && !SourceClaim.isOpen(stream)) {
      stream.pause().handler(item -> { }).endHandler(null).exceptionHandler(null).handler(null).resume();
    }
  }
}
