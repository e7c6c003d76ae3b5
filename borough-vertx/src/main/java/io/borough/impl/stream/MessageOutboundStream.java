package io.borough.impl.stream;

import static io.borough.impl.invariant.Invariants.broken;
import static io.borough.impl.invariant.Invariants.onThreadOf;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.HandlerException;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.Reading;
import io.borough.impl.flow.Releasable;
import io.borough.impl.flow.SourceClaim;
import io.borough.impl.flow.Sources;
import io.borough.impl.message.StreamMessages.StreamData;
import io.borough.impl.message.StreamMessages.StreamEnd;
import io.borough.impl.message.StreamMessages.StreamReset;
import io.borough.impl.topology.BusId;
import io.borough.impl.wire.NettyBuffers;
import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireWriter;
import io.netty.buffer.ByteBuf;
import io.vertx.core.AsyncResult;
import io.vertx.core.Closeable;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Sends the buffers of a source as far as there is credit, and pauses the source when there is none.
 *
 * <p>Thread: the context on which it was made owns the fields. The source may call its handlers on another thread; then
 * it is paused on that thread, before too many buffers wait for this context.
 */
final class MessageOutboundStream implements OutboundStream, Closeable {
  private final MessageStreams streams;
  private final BusId peer;
  private final long streamId;
  private final ReadStream<Buffer> source;
  private final SourceClaim claim;
  private final Context context;
  private final boolean offered;
  private final Promise<Void> ended = Promise.promise(); // of no context: it must complete when that is gone too
  private final long begunNanos;
  private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
  private final AtomicLong unsentCost = new AtomicLong(); // of the buffers that the source has given
  private final AtomicInteger queuedEvents = new AtomicInteger(); // of the source, which wait for the context
  private volatile boolean paused = true;
  private volatile Reading reading; // null when the source is not read, or can be read again
  private volatile IdleDeadline deadline; // null without an idle timeout
  private volatile UnaryOperator<BoroughException> failureMapper = UnaryOperator.identity();
  private volatile Handler<Buffer> observer = frame -> { };
  private volatile Runnable failureListener = () -> { };
  private volatile boolean awaitsSource; // there is credit, and nothing to send
  private volatile long awaitedNanos; // since when

  private final SendCredit credit = new SendCredit();
  private final Deque<Buffer> unsent = new ArrayDeque<>(); // a frame or two: the source is paused while there are any
  private int firstOffset; // bytes of the first buffer that were sent
  private long seq;
  private volatile boolean sourceEnded;
  private BoroughException sourceFailure;
  private boolean endSent;
  private boolean listens; // has set the source's handlers of the end and of a failure
  private boolean examining; // whether the source is a spent file
  private boolean awaitsReader; // the first credit has come, but another call may be the one that reads

  private enum State {
    /** The source has not been resumed yet. */
    WAITING,
    FLOWING,
    /** Has ended while it waited, and the source belongs to the caller again. */
    UNUSED,
    OVER;

    boolean hasEnded() {
      return this == UNUSED || this == OVER;
    }
  }

  MessageOutboundStream(MessageStreams streams, BusId peer, long streamId, ReadStream<Buffer> source,
      Context context, boolean offered) {
    this.streams = streams;
    this.peer = peer;
    this.streamId = streamId;
    this.source = source;
    this.claim = SourceClaim.open(source);
    this.context = context;
    this.begunNanos = streams.ticker().nanos();
    this.offered = offered;
  }

  /** Takes over the paused source. Called on the stream's context. */
  void begin() {
    if (Contexts.isDeployment(context)) {
      Contexts.addCloseHook(context, this);
    }
    if (source instanceof MessageInboundStream inbound && !claim.isLost()) {
      inbound.passOn(true);
    }
    claim.onRivalLeft(() -> CallerContext.runLater(context, this::rivalLeft));
    attach();
  }

  private void attach() {
    if (claim.isLost()) {
      return;
    }
    try {
      reading = source instanceof RepeatableStream ? null : Reading.of(source, "the stream");
      if (reading != null && reading.isDoubtfulFile()) {
        examining = true;
        reading.examine("the stream").onComplete(found -> CallerContext.runLater(context, () -> examined(found)));
        return;
      }
      Sources.take(source);
      listenUnlessRead();
    } catch (Throwable e) { // the source has ended or was closed
      CallerContext.run(context, () -> sourceFailed(e));
    }
  }

  private void listenUnlessRead() {
    listens = SourceClaim.unlessRead(source, this::listen);
  }

