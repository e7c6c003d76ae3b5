package io.borough.impl.transport.peer;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.EventLoopMailbox;
import io.borough.impl.async.Ticker;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.message.Service;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.ClusterIdentity;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageType;
import io.borough.impl.transport.RefusalLog;
import io.borough.impl.transport.frame.FrameReader;
import io.borough.impl.transport.frame.FrameSequence;
import io.borough.impl.transport.frame.FrameWriter;
import io.borough.impl.transport.frame.PeerIdentity;
import io.borough.impl.wire.WireFormatException;
import io.borough.impl.wire.WireMessage;
import io.borough.impl.wire.WireReader;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Reads received frames: passes messages to their services and replies to the calls that wait for them.
 *
 * <p>Thread: the messenger's; a received message may be replied to on any thread.
 */
final class FrameReceiver {
  private static final BoroughException FORGED =
      ErrorCode.FORBIDDEN.failure("it announces another node, or a client as a node");

  private final EventLoopMailbox tasks;
  private final ConnectionTable table;
  private final FrameSender sender;
  private final PendingCalls pending;
  private final ConnectionTable.Listeners events;
  private final ClusterIdentity cluster;
  private final RefusalLog refusals;
  private final Consumer<List<Inbound<?>>> inboxes;
  private final RemoteInbound.Outlets outlets;
  private final Ticker ticker;

  FrameReceiver(EventLoopMailbox tasks, ConnectionTable table, FrameSender sender, PendingCalls pending,
      ConnectionTable.Listeners events, ClusterIdentity cluster, RefusalLog refusals,
      Consumer<List<Inbound<?>>> inboxes) {
    this.tasks = tasks;
    this.table = table;
    this.sender = sender;
    this.pending = pending;
    this.events = events;
    this.cluster = cluster;
    this.refusals = refusals;
    this.inboxes = inboxes;
    this.ticker = pending.ticker();
    this.outlets = new RemoteInbound.Outlets(tasks, sender, inboxes, ticker, pending.overloads());
  }

  /**
   * Receives a frame. Any program that reaches this node may send anything, so bytes that are not a frame are counted
   * and dropped, and a sender that the carrier knows cannot speak for another node.
   */
  void receive(WireReader frame, int laneNumber, PeerIdentity identity) {
    FrameReader reader;
    try {
      reader = new FrameReader(frame);
      if (identity != null && !identity.busId().text().equals(reader.sender())) {
        throw new WireFormatException("node " + identity.busId() + " sent it in the name of another node");
      }
    } catch (FrameReader.UnsupportedVersionException e) {
      refusals.otherVersion("frame", e.sender(), e.version(), FrameWriter.VERSION);
      return;
    } catch (RuntimeException e) {
      refusals.unreadable("frame", e);
      return;
    }
    if (cluster.isForeign(reader.cluster())) {
      refusals.foreign(reader.sender(), reader.cluster(), cluster.key());
      table.block(new BusId(reader.sender()));
      return;
    }
    PeerConnection link = linkTo(reader.sender(), identity);
    if (link == null) {
      return;
    }
    link.belongsTo(reader.cluster());
    link.received(ticker.nanos());
    PeerLane lane = link.lanes().get(laneNumber);
    FrameSequence.Arrival arrival = lane.inbound().arrive(reader.linkId(), reader.seq());
    if (!arrival.read()) {
      return;
    }
    if (arrival.lost() != null) {
      // After a gap at the start of a connection, the peer fails the calls that it has answered: see failAnswered.
      missing(lane, arrival.lost(), arrival.lost().unread());
    }
    Contents contents = new Contents(lane, reader.cluster(), identity);
    try {
      reader.read(contents);
    } catch (RuntimeException e) {
      refusals.unreadable("frame", e);
      long linkId = reader.linkId();
      missing(lane, new FrameSequence.Gap(linkId, reader.seq(), linkId, reader.seq() + 1, false), true);
    }
    inboxes.accept(contents.arrived);
  }

  private PeerConnection linkTo(String sender, PeerIdentity identity) {
    PeerConnection link = table.find(sender);
    if (link == null && !tasks.isClosed()) {
      BusId peer = new BusId(sender);
      if (identity != null && !identity.isNode() && !table.hasRoomForClient() || !table.hasPlace(peer)) {
        refusals.forbidden(sender, "the node has no capacity for one more client");
        return null;
      }
      link = table.meet(peer);
      if (link != null) {
        events.peerConnected.fire(peer);
      }
    }
    return link;
  }

  /** Reports missing frames to their sender, and fails the calls whose replies may have been in them. */
  private void missing(PeerLane lane, FrameSequence.Gap lost, boolean answersToo) {
    PeerConnection link = lane.link();
    tasks.add(() -> sender.write(lane, frame -> frame.lost(lost)));
    if (answersToo) {
      pending.failAll(call -> call.isSentOn(link),
          ErrorCode.CONNECTION_LOST.failure("frames from " + link.busId() + " were lost"));
    }
    events.linkBroken.fire(link.busId());
  }

