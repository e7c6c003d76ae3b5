package io.borough.impl.stream;

import static io.borough.impl.invariant.Invariants.broken;
import static io.borough.impl.invariant.Invariants.onThreadOf;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.Service;
import io.borough.impl.message.StreamMessages.StreamCredit;
import io.borough.impl.message.StreamMessages.StreamData;
import io.borough.impl.message.StreamMessages.StreamEnd;
import io.borough.impl.message.StreamMessages.StreamReset;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.wire.WireMessage;
import io.borough.options.StreamOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.streams.ReadStream;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Streams between nodes as messages in frames, and within a node as the same messages without frames.
 *
 * <p>Thread: any. Messages arrive on the messenger's event loop and find their streams in a table. The table holds a
 * stream until the stream ends, so no other reference is needed.
 *
 * @see "docs/internals/decisions/0004-streams-over-frames.md"
 */
public final class MessageStreams implements StreamTransport {
  private static final int MIN_WINDOW_BYTES = 16 * 1024;
  private static final int USUAL_MAX_WINDOW_BYTES = 2 << 20; // a gigabyte a second, with a round trip of 2 ms
  private static final int MAX_BUS_WINDOW_BYTES = 1 << 20; // all other messages wait behind it in one connection
  private static final int LOOKS = 10; // checks for unread streams within their time-out
  private static final EscapingLog LOG = new EscapingLog(MessageStreams.class);

  private final Vertx vertx;
  private final FrameMessenger messenger;
  private final StreamOptions options;
  private final AtomicLong lastId = new AtomicLong();
  private final StreamRoom room;
  private final AtomicBoolean closed = new AtomicBoolean();
  private final Map<Key, MessageOutboundStream> sending = new ConcurrentHashMap<>();
  private final Map<Key, MessageInboundStream> receiving = new ConcurrentHashMap<>();
  private final Set<MessageInboundStream> broken; // with bytes that are not read yet
  private final Set<Key> refused = ConcurrentHashMap.newKeySet(); // at most maxStreams whose readers may not know it
  private final Map<BusId, Integer> receivingFrom = new ConcurrentHashMap<>(); // how many streams
  private final LongAdder receivedBytes = new LongAdder();
  private final ByteBudget.Account unread;
  private final GrowthPool growth;
  private volatile long unreadTimer = -1; // no timer: Vert.x counts them from 0

  private record Key(BusId peer, long streamId) {}

  private MessageStreams(Vertx vertx, FrameMessenger messenger, StreamOptions options) {
    this.vertx = vertx;
    this.messenger = messenger;
    this.broken = messenger.ticker().environment().newConcurrentSet();
    this.options = options;
    this.room = new StreamRoom(options.getMaxStreams(), // the least windows of all incoming streams fit the budget
        messenger.budget().maxBytes() / Math.min(MIN_WINDOW_BYTES, options.getWindowBytes()),
        messenger.overloads()::refused);
    this.unread = messenger.budget().account(MemoryPlan.UNREAD_STREAMS_SHARE);
    this.growth = new GrowthPool(messenger.budget(), options.getPeerBudgetBytes());
  }

  Ticker ticker() {
    return messenger.ticker();
  }

  /** Opens the transport of a cluster's node. */
  public static Future<MessageStreams> open(Vertx vertx, FrameMessenger messenger, StreamOptions options) {
    MessageStreams streams = new MessageStreams(vertx, messenger, options);
    Promise<Void> opened = CallerContext.promise(vertx);
    messenger.context().runOnContext(start -> {
      messenger.onPeerLost(peer -> streams.lose(peer, "the other node is gone"));
      messenger.onLinkBroken(peer -> streams.lose(peer, "frames between the two nodes were lost"));
      long lookMs = Math.max(10, streams.options.getUnreadTimeoutMs() / LOOKS);
      streams.unreadTimer = vertx.setPeriodic(lookMs, timer -> streams.giveUpUnread());
      messenger.handle(streams.dispatcher()).onComplete(opened);
    });
    return opened.future().map(streams);
  }