  /** A source's end and its failure come only once, so they take the source as a buffer does. */
  private void listen() {
    source.pause();
    source.exceptionHandler(failure -> {
      takeWhileOpen();
      passOn(() -> sourceFailed(failure));
    });
    source.endHandler(end -> {
      takeWhileOpen();
      // A source with several handlers tells its end also to a call that has lost it, and has got nothing.
      passOn(claim.isLost() ? () -> sourceFailed(SourceClaim.refusal()) : this::sourceExhausted);
    });
  }

  private void takeWhileOpen() {
    if (!state.get().hasEnded()) {
      claim.takeInHandler();
    }
  }

  /** The other call may have left its own handlers on the source. */
  private void rivalLeft() {
    if (awaitsReader && state.get() == State.FLOWING && !claim.hasRival()) {
      readerBegan();
      send();
    } else if (state.get() == State.WAITING && !examining && !sourceEnded && !claim.isLost()) {
      callSource(this::listenUnlessRead);
    }
  }

  /**
   * Reads ahead, unless that would take the source from another call. Then an empty frame asks the reader to report
   * when it begins. A reply's reader is not asked.
   */
  private void firstCredit() {
    awaitsReader = offered && claim.hasRival();
    if (awaitsReader) {
      streams.sendMessage(peer, new StreamData(streamId, seq, Buffer.buffer()));
    } else {
      readSource();
    }
  }

  private void readerBegan() {
    awaitsReader = false;
    readSource();
  }

  private void examined(AsyncResult<Void> found) {
    examining = false;
    if (found.failed()) {
      sourceFailed(found.cause());
    } else if (!state.get().hasEnded()) {
      attach();
      if (state.get() == State.FLOWING) {
        readSource();
        send();
      }
    }
  }

  /**
   * Sets the handler only when the reader wants data: some sources drop what they have read ahead when a handler is
   * removed.
   */
  private void readSource() {
    if (sourceFailure != null || examining || awaitsReader) {
      return;
    }
    try {
      if (!claim.take()) {
        throw SourceClaim.refusal();
      } else if ((claim.wasShared() || !listens) && !sourceEnded) {
        listen();
      }
      note(use -> use.lastsUntil(ended.future()));
      note(Reading::began);
      source.handler(this::read);
    } catch (Throwable e) { // the source has ended or was closed
      sourceFailed(e);
    }
  }

  private void note(Consumer<Reading> event) {
    if (reading != null) {
      event.accept(reading);
    }
  }

  /** Pauses or resumes the source. One of another thread may throw because it has ended, which is no failure. */
  private void callSource(Runnable call) {
    try {
      call.run();
    } catch (Throwable e) {
      CallerContext.runLater(context, () -> {
        if (!sourceEnded) {
          sourceFailed(e);
        }
      });
    }
  }

  @Override
  public long streamId() {
    return streamId;
  }

  @Override
  public Future<Void> ended() {
    return ended.future();
  }

  @Override
  public boolean isUnused() {
    return state.get() == State.UNUSED;
  }

  @Override
  public SourceClaim claim() {
    return claim;
  }

  @Override
  public void watch(IdleDeadline next) {
    deadline = next;
  }

  @Override
  public void onFailure(Runnable listener) {
    failureListener = listener;
  }

  @Override
  public void observe(Handler<Buffer> next) {
    observer = next;
  }

  @Override
  public void mapSourceFailure(UnaryOperator<BoroughException> mapper) {
    failureMapper = mapper;
  }

  @Override
  public boolean isSilent(long forNanos) {
    return awaitsSource && streams.ticker().nanos() - awaitedNanos >= forNanos && !state.get().hasEnded();
  }

  BusId peer() {
    return peer;
  }

  /** Returns whether the other node has not received the stream for that long. Thread: any. */
  boolean isUnread(long nowNanos, long forNanos) {
    return state.get() == State.WAITING && nowNanos - begunNanos >= forNanos;
  }

  // The source, on its own thread

  private void read(Buffer given) {
    if (given.length() == 0) {
      return;
    }
    Buffer buffer = source instanceof RepeatableStream ? given : Sources.keep(source, given);
    if (reading != null) {
      reading.took(buffer.length());
    }
    long waitingCost = unsentCost.addAndGet(SendCredit.cost(buffer.length()));
    if (isNext()) {
      add(buffer);
      return;
    }
    if (waitingCost > streams.maxFrameBytes()) {
      source.pause();
      paused = true; // before the buffer is passed on, so that its sender sees that the source must be resumed
    }
    passOn(() -> add(buffer));
  }

