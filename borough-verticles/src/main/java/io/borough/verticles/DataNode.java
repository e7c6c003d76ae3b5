package io.borough.verticles;

import io.borough.Borough;
import io.borough.Cron;
import io.borough.Interceptor;
import io.borough.Invocation;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.RequestVerticle;
import io.borough.ServiceActor;
import io.borough.Task;
import io.borough.Turn;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.error.Failures;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.node.AbstractNode;
import io.borough.impl.node.DeployedHandlers;
import io.borough.impl.node.NodeLifecycle;
import io.borough.impl.service.ServiceSupplier;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.OwnPartitions;
import io.borough.info.Health;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.borough.verticles.admission.RequestLimit;
import io.borough.verticles.handler.DeploymentRegistry;
import io.borough.verticles.handler.HandlerDrain;
import io.borough.verticles.handler.HandlerPool;
import io.borough.verticles.handler.PatternHandlers;
import io.borough.verticles.handler.actor.ViewSourceCheck;
import io.borough.verticles.handler.timer.ScheduleRegistry;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.net.HostResolver;
import io.borough.verticles.node.ApplicationDeployer;
import io.borough.verticles.node.LeaveRequester;
import io.borough.verticles.node.LoneJoin;
import io.borough.verticles.node.Machine;
import io.borough.verticles.node.NodeBootstrap;
import io.borough.verticles.node.NodeEvents;
import io.borough.verticles.node.RealMachine;
import io.borough.verticles.node.SharedDeployments;
import io.borough.verticles.schema.SchemaGate;
import io.borough.verticles.statemachine.task.TaskInterface;
import io.borough.verticles.storage.DataCheck;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * A node with the role DATA: holds replicas, runs request handlers and serves the gateway.
 *
 * <p>{@link NodeBootstrap} deploys its verticles; its {@link ClientRuntime} sends its calls. Thread: any.
 */
final class DataNode extends AbstractNode {
  private static final long LINGER_MS = 1_000; // time for clients of this node's gateway to read that it has left
  private static final Logger LOG = EscapingLogger.of(DataNode.class);

  private final BoroughOptions options;
  private final Vertx given; // null when the node makes its own
  private final Machine machine;
  private final ClientRuntime client;
  private final RequestLimit limit;
  private final HandlerPool handlers;
  private final DeploymentRegistry registry;
  private final ScheduleRegistry schedules;
  private final ViewSourceCheck viewSources;
  private final PatternHandlers patterns;
  private final SchemaGate gate;
  private final ApplicationDeployer deployer;
  private final NodeLifecycle life;
  private volatile Handler<Throwable> failureHandler;
  private Handler<Void> leftHandler; // guarded by this
  private LeaveRequester leaving; // guarded by this; null while the node is not leaving
  private volatile boolean hasLeft; // this node has left its ring permanently
  private volatile LoneJoin joining; // the last one; null before the first
  private volatile NodeId nodeId;
  private volatile NodeBootstrap parts; // of the last start; null before the first
  private volatile SharedDeployments shared; // null unless this is the shared node of its Vert.x

  /**
   * Creates a node; {@link #start} starts it.
   *
   * @param given the application's Vert.x, or null for a Vert.x of the node's own
   */
  DataNode(Vertx given, BoroughOptions options) {
    this(given, options, HostResolver.OF_MACHINE);
  }

  /** Creates a node that looks up the host names in its options with {@code names}. */
  DataNode(Vertx given, BoroughOptions options, HostResolver names) {
    this(given, options, names, Ticker.SYSTEM, NodeClock.SYSTEM);
  }

  DataNode(Vertx given, BoroughOptions options, HostResolver names, Ticker ticker, NodeClock clock) {
    this(given, options, new RealMachine(options, given, names, ticker), ticker, clock);
  }

  DataNode(Vertx given, BoroughOptions options, Machine machine, Ticker ticker, NodeClock clock) {
    this(given, options, machine, new ClientRuntime(options, ticker, clock));
  }

  private DataNode(Vertx given, BoroughOptions options, Machine machine, ClientRuntime client) {
    super(client);
    this.given = given;
    this.options = options;
    this.client = client;
    this.machine = machine;
    this.handlers = new HandlerPool(client.ticker());
    this.registry = new DeploymentRegistry(client.ticker());
    this.schedules = new ScheduleRegistry(registry);
    this.viewSources = new ViewSourceCheck(registry);
    this.gate = new SchemaGate(options, registry);
    this.limit = RequestLimit.of(options, MemoryPlan.of(client.ticker()));
    HandlerDrain drain = new HandlerDrain(registry, client.ticker(), client::isOpen);
    this.patterns = new PatternHandlers(registry, drain, limit, partitions -> client.bus().awaitSends(partitions));
    this.deployer = new ApplicationDeployer(limit, given, client::vertx, client.handlerHost(), handlers, patterns,
        drain, registry, gate);
    this.life = new NodeLifecycle(() -> bootstrap(Future::succeededFuture));
    if (given != null) {
      DeployedHandlers.of(given).addNode(patterns);
    }
  }

