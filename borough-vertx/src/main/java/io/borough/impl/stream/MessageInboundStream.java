package io.borough.impl.stream;

import static io.borough.impl.invariant.Invariants.MAX_ITEMS;
import static io.borough.impl.invariant.Invariants.broken;
import static io.borough.impl.invariant.Invariants.onThreadOf;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.PullStream;
import io.borough.impl.message.StreamMessages.StreamCredit;
import io.borough.impl.message.StreamMessages.StreamReset;
import io.borough.impl.topology.BusId;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Delivers received buffers as far as there is demand, and grants the writer more credit as it delivers.
 *
 * <p>Thread: the context on which it was made owns the plain fields; handlers and demand may be set from any.
 */
final class MessageInboundStream extends PullStream<Buffer, InboundStream> implements InboundStream, Closeable {
  private static final Handler<Buffer> DISCARD = bytes -> { }; // for a stream that is resumed without a handler
  private static final long REPORT_NANOS = 10_000_000; // the least time between two reports of progress

  private final MessageStreams streams;
  private final BusId peer;
  private final long streamId;
  private final Context context;
  private final Ticker ticker;
  private final AtomicBoolean over = new AtomicBoolean(); // the other end needs no further message
  private final Promise<Void> ended = Promise.promise();
  private volatile IdleDeadline deadline; // null without an idle timeout
  private volatile boolean failsOnUndeploy;
  private volatile Deadline patience; // null unless the stream is of a request with a fixed deadline
  private volatile boolean fetched; // demand was asked for
  private volatile boolean abandoned;
  private volatile boolean passedOn; // piped to another stream, whose reader alone counts
  private volatile long askedNanos; // when the reader last began or ceased to ask for something
  private volatile boolean aborted;

  private final CreditWindow window = new CreditWindow();
  private final WindowGrowth growth;
  private final Queue<Received> unread = new ArrayDeque<>(); // as many bytes as were granted
  private Received handled; // which the handler has now, or null
  private StreamHasher hasher; // null for none
  private Handler<Buffer> observer = DISCARD;
  private long nextSeq;
  private boolean endSeen;
  private boolean writerWaits; // for the report that the reader has begun
  private BoroughException failure;
  private boolean cutOff; // the failure is no fault, so the context is not told of it
  private long reportedNanos; // when the writer was last told of progress

  /** A frame and the length with which it was counted: the application may append to the buffer. */
  private record Received(Buffer bytes, int length) {}

  MessageInboundStream(MessageStreams streams, BusId peer, long streamId, Context context) {
    super(context);
    this.streams = streams;
    this.peer = peer;
    this.streamId = streamId;
    this.context = context;
    this.ticker = streams.ticker();
    this.askedNanos = ticker.nanos();
    this.reportedNanos = askedNanos;
    this.growth = streams.newGrowth(peer, askedNanos);
  }

  BusId peer() {
    return peer;
  }

  long streamId() {
    return streamId;
  }

  /** Grants the first credit. Called on the stream's context. */
  void begin() {
    if (Contexts.isDeployment(context)) {
      Contexts.addCloseHook(context, this);
    }
    streams.sendMessage(peer, new StreamCredit(streamId, window.open(streams.windowBytes(peer))));
  }

  // Messages of the writer, on any thread

  void data(long seq, Buffer bytes) {
    go(() -> take(seq, bytes));
  }

  void end(long frames) {
    go(() -> takeEnd(frames));
  }

  /** Handles that the other end abandoned the stream or was lost. */
  void peerEnded(BoroughException cause) {
    if (over()) {
      go(() -> fail(cause));
    }
  }

  /** Abandons the stream and reports the failure to both ends. */
  void giveUp(BoroughException cause) {
    if (reset(cause)) {
      go(() -> fail(cause));
    }
  }

  /** Returns whether the reader has not asked for anything for that long. Thread: any. */
  boolean isUnread(long nowNanos, long forNanos) {
    boolean asks = demand() > 0 && reader() != null;
    return !asks && !passedOn && nowNanos - askedNanos >= forNanos;
  }

  @Override
  public boolean isDropped() {
    return abandoned || aborted;
  }

  /** Sets whether another stream sends the data of this one. Thread: any. */
  void passOn(boolean next) {
    askedNanos = ticker.nanos();
    passedOn = next;
  }

  // Calls of the reader, on any thread

  @Override
  public InboundStream handler(Handler<Buffer> next) {
    askedNanos = ticker.nanos();
    return super.handler(next);
  }

  @Override
  public InboundStream exceptionHandler(Handler<Throwable> next) {
    super.exceptionHandler(next);
    if (next != null) {
      scheduleDelivery();
    }
    return this;
  }