  /** Returns whether an event may be handled at once. A source may also give some on the thread that resumes it. */
  private boolean isNext() {
    return Contexts.inThread(context) && queuedEvents.get() == 0;
  }

  /** Has the context handle an event of the source, after the former ones. */
  private void passOn(Runnable event) {
    if (isNext()) {
      CallerContext.run(context, event);
      return;
    }
    queuedEvents.incrementAndGet();
    CallerContext.runLater(context, () -> {
      queuedEvents.decrementAndGet();
      event.run();
    });
  }

  // The stream's own context

  private void add(Buffer buffer) {
    assert onThreadOf(context);
    if (state.get().hasEnded()) {
      return;
    }
    awaitsSource = false;
    unsent.add(buffer);
    send();
    if (!unsent.isEmpty() && !paused) {
      callSource(source::pause);
      paused = true;
    }
  }

  private void sourceExhausted() {
    note(Reading::ended);
    claim.close();
    sourceEnded();
  }

  private void sourceEnded() {
    assert onThreadOf(context);
    awaitsSource = false;
    sourceEnded = true;
    if (state.get() == State.FLOWING) { // before the first credit the reader may not exist yet
      send();
    }
  }

  private void sourceFailed(Throwable cause) {
    sourceFailure = BoroughException.unwrap(cause) instanceof HandlerException answer && !answer.isReceived() ? answer
        : ErrorCode.STREAM_RESET.failure("the source failed: " + cause.getMessage(), cause);
    sourceEnded();
  }

  @Override
  public void failAfterSent(BoroughException cause) {
    passOn(() -> sourceFailed(cause));
  }

  /** Takes credit from the reader, or its report that it has read everything. Thread: any. */
  void granted(long total) {
    if (!CallerContext.run(context, () -> spend(total))) {
      giveUp(streams.contextGone());
    }
  }

  private void spend(long total) {
    assert onThreadOf(context);
    boolean first = state.compareAndSet(State.WAITING, State.FLOWING);
    if (!first && state.get().hasEnded()) {
      return;
    }
    credit.grant(total);
    progress();
    if (first) {
      if (deadline != null) {
        deadline.opened();
        ended().onComplete(done -> deadline.closed());
      }
      firstCredit();
    } else if (awaitsReader) {
      readerBegan();
    }
    if (credit.isAllTaken() && endSent) {
      if (over()) {
        assert isGone();
        ended.complete();
      }
      return;
    }
    send();
  }

  private void progress() {
    if (deadline != null) {
      deadline.progress();
    }
  }

  private void send() {
    if (state.get().hasEnded()) {
      return; // the source was released, and must not be resumed
    }
    while (!endSent && !unsent.isEmpty() && credit.available() > 0) { // a faulty source may go on after its end
      boolean keepsMore = keepsMoreMemory(unsent.element());
      Buffer piece = nextFrame((int) Math.min(streams.maxFrameBytes(), credit.available()));
      Buffer frame = keepsMore ? piece.copy() : piece;
      credit.spend(frame.length());
      emit(new StreamData(streamId, seq++, frame));
      observer.handle(frame);
      progress();
    }
    if (!unsent.isEmpty() || endSent) {
      return;
    }
    if (sourceFailure != null) {
      giveUp(failureMapper.apply(sourceFailure));
    } else if (sourceEnded) {
      assert firstOffset == 0 || broken("a stream ends within a buffer");
      progress();
      emit(new StreamEnd(streamId, seq));
    } else if (!examining && !awaitsReader && credit.available() > 0) {
      awaitSource();
    }
  }

  /** Returns whether a large buffer is a small part of its array. A frame must not keep that: budgets count lengths. */
  private static boolean keepsMoreMemory(Buffer given) {
    if (given.length() < WireWriter.MIN_SHARED_BYTES) {
      return false;
    }
    ByteBuf view = NettyBuffers.view(given);
    return view.hasArray() && view.array().length / 4 > given.length();
  }

  private void awaitSource() {
    if (!awaitsSource) {
      awaitedNanos = streams.ticker().nanos();
      awaitsSource = true;
    }
    if (paused) {
      paused = false;
      callSource(source::resume);
    }
  }

  /** Sends a frame or the end. */
  private void emit(WireMessage message) {
    assert onThreadOf(context);
    assert !endSent || broken("a stream sends after its end");
    assert state.get() != State.WAITING && !isUnused()
        || broken("a stream sends before its reader has asked");
    assert credit.hasPaidFor(seq)
        || broken("a stream has sent " + seq + " frames, and has not paid for all");
    endSent = message instanceof StreamEnd;
    streams.sendMessage(peer, message);
  }