  private NodeBootstrap bootstrap(Supplier<Future<?>> deployments) {
    Supplier<Future<?>> withHandlers = () -> {
      DeployedHandlers.of(client.vertx()).addNode(patterns);
      return deployments.get();
    };
    parts = new NodeBootstrap(options, given, machine, client,
        new NodeBootstrap.Application(handlers, limit, registry, schedules, gate, withHandlers),
        new NodeEvents(id -> nodeId = id, this::left, this::stop, this::report));
    return parts;
  }

  NodeBootstrap parts() {
    return parts;
  }

  ScheduleRegistry schedules() {
    return schedules;
  }

  DeploymentRegistry registry() {
    return registry;
  }

  @Override
  protected boolean ownsVertx() {
    return given == null;
  }

  @Override
  protected void share() {
    super.share();
    shared = new SharedDeployments(given);
    deployer.share();
  }

  @Override
  protected void unshare() {
    shared.undeployAll();
  }

  @Override
  protected Future<Void> prepareStop() {
    return life.isBegun() ? parts.prepareStop() : Future.succeededFuture();
  }

  @Override
  public Future<Health> readiness() {
    return CallerContext.returning(life.running().map(NodeLifecycle.Run::readiness).orElseGet(this::notRunning));
  }

  @Override
  public Borough interceptIncoming(Interceptor<? super Invocation.Incoming> interceptor) {
    interceptors().addIncoming(interceptor);
    return this;
  }

  @Override
  public Future<Void> start() {
    return afterJoin(this::startBare);
  }

  private Future<Void> startBare() {
    if (!life.isBegun()) {
      gate.startsBare(shared != null);
    }
    return withHandlers(life.start());
  }

  /** Lets handlers be deployed on the application's Vert.x during a start. */
  private Future<Void> withHandlers(Future<Void> start) {
    followLife();
    return start.onFailure(cause -> followLife());
  }

  /** Tells the handlers of the application's Vert.x whether this node runs. A Vert.x of its own ends with the node. */
  private void followLife() {
    if (given != null) {
      synchronized (life) {
        DeployedHandlers.of(given).setRunning(patterns, life.isBegun());
      }
    }
  }

  @Override
  public Future<Void> start(Supplier<Future<?>> deployments) {
    return afterJoin(() -> startWith(deployments));
  }

  private Future<Void> startWith(Supplier<Future<?>> deployments) {
    gate.startsWith(deployments, !life.isBegun());
    Promise<Void> mayDeploy = Promise.promise();
    Future<?> deployed = CallerContext.returning(mayDeploy.future())
        .compose(now -> Objects.requireNonNull(deployments.get(), "start: the deployments returned a null future"));
    Supplier<Future<?>> once = () -> {
      mayDeploy.tryComplete();
      return deployed;
    };
    return withHandlers(life.start(() -> bootstrap(once)))
        .compose(started -> once.get()) // a node that was started before deploys now
        .mapEmpty();
  }

  @Override
  public Future<Void> stop() {
    if (isJoining()) {
      joining.cancel();
      life.stop();
    }
    return afterJoin(() -> life.stop().onComplete(done -> stopped()));
  }

  private boolean isJoining() {
    return joining != null && !joining.ended().isComplete();
  }

  /** A join stops and starts the node, and changes its folder in between. */
  private Future<Void> afterJoin(Supplier<Future<Void>> step) {
    return isJoining() ? CallerContext.returning(joining.ended()).transform(ended -> step.get()) : step.get();
  }

  @Override
  public synchronized Future<Void> join(List<String> addresses) {
    List<String> base;
    try {
      if (addresses.isEmpty()) {
        throw new IllegalArgumentException("no addresses");
      }
      base = new BoroughOptions().setBase(addresses).getBase();
    } catch (RuntimeException e) { // malformed, or null
      return refused(ErrorCode.INVALID_ARGUMENT.failure("join: " + Failures.messageOf(e), e));
    }
    if (life.isBegun() || isJoining()) {
      return joinFromOwnCluster(base);
    }
    List<String> before = options.getBase();
    options.setBase(base);
    return life.stop() // a start that failed makes way for this one
        .compose(stopped -> start())
        .onFailure(cause -> options.setBase(before));
  }

