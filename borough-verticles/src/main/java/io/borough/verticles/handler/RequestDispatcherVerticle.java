package io.borough.verticles.handler;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.HandlerHost;
import io.borough.impl.client.exchange.ExchangeHeader;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.Ack;
import io.borough.impl.message.DeadlockMessages.WaitProbe;
import io.borough.impl.message.DeadlockMessages.WaitReport;
import io.borough.impl.message.DeadlockMessages.WithdrawCalls;
import io.borough.impl.message.HandlerMessages.HandlerRequest;
import io.borough.impl.message.HandlerMessages.MigrateRequest;
import io.borough.impl.message.HandlerMessages.PauseRequests;
import io.borough.impl.message.HandlerMessages.ReadTurnRequest;
import io.borough.impl.message.HandlerMessages.RepeatedRequest;
import io.borough.impl.message.MembershipMessages.LeaderHint;
import io.borough.impl.message.Service;
import io.borough.impl.message.outbox.OutboxMessages.Deliver;
import io.borough.impl.message.task.TaskMessages.EndTask;
import io.borough.impl.message.timer.TimerMessages.FireTimer;
import io.borough.impl.node.HandlerAttachment;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.OwnPartitions;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Inbound;
import io.borough.impl.transport.MessageDispatcher;
import io.borough.impl.transport.Messenger;
import io.borough.options.ActorOptions;
import io.borough.verticles.actor.TurnRunner;
import io.borough.verticles.actor.queue.TurnRequest;
import io.borough.verticles.admission.RequestLimit;
import io.borough.verticles.handler.Deployment.Actors;
import io.borough.verticles.handler.Deployment.Functions;
import io.borough.verticles.handler.Deployment.Handlers;
import io.borough.verticles.metrics.BusyPartitions.Work;
import io.borough.verticles.metrics.MetricRegistrar;
import io.borough.verticles.metrics.MetricSource;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Receives the requests for partitions that this node leads and passes each to a handler.
 *
 * <p>A request that no handler was called for fails with an error that says that nothing happened. A request whose
 * handler does not reply within the deadline and a grace period ends with a timeout: see {@link OpenRequests}.
 *
 * <p>Thread: one event loop. Each handler runs on its own context.
 */
public final class RequestDispatcherVerticle extends VerticleBase implements MetricSource {
  private static final long POLL_MS = 10;
  private static final long DEPLOYING_MS = 50; // between two polls for the handlers of a node that starts
  /** How long requests wait for missing handlers after a start or an undeployment, since they may soon be deployed. */
  private static final long STARTING_NANOS = TimeUnit.SECONDS.toNanos(3);

  private final SeenRetries retries = new SeenRetries();
  private final HandlerHost host; // passed on to the runners of the application's code
  private final Messenger messenger;
  private final Membership membership;
  private final RoutingTable routes;
  private final Function<ShardId, Arc> arcs;
  private final int maxBodyBytes;
  private final NodeId nodeId;
  private final HandlerPool handlers;
  private final DeploymentRegistry registry;
  private final Ticker ticker;
  private final Supplier<UUID> ids;
  private final Map<Functions, TurnRunner> functionRunners; // also read by who deploys
  private final RequestLimit limit;
  private final RequestLimit.Count early; // requests that wait for the handlers of a node that starts
  private final Supplier<Context> functionContext;
  private final HandlerFailureLog failureLog;
  private RequestGate gate; // set by start
  private HandlerRunner handlerRunner; // set by start
  private boolean retiring;
  private volatile boolean handingOver;
  private volatile long servedNanos; // when the node had started, or 0

  /**
   * Creates the dispatcher for one run of the node, whose messenger is open.
   *
   * @param arcs returns the arc that this node's replica of a shard holds, or null when that is not known
   * @param limit of the requests of each function that takes turns, and of those that wait for handlers at the start
   * @param functionContext creates a context for each function that takes turns
   */
  public RequestDispatcherVerticle(HandlerHost host, Membership membership, RoutingTable routes,
      Function<ShardId, Arc> arcs, NodeId nodeId, HandlerPool handlers, DeploymentRegistry registry,
      RequestLimit limit, Supplier<Context> functionContext) {
    this.host = host;
    this.messenger = host.messenger().get();
    this.ticker = messenger.ticker();
    this.ids = ticker.environment()::uuid;
    this.functionRunners = ticker.environment().newConcurrentMap();
    this.membership = membership;
    this.routes = routes;
    this.arcs = arcs;
    this.maxBodyBytes = host.callers().maxBodyBytes();
    this.registry = registry;
    this.failureLog = new HandlerFailureLog(host.traffic(), registry.metrics().lastFailures(), host.clock());
    this.nodeId = nodeId;
    this.handlers = handlers;
    this.limit = limit;
    this.early = limit.newCount();
    this.functionContext = functionContext;
  }