  @Override
  public InboundStream pause() {
    if (demand() > 0) {
      askedNanos = ticker.nanos();
    }
    return super.pause();
  }

  @Override
  public InboundStream fetch(long amount) {
    if (amount > 0) {
      askedNanos = ticker.nanos();
      fetched = true;
    }
    return super.fetch(amount);
  }

  /** Returns whether a handler was set or demand was asked for. */
  private boolean hasBegun() {
    return fetched || hadHandler();
  }

  /** Delivers later and not at once, because a caller that sets one handler is about to set the others. */
  @Override
  protected void scheduleDelivery() {
    if (!deliverLater()) {
      reset(streams.contextGone());
    }
  }

  @Override
  public void abandon() {
    abandoned = true;
    if (!over.get()) {
      reset(ErrorCode.STREAM_RESET.failure(CLOSED));
    }
    go(this::drop);
  }

  @Override
  public void abandon(BoroughException cause) {
    abandon(cause, false);
  }

  @Override
  public void cutOff(BoroughException cause) {
    abandon(cause, true);
  }

  private void abandon(BoroughException cause, boolean quietly) {
    reset(cause);
    go(() -> {
      if (!isDone()) { // it may have failed before, and then the reader gets that failure
        dropUnread();
        cutOff |= quietly;
        failure = failure == null ? cause : failure;
        deliver();
      }
    });
  }

  @Override
  public void release(Throwable cause) {
    if (!over.get()) {
      reset(ErrorCode.STREAM_RESET.failure(CLOSED + ": " + Failures.messageOf(cause)));
    }
    abandon();
  }

  @Override
  public boolean isReusable() {
    return true;
  }

  @Override
  public void failOnUndeploy() {
    failsOnUndeploy = true;
  }

  @Override
  public void setPatience(Deadline until) {
    patience = until;
  }

  @Override
  public Deadline patience() {
    return patience;
  }

  @Override
  public Future<Void> ended() {
    return ended.future();
  }

  @Override
  public void watch(IdleDeadline next) {
    deadline = next;
    next.opened();
    ended().onComplete(done -> next.closed());
  }

  /** Called when the context's verticle is undeployed. */
  @Override
  public void close(Completable<Void> completion) {
    if (failsOnUndeploy || passedOn) {
      cutOff(streams.contextGone());
    } else {
      abandon();
    }
    completion.succeed();
  }

  // The stream's own context

  @Override
  public void hashInto(StreamHasher next) {
    hasher = next;
  }

  @Override
  public void observe(Handler<Buffer> next) {
    observer = next;
  }

  private void take(long seq, Buffer bytes) {
    assert onThreadOf(context);
    if (endSeen || failure != null || isDone() || abandoned) {
      return;
    }
    int length = bytes.length();
    if (seq != nextSeq) {
      giveUp(ErrorCode.STREAM_BROKEN.failure("frame " + seq + " of the stream came instead of " + nextSeq));
    } else if (length == 0 && nextSeq == 0) { // a question, which is not counted as a frame
      writerWaits = true;
      deliver();
    } else if (!window.receive(length)) {
      giveUp(ErrorCode.STREAM_BROKEN.failure("the writer sent more than it was granted"));
    } else {
      nextSeq++;
      progress();
      streams.received(length);
      observer.handle(bytes);
      unread.add(new Received(bytes, length));
      assert checkUnread();
      deliver();
    }
  }

  /** Compares the frames that this stream holds with the counts of its window and of its node. */
  private boolean checkUnread() {
    if (unread.size() <= MAX_ITEMS) {
      long bytes = handled == null ? 0 : handled.length();
      long cost = handled == null ? 0 : SendCredit.cost(handled.length());
      for (Received frame : unread) {
        bytes += frame.length();
        cost += SendCredit.cost(frame.length());
      }
      assert cost == window.held()
          || broken("a stream holds frames for " + cost + ", its window " + window.held());
      assert bytes <= streams.unreadBytes()
          || broken("a stream holds " + bytes + " bytes, more than its node counts");
    }
    return true;
  }

  private void takeEnd(long frames) {
    assert onThreadOf(context);
    if (endSeen || failure != null || isDone() || abandoned) {
      return;
    }
    if (frames != nextSeq) {
      giveUp(ErrorCode.STREAM_BROKEN.failure("the stream ended after " + nextSeq + " of " + frames + " frames"));
    } else {
      endSeen = true;
      growth.close();
      progress();
      deliver();
    }
  }

