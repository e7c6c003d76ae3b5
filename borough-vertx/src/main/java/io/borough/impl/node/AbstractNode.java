package io.borough.impl.node;

import io.borough.Admin;
import io.borough.Borough;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Exchange;
import io.borough.ExposedAddress;
import io.borough.Interceptor;
import io.borough.Invocation;
import io.borough.ItemSink;
import io.borough.OutboxSummary;
import io.borough.Partition;
import io.borough.PartitionSender;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.StateDeclaration;
import io.borough.Subscription;
import io.borough.Turn;
import io.borough.TypedChangeStream;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.BlockingStep;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.client.ClusterClient;
import io.borough.impl.client.request.FollowingStream;
import io.borough.impl.client.request.HandlerTraffic;
import io.borough.impl.client.request.OrderedRequests;
import io.borough.impl.client.routing.RequestRouter;
import io.borough.impl.error.Failures;
import io.borough.impl.flow.OrderedWriter;
import io.borough.impl.intercept.Interceptors;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.membership.Membership;
import io.borough.impl.recording.BatchCall;
import io.borough.impl.recording.BatchRecorder;
import io.borough.impl.recording.DescribedCall;
import io.borough.impl.spi.TableWalks;
import io.borough.impl.stream.StreamTransport;
import io.borough.impl.transport.peer.FrameMessenger;
import io.borough.info.Health;
import io.borough.info.RingInfo;
import io.borough.info.ViewInfo;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The calls that every node answers alike, whatever its role: they go through its {@link ClientRuntime}. Thread: any.
 */
public abstract class AbstractNode implements Borough, HandlerTraffic.Host {
  static {
  }

  private static final EscapingLog LOG = new EscapingLog(AbstractNode.class);
  private static final RequestOptions DEFAULT_REQUEST = new RequestOptions(); // never changed

  private final ClientRuntime client;
  private final AtomicBoolean warnedOfTurn = new AtomicBoolean();
  private volatile boolean isShared;

  /** Makes a node that sends its calls through this client. */
  protected AbstractNode(ClientRuntime client) {
    this.client = client;
  }

  /** Makes this node the shared one of its Vert.x. Called once, before the application gets the node. */
  protected void share() {
    isShared = true;
  }

  /** Returns whether the node makes its own Vert.x, which its stop closes. */
  protected abstract boolean ownsVertx();

  /** Undeploys what was deployed on this shared node, which has stopped and is replaced by another one. */
  protected void unshare() {
    // a client has no deployments
  }

  /** Transfers the leaderships of a node that is about to be stopped, within a bounded time. It goes on serving. */
  protected Future<Void> prepareStop() {
    return Future.succeededFuture();
  }

  /** Returns whether the node can send calls. */
  final boolean isOpen() {
    return client.isOpen();
  }

  /** Returns the readiness of a node that does not run, or is stopping. */
  protected final Future<Health> notRunning() {
    Health.Check joined = new Health.Check(Health.JOINED, "the node is not running");
    return Future.succeededFuture(new Health(nodeId(), List.of(joined)));
  }

  @Override
  public final void close() {
    if (isShared) {
      return;
    } else if (Context.isOnEventLoopThread()) {
      throw new IllegalStateException("close() waits for the node's stop, and an event loop must not wait. The node is"
          + " as it was: call stop(), which returns a Future");
    } else if (stopWaitsFor(Vertx.currentContext())) {
      throw new IllegalStateException("close() would wait for itself, because the node's stop ends the code that"
          + " calls it. The node is as it was: call stop(), and do not await its Future");
    }
    boolean wasRunning = isOpen();
    Throwable failure = BlockingStep.run("close", client.ticker().environment(), this::stop);
    if (failure != null && wasRunning) { // otherwise the failure is that of an earlier stop, whose caller has it
      throw Failures.of(failure);
    }
  }

  private boolean stopWaitsFor(Context caller) {
    try {
      return caller != null && caller.owner() == client.vertx()
          && (ownsVertx() || Contexts.localOfType(caller, ReadTurn.class) != null);
    } catch (BoroughException notRunning) {
      return false;
    }
  }

  @Override
  public final HandlerTraffic traffic() {
    return client.traffic();
  }

  @Override
  public final Partition partition(String name) {
    return client.partition(name);
  }

  @Override
  public final ReadStream<String> partitions(String prefix) {
    return client.cluster().partitions(prefix);
  }

  @Override
  public final ChangeStream changes(String prefix, ChangeOptions options) {
    return client.cluster().changes(prefix, options);
  }

  @Override
  public final <K, V> TypedChangeStream<K, V> changes(String prefix, StateDeclaration<K, V> state,
      ChangeOptions options) {
    return client.cluster().changes(prefix, state, options);
  }

  @Override
  public final Future<List<OutboxSummary>> outboxes(String prefix, String after, int limit) {
    return client.cluster().outboxes(prefix, true, after, limit);
  }

  @Override
  public final Future<List<OutboxSummary>> outboxesNeedingAttention(String prefix, String after, int limit) {
    return client.cluster().outboxes(prefix, false, after, limit);
  }

  @Override
  public final Future<Payload> request(String partition, Payload request) {
    return request(partition, request, DEFAULT_REQUEST);
  }

