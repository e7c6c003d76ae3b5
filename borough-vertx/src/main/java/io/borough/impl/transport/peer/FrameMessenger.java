package io.borough.impl.transport.peer;

import static io.borough.impl.invariant.Invariants.broken;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Ticker;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.Service;
import io.borough.impl.topology.BusId;
import io.borough.impl.transport.ClusterIdentity;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.MessageType;
import io.borough.impl.transport.Messenger;
import io.borough.impl.transport.OverloadRefusals;
import io.borough.impl.transport.RefusalLog;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.wire.WireMessage;
import io.borough.options.StreamOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Sends messages: directly between the services of this node, and in frames to other nodes.
 *
 * <p>Thread: any may call. A message to a service of this node goes into that service's inbox. A message to another
 * node goes to the connection of that node, on the messenger's own event loop. The code that opens the messenger closes
 * it before its Vert.x.
 */
public final class FrameMessenger implements Messenger {
  private static final long MAX_TIMEOUT_MS = 86_400_000;

  private final Vertx vertx;
  private final BusId busId;
  private final Ticker ticker;
  private final ClusterIdentity cluster = new ClusterIdentity();
  private final Carrier carrier;
  private final ByteBudget budget;
  private final PendingCalls pending;
  private final PeerConnections connections;
  private final Map<Service, ServiceInbox> inboxes = new EnumMap<>(Service.class);
  private volatile boolean stopped;
  private volatile boolean keepsRules; // false only for a messenger that is not a node's
  private Future<Void> closing; // guarded by this

  private FrameMessenger(Vertx vertx, Carrier carrier, String clusterId, StreamOptions options,
      ByteBudget budget, Ticker ticker) {
    this.vertx = vertx;
    this.budget = budget;
    this.carrier = carrier;
    this.ticker = ticker;
    cluster.join(clusterId);
    byte[] random = new byte[8];
    ticker.environment().strongRandom().nextBytes(random);
    busId = new BusId(carrier.instance() + "." + HexFormat.of().formatHex(random));
    pending = new PendingCalls(options.getMaxPendingCalls(), budget.account(MemoryPlan.OWN_CALLS_SHARE), ticker);
    connections = new PeerConnections(vertx, carrier, busId, cluster, pending, options, budget, this::deliverAll);
    for (Service service : Service.values()) {
      String name = service.name().toLowerCase(Locale.ROOT);
      inboxes.put(service, new ServiceInbox(vertx, "borough." + name + "." + busId, MemoryPlan.of(ticker)));
    }
  }

  /**
   * Opens the messenger of a node.
   *
   * @param carrier not open; the messenger opens and closes it
   * @param clusterId the id of the cluster that this node belongs to, or empty until {@link #belongTo} sets it
   * @param options the bounds of waiting calls and bytes, and the time after which a silent node is dropped
   * @return completes when other nodes can reach this one; fails as the carrier does
   */
  public static Future<FrameMessenger> open(Vertx vertx, Carrier carrier, String clusterId, StreamOptions options,
      ByteBudget budget, Ticker ticker) {
    FrameMessenger messenger = new FrameMessenger(vertx, carrier, clusterId, options, budget, ticker);
    return messenger.connections.open().map(messenger);
  }

  /**
   * Sets the cluster that this node belongs to. From then on it exchanges messages only with nodes of that cluster.
   *
   * @throws IllegalStateException when it belongs to another cluster already
   */
  public void belongTo(String clusterId) {
    if (cluster.join(clusterId)) {
      connections.joined();
    }
  }

  /** Returns the id of the cluster that this node belongs to, or an empty text. */
  public String clusterId() {
    return cluster.id();
  }

  public ClusterIdentity cluster() {
    return cluster;
  }

  /** Returns what carries the frames. */
  public Carrier carrier() {
    return carrier;
  }

  public RefusalLog refusals() {
    return connections.refusals();
  }

  /** Returns the count of what this node has refused for overload. */
  public OverloadRefusals overloads() {
    return pending.overloads();
  }

  /** Stops to exchange messages with a node of another cluster. */
  public void block(BusId peer) {
    connections.block(peer);
  }