  /** Hands over a failure after what came before it, for which the reader has as long as for an open stream. */
  private void fail(BoroughException cause) {
    assert onThreadOf(context);
    assert over.get() && !streams.has(this) || broken("a stream fails for its reader while it is open");
    failure = cause;
    deliver();
    if (!unread.isEmpty()) {
      streams.keep(this);
    }
  }

  @Override
  protected Handler<Buffer> reader() {
    return fetched && !hadHandler() ? DISCARD : super.reader();
  }

  @Override
  protected Buffer poll() {
    if (abandoned || unread.isEmpty()) {
      return null;
    }
    if (demand() == 1) {
      askedNanos = ticker.nanos();
    }
    if (hasher != null) {
      hasher.update(unread.element().bytes());
    }
    handled = unread.remove();
    assert nextSeq > unread.size()
        || broken("a stream delivers more frames than the " + nextSeq + " that have come");
    return handled.bytes();
  }

  @Override
  protected void delivered(Buffer bytes) {
    int length = handled.length();
    handled = null;
    streams.consumed(length);
    long base = streams.windowBytes(peer);
    growth.consumed(SendCredit.cost(length), unread.isEmpty(), base, ticker.nanos());
    long total = window.consume(length, base + growth.bytes(), growth.leastGrant(base));
    assert checkUnread();
    assert !isDone() || window.held() == 0
        || broken("a stream that is done holds frames for " + window.held());
    if (total >= 0 && !over.get() && !endSeen) {
      streams.sendMessage(peer, new StreamCredit(streamId, total));
      progress();
    } else {
      readerProgressed();
    }
  }

  @Override
  protected void readerProgressed() {
    if (deadline != null && !over.get() && ticker.nanos() - reportedNanos >= REPORT_NANOS) {
      reportedNanos = ticker.nanos(); // a slow reader may take longer than the idle timeout for half a window
      streams.sendMessage(peer, new StreamCredit(streamId, SendCredit.NOTHING_MORE));
    }
    progress();
  }

  private void progress() {
    if (deadline != null) {
      deadline.progress();
    }
  }

  @Override
  protected void aborted(BoroughException cause) {
    aborted = true;
    reset(ErrorCode.STREAM_RESET.failure("the reader's handler has failed"));
    dropUnread();
  }

  @Override
  protected void advance() {
    if (writerWaits && demand() > 0 && reader() != null && !over.get()) {
      writerWaits = false;
      streams.sendMessage(peer, new StreamCredit(streamId, SendCredit.NOTHING_MORE));
    }
    if (abandoned) {
      drop();
    } else if (unread.isEmpty()) {
      finish();
    }
  }

  @Override
  protected void readerLeft() {
    abandon();
  }

  @Override
  protected void closed() {
    abandon();
  }

  private void finish() {
    assert window.held() == 0
        || broken("a stream ends before frames for " + window.held() + " were delivered");
    if (failure != null) {
      letGo();
      if (cutOff) {
        emitFailure(failure);
      } else if (hasBegun() || hasExceptionHandler()) {
        emitFailureOrReport(failure);
      }
    } else if (endSeen && hasBegun() && demand() > 0) {
      progress();
      if (over()) {
        streams.sendMessage(peer, new StreamCredit(streamId, SendCredit.ALL_TAKEN));
      }
      letGo();
      if (hasher != null) {
        hasher.end();
      }
      emitEnd();
    }
  }

  private void drop() {
    endSilently();
    dropUnread();
  }

  private void dropUnread() {
    assert onThreadOf(context);
    for (Received frame : unread) {
      streams.consumed(frame.length());
      window.discard(frame.length());
    }
    unread.clear();
    assert checkUnread();
    letGo();
  }

  /**
   * Removes the stream from its node and its verticle. The close hook stays as long as the node counts unread frames,
   * because an undeployed verticle's context may run no further task. Thread: any.
   */
  void letGo() {
    streams.letGo(this);
    Contexts.removeCloseHook(context, this);
  }

  private void go(Runnable task) {
    if (!run(task)) {
      reset(streams.contextGone());
    }
  }

  /** Ends the stream and tells the writer why. Returns false if the stream had ended. */
  private boolean reset(BoroughException cause) {
    if (!over.compareAndSet(false, true)) {
      return false;
    }
    streams.removeAndReset(() -> streams.remove(this), peer,
        new StreamReset(streamId, false, cause.code().number(), cause.getMessage()));
    reportEnd();
    return true;
  }

  /** Returns whether this call ended the stream, so that the other end needs no further message. */
  private boolean over() {
    if (!over.compareAndSet(false, true)) {
      return false;
    }
    streams.remove(this);
    reportEnd();
    return true;
  }

  private void reportEnd() {
    growth.close();
    ended.complete();
  }
}