  @Override
  public Future<?> start() {
    OpenRequests requests = new OpenRequests(vertx, failureLog, ticker);
    gate = new RequestGate(vertx, ticker, requests, routes);
    handlerRunner = new HandlerRunner(host.cluster(), host.callers(), membership, host.budget().get(), nodeId,
        handlers, requests, new KeptStreams(context, routes), failureLog);
    routes.onLeader(leader -> registry.leadershipChanged(leader.shard()));
    routes.onLeadershipLost(registry::leadershipChanged);
    registry.setFunctionRunners(functionRunners.values());
    return messenger.handle(new MessageDispatcher(Service.HANDLER)
        .on(HandlerRequest.class, this::handleRequest)
        .on(RepeatedRequest.class, inbound -> askActor(inbound, inbound.message().request(), false))
        .on(ReadTurnRequest.class, inbound -> askActor(inbound, inbound.message().request(), true))
        .on(MigrateRequest.class, this::migrate)
        .on(FireTimer.class, this::fireTimer)
        .on(EndTask.class, this::endTask)
        .on(WaitProbe.class, this::probe)
        .on(WithdrawCalls.class, this::withdraw)
        .on(Deliver.class, this::deliver)
        .on(PauseRequests.class, gate::pause));
  }

  /**
   * Refuses new requests, so that their callers retry until another node leads. Any thread.
   *
   * @return completes when no request is open, at the latest after {@code patienceMs}
   */
  public Future<Void> retire(long patienceMs) {
    Promise<Void> idle = Promise.promise();
    long until = ticker.nanos() + TimeUnit.MILLISECONDS.toNanos(patienceMs);
    context.runOnContext(now -> {
      retiring = true;
      awaitIdle(idle, until);
    });
    return idle.future();
  }

  /**
   * Notes that the node has started: the application deploys its handlers now, and requests wait for them for a moment.
   * Any thread.
   */
  public void started() {
    servedNanos = ticker.nanos();
  }

  /** Notes that the node transfers its leaderships in order to stop. Any thread. */
  public void handingOver() {
    handingOver = true;
  }

  /**
   * Returns whether requests wait for a handler's successor, or for another leader. Vert.x undeploys a handler before
   * its parent or beside its sibling, either of which may be the node.
   */
  private boolean isUndeploying() {
    return registry.hasUndeployedWithin(handingOver ? Long.MAX_VALUE : STARTING_NANOS);
  }

  private boolean isStarting() {
    return servedNanos == 0 || ticker.nanos() - servedNanos < STARTING_NANOS;
  }

  @Override
  public void registerMetrics(MetricRegistrar metrics) {
    failureLog.registerMetrics(metrics);
    registry.metrics().registerMetrics(metrics);
  }

  private void awaitIdle(Promise<Void> idle, long untilNanos) {
    if (handlers.open() + registry.openHandlerRequests() == 0 || ticker.nanos() - untilNanos >= 0) {
      idle.complete();
    } else {
      vertx.setTimer(POLL_MS, look -> awaitIdle(idle, untilNanos));
    }
  }

  @Override
  public Future<?> stop() {
    handlerRunner.stop();
    functionRunners.values().forEach(TurnRunner::stop);
    return Future.succeededFuture();
  }

  private void handleRequest(Inbound<HandlerRequest> inbound) {
    HandlerRequest request = inbound.message();
    LeaderHint leader = admit(inbound, request);
    if (leader == null) {
      return;
    } else if (request.repeat() != null && request.repeat().isOrdered() && request.term() != 0
        && request.term() < leader.term()) { // its sender may have given it up, and sent later ones
      messenger.send(inbound.from(), leader);
      inbound.fail(ErrorCode.NOT_LEADER.failure("the send is for an earlier term of shard " + request.shard()));
      return;
    }
    HandlerAttachment.attachOverlooked(vertx);
    Deployment deployment = registry.find(request.partition());
    String lacking = lacking(request.partition(), deployment);
    if (deployment != null && lacking == null && !(deployment instanceof Handlers)) {
      boolean overtaken = retries.mayContain(request.requestId());
      runTurn(deployment, new TurnRequest(inbound, request.withId(ids), leader, false, overtaken));
      return;
    } else if (deployment == null && lacking == null && !OwnPartitions.mayServe("", request.partition())) {
      inbound.fail(ErrorCode.NO_HANDLER.failure(
          "partition " + request.partition() + " is Borough's own, and no pattern of node " + nodeId + " names it"));
      return;
    }
    HandlerPool pool = deployment instanceof Handlers own ? own.pool() : null;
    if (pool != null && pool.isEmpty() && OpenRequest.isResent(request)) {
      pool = pool.standIns();
    }
    boolean missing = lacking != null || pool != null && pool.isEmpty();
    boolean mayCome = deployment == null && handlers.isEmpty()
        || missing && membership.turnsOf(request.partition()) == null; // the caller of a turn asks again
    if (mayCome && (isStarting() || registry.isDraining(request.partition())
        || isUndeploying() && (missing || ExchangeHeader.marks(request.payload()))) // its first request is not repeated
        && !inbound.expiresWithin(2 * DEPLOYING_MS)) {
      awaitHandlers(inbound);
    } else if (missing) {
      refuse(inbound, lacking != null ? lacking : deployment.pattern());
    } else {
      registry.metrics().busy().count(request.partition(), Work.CALL);
      if (deployment == null) {
        handlerRunner.take(inbound, leader);
      } else {
        handlerRunner.take(inbound, leader, pool);
      }
    }
  }