  @Override
  public final Future<Payload> request(String partition, Payload request, RequestOptions requestOptions) {
    try {
      checkCallFromTurn(partition, requestOptions);
    } catch (BoroughException e) {
      return Future.failedFuture(e);
    }
    return client.request(partition, request, requestOptions);
  }

  @Override
  public final <S, T> ItemSink<T> sink(Class<S> service, String partition, RequestOptions options,
      BiConsumer<S, List<T>> function) {
    checkCallFromTurn(partition, options);
    BatchCall call = BatchRecorder.record(service, function);
    ServiceSink<T> sink = new ServiceSink<>(call,
        new OrderedRequests(client.vertx(), client.ticker(), client::request, partition, options));
    return new OrderedWriter<>(CallerContext.of(client.vertx()), client.budget().writeQueues(),
        "the sink of " + call.name() + " of " + partition, sink, ServiceSink.MAX_BATCH_ITEMS,
        ServiceSink.batchBytes(client.cluster().callsOf(partition).limits().maxBatchBytes()));
  }

  @Override
  public final <I, A> Exchange<I, A> exchange(String partition, Class<I> items, Class<A> answers,
      RequestOptions options) {
    checkCallFromTurn(partition, options);
    return client.exchanges().open(partition, items, answers, options);
  }

  /**
   * Only the calls of services and of actors with declared state have contexts that show them. The context lends the
   * call no principal, because a future that two turns share completes on the context of the first.
   */
  private void checkCallFromTurn(String called, RequestOptions options) {
    ReadTurn turn = Contexts.localOfType(Vertx.currentContext(), ReadTurn.class);
    if (turn == null || options == null) {
      return;
    } else if (DescribedCall.isReplayed()) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure("a workflow's method would call " + called + " again"
          + " at each replay: make the call a step, by call or callPlain of its Flow"));
    } else if (turn.principal() != null && options.inheritsPrincipal()) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure("a user's call of " + turn.partition() + " would call "
          + called + " through Borough without a principal: use request or service of turn() or state(), or name the"
          + " principal by RequestOptions.setPrincipal"));
    } else if (turn instanceof TableWalks step && !options.isRead() && !step.clearsCall()) {
      throw Failures.received(ErrorCode.UNSUPPORTED.failure("the rehearsal of a migration changes no partition"));
    } else if (turn instanceof Turn && !warnedOfTurn.getAndSet(true)) {
      LOG.warn("A turn of " + turn.partition() + " calls " + called + " by Borough.request or Borough.service. Such a"
          + " call leaves even a deposed leader, and may deadlock until its deadline: use the turn's own request or"
          + " service. Further such calls are not logged");
    }
  }

  @Override
  public final Borough turns(String partitions, Function<Turn, Future<Payload>> turn) {
    return turns(partitions, turn, null);
  }

  @Override
  public final <T, C extends Comparable<? super C>> Subscription<T> follow(C after,
      Function<C, Future<ReadStream<T>>> subscribe, Function<T, C> cursor) {
    Context context = CallerContext.of(client.vertx());
    return new FollowingStream<>(context, (delayMs, task) -> context.owner().setTimer(delayMs, now -> task.run()),
        client::isOpen, after, Objects.requireNonNull(subscribe, "subscribe"),
        Objects.requireNonNull(cursor, "cursor"), client.ticker());
  }

  @Override
  public View view(String name, int version, String partitions, ViewFunction function) {
    return client.views().declare(name, version, partitions, function, this::nodeId);
  }

  @Override
  public final View view(String name) {
    return client.views().view(name);
  }

  @Override
  public final Future<List<ViewInfo>> views() {
    return client.views().list("");
  }

  /** Returns the names of the views that this node may keep, for the test kit. */
  public final List<String> keptViews() {
    return client.views().kept();
  }

  @Override
  public final Future<ExposedAddress> expose(String address, String pattern, BusOptions options) {
    return client.exposed().add(address, pattern, options, this::checkProxies);
  }

  /** Throws a {@link io.borough.error.RejectedException} when a pattern has a service here that refuses proxies. */
  protected void checkProxies(String pattern) {}

  @Override
  public final <T> PartitionSender<T> sender(String partition, RequestOptions options) {
    checkCallFromTurn(partition, options);
    return client.bus().sender(partition, options);
  }

  @Override
  public final Future<RingInfo> ring() {
    return client.cluster().ring();
  }

  @Override
  public final Admin admin() {
    return client.cluster().admin();
  }

  /** Returns the messenger of the running node, for the test kit. */
  public final FrameMessenger messenger() {
    return (FrameMessenger) client.messenger();
  }

  /** Returns the transport of streams, for tests. */
  public final StreamTransport streams() {
    return client.streams();
  }

  /** Returns the membership of the running node, for the test kit. */
  public final Membership membership() {
    return client.membership();
  }

  /** Returns the router of the running node, for the test kit. */
  public final RequestRouter router() {
    return client.router();
  }

  /** Returns the calls of partitions, with those that the API lacks. */
  public final ClusterClient cluster() {
    return client.cluster();
  }

  @Override
  public final Borough interceptOutgoing(Interceptor<Invocation> interceptor) {
    interceptors().addOutgoing(interceptor);
    return this;
  }

  /** Returns the node's interceptors. */
  protected final Interceptors interceptors() {
    return client.cluster().interceptors();
  }
}
