package io.borough.impl.client;

import io.borough.Partition;
import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.request.CallOrigin;
import io.borough.impl.client.request.PayloadStreams;
import io.borough.impl.client.request.RequestClient;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.routing.ClientSessions;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.membership.Membership;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.HandlerMessages.HandlerReply;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.StorageMessages.ScanClose;
import io.borough.impl.message.StorageMessages.ScanPage;
import io.borough.impl.message.StreamMessages.StreamReset;
import io.borough.impl.stream.MessageStreams;
import io.borough.impl.stream.StreamTransport;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.transport.Messenger;
import io.borough.impl.transport.RefusalLog;
import io.borough.impl.transport.bus.BusCarrier;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.wire.WireMessage;
import io.borough.info.NodeState;
import io.borough.info.RingInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.Objects;

/**
 * Sends the calls of a node to the nodes of its cluster: opens the messenger, the directory, the streams and the
 * router, and makes partitions that use them. Nodes of both roles have one.
 *
 * <p>Calls are sent between {@link #open} and {@link #close}; before and after they fail with {@code NOT_STARTED} or
 * {@code STOPPED}. Partitions made from it may be kept over restarts. The constructor does no I/O. Thread: any.
 */
public final class ClientRuntime {
  private static final int NAMED_PATTERNS = 20; // in a message

  private final BoroughOptions options;
  private final SizeLimits limits;
  private final ClientState state = new ClientState();

  public ClientRuntime(BoroughOptions options) {
    this.options = options;
    this.limits = SizeLimits.of(options);
  }

  /**
   * Connects to the event bus. Completes when messages can be sent and received.
   *
   * @param clusterId the id of the cluster that the node belongs to, or empty while it has none
   */
  public Future<Void> open(Vertx vertx, String clusterId) {
    return open(vertx, new BusCarrier(vertx, options.getClusterName()), clusterId);
  }

  /**
   * Opens a carrier and sends and receives messages over it. Completes when they can be sent and received.
   *
   * @param carrier closed when this runtime is closed
   * @param clusterId the id of the cluster that the node belongs to, or empty while it has none
   */
  public Future<Void> open(Vertx vertx, Carrier carrier, String clusterId) {
    return FrameMessenger.open(vertx, carrier, clusterId, options.getStream())
        .compose(messenger -> RoutingTable.open(vertx, messenger)
            .compose(routes -> Membership.open(vertx, messenger)
                .compose(membership -> MessageStreams.open(vertx, messenger, options.getStream())
                    .onSuccess(streams -> begin(vertx, messenger, membership, routes, streams))
                    .recover(failure -> membership.close().transform(closed -> Future.failedFuture(failure)))))
            .<Void>mapEmpty()
            .recover(failure -> messenger.close().transform(closed -> Future.failedFuture(failure))));
  }

  /** Returns host:port of the nodes in the ring that have not left it; empty while the ring is not known. */
  public List<String> ringAddresses() {
    ClientState.Parts now = state.partsOrNull();
    Ring ring = now == null ? null : now.routes().ring();
    return ring == null ? List.of()
        : ring.nodes().stream().filter(node -> node.state() != NodeState.LEFT).map(RingNode::address).toList();
  }

  private void begin(
      Vertx vertx, FrameMessenger messenger, Membership membership, RoutingTable routes, MessageStreams streams) {
    messenger.onLateReply((from, reply) -> releaseLate(messenger, from, reply));
    RequestRouter router = new RequestRouter(vertx, messenger, membership, routes,
        options.getStream().getMaxPendingCalls());
    state.open(new ClientState.Parts(vertx, messenger, membership, routes, streams, router,
        new RequestClient(vertx, router, streams, limits.maxBatchBytes(),
            partition -> membership.turnsOf(partition) != null, this::describePatterns), new ClientSessions(),
        messenger.budget().account(MemoryPlan.TURN_WRITES_SHARE)));
  }

  /** Releases what a late reply still holds on its sender: an open scan, or unread streams. */
  private static void releaseLate(FrameMessenger messenger, BusId from, WireMessage reply) {
    if (reply instanceof ScanPage page) {
      messenger.send(from, new ScanClose(page.scanId()));
    } else if (reply instanceof HandlerReply late) {
      late.payload().streams().forEach(stream -> messenger.send(from, new StreamReset(stream.streamId(), false,
          ErrorCode.STREAM_RESET.number(), "the reply came after its deadline")));
    }
  }

  /** Leaves the bus. Open calls fail. */
  public Future<Void> close() {
    ClientState.Parts closing = state.close();
    if (closing == null) {
      return Future.succeededFuture();
    }
    closing.router().close();
    return closing.streams().close()
        .transform(done -> closing.membership().close())
        .transform(done -> closing.messenger().close());
  }

  /** Returns whether calls can be sent. */
  public boolean isOpen() {
    return state.partsOrNull() != null;
  }

