package io.borough.impl.transport.peer;

import static io.borough.impl.invariant.Invariants.broken;
import static io.borough.impl.invariant.Invariants.onThreadOf;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Ticker;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.MessageType;
import io.borough.impl.transport.frame.Frame;
import io.borough.impl.transport.frame.FrameSequence;
import io.borough.impl.transport.frame.FrameWriter;
import io.borough.impl.wire.WireMessage;
import io.borough.options.StreamOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Fills one frame per tick for each lane of each node and sends it.
 *
 * <p>Thread: the messenger's. A sent frame waits in the carrier until the socket accepts it. The waiting bytes are
 * bounded here, because the carriers have no bound: messages for each lane, and answers for each node. On the event bus
 * a lane to a client is cut off when {@link ClientBacklog} has no capacity for a frame: all its frames are dropped
 * until {@link #resume} tells the client so.
 */
final class FrameSender {
  private static final long LEAST_WINDOW = 16 << 10; // in flight for each of many streams
  /** A peer gets nothing of a frame before all of it has come. With small frames it reads while this node writes. */
  private static final int FULL_FRAME_BYTES = 256 << 10;

  private final Context context;
  private final ConnectionTable table;
  private final ClientBacklog backlog;
  private final PendingCalls pending;
  private final ConnectionTable.Listeners events;
  private final long maxOutboxBytes;
  private final long maxOneWayBytes;
  private final Ticker ticker;
  private final Set<PeerLane> filling = new LinkedHashSet<>(); // those with a frame that is not sent yet
  private final Set<PeerLane> cutOff = new LinkedHashSet<>();

  FrameSender(Context context, ConnectionTable table, ClientBacklog backlog, PendingCalls pending,
      ConnectionTable.Listeners events, StreamOptions options) {
    this.context = context;
    this.table = table;
    this.backlog = backlog;
    this.pending = pending;
    this.events = events;
    this.ticker = pending.ticker();
    maxOutboxBytes = options.getMaxOutboxBytes();
    // the credit of all streams, and twice the bound of calls
    maxOneWayBytes = 2 * maxOutboxBytes + options.getPeerBudgetBytes() + options.getMaxStreams() * LEAST_WINDOW;
  }

  void request(PendingCalls.Call call, WireMessage message) {
    if (!call.isPending()) {
      return;
    }
    PeerConnection link = table.reach(call.busId);
    if (link == null) {
      call.fail(ErrorCode.NODE_UNREACHABLE.failure(call.busId + " is not connected"));
      return;
    }
    PeerLane lane = link.lane(MessageType.of(message));
    if (lane.outboxBytes() > maxOutboxBytes) {
      BoroughException full = ErrorCode.OVERLOADED.failure(lane.outboxBytes() + " bytes wait to be sent to "
          + call.busId);
      pending.overloads().note(MessageType.of(message), full);
      call.fail(full);
      return;
    }
    long remainingMs = (call.deadlineNanos - ticker.nanos() + 999_999) / 1_000_000;
    try {
      refuseOwn(message);
      frame(lane).call(call.id, Math.max(1, remainingMs), message);
      call.sent(lane, lane.linkId(), lane.seq());
    } catch (RuntimeException e) {
      call.fail(Failures.of(e));
    }
    flushIfFull(lane);
  }

  /** Sends a one-way message at most once. A message to an unknown node is dropped. */
  void send(BusId to, WireMessage message) {
    PeerConnection link = table.reach(to);
    if (link == null) {
      return;
    }
    PeerLane lane = link.lane(MessageType.of(message));
    if (isOverfull(lane)) {
      breakOff(lane);
      return;
    }
    try {
      refuseOwn(message);
      frame(lane).oneWay(message);
    } catch (RuntimeException e) {
      Contexts.reportException(context, e);
    }
    flushIfFull(lane);
  }

  /**
   * Sends a reply. A reply to a dropped node is discarded; when that node sends again, it is informed that frames were
   * lost.
   *
   * @return false when a failure was sent in place of a large reply
   */
  boolean reply(BusId to, long callId, WireMessage reply) {
    PeerConnection link = table.find(to);
    if (link == null) {
      return true;
    }
    PeerLane lane = link.lane(MessageType.of(reply));
    boolean isSmall = ByteBudget.costOf(reply) == 0; // the budget has admitted a large reply already
    if (!isSmall && (isOverfull(lane) || wouldCutOff(lane, reply))) {
      fail(to, lane.number(), callId,
          ErrorCode.CONNECTION_LOST.failure("too much waits to be sent for the answer to be"));
      return false;
    }
    lane.recentAnswers().add(callId);
    if (isSmall && !hasRoom(lane)) {
      return true;
    }
    int before = frame(lane).length();
    try {
      frame(lane).reply(callId, reply);
    } catch (RuntimeException e) { // the call took effect; only its reply cannot be sent
      frame(lane).fail(callId, ErrorCode.INTERNAL.failure("the reply cannot be sent: " + e.getMessage(), e));
    }
    if (isSmall) {
      lane.answered(before);
    }
    flushIfFull(lane);
    return true;
  }

  /** Sends a failure as {@link #reply} sends a reply, on the lane on which the call came. */
  void fail(BusId to, int lane, long callId, BoroughException failure) {
    PeerConnection link = table.find(to);
    if (link != null) {
      link.lanes().get(lane).recentAnswers().add(callId);
      write(link.lanes().get(lane), frame -> frame.fail(callId, failure));
    }
  }

  /**
   * Fails the calls that a lane has answered last, for a peer that has missed the beginning of the lane. That peer
   * cannot tell whether the missing frames are older than its calls, so it fails none by itself. A failure follows its
   * call's answer on the same lane, and is ignored if that answer has arrived.
   */
  void failAnswered(PeerLane lane) {
    BoroughException lost = ErrorCode.CONNECTION_LOST.failure("the answer was lost on its way");
    for (long callId : lane.recentAnswers().take()) {
      write(lane, frame -> frame.fail(callId, lost));
    }
  }

  /** Writes an envelope without a message, unless the node was dropped. */
  void write(PeerLane lane, Consumer<FrameWriter> envelope) {
    if (table.isCurrent(lane.link()) && hasRoom(lane)) {
      int before = frame(lane).length();
      envelope.accept(frame(lane));
      lane.answered(before);
      flushIfFull(lane);
    }
  }

  /** Returns whether a lane holds more than its options explain, or than the node's heap can hold. */
  private boolean isOverfull(PeerLane lane) {
    return lane.outboxBytes() > Math.min(maxOneWayBytes, MemoryPlan.laneBytes(lane.link().account().budgetBytes()));
  }

  /** Returns whether a reply would cost a client all its open calls and streams, instead of one call. */
  private boolean wouldCutOff(PeerLane lane, WireMessage reply) {
    String process = processOf(lane);
    if (process == null) {
      return false;
    }
    // What JSON holds in memory includes its tree, which a frame does not have.
    long replyBytes = reply instanceof HandlerReply answer ? answer.payload().body().length() : reply.heldBytes();
    return !backlog.takesReply(process, replyBytes + (lane.hasFrame() ? lane.frame().length() : 0));
  }

  /**
   * Returns whether a lane takes one more of the small answers, which are never refused. A node that makes this one
   * answer, and does not read, is dropped; on the event bus its answers are lost, which it learns when it reads again.
   * Calls and streams to the node do not count against its share here: a healthy node under load has many of those.
   */
  private boolean hasRoom(PeerLane lane) {
    PeerConnection link = lane.link();
    if (link.answerBytes() <= 2 * link.account().maxBytes() && lane.outboxBytes() <= 2 * maxOneWayBytes) {
      return true;
    }
    if (!table.disconnect(link, "the peer does not read its replies") && lane.isLinkUsed()) {
      breakOff(lane);
    }
    return false;
  }

  /** Asks a node on each lane which frames it has not received, after frames to it may have been lost. */
  void probe(BusId peer) {
    PeerConnection link = table.find(peer);
    if (link != null) {
      link.lanes().forEach(lane -> frame(lane).ping());
    }
  }

  /** Returns whether the calls that come on a lane are to be refused, because their answers may find no capacity. */
  boolean isBehind(PeerLane lane) {
    String process = processOf(lane);
    return process != null && (cutOff.contains(lane) || backlog.isBehind(process));
  }

  /**
   * Tells the clients that were cut off, and have capacity again, that frames were lost. To be called at every sweep.
   */
  void resume() {
    cutOff.removeIf(lane -> !table.isCurrent(lane.link()));
    for (PeerLane lane : List.copyOf(cutOff)) {
      String process = processOf(lane);
      if (process == null || !backlog.isBehind(process)) {
        cutOff.remove(lane);
        frame(lane).ping(); // a peer fails its calls only at a gap after a frame that it has received
        breakOff(lane);
        frame(lane).ping();
        flush(lane);
      }
    }
  }

  /** Returns whether a client waits for {@link #resume}. */
  boolean hasCutOff() {
    return !cutOff.isEmpty();
  }

  private String processOf(PeerLane lane) {
    return backlog.processOf(lane.link().busId(), table.nodes());
  }

  /** Sends every frame that is being filled. */
  void flushAll() {
    while (!filling.isEmpty()) {
      flush(filling.iterator().next());
    }
  }

  /** Begins another link. The peer will report the frames of the last link that it did not receive. */
  void breakOff(PeerLane lane) {
    if (lane.hasFrame()) {
      flush(lane);
    }
    if (table.isCurrent(lane.link())) {
      lane.restart();
      events.linkBroken.fire(lane.link().busId());
    }
  }

  /** Fails the calls that were in lost frames. */
  void failSent(PeerLane lane, FrameSequence.Gap lost) {
    ErrorCode code = lost.unread() ? ErrorCode.NODE_UNREACHABLE : ErrorCode.CONNECTION_LOST;
    pending.failAll(call -> call.isSentOn(lane) && call.isIn(lost),
        code.failure("the message to " + lane.link().busId() + " was lost"));
  }

  /** Refuses messages that only services of one node exchange: the other node would refuse them. */
  private static void refuseOwn(WireMessage message) {
    if (MessageType.of(message).sender() == MessageType.Sender.SELF) {
      throw ErrorCode.UNSUPPORTED.failure(MessageType.of(message) + " is never sent from one node to another");
    }
  }

  private FrameWriter frame(PeerLane lane) {
    assert onThreadOf(context);
    assert !lane.hasFrame() || filling.contains(lane) || !table.isCurrent(lane.link())
        || broken("a lane has a frame that no tick would send");
    filling.add(lane);
    return lane.frame();
  }

  private void flushIfFull(PeerLane lane) {
    if (lane.hasFrame() && lane.frame().length() >= FULL_FRAME_BYTES) {
      flush(lane);
    }
  }

  private void flush(PeerLane lane) {
    assert onThreadOf(context);
    filling.remove(lane);
    if (!table.isCurrent(lane.link())) {
      return;
    }
    String process = processOf(lane);
    int bytes = lane.frame().length() + Frame.WRITE_OVERHEAD_BYTES + lane.link().busId().text().length();
    if (process != null && (cutOff.contains(lane) || !backlog.tryReserve(process, bytes))) {
      lane.drop();
      if (cutOff.add(lane)) {
        events.linkBroken.fire(lane.link().busId());
      }
      return;
    }
    long linkId = lane.linkId();
    long seq = lane.seq();
    Future<Void> written = lane.flush();
    if (process != null) {
      written.onComplete(done -> backlog.release(process, bytes));
    }
    written.onFailure(cause -> unsent(lane, linkId, seq, cause));
  }

  /** Handles a frame that was not written completely. */
  private void unsent(PeerLane lane, long linkId, long seq, Throwable cause) {
    PeerConnection link = lane.link();
    if (!table.isCurrent(link)) {
      return;
    }
    if (surelyUnread(cause)) {
      failSent(lane, new FrameSequence.Gap(linkId, seq, linkId, seq + 1, true));
    }
    if (nobodyListens(cause)) {
      table.remove(link, "it does not listen any more");
    } else if (linkId == lane.linkId()) {
      breakOff(lane);
      if (table.isCurrent(link) && link.isProbeDue(ticker.nanos())) {
        frame(lane).ping(); // so that the peer notices the gap now and not with the next message
        flush(lane);
      }
    }
  }

  /** Returns whether the message was surely not read: there was no receiver, or no connection was made. */
  private static boolean surelyUnread(Throwable cause) {
    return nobodyListens(cause) || cause instanceof ConnectException || cause instanceof NoRouteToHostException
        || cause instanceof UnknownHostException;
  }

  /** Returns whether no node has a consumer of the address: the receiver has closed. */
  private static boolean nobodyListens(Throwable cause) {
    return cause instanceof ReplyException reply && reply.failureType() == ReplyFailure.NO_HANDLERS;
  }
}