  /** Exchanges messages again with a node that has announced that it belongs to this cluster. */
  public void unblock(BusId peer) {
    connections.unblock(peer);
  }

  /** Notes that a peer has announced itself as a data node. On the event bus all others have the bounds of clients. */
  public void addDataNode(BusId peer) {
    connections.addDataNode(peer);
  }

  /** Sets the check whether a bus id is of a node of this cluster; it is called on the messenger's event loop. */
  public void memberCheck(Predicate<BusId> known) {
    connections.memberCheck(known);
  }

  /**
   * Sets the check of a peer's release, which is called on the messenger's event loop.
   *
   * @param refusal returns why nothing but its announcements is accepted from a peer, or null
   */
  public void releaseCheck(Function<BusId, BoroughException> refusal) {
    connections.releaseCheck(refusal);
  }

  @Override
  public BusId busId() {
    return busId;
  }

  @Override
  public String trouble() {
    return carrier.trouble();
  }

  @Override
  public Ticker ticker() {
    return ticker;
  }

  /** Returns the budget in which every part of this node counts the bytes that it holds for others. */
  public ByteBudget budget() {
    return budget;
  }

  /** Returns the messenger's event loop, for services that share it. */
  public Context context() {
    return connections.context();
  }

  @Override
  public <R extends WireMessage> Future<R> request(BusId to, WireMessage message, long timeoutMs) {
    return request(to, message, timeoutMs, null);
  }

  @Override
  @SuppressWarnings("unchecked") // the caller knows the reply class of its message
  public <R extends WireMessage> Future<R> request(BusId to, WireMessage message, long timeoutMs,
      LongSupplier movingNanos) {
    Context context = CallerContext.of(vertx);
    if (stopped) {
      return Contexts.failed(context, ErrorCode.STOPPED.failure("this node has stopped"));
    }
    Promise<WireMessage> promise = Contexts.promise(context);
    long deadlineNanos = ticker.nanos() + Math.max(1, Math.min(timeoutMs, MAX_TIMEOUT_MS)) * 1_000_000;
    PendingCalls.Call call = pending.add(to, deadlineNanos, promise, message);
    if (call == null && ByteBudget.costOf(message) > budget.maxBytes()) {
      return Contexts.failed(context, ErrorCode.PAYLOAD_TOO_LARGE.failure("the call takes " + ByteBudget.costOf(message)
          + " bytes in memory, and this node's heap has " + budget.maxBytes() + " for all calls"));
    } else if (call == null) {
      BoroughException full = ErrorCode.OVERLOADED.failure("too many calls, or too many bytes in them, wait for a"
          + " reply; the limits are stream.maxPendingCalls and the heap");
      pending.overloads().note(MessageType.of(message), full);
      return Contexts.failed(context, full);
    }
    if (movingNanos != null) {
      call.movingNanos = movingNanos;
    }
    if (to.equals(busId)) {
      connections.watchOwnCall(timeoutMs);
      deliver(call.carry(message));
    } else {
      connections.request(call, message);
    }
    if (stopped) { // closed meanwhile: nothing else may find the call any more
      call.fail(ErrorCode.CONNECTION_LOST.failure("this node stopped before the reply came"));
    }
    return (Future<R>) (Future<?>) promise.future();
  }

  @Override
  public void send(BusId to, WireMessage message) {
    assert !keepsRules || MessageType.of(message).mayBeOneWay()
        || MessageType.of(message).sender() == MessageType.Sender.SELF && to.equals(busId)
        || broken(MessageType.of(message) + " is sent one way, which another node refuses");
    if (stopped) {
      return; // one-way messages are sent at most once, and a stopped node sends none
    }
    if (to.equals(busId)) {
      deliver(new Inbound.OneWay<>(busId, MessageType.of(message), message, ticker));
    } else {
      connections.send(to, message);
    }
  }

  @Override
  public Future<Void> handle(MessageDispatcher dispatcher) {
    return inboxes.get(dispatcher.service()).open(dispatcher::dispatch);
  }

  @Override
  public void forward(Service service, List<? extends Inbound<?>> messages) {
    ServiceInbox inbox = inboxes.get(service);
    messages.forEach(inbox::add);
    inbox.announce();
  }