  /** Handles the contents of one frame. */
  private final class Contents implements FrameReader.Listener {
    private final PeerLane lane;
    private final PeerConnection link;
    private final UUID from;
    private final PeerIdentity identity; // null when only the frame says who has sent it
    private final List<Inbound<?>> arrived = new ArrayList<>();
    private final boolean isBehind;
    private final BoroughException tooOld; // null unless the sender's release is refused
    private boolean pinged;

    Contents(PeerLane lane, UUID from, PeerIdentity identity) {
      this.lane = lane;
      this.link = lane.link();
      this.from = from;
      this.identity = identity;
      isBehind = sender.isBehind(lane);
      tooOld = table.refusalOfRelease(link.busId());
    }

    private boolean isForged(WireMessage message) {
      return identity != null && message instanceof NodeAnnouncement announcement
          && !identity.mayAnnounce(announcement.busId(), announcement.data());
    }

    @Override
    public BoroughException refusal(MessageType type) {
      return tooOld != null && type != MessageType.NODE_ANNOUNCEMENT ? tooOld
          : cluster.refusal(type, from, identity == null || identity.isNode());
    }

    @Override
    public void refusedCall(long callId, BoroughException why) {
      refusals.message(link.busId(), why);
      tasks.add(() -> sender.fail(link.busId(), lane.number(), callId, why));
    }

    @Override
    public void refusedOneWay(BoroughException why) {
      refusals.message(link.busId(), why);
    }

    @Override
    public void call(long callId, long remainingMs, MessageType type, WireMessage message, int length) {
      BoroughException refusal = isForged(message) ? FORGED : type.refusalAsCall(message);
      if (refusal != null) {
        refusedCall(callId, refusal);
        return;
      }
      boolean isSized = length >= ByteBudget.COUNTED_BYTES && type.sender().mayBeClient(); // by any of its fields
      int bytes = Math.max(ByteBudget.costOf(message), isSized ? length : 0);
      ByteBudget.Account account = link.account();
      boolean hasUnreadReplies = type.service() == Service.HANDLER && account.reserved() > account.maxBytes();
      boolean hasUnreadAnswers = (isBehind || link.answerBytes() > account.maxBytes())
          && type.sender().mayBeClient();
      if (hasUnreadReplies || hasUnreadAnswers || bytes > 0 && !account.tryReserve(bytes)) {
        BoroughException full = ByteBudget.exhausted();
        pending.overloads().note(type, full);
        tasks.add(() -> sender.fail(link.busId(), lane.number(), callId, full));
        return;
      }
      long deadlineNanos = ticker.nanos() + remainingMs * 1_000_000;
      arrived.add(new RemoteInbound<>(outlets, callId, lane, type, message, bytes, deadlineNanos));
    }

    @Override
    public void unreadableCall(long callId, RuntimeException why) {
      String text = "the message cannot be read: " + why.getMessage();
      BoroughException failure = ErrorCode.FORMAT_TOO_NEW.failure(text, why);
      tasks.add(() -> sender.fail(link.busId(), lane.number(), callId, failure));
    }

    @Override
    public void reply(long callId, WireMessage message) {
      PendingCalls.Call call = sentCall(callId);
      if (call != null) {
        call.reply(message);
      } else {
        pending.lateReply(link.busId(), message);
      }
    }

    @Override
    public void fail(long callId, BoroughException failure) {
      PendingCalls.Call call = sentCall(callId);
      if (call != null) {
        call.fail(failure);
      }
    }

    private PendingCalls.Call sentCall(long callId) {
      PendingCalls.Call call = pending.get(callId);
      return call != null && call.isSentOn(link) ? call : null;
    }

    @Override
    public void oneWay(MessageType type, WireMessage message) {
      if (isForged(message)) {
        refusedOneWay(FORGED);
      } else if (!type.mayBeOneWay()) {
        refusedOneWay(ErrorCode.FORBIDDEN.failure(type + " must wait for its reply"));
      } else {
        arrived.add(new Inbound.OneWay<>(link.busId(), type, message, ticker));
      }
    }

    @Override
    public void unreadableOneWay(RuntimeException why) {
      refusals.message(link.busId(), why);
    }

    @Override
    public void ping() {
      if (!pinged) { // one answer says as much as many
        pinged = true;
        tasks.add(() -> sender.write(lane, FrameWriter::pong));
      }
    }

    @Override
    public void lost(FrameSequence.Gap lost) {
      sender.failSent(lane, lost);
      if (!lost.unread()) {
        tasks.add(() -> sender.failAnswered(lane));
      }
      events.linkBroken.fire(link.busId());
    }

    @Override
    public void bye() {
      if (lane.saidBye()) { // the other lanes may still bring replies
        table.remove(link, "it has stopped");
      }
    }
  }
}