  @Override
  public OutboundStream send(BusId peerBusId, ReadStream<Buffer> source) {
    return begin(peerBusId, source, false);
  }

  @Override
  public OutboundStream offer(BusId peerBusId, ReadStream<Buffer> source) {
    return begin(peerBusId, source, true);
  }

  private OutboundStream begin(BusId peerBusId, ReadStream<Buffer> source, boolean offered) {
    Context context = CallerContext.of(vertx);
    long id = lastId.incrementAndGet();
    MessageOutboundStream stream = new MessageOutboundStream(this, peerBusId, id, source, context, offered);
    BoroughException refusal = room.admit(false);
    sending.put(new Key(peerBusId, id), stream);
    watch(peerBusId);
    stream.begin();
    if (refusal != null || closed.get()) {
      stream.giveUp(refusal != null ? refusal : stopped());
    }
    return stream;
  }

  @Override
  public InboundStream receive(BusId peerBusId, long streamId) {
    Context context = CallerContext.of(vertx);
    MessageInboundStream stream = new MessageInboundStream(this, peerBusId, streamId, context);
    BoroughException refusal = room.admit(true);
    receivingFrom.merge(peerBusId, 1, Integer::sum); // first, because another thread may remove the stream at once
    MessageInboundStream same = receiving.putIfAbsent(new Key(peerBusId, streamId), stream);
    if (same != null) {
      room.ended(true);
      uncount(peerBusId);
      throw new IllegalArgumentException("stream " + streamId + " of " + peerBusId + " is received already");
    }
    watch(peerBusId);
    if (refusal != null || closed.get()) {
      stream.giveUp(refusal != null ? refusal : stopped());
    } else {
      stream.begin();
    }
    return stream;
  }

  @Override
  public StreamRoom room() {
    return room;
  }

  private void watch(BusId peer) {
    if (!peer.equals(messenger.busId())) {
      messenger.watch(peer);
    }
  }

  private void unwatch(BusId peer) {
    if (!peer.equals(messenger.busId())) {
      messenger.unwatch(peer);
    }
  }

  /** Notes that there was no capacity for a stream. Its reader begins later, and is to be told that it must wait. */
  void refuse(MessageOutboundStream stream) {
    if (refused.size() >= options.getMaxStreams()) {
      refused.clear(); // their readers seem not to begin; those that do find the stream ended
    }
    refused.add(new Key(stream.peer(), stream.streamId()));
  }

  void remove(MessageOutboundStream stream) {
    if (sending.remove(new Key(stream.peer(), stream.streamId()), stream)) {
      room.ended(false);
      unwatch(stream.peer());
    }
  }

  void remove(MessageInboundStream stream) {
    if (receiving.remove(new Key(stream.peer(), stream.streamId()), stream)) {
      room.ended(true);
      uncount(stream.peer());
      unwatch(stream.peer());
    }
  }

  private void uncount(BusId from) {
    assert receivingFrom.containsKey(from) || broken("a stream ends that was not counted for its node");
    receivingFrom.computeIfPresent(from, (peer, count) -> count == 1 ? null : Integer.valueOf(count - 1));
  }

  boolean has(MessageOutboundStream stream) {
    return sending.get(new Key(stream.peer(), stream.streamId())) == stream;
  }

  boolean has(MessageInboundStream stream) {
    return receiving.get(new Key(stream.peer(), stream.streamId())) == stream;
  }

  /**
   * Removes a stream and tells its other end why. The lock makes that one step, because {@link #answerUnknown} would
   * otherwise overtake the cause.
   */
  synchronized void removeAndReset(Runnable removal, BusId peer, StreamReset reset) {
    removal.run();
    sendMessage(peer, reset);
  }

  /** Keeps a stream that has ended by a failure for as long as it has unread bytes, unless nobody reads them. */
  void keep(MessageInboundStream stream) {
    broken.add(stream);
    if (closed.get()) {
      stream.letGo();
    }
  }