  /** Returns the leadership in which a request is taken, or fails the request and returns null. */
  private LeaderHint admit(Inbound<?> inbound, HandlerRequest request) {
    int bytes = request.payload().body().length();
    if (bytes > maxBodyBytes) { // the caller may have other options
      inbound.fail(ErrorCode.PAYLOAD_TOO_LARGE.failure("a body of " + bytes + " bytes; node " + nodeId
          + " takes at most " + maxBodyBytes + " (maxBatchBytes): send more as a stream"));
      return null;
    }
    return admit(inbound, request.shard(), request.partition());
  }

  private LeaderHint admit(Inbound<?> inbound, ShardId shard, String partition) {
    if (shard.isSystem()) { // a turn there would write beside the ring
      inbound.fail(ErrorCode.PARTITION_MOVED.failure("the system shard has no partitions of applications"));
      return null;
    }
    LeaderHint leader = leadership(inbound, shard, partition);
    Arc held = leader == null ? null : arcs.apply(shard);
    if (held != null && !held.contains(partition)) { // it would have a second actor
      inbound.fail(ErrorCode.PARTITION_MOVED.failure("the partition does not belong to shard " + shard));
      return null;
    }
    return leader;
  }

  private void awaitHandlers(Inbound<HandlerRequest> inbound) {
    if (!early.tryTake()) {
      inbound.fail(ErrorCode.OVERLOADED.failure(
          early.get() + " requests wait already for the handlers of node " + nodeId));
      return;
    }
    vertx.setTimer(DEPLOYING_MS, timer -> {
      early.release();
      handleRequest(inbound);
    });
  }

  /**
   * Takes a request that only an actor may answer: one that was sent before with an unknown outcome, or one that only
   * reads.
   */
  private void askActor(Inbound<?> inbound, HandlerRequest request, boolean read) {
    LeaderHint leader = admit(inbound, request);
    Deployment deployment = leader == null ? null : actorsOf(inbound, request.partition());
    if (deployment != null) {
      if (!read && !request.named()) {
        retries.add(request.requestId());
      }
      runTurn(deployment, new TurnRequest(inbound, request, leader, read, !read));
    }
  }

  private void migrate(Inbound<MigrateRequest> inbound) {
    LeaderHint leader = admit(inbound, inbound.message().shard(), inbound.message().partition());
    Deployment deployment = leader == null ? null : actorsOf(inbound, inbound.message().partition());
    if (deployment != null) {
      runTurn(deployment, TurnRequest.ofMigration(inbound, leader));
    }
  }

  /** Returns the actors or functions of a partition, or fails the request and returns null. */
  private Deployment actorsOf(Inbound<?> inbound, String partition) {
    Deployment deployment = registry.find(partition);
    String lacking = lacking(partition, deployment);
    if (lacking != null) {
      refuse(inbound, lacking);
    } else if (deployment == null || deployment instanceof Handlers) {
      inbound.fail(ErrorCode.NO_HANDLER.failure("node " + nodeId + " has no actors for partition " + partition));
    } else {
      return deployment;
    }
    return null;
  }

  /**
   * Returns the pattern that a partition has in the cluster if this node lacks its deployment, or null. Another
   * deployment would take the partition's data for its own. Where nodes have handlers and actors for one pattern, the
   * actors count.
   */
  private String lacking(String partition, Deployment deployment) {
    String wanted = membership.patternOf(partition);
    boolean yields =
        deployment instanceof Handlers && deployment.pattern().equals(membership.turnsOf(partition));
    return yields ? deployment.pattern() : DeploymentRegistry.answers(deployment, wanted) ? null : wanted;
  }