  private void deliver(Inbound<?> inbound) {
    ServiceInbox inbox = add(inbound);
    if (inbox != null) {
      inbox.announce();
    }
  }

  private void deliverAll(List<Inbound<?>> messages) {
    Set<ServiceInbox> filled = new LinkedHashSet<>();
    messages.forEach(inbound -> filled.add(add(inbound)));
    filled.remove(null);
    filled.forEach(ServiceInbox::announce);
  }

  private ServiceInbox add(Inbound<?> inbound) {
    Service service = inbound.type().service();
    if (service == null) {
      inbound.fail(ErrorCode.UNSUPPORTED.failure(inbound.type() + " is a reply"));
      return null;
    }
    ServiceInbox inbox = inboxes.get(service);
    inbox.add(inbound);
    return inbox;
  }

  @Override
  public void onPeerLost(Handler<BusId> handler) {
    connections.events().peerLost.add(handler);
  }

  /**
   * Calls back on the current context when one-way messages or replies between this node and a live peer may have been
   * lost. Calls in them have failed by then. Anything else that needs every message in order must start over.
   */
  public void onLinkBroken(Handler<BusId> handler) {
    connections.events().linkBroken.add(handler);
  }

  /**
   * Calls back with every reply that came after its call had ended, and with the bus id of its sender, so that what the
   * reply holds at its sender can be released. Called on the thread that received the reply. A new handler replaces the
   * previous one.
   */
  public void onLateReply(BiConsumer<BusId, WireMessage> handler) {
    pending.onLateReply(handler);
  }

  /** Makes it a broken invariant to send a message one way that other nodes take only as a call, even to this node. */
  public void assertRules() {
    keepsRules = true;
  }

  /**
   * Discards replies to this node's calls, for tests. Such a call fails with {@code CONNECTION_LOST}.
   *
   * @param which called with each reply, on the thread that received it
   */
  public void loseReplies(Predicate<WireMessage> which) {
    pending.loseReplies(which);
  }

  /**
   * Calls back on the current context with the bus id of a node from which the first frame arrives, also after the node
   * was dropped.
   */
  public void onPeerConnected(Handler<BusId> handler) {
    connections.events().peerConnected.add(handler);
  }

  /** Calls back on the current context with the id of a process that can be reached from now on. */
  public void onNodeJoined(Handler<String> handler) {
    connections.events().nodeJoined.add(handler);
  }

  /** Calls back on the current context with the id of a process that cannot be reached any more. */
  public void onNodeLeft(Handler<String> handler) {
    connections.events().nodeLeft.add(handler);
  }

  /**
   * Makes {@link #onPeerLost} report a node even while no call to it is pending. Calls are counted: each needs its
   * {@link #unwatch}. For a node that cannot be reached, {@link #onPeerLost} is called soon.
   */
  public void watch(BusId peer) {
    connections.watch(peer, 1);
  }

  public void unwatch(BusId peer) {
    connections.watch(peer, -1);
  }

  /**
   * Pings a node unless a frame has come from it since it was last dropped. A node that answers has a connection to
   * this one, on which it will send its BYE. {@link #onPeerLost} reports a node that does not listen any more.
   */
  public void pingUnlessMet(BusId peer) {
    connections.pingUnlessMet(peer);
  }

  /** Returns the ids of all processes that can be reached, at most half a second old. */
  public Set<String> nodes() {
    return connections.nodes();
  }

  @Override
  public void disconnect(BusId peer, String reason) {
    connections.disconnect(peer, reason);
  }

  /**
   * Sends a BYE to every peer and fails the open calls with {@code CONNECTION_LOST}. Later calls fail with {@code
   * STOPPED}.
   *
   * @return completes when no node can reach this one any more; the same future at every call
   */
  public synchronized Future<Void> close() {
    if (closing == null) {
      stopped = true; // before the open calls are failed, so that none is added unseen after that
      closing = connections.close().eventually(() -> {
        List<Future<Void>> inboxesClosed = new ArrayList<>();
        inboxes.values().forEach(inbox -> inboxesClosed.add(inbox.close()));
        return Future.join(inboxesClosed);
      });
    }
    return closing;
  }
}