  /** Ends what {@link #keep} began; to be called once nothing is unread. */
  void letGo(MessageInboundStream stream) {
    broken.remove(stream);
  }

  /** Returns the growth of a new stream's window. Within a node nothing is in flight, so no window grows there. */
  WindowGrowth newGrowth(BusId peer, long nowNanos) {
    return new WindowGrowth(growth, peer, peer.equals(messenger.busId()) ? 0 : maxWindowBytes(), nowNanos);
  }

  /** On the event bus a window of another size than the default is fixed, whatever {@code maxWindowBytes} says. */
  private long maxWindowBytes() {
    boolean isDefault = options.getWindowBytes() == StreamOptions.DEFAULT_WINDOW_BYTES;
    int usual = isDefault ? USUAL_MAX_WINDOW_BYTES : 0;
    int max = options.getMaxWindowBytes() > 0 ? options.getMaxWindowBytes() : usual;
    if (!messenger.carrier().sharesConnections()) {
      return max;
    }
    return isDefault ? Math.min(max, MAX_BUS_WINDOW_BYTES) : 0;
  }

  /** Returns the base of the window of a stream from a node: its share of what may be in flight between the two. */
  long windowBytes(BusId peer) {
    long share = (options.getPeerBudgetBytes() - growth.lentFor(peer))
        / Math.max(1, receivingFrom.getOrDefault(peer, 1));
    long least = Math.min(MIN_WINDOW_BYTES, options.getWindowBytes());
    return unread.isFull() ? least : Math.max(least, Math.min(options.getWindowBytes(), share));
  }

  int maxFrameBytes() {
    return options.getMaxFrameBytes();
  }

  void sendMessage(BusId peer, WireMessage message) {
    messenger.send(peer, message);
  }

  void received(int bytes) {
    receivedBytes.add(bytes);
    unread.reserve(bytes);
  }

  void consumed(int bytes) {
    assert bytes <= unreadBytes() || broken(bytes + " bytes are consumed, more than the node counts as unread");
    unread.release(bytes);
  }

  long unreadBytes() {
    return unread.reserved();
  }

  BoroughException contextGone() {
    return ErrorCode.STREAM_RESET.failure("this end of the stream was undeployed");
  }

  private static BoroughException stopped() {
    return ErrorCode.STOPPED.failure("this node has stopped");
  }

  private MessageDispatcher dispatcher() {
    return new MessageDispatcher(Service.STREAM)
        .refusing(() -> closed.get() ? stopped() : null) // every stream was failed by close
        .on(StreamData.class, this::data)
        .on(StreamEnd.class, this::end)
        .on(StreamCredit.class, this::credit)
        .on(StreamReset.class, this::reset);
  }

  private void data(Inbound<StreamData> inbound) {
    StreamData data = inbound.message();
    toReader(inbound.from(), data.streamId(), reader -> reader.data(data.seq(), data.bytes()));
  }

  private void end(Inbound<StreamEnd> inbound) {
    StreamEnd end = inbound.message();
    toReader(inbound.from(), end.streamId(), reader -> reader.end(end.frames()));
  }

  private void toReader(BusId from, long streamId, Consumer<MessageInboundStream> action) {
    assert onThreadOf(messenger.context()); // one thread keeps the frames in their order
    MessageInboundStream reader = receiving.get(new Key(from, streamId));
    if (reader != null) {
      action.accept(reader);
    } else { // abandoned here, and the writer may not know it
      answerUnknown(from, streamId, false);
    }
  }

  private void credit(Inbound<StreamCredit> inbound) {
    BusId from = inbound.from();
    StreamCredit credit = inbound.message();
    Key key = new Key(from, credit.streamId());
    MessageOutboundStream writer = sending.get(key);
    if (writer != null) {
      writer.granted(credit.grantedBytes());
    } else if (refused.remove(key)) {
      sendMessage(from, new StreamReset(credit.streamId(), true, ErrorCode.OVERLOADED.number(),
          "its sender has too many streams: stream.maxStreams = " + options.getMaxStreams()));
    } else {
      answerUnknown(from, credit.streamId(), true);
    }
  }