  private synchronized Future<Void> joinFromOwnCluster(List<String> base) {
    if (isJoining()) {
      return refused(ErrorCode.UNSUPPORTED.failure("join: the node is joining a cluster already"));
    }
    joining = new LoneJoin(options, machine, new Joiner(life.started()));
    joining.begin(base);
    return CallerContext.returning(joining.ended());
  }

  /** This node, for a join. */
  private final class Joiner implements LoneJoin.Node {
    private final Future<Void> started;
    private volatile Supplier<Future<?>> deployments; // null until the first stop

    Joiner(Future<Void> started) {
      this.started = started;
    }

    @Override
    public Future<Void> caughtUp() { // the list passes each shard's read barrier, unless it finds data before
      return started.compose(up -> routes().ring().nodes().size() > 1 ? Future.succeededFuture() : listFrom(null));
    }

    private Future<Void> listFrom(String after) {
      return cluster().partitions("", after, 1, options.getStartTimeoutMs()).compose(names -> names.isEmpty()
          ? Future.succeededFuture() : isDerived(names.get(0)) ? listFrom(names.get(0))
          : Future.failedFuture(LoneJoin.refusal(DataCheck.holding(names.get(0)))));
    }

    private boolean isDerived(String partition) {
      String views = OwnPartitions.VIEWS.prefix();
      return partition.equals(OwnPartitions.SCHEMAS.prefix()) || partition.equals(views)
          || keptViews().stream().anyMatch(name -> partition.equals(views + name))
          || schedules.owns(partition);
    }

    @Override
    public RoutingTable routes() {
      return client.routes();
    }

    @Override
    public DataCheck dataCheck() {
      return new DataCheck(parts.stores(), this::isDerived);
    }

    @Override
    public Future<Void> stop() {
      if (deployments == null) {
        deployments = deployer.repetition();
      }
      return life.stop();
    }

    @Override
    public Future<Void> start(Runnable connected) {
      gate.checkAgain();
      return startWith(() -> {
        connected.run();
        return deployments.get();
      });
    }

    @Override
    public Future<String> refusedByOtherCluster() {
      return client.refusals().byOtherCluster();
    }
  }

  @Override
  public synchronized Future<Void> leave() {
    if (!life.isBegun()) {
      return refused(ErrorCode.NOT_STARTED.failure("leave: the node was not started"));
    }
    if (leaving != null) {
      return CallerContext.returning(leaving.done());
    }
    LeaveRequester next;
    try {
      next = new LeaveRequester(client.vertx(), client.messenger(), client.cluster()::ring);
    } catch (BoroughException e) { // the node is still starting, or has stopped
      return CallerContext.returning(Future.failedFuture(e));
    }
    leaving = next;
    next.begin(nodeId).onFailure(cause -> forget(next)); // which may happen before this method returns
    return CallerContext.returning(next.done());
  }

  private synchronized void forget(LeaveRequester failed) {
    leaving = leaving == failed ? null : leaving;
  }

  /** Called when the ring shows that this node has left. */
  private void left() {
    hasLeft = true;
    client.vertx().setTimer(LINGER_MS, now -> stop());
  }

  private void stopped() {
    followLife();
    LeaveRequester ended;
    Handler<Void> listener;
    synchronized (this) {
      ended = leaving;
      listener = hasLeft ? leftHandler : null;
      leaving = null;
      leftHandler = hasLeft ? null : leftHandler;
    }
    if (ended != null) {
      ended.end(hasLeft);
    }
    tell("leftHandler", listener, null);
  }

  @Override
  public synchronized Borough leftHandler(Handler<Void> handler) {
    leftHandler = handler;
    return this;
  }

  @Override
  public View view(String name, int version, String partitions, ViewFunction function) {
    View view = super.view(name, version, partitions, function);
    viewSources.add(name, partitions, function);
    return view;
  }

  @Override
  public String nodeId() {
    return Objects.toString(nodeId, null);
  }

  @Override
  public Future<String> deploy(Supplier<? extends RequestVerticle> handler, DeploymentOptions deploymentOptions) {
    return once("", handler, deploymentOptions,
        () -> deployer.remembering(() -> deployer.deployHandlers(handler, deploymentOptions)));
  }

  @Override
  public Future<String> deploy(String partitions, Supplier<? extends RequestVerticle> handler,
      DeploymentOptions deploymentOptions) {
    return once(partitions, handler, deploymentOptions,
        () -> deployer.remembering(() -> deployer.deployHandlers(partitions, handler, deploymentOptions)));
  }