  /** Returns a partition whose operations have the node's default deadline. */
  public Partition partition(String name) {
    return partition(name, options.getRequestTimeoutMs());
  }

  /** Returns a partition whose operations have this deadline. */
  public Partition partition(String name, long timeoutMs) {
    return new PartitionClient(new PartitionCalls(state, limits, name, null, timeoutMs));
  }

  /** Returns a partition whose writes are the calls of a turn. */
  public Partition partition(String name, CallOrigin origin) {
    return new PartitionClient(callsOf(name).from(origin));
  }

  /** Returns a partition whose writes are valid only while this node leads the shard in the term of {@code fence}. */
  public Partition localPartition(String name, LeaderHint fence) {
    return new PartitionClient(new PartitionCalls(state, limits, name, fence, options.getRequestTimeoutMs()));
  }

  /** Returns the sender of a partition's reads and writes, with the node's default deadline. */
  public PartitionCalls callsOf(String name) {
    return new PartitionCalls(state, limits, name, null, options.getRequestTimeoutMs());
  }

  /** Returns the streams of a request that a peer has sent to this node, and of its reply. */
  public PayloadStreams payloadStreams(BusId peerBusId) {
    return new PayloadStreams(streams(), peerBusId, limits.maxBatchBytes());
  }

  /** Returns the most bytes of a payload's body. */
  public int maxBodyBytes() {
    return limits.maxBatchBytes();
  }

  /** Returns how many streams this node may have open. */
  public int maxStreams() {
    return options.getStream().getMaxStreams();
  }

  /** Returns the names of partitions as a stream: see {@link io.borough.Borough#partitions}. */
  public ReadStream<String> partitions(String prefix) {
    return new PartitionNames(state, Objects.requireNonNull(prefix, "prefix"), options.getRequestTimeoutMs());
  }

  /**
   * Returns the next names of partitions, fewer than the limit only when there are no more.
   *
   * @param after the last name of the list before, or null
   */
  public Future<List<String>> partitions(String prefix, String after, int limit, long timeoutMs) {
    return PartitionNames.list(state, prefix, after, limit, timeoutMs);
  }

  /** Sends a request to a partition's handler. */
  public Future<Payload> request(String partition, Payload payload, RequestOptions requestOptions) {
    return request(partition, payload, requestOptions, List.of(), null);
  }

  /**
   * Sends a request of a turn.
   *
   * @param chain the partitions whose turns wait for the reply
   * @param origin the turn, or null
   */
  public Future<Payload> request(String partition, Payload payload, RequestOptions requestOptions, List<String> chain,
      CallOrigin origin) {
    if (requestOptions == null) {
      return state.failed(ErrorCode.INVALID_ARGUMENT.failure("the options are null"));
    }
    try {
      SizeLimits.name(partition);
    } catch (IllegalArgumentException e) {
      return state.failed(ErrorCode.NAME_INVALID.failure(e.getMessage()));
    }
    try {
      return state.parts().requests().request(partition, payload, requestOptions, chain, origin);
    } catch (RuntimeException e) {
      return state.failed(Failures.of(e));
    }
  }

  /** Returns the ring as operators see it. */
  public Future<RingInfo> ring() {
    try {
      Ring ring = routes().ring();
      return ring == null ? state.failed(ErrorCode.NO_RING.failure("this node does not know the ring yet"))
          : CallerContext.succeeded(vertx(), routes().info(ring, membership()));
    } catch (BoroughException e) {
      return state.failed(e);
    }
  }

  /** Returns the cluster's patterns in words, for a caller whose partition matches none. */
  public String describePatterns() {
    List<String> patterns = membership().patterns();
    return patterns.isEmpty() ? "the cluster has no patterns"
        : "the cluster's patterns are " + patterns.subList(0, Math.min(NAMED_PATTERNS, patterns.size()))
            + (patterns.size() > NAMED_PATTERNS ? " and " + (patterns.size() - NAMED_PATTERNS) + " more" : "");
  }

  /** Returns the account of the writes that open turns have collected. */
  public ByteBudget.Account turnWrites() {
    return state.parts().turnWrites();
  }

  public Vertx vertx() {
    return state.parts().vertx();
  }

  /** Returns the context on which the messenger sends and receives frames. */
  public Context messengerContext() {
    return state.parts().messenger().context();
  }

  public Messenger messenger() {
    return state.parts().messenger();
  }

  /** Returns the record of the frames and messages that this node refuses. */
  public RefusalLog refusals() {
    return state.parts().messenger().refusals();
  }

  /** Returns the budget in which every part of this node counts the bytes that it holds for others. */
  public ByteBudget budget() {
    return state.parts().messenger().budget();
  }

  public Membership membership() {
    return state.parts().membership();
  }

  public RoutingTable routes() {
    return state.parts().routes();
  }

  public StreamTransport streams() {
    return state.parts().streams();
  }

  public RequestRouter router() {
    return state.parts().router();
  }
}