  private synchronized void answerUnknown(BusId peer, long streamId, boolean fromWriter) {
    sendMessage(peer,
        new StreamReset(streamId, fromWriter, ErrorCode.STREAM_RESET.number(), "the stream has ended there"));
  }

  private static BoroughException failure(StreamReset reset) {
    ErrorCode code = ErrorCode.of(reset.code());
    if (code == ErrorCode.HANDLER_REFUSED && reset.fromWriter()) { // with the text that the plain event bus has too
      return Failures.of(new ReplyException(ReplyFailure.RECIPIENT_FAILURE, reset.code(), reset.reason()));
    }
    if (reset.miscounted()) {
      return ErrorCode.ANSWER_MISMATCH.failure(reset.reason());
    }
    boolean kept = code == ErrorCode.STREAM_BROKEN
        || reset.fromWriter() && (code == ErrorCode.OVERLOADED || code == ErrorCode.HANDLER_FAILED);
    return (kept ? code : ErrorCode.STREAM_RESET).failure(reset.reason());
  }

  private void reset(Inbound<StreamReset> inbound) {
    StreamReset reset = inbound.message();
    BoroughException failure = failure(reset);
    Key key = new Key(inbound.from(), reset.streamId());
    if (reset.fromWriter()) {
      MessageInboundStream reader = receiving.get(key);
      if (reader != null) {
        reader.peerEnded(failure);
      }
    } else {
      MessageOutboundStream writer = sending.get(key);
      if (writer != null) {
        writer.peerEnded(failure);
      }
    }
  }

  /** Fails the streams from and to a node, because their frames may be lost. */
  private void lose(BusId peer, String reason) {
    BoroughException failure = ErrorCode.STREAM_BROKEN.failure(reason + ": " + peer);
    sending.forEach((key, stream) -> {
      if (key.peer.equals(peer)) {
        stream.giveUp(failure);
      }
    });
    receiving.forEach((key, stream) -> {
      if (key.peer.equals(peer)) {
        stream.giveUp(failure);
      }
    });
  }

  /** Ends the streams whose readers have asked for nothing for {@code unreadTimeoutMs}. */
  private void giveUpUnread() {
    long forMs = options.getUnreadTimeoutMs();
    long forNanos = forMs * 1_000_000;
    long now = ticker().nanos();
    BoroughException failure = ErrorCode.STREAM_RESET.failure(
        "the stream was not read for stream.unreadTimeoutMs = " + forMs);
    int ended = 0;
    BusId peer = null; // of one of them
    for (MessageInboundStream stream : receiving.values()) {
      if (stream.isUnread(now, forNanos)) {
        stream.abandon(failure);
        ended++;
        peer = stream.peer();
      }
    }
    for (MessageInboundStream stream : broken) {
      if (stream.isUnread(now, forNanos)) {
        stream.abandon(failure);
      }
    }
    for (MessageOutboundStream stream : sending.values()) {
      if (stream.isUnread(now, forNanos)) {
        stream.giveUp(failure);
        ended++;
        peer = stream.peer();
      }
    }
    if (ended > 0) {
      LOG.warn("Streams were reset because they were not read for stream.unreadTimeoutMs = " + forMs + ": " + ended
          + ", one of them from or to node " + peer);
    }
  }

  @Override
  public Stats stats() {
    return new Stats(sending.size(), receiving.size(), receivedBytes.sum(), unread.reserved());
  }

  @Override
  public Future<Void> close() {
    if (closed.compareAndSet(false, true)) {
      vertx.cancelTimer(unreadTimer);
      sending.values().forEach(stream -> stream.giveUp(stopped()));
      receiving.values().forEach(stream -> stream.giveUp(stopped()));
      broken.forEach(MessageInboundStream::letGo); // no budget counts their frames any more
    }
    return CallerContext.succeeded(vertx, null);
  }
}