  private void refuse(Inbound<?> inbound, String pattern) {
    inbound.fail(ErrorCode.NO_HANDLER.failure("node " + nodeId + " lacks the actors or handlers for \"" + pattern
        + "\""));
  }

  private void fireTimer(Inbound<FireTimer> inbound) {
    trigger(inbound, inbound.message().shard(), inbound.message().partition(),
        leader -> TurnRequest.ofTimers(inbound, leader));
  }

  private void deliver(Inbound<Deliver> inbound) {
    Deliver delivery = inbound.message();
    if (delivery.messages().isEmpty() || delivery.shard().isSystem()) {
      inbound.fail(ErrorCode.INVALID_ARGUMENT.failure("the delivery has no messages, or is for the system shard"));
    } else {
      trigger(inbound, delivery.shard(), delivery.receiver(), leader -> TurnRequest.ofMessages(inbound, leader));
    }
  }

  private void endTask(Inbound<EndTask> inbound) {
    trigger(inbound, inbound.message().shard(), inbound.message().task().partition(),
        leader -> TurnRequest.ofTask(inbound, leader));
  }

  /** Runs turns that have no caller. */
  private void trigger(Inbound<?> inbound, ShardId shard, String partition, Function<LeaderHint, TurnRequest> first) {
    LeaderHint leader = admit(inbound, shard, partition);
    if (leader == null) {
      return;
    }
    Deployment deployment = registry.findForTimers(partition, membership.patternOf(partition));
    if (deployment == null) {
      inbound.fail(ErrorCode.NO_HANDLER.failure("node " + nodeId + " has no actors for the partition yet"));
    } else {
      runTurn(deployment, first.apply(leader));
    }
  }

  private void runTurn(Deployment deployment, TurnRequest request) {
    TurnRunner runner = deployment instanceof Actors actors ? actors.runnerOf(request.message().partition())
        : functionRunners.computeIfAbsent((Functions) deployment, this::newRunner);
    if (runner == null) {
      request.inbound().fail(ErrorCode.NO_HANDLER.failure("the actors of node " + nodeId + " are being deployed"));
    } else {
      runner.take(request);
    }
  }

  private void probe(Inbound<WaitProbe> inbound) {
    if (leadership(inbound, inbound.message().shard(), inbound.message().call().partition()) == null) {
      return;
    }
    TurnRunner runner = runnerOrNull(inbound.message().call().partition());
    if (runner == null) {
      inbound.reply(WaitReport.NONE);
    } else {
      runner.report(inbound);
    }
  }

  private void withdraw(Inbound<WithdrawCalls> inbound) {
    TurnRunner runner = runnerOrNull(inbound.message().partition());
    if (runner == null) {
      inbound.reply(new Ack());
    } else {
      runner.withdraw(inbound);
    }
  }

  /** Returns the runner of a partition's turns; null when it has none, as a request handler's partition does. */
  private TurnRunner runnerOrNull(String partition) {
    Deployment deployment = registry.find(partition);
    return deployment instanceof Actors actors ? actors.runnerOf(partition)
        : deployment instanceof Functions functions ? functionRunners.get(functions) : null;
  }

  private TurnRunner newRunner(Functions functions) {
    return new TurnRunner(host, functionContext.get(), registry.metrics(), registry.wrapped(functions.actor()),
        functions.keepsIdle(), new ActorOptions(), limit, registry.rulesOf(new ActorOptions()), functions.pattern(),
        partition -> registry.serves(functions, partition));
  }

  /** Returns this node's leadership of a request's shard, or fails the request and returns null. */
  private LeaderHint leadership(Inbound<?> inbound, ShardId shard, String partition) {
    LeaderHint leader = routes.leaderOf(shard);
    if (leader == null || !leader.nodeId().equals(nodeId)) {
      if (leader != null) {
        messenger.send(inbound.from(), leader);
      }
      inbound.fail(ErrorCode.NOT_LEADER.failure("node " + nodeId + " does not lead shard " + shard));
      return null;
    }
    if (retiring || gate.isPaused(shard, partition)) {
      inbound.fail(ErrorCode.NOT_LEADER.failure("node " + nodeId + " is about to transfer the leadership of shard "
          + shard));
      return null;
    }
    if (registry.isHeld()) {
      inbound.fail(ErrorCode.UNAVAILABLE.failure("node " + nodeId + " is checking the schemas of its deployments"));
      return null;
    }
    if (inbound.expiresWithin(HandlerRunner.LEAST_MS)) {
      inbound.fail(ErrorCode.UNAVAILABLE.failure("the request came after its deadline"));
      return null;
    }
    return leader;
  }
}
