package io.borough.impl.client;

import io.borough.Partition;
import io.borough.Payload;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.bus.BusHost;
import io.borough.impl.client.bus.ExposedAddresses;
import io.borough.impl.client.bus.NodeBus;
import io.borough.impl.client.call.BlobMemory;
import io.borough.impl.client.call.ClientState;
import io.borough.impl.client.call.ConflictCounts;
import io.borough.impl.client.call.TransactionLines;
import io.borough.impl.client.exchange.ExchangeClient;
import io.borough.impl.client.feed.FeedStream;
import io.borough.impl.client.feed.Feeds;
import io.borough.impl.client.request.HandlerTraffic;
import io.borough.impl.client.request.RequestClient;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.client.routing.ClientSessions;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.client.routing.UnclaimedReplies;
import io.borough.impl.membership.Membership;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.stream.MessageStreams;
import io.borough.impl.stream.StreamTransport;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.impl.transport.OverloadRefusals;
import io.borough.impl.transport.RefusalLog;
import io.borough.impl.transport.bus.BusCarrier;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.impl.view.ViewHost;
import io.borough.impl.view.Views;
import io.borough.info.NodeState;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;

/**
 * Opens and closes what a node sends its calls by: the messenger, the membership, the routes, the streams and the
 * router. Nodes of both roles have one. Only the classes that assemble a node know it; they pass each other class the
 * parts that it uses.
 *
 * <p>Calls are sent between {@link #open} and {@link #close}; before and after they fail with {@code NOT_STARTED} or
 * {@code STOPPED}. {@link #cluster} and {@link #handlerHost} may be kept over restarts. The constructor does no I/O.
 * Thread: any.
 */
public final class ClientRuntime {
  private final BoroughOptions options;
  private final SizeLimits limits;
  private final ClientState state;
  private final ClusterClient cluster;
  private final Callers callers;
  private final Views views;
  private final HandlerTraffic traffic;
  private final ExposedAddresses exposed = new ExposedAddresses();
  private volatile ExchangeClient exchanges; // of the last start

  /** Creates the calling side of a node that is given its time. */
  public ClientRuntime(BoroughOptions options, Ticker ticker, NodeClock clock) {
    this.options = options;
    this.state = new ClientState(ticker, clock);
    this.traffic = new HandlerTraffic(ticker, state::patternOf, () -> {
      ClientState.Parts now = state.partsOrNull();
      return now == null ? null : now.messenger().overloads();
    });
    this.limits = SizeLimits.of(options);
    this.cluster = new ClusterClient(state, limits, options.getRequestTimeoutMs());
    this.callers = new Callers(state, limits.maxBatchBytes());
    this.views = new Views(new ViewHost(cluster::partition,
        (prefix, from) -> FeedStream.of(state.feed(prefix, true, from, limits).ofView()), options, ticker, clock));
  }

  /** Returns the node's ticker, also while the node does not run. */
  public Ticker ticker() {
    return state.ticker();
  }

  /** Returns the clocks that the log's time follows, also while the node does not run. */
  public NodeClock clock() {
    return state.clock();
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
    if (options.isTracing() && !Contexts.hasTracer(vertx)) {
      return Future.failedFuture(ErrorCode.INVALID_OPTION.failure("tracing: the node's Vert.x has no tracer. Put"
          + " vertx-opentelemetry on the class path, and build a Vert.x of the application's with its tracer"));
    }
    ByteBudget budget = new ByteBudget(MemoryPlan.of(ticker()).budgetBytes());
    return FrameMessenger.open(vertx, carrier, clusterId, options.getStream(), budget, ticker())
        .compose(messenger -> Membership.open(vertx, messenger)
            .compose(membership -> RoutingTable.open(vertx, messenger, membership)
                .compose(routes -> MessageStreams.open(vertx, messenger, options.getStream())
                    .onSuccess(streams -> begin(vertx, messenger, membership, routes, streams)))
                .recover(failure -> membership.close().transform(closed -> Future.failedFuture(failure))))
            .<Void>mapEmpty()
            .recover(failure -> messenger.close().transform(closed -> Future.failedFuture(failure))));
  }

  /** Returns host:port of the nodes in the ring that have a port and have not left; empty without a ring. */
  public List<String> ringAddresses() {
    ClientState.Parts now = state.partsOrNull();
    Ring ring = now == null ? null : now.routes().ring();
    return ring == null ? List.of()
        : ring.nodes().stream().filter(node -> node.state() != NodeState.LEFT && node.port() > 0)
            .map(RingNode::address).toList();
  }