  @Override
  public Borough turns(String partitions, Function<Turn, Future<Payload>> turn,
      Function<ReadTurn, Future<Payload>> read) {
    JsonObject reads = JsonObject.of("read", read == null ? "" : read.getClass().getName());
    return registerOnce(partitions, turn, reads, () -> registry.addFunctions(partitions, turn, read));
  }

  /** Registers a function, unless this node is shared and has the same one from another instance of the caller. */
  private Borough registerOnce(String name, Function<?, ?> code, JsonObject settings, Runnable register) {
    if (shared == null || code == null) {
      register.run();
    } else {
      shared.register(name, code.getClass(), settings, register);
    }
    return this;
  }

  @Override
  public Borough task(String name, TaskOptions taskOptions, Function<Task, Future<Payload>> function) {
    return registerOnce(name, function, settingsOf(taskOptions),
        () -> registry.tasks().add(name, taskOptions, function));
  }

  @Override
  public <T> Borough tasks(Class<T> tasks, Function<Task, ? extends T> implementation, TaskOptions taskOptions,
      Map<String, TaskOptions> byMethod) {
    TaskInterface checked = TaskInterface.of(tasks, taskOptions, byMethod);
    JsonObject settings = new JsonObject();
    checked.options().forEach((name, each) -> settings.put(name, settingsOf(each)));
    return registerOnce(tasks.getName(), implementation, settings, () -> registry.tasks().add(checked, implementation));
  }

  @Override
  public Borough schedule(String name, Cron cron, TaskOptions taskOptions,
      Function<Task, ? extends Future<?>> function) {
    JsonObject settings = JsonObject.of("cron", String.valueOf(cron), "task", settingsOf(taskOptions));
    return registerOnce(name, function, settings, () -> schedules.add(name, cron, taskOptions, function));
  }

  private static JsonObject settingsOf(TaskOptions taskOptions) {
    return taskOptions == null ? null : JsonObject.of(
        "maxRunning", taskOptions.getMaxRunning(), "maxAttempts", taskOptions.getMaxAttempts(),
        "timeoutMs", taskOptions.getTimeoutMs(), "firstPauseMs", taskOptions.getFirstPauseMs());
  }

  @Override
  protected void checkProxies(String pattern) {
    registry.checkProxies(pattern);
  }

  @Override
  public Future<String> deployActor(String partitions, Supplier<? extends PartitionActor> actor,
      DeploymentOptions deploymentOptions) {
    try {
      client.exposed().patterns().forEach(exposed -> registry.checkProxies(exposed, partitions, actor));
    } catch (BoroughException e) {
      return Future.failedFuture(e);
    }
    Supplier<Future<String>> deploy =
        () -> deployer.remembering(() -> deployer.deployActors(partitions, actor, deploymentOptions));
    return actor instanceof ServiceSupplier ? deploy.get() // deployService knows the application's supplier
        : once(partitions, actor, deploymentOptions, deploy);
  }

  @Override
  public <A extends ServiceActor> Future<String> deployService(String partitions, Class<? super A> service,
      Supplier<A> actor, DeploymentOptions deploymentOptions) {
    return once(partitions, actor, deploymentOptions,
        () -> super.deployService(partitions, service, actor, deploymentOptions));
  }

  /** Deploys, unless this node is shared and another instance of the calling verticle has made the same deployment. */
  private Future<String> once(String name, Supplier<?> code, DeploymentOptions deploymentOptions,
      Supplier<Future<String>> deploy) {
    Future<String> deployed = shared == null || code == null || deploymentOptions == null ? deploy.get()
        : shared.deploy(name, code.getClass(), deploymentOptions, deploy);
    return Vertx.currentContext() == null ? CallerContext.awaited(deployed) : deployed;
  }

  @Override
  public Borough exceptionHandler(Handler<Throwable> handler) {
    failureHandler = handler;
    return this;
  }

  /** Passes a failure to the application. The failure is logged already. */
  private void report(Throwable failure) {
    tell("exceptionHandler", failureHandler, failure);
  }

  /** Calls a handler of the application, unless it is null. What it throws must not keep the node from stopping. */
  private static <T> void tell(String name, Handler<T> listener, T event) {
    try {
      if (listener != null) {
        listener.handle(event);
      }
    } catch (Throwable thrown) {
      LOG.warn("the application's {} has failed", name, thrown);
    }
  }

  private static <T> Future<T> refused(BoroughException failure) {
    return Future.failedFuture(Failures.received(failure));
  }
}