  /** Returns at most that many bytes: all or part of the first buffer, or several small buffers in one. */
  private Buffer nextFrame(int maxBytes) {
    Buffer first = unsent.peek();
    int left = first.length() - firstOffset;
    if (left > maxBytes) {
      Buffer part = first.slice(firstOffset, firstOffset + maxBytes);
      firstOffset += maxBytes;
      return part;
    }
    poll();
    Buffer whole = firstOffset == 0 ? first : first.slice(firstOffset, first.length());
    firstOffset = 0;
    int length = joinedLength(left, maxBytes);
    if (length == left) {
      return whole;
    }
    Buffer joined = Buffer.buffer(length).appendBuffer(whole);
    while (joined.length() < length) {
      joined.appendBuffer(poll());
    }
    return joined;
  }

  /** Returns the length of a buffer together with the next ones that fit. Large buffers are not worth the copy. */
  private int joinedLength(int firstBytes, int maxBytes) {
    int length = firstBytes;
    for (Buffer next : unsent) {
      if (Math.max(firstBytes, next.length()) >= WireWriter.MIN_SHARED_BYTES || length + next.length() > maxBytes) {
        break;
      }
      length += next.length();
    }
    return length;
  }

  private Buffer poll() {
    Buffer first = unsent.poll();
    unsentCost.addAndGet(-SendCredit.cost(first.length()));
    return first;
  }

  /** Handles that the other side abandoned the stream or was lost. Thread: any. */
  void peerEnded(BoroughException failure) {
    if (over()) {
      end(failure);
    }
  }

  @Override
  public void giveUp(BoroughException failure) {
    if (failure.code() == ErrorCode.OVERLOADED && state.get() == State.WAITING) {
      streams.refuse(this);
    }
    if (setEnded()) {
      reset(failure);
      end(failure);
    }
  }

  private void reset(BoroughException cause) {
    boolean miscounted = cause.code() == ErrorCode.ANSWER_MISMATCH;
    ErrorCode code = miscounted ? ErrorCode.HANDLER_FAILED : cause.code();
    String reason = cause instanceof HandlerException ? Failures.toJsonWithMessage(cause).encode() : cause.getMessage();
    streams.removeAndReset(() -> streams.remove(this), peer,
        new StreamReset(streamId, true, code.number(), reason, miscounted));
    Contexts.removeCloseHook(context, this);
  }

  private boolean isGone() {
    assert state.get().hasEnded() && !streams.has(this)
        || broken("a stream reports its end while it is open");
    assert !ended.future().isComplete() || broken("a stream ends twice for its sender");
    return true;
  }

  private void end(BoroughException failure) {
    assert isGone();
    failureListener.run();
    Runnable ending = () -> {
      if (!isUnused()) {
        release(failure);
      }
      ended.fail(failure);
    };
    if (!CallerContext.run(context, ending)) {
      ending.run();
    }
  }

  @Override
  public boolean withdraw() {
    BoroughException withdrawn = ErrorCode.STREAM_RESET.failure("the sender withdrew the stream");
    if (state.compareAndSet(State.WAITING, State.UNUSED)) {
      reset(withdrawn);
      ended.fail(withdrawn);
    } else {
      giveUp(withdrawn);
    }
    claim.close();
    if (source instanceof MessageInboundStream inbound && claim.mayRelease()) {
      inbound.passOn(false);
    }
    return isUnused() && !sourceEnded; // a source calls its end handler only once
  }

  /** Called when the context's verticle is undeployed. */
  @Override
  public void close(Completable<Void> completion) {
    state.compareAndSet(State.WAITING, State.FLOWING); // nobody is left to take an offered source back
    giveUp(ErrorCode.STREAM_RESET.failure("the sender was undeployed"));
    completion.succeed();
  }

  /** Returns false when the stream had ended before. */
  private boolean setEnded() {
    note(Reading::stopped);
    claim.close();
    return !state.getAndUpdate(now -> now.hasEnded() ? now
        : offered && now == State.WAITING ? State.UNUSED : State.OVER).hasEnded();
  }

  /** Returns whether this call ended the stream. */
  private boolean over() {
    if (!setEnded()) {
      return false;
    }
    streams.remove(this);
    Contexts.removeCloseHook(context, this);
    return true;
  }

  private void release(BoroughException cause) {
    unsent.clear();
    if (claim.mayRelease() && (!sourceEnded || source instanceof Releasable)) { // another may be closed after its end
      Sources.release(source, cause);
    }
  }
}