  private void begin(
      Vertx vertx, FrameMessenger messenger, Membership membership, RoutingTable routes, MessageStreams streams) {
    messenger.assertRules();
    messenger.onLateReply((from, reply) -> UnclaimedReplies.release(messenger, from, reply));
    RequestRouter router = new RequestRouter(vertx, messenger, membership, routes,
        options.getStream().getMaxPendingCalls());
    exchanges = new ExchangeClient(vertx, router, messenger.budget().writeQueues(), cluster::request, membership,
        streams.room(), traffic());
    state.open(new ClientState.Parts(vertx, messenger, membership, routes, streams, router,
        new RequestClient(vertx, router, streams, limits.maxBatchBytes(),
            partition -> membership.turnsOf(partition) != null, membership::describePatterns),
            new ClientSessions(ticker()),
        messenger.budget().account(MemoryPlan.TURN_WRITES_SHARE), new Feeds(messenger, membership, router,
            options.getRequestTimeoutMs(), options.getStream().getMaxPendingCalls()),
        new NodeBus(new BusHost(vertx, options.getClusterName(), cluster::requestInRun, membership, routes,
            messenger.budget(), messenger.refusals(), traffic, ticker(),
            Math.min(MemoryPlan.openRequests(options.getMaxRequestsInFlight()),
                options.getStream().getMaxPendingCalls()),
            options.getStopTimeoutMs())),
        BlobMemory.of(messenger.budget()), linesOn(messenger.context())));
    views.open(vertx);
    exposed.open(bus());
  }

  private TransactionLines linesOn(Context context) {
    return new TransactionLines(ticker(), task -> CallerContext.runLater(context, task),
        (delayMs, task) -> Contexts.setTimer(context, delayMs, timer -> task.run()));
  }

  /** Leaves the bus. Open calls fail. */
  public Future<Void> close() {
    ClientState.Parts closing = state.close();
    if (closing == null) {
      return Future.succeededFuture();
    }
    Future<Void> addresses = closing.bus().close();
    views.close();
    exchanges.close();
    closing.feeds().close();
    closing.lines().close();
    closing.router().close();
    return closing.streams().close()
        .transform(done -> addresses)
        .transform(done -> closing.membership().close())
        .transform(done -> closing.messenger().close());
  }

  /** Returns whether calls can be sent. */
  public boolean isOpen() {
    return state.partsOrNull() != null;
  }

  /** Returns the way to partitions and their handlers. */
  public ClusterClient cluster() {
    return cluster;
  }

  /** Returns a partition of {@link #cluster} with the node's default deadline. */
  public Partition partition(String name) {
    return cluster.partition(name);
  }

  /** Sends a request to a partition's handler through {@link #cluster}. */
  public Future<Payload> request(String partition, Payload payload, RequestOptions requestOptions) {
    return cluster.request(partition, payload, requestOptions);
  }

  /** Returns the exchanges of the running node. */
  public ExchangeClient exchanges() {
    state.parts(); // throws unless the node runs
    return exchanges;
  }

  /** Returns the counts of sockets, exchanges and failed handlers, also while the node does not run. */
  public HandlerTraffic traffic() {
    return traffic;
  }

  /** Returns the counts of the transactions' conflicts, also while the node does not run. */
  public ConflictCounts conflicts() {
    return state.conflicts();
  }

  /** Returns the views that the node declares and reads, also while it does not run. */
  public Views views() {
    return views;
  }

  /** Returns the addresses that the application has exposed, also while the node does not run. */
  public ExposedAddresses exposed() {
    return exposed;
  }

  /** Returns the running node's addresses on the event bus, and its senders. */
  public NodeBus bus() {
    return state.parts().bus();
  }

  /** Returns the senders of the requests that this node answers. */
  public Callers callers() {
    return callers;
  }

  /** Returns what handlers and actors need from this node. */
  public HandlerHost handlerHost() {
    return new HandlerHost(cluster, callers, this::messenger, this::router, this::budget,
        () -> state.parts().turnWrites(), this::leaderOf, options.getStream().getMaxStreams(), ticker(), clock(),
        traffic());
  }

  private LeaderHint leaderOf(ShardId shard) {
    try {
      return routes().leaderOf(shard);
    } catch (BoroughException notRunning) { // an actor's context may learn of a lost leadership after the node's stop
      return null;
    }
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

  /** Returns the count of what this node has refused for overload. */
  public OverloadRefusals overloads() {
    return state.parts().messenger().overloads();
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
