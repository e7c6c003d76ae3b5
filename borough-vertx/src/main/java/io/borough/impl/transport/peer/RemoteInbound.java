package io.borough.impl.transport.peer;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.EventLoopMailbox;
import io.borough.impl.async.Ticker;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.CallBytes;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.Service;
import io.borough.impl.message.StreamMessages.StreamReset;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageType;
import io.borough.impl.transport.OverloadRefusals;
import io.borough.impl.wire.WireMessage;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A call from another node, whose bytes are reserved until it is answered. Any thread may answer. */
final class RemoteInbound<M extends WireMessage> implements Inbound<M> {
  private final Outlets to;
  private final long callId;
  private final PeerLane lane;
  private final ByteBudget.Account account;
  private final MessageType type;
  private final M message;
  private final CallBytes bytes;
  private final long deadlineNanos;
  private volatile LongSupplier movingNanos; // replaces that deadline; null for most calls

  /** Where answers go: by tasks of the messenger to the sender of frames, and resets to this node's streams. */
  record Outlets(EventLoopMailbox tasks, FrameSender sender, Consumer<List<Inbound<?>>> inboxes, Ticker ticker,
      OverloadRefusals overloads) {}

  RemoteInbound(Outlets to, long callId, PeerLane lane, MessageType type, M message, int bytes, long deadlineNanos) {
    this.to = to;
    this.callId = callId;
    this.lane = lane;
    this.account = lane.link().account();
    this.type = type;
    this.message = message;
    this.bytes = new CallBytes(account, bytes);
    this.deadlineNanos = deadlineNanos;
  }

  @Override
  public M message() {
    return message;
  }

  @Override
  public MessageType type() {
    return type;
  }

  @Override
  public BusId from() {
    return lane.link().busId();
  }

  @Override
  public long deadlineNanos() {
    return movingNanos == null ? deadlineNanos : movingNanos.getAsLong();
  }

  @Override
  public void moveDeadline(LongSupplier nanos) {
    movingNanos = nanos;
  }

  @Override
  public Ticker ticker() {
    return to.ticker;
  }

  @Override
  public boolean mayTakeLargeReply() {
    return !account.isFull();
  }

  @Override
  public boolean hasSpareBytes() {
    return account.reserved() < account.maxBytes() / 4 && !account.isScarce();
  }

  @Override
  public boolean hasUnreadReplies() {
    return bytes.hasUnreadReplies();
  }

  @Override
  public void holdReply(int replyBytes) {
    bytes.holdReply(replyBytes);
  }

  @Override
  public boolean isOfRemoteCaller() {
    return type.sender().mayBeClient();
  }

  @Override
  public void reply(WireMessage reply) {
    if (!bytes.end()) {
      return;
    }
    int size = ByteBudget.costOf(reply);
    if (size == 0) {
      to.tasks.add(() -> to.sender.reply(from(), callId, reply));
      return;
    }
    if (type.service() == Service.HANDLER && account.isOverdrawn()) {
      sendFailure(ByteBudget.dropped());
      resetStreams(reply);
      return;
    } else if (type != MessageType.READ_REQUEST) {
      account.reserve(size);
    } else if (!account.tryReserve(size)) { // a read can be repeated
      sendFailure(ByteBudget.exhausted());
      return;
    }
    to.tasks.add(() -> {
      account.release(size); // the frame counts from now on
      if (!to.sender.reply(from(), callId, reply)) {
        resetStreams(reply);
      }
    });
  }

  @Override
  public void fail(BoroughException failure) {
    if (bytes.end()) {
      sendFailure(failure);
    }
  }

  private void sendFailure(BoroughException failure) {
    to.overloads.note(type, failure);
    to.tasks.add(() -> to.sender.fail(from(), lane.number(), callId, failure));
  }

  /** Abandons the streams of a reply that is dropped, as their reader would. */
  private void resetStreams(WireMessage reply) {
    if (reply instanceof HandlerReply dropped) {
      to.inboxes.accept(dropped.payload().streams().stream().<Inbound<?>>map(stream -> new Inbound.OneWay<>(from(),
          MessageType.STREAM_RESET, new StreamReset(stream.streamId(), false, ErrorCode.STREAM_RESET.number(),
              ByteBudget.dropped().getMessage()), to.ticker)).toList());
    }
  }
}
