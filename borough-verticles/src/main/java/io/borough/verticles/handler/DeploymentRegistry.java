package io.borough.verticles.handler;

import io.borough.DeadLetter;
import io.borough.Internal;
import io.borough.Invocation.Kind;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.Shared;
import io.borough.TaskResult;
import io.borough.Timer;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.service.ServiceDescription;
import io.borough.impl.error.Failures;
import io.borough.impl.message.MembershipMessages.PatternVersion;
import io.borough.impl.message.StatusMessages.HandlerFigures;
import io.borough.impl.message.StatusMessages.ThreadWork;
import io.borough.impl.schema.OldForms;
import io.borough.impl.service.ActorCalls.ServedMethod;
import io.borough.impl.service.DescribedActors;
import io.borough.impl.service.ProxyRefusals;
import io.borough.impl.service.ServiceInterface;
import io.borough.impl.service.ServiceSupplier;
import io.borough.impl.topology.NamePattern;
import io.borough.impl.topology.ShardId;
import io.borough.options.ActorOptions;
import io.borough.verticles.actor.TurnMetrics;
import io.borough.verticles.actor.TurnRunner;
import io.borough.verticles.actor.data.OldFormsSource;
import io.borough.verticles.actor.data.SendRules;
import io.borough.verticles.handler.Deployment.Actors;
import io.borough.verticles.handler.Deployment.Functions;
import io.borough.verticles.handler.Deployment.Handlers;
import io.borough.verticles.handler.task.TaskRegistry;
import io.borough.verticles.metrics.MethodMeters;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The handlers, actors and functions that are deployed on this node, by the patterns of partitions. Thread: any. */
public final class DeploymentRegistry {
  private static final long SETTLED_MS = 30_000; // an application has deployed its actors by then

  private final TurnMetrics metrics;
  private final TaskRegistry tasks = new TaskRegistry(name -> metrics().methods().ofTasks(name));
  private final Map<String, Deployment> deployments = new ConcurrentSkipListMap<>();
  private final Functions missing = new Functions("", Missing::new, false);
  private volatile Listener listener = (turns, handlers, versions) -> { };
  private final List<String> draining = new CopyOnWriteArrayList<>(); // a pattern for each instance
  private final Ticker ticker;
  private volatile UnaryOperator<Supplier<? extends PartitionActor>> wrapper = UnaryOperator.identity();
  private volatile Function<Actors, Supplier<? extends PartitionActor>> watcher = Actors::actor;
  private volatile Collection<TurnRunner> functionRunners = List.of();
  private volatile long changedNanos;
  private volatile Long undeployedNanos; // null until a handler is undeployed
  private volatile boolean held;
  private volatile BiFunction<Actors, Payload, Future<Boolean>> otherCode; // set before actors with a schema serve
  private volatile OldFormsSource oldForms = (partition, origin, context) -> Future.succeededFuture(OldForms.NONE);

  /** Receives what the node announces. */
  public interface Listener {
    /** Takes the patterns of turns, those of handlers, and the versions of the actors that have one. */
    void accept(List<String> turns, List<String> handlers, List<PatternVersion> versions);
  }

  /** Creates an empty registry. */
  public DeploymentRegistry(Ticker ticker) {
    this.ticker = ticker;
    this.metrics = new TurnMetrics(ticker);
    changedNanos = ticker.nanos();
  }

  /**
   * Reserves a pattern for actors.
   *
   * @param instances how many runners they will have
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the pattern is malformed or taken
   */
  public Actors addActors(String pattern, Supplier<? extends PartitionActor> actor, int instances) {
    return add(new Actors(pattern, actor, instances));
  }

  /** Reserves a pattern as {@link #addActors} does, for actors that take no requests before {@link #release}. */
  public Actors addHeldActors(String pattern, Supplier<? extends PartitionActor> actor, ActorOptions options) {
    Actors actors = new Actors(pattern, actor, options.getInstances());
    actors.setHeld(true);
    return add(actors);
  }

  /** Holds all deployed actors as {@link #addHeldActors} does, and returns them. */
  public List<Actors> holdActors() {
    List<Actors> all = deployments.values().stream().filter(Actors.class::isInstance).map(Actors.class::cast).toList();
    all.forEach(actors -> actors.setHeld(true));
    return all;
  }

  /** Lets held actors take requests, and announces their version. */
  public void release(Actors actors) {
    declareMeters(actors);
    actors.setHeld(false);
    if (actors.version() > 0) {
      notifyListener();
    }
  }

  /** Gives the metrics the series of the actors' methods, before their first calls. */
  private void declareMeters(Actors actors) {
    MethodMeters meters = metrics.methods();
    List<ServedMethod> methods = actors.methods();
    meters.declare(actors.pattern(), actors.actor() instanceof ServiceSupplier service ? service.methods()
        : methods.stream().map(ServedMethod::name).toList());
    methods.stream().filter(method -> !method.declaration().isAnnotationPresent(Internal.class))
        .forEach(method -> meters.ofTurns(actors.pattern(), method.name(),
            method.declaration().isAnnotationPresent(Shared.class) ? Kind.READ : Kind.REQUEST));
    if (methods.isEmpty()) {
      meters.ofTurns(actors.pattern(), MethodMeters.NO_METHOD, Kind.REQUEST);
    }
  }

  /** Sets whether all code of the application waits for the check of a start: also handlers, functions and tasks. */
  public void setHeld(boolean held) {
    this.held = held;
  }

  /** Returns what {@link #setHeld} has set. */
  public boolean isHeld() {
    return held;
  }

  /** Returns whether a deployment still has its pattern. */
  public boolean has(Deployment deployment) {
    return deployments.get(deployment.pattern()) == deployment;
  }

  /** Returns the sorted patterns of the application's actors and of its functions that take turns. */
  public List<String> turnPatterns() {
    return patterns(false).stream().filter(pattern -> !NamePattern.isOfSchedule(pattern)).toList();
  }

  /** Reserves a pattern for request handlers, as {@link #addActors} does for actors. */
  public Handlers addHandlers(String pattern) {
    return add(new Handlers(pattern, new HandlerPool(ticker)));
  }

  /**
   * Reserves a pattern for functions, as {@link #addActors} does for actors.
   *
   * @param read null to refuse requests that only read
   */
  public void addFunctions(String pattern, Function<Turn, Future<Payload>> turn,
      Function<ReadTurn, Future<Payload>> read) {
    if (turn == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("the turn is null");
    }
    Supplier<PartitionActor> actor = () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn next) {
        return turn.apply(next);
      }

      @Override
      public Future<Payload> read(ReadTurn next) {
        return read == null ? super.read(next) : read.apply(next);
      }

      @Override
      public Future<Void> timer(Turn next, Timer timer) {
        return turn.apply(next).mapEmpty();
      }

      @Override
      public Future<Void> taskEnded(Turn next, TaskResult result) {
        return turn.apply(next).mapEmpty();
      }
    };
    add(new Functions(pattern, actor, read != null));
    metrics.methods().ofTurns(pattern, MethodMeters.NO_METHOD, Kind.REQUEST);
  }

  /** Reserves the pattern of a deployment, as {@link #addActors} does. */
  public <D extends Deployment> D add(D deployment) {
    String pattern = deployment.pattern();
    if (!NamePattern.isValid(pattern)) {
      throw Failures.received(ErrorCode.INVALID_ARGUMENT.failure("the pattern \"" + pattern
          + "\" is neither a name nor the beginning of names with a * behind it"));
    }
    if (deployments.putIfAbsent(pattern, deployment) != null) {
      throw Failures.received(
          ErrorCode.INVALID_ARGUMENT.failure("the pattern \"" + pattern + "\" has actors or handlers already"));
    }
    if (!(deployment instanceof Handlers)) {
      metrics.methods().declare(pattern, List.of());
    }
    notifyListener();
    undeploy(pattern);
    return deployment;
  }

  /** Frees the pattern of a deployment. Its runners are stopped by their verticles. */
  public void remove(Deployment deployment) {
    String pattern = deployment.pattern();
    if (deployments.get(pattern) == deployment) {
      undeploy(pattern); // before requests can reach the actors of a shorter pattern again
      deployments.remove(pattern, deployment);
      notifyListener();
    }
  }

  /** Notes that a handler is being undeployed. */
  void noteUndeployment() {
    undeployedNanos = ticker.nanos();
  }

  /** Returns whether the last {@link #noteUndeployment} was less than this time ago. */
  boolean hasUndeployedWithin(long nanos) {
    Long at = undeployedNanos;
    return at != null && ticker.nanos() - at < nanos;
  }

  /** Notes that a handler has given its pattern back, and finishes its open requests. */
  void drainBegins(String pattern) {
    draining.add(pattern);
  }

  void drainEnds(String pattern) {
    draining.remove(pattern);
  }

  /** Returns whether a former handler of a partition is between {@link #drainBegins} and {@link #drainEnds}. */
  boolean isDraining(String partition) {
    return NamePattern.longest(draining, partition) != null;
  }

  /** Ends the actors whose partitions a pattern gets or gives back: the turns of others write what they do not know. */
  private void undeploy(String pattern) {
    forEachRunner(runner -> runner.undeploy(pattern));
  }

  /** Ends the deployed actors of a shard that this node does not lead any more, or leads in another term. */
  void leadershipChanged(ShardId shard) {
    metrics.versions().forgetShard(shard);
    metrics.blockedRuns().forgetShard(shard);
    forEachRunner(runner -> runner.leadershipChanged(shard));
  }

  /** Sets a live view of the runners of functions, which belong to the node's current run. */
  void setFunctionRunners(Collection<TurnRunner> runners) {
    functionRunners = runners;
  }

  private void forEachRunner(Consumer<TurnRunner> action) {
    functionRunners.forEach(action);
    for (Deployment each : deployments.values()) {
      if (each instanceof Actors actors) {
        actors.forEachRunner(action);
      }
    }
  }

  /** Passes on each context on which the code of a pattern runs. */
  public void forEachContext(BiConsumer<ThreadWork, Context> action) {
    functionRunners.forEach(
        runner -> action.accept(new ThreadWork(ThreadWork.FUNCTIONS, runner.pattern()), runner.context()));
    deployments.forEach((pattern, each) -> {
      if (each instanceof Actors actors) {
        actors.forEachRunner(runner -> action.accept(new ThreadWork(ThreadWork.ACTORS, pattern), runner.context()));
      } else if (each instanceof Handlers own) {
        own.pool().contexts().forEach(context -> action.accept(new ThreadWork(ThreadWork.HANDLERS, pattern), context));
      }
    });
  }

  /** Returns the number of open requests of the handlers that have a pattern. */
  int openHandlerRequests() {
    return deployments.values().stream().mapToInt(each -> each instanceof Handlers own ? own.pool().open() : 0).sum();
  }

  /** Returns the figures of the handlers that have a pattern, in the order of the patterns. */
  public Stream<HandlerFigures> handlerFigures() {
    return deployments.values().stream()
        .flatMap(each -> each instanceof Handlers own ? own.pool().figures(own.pattern()) : Stream.empty());
  }

  /** Returns the sorted patterns whose actors are workflows. */
  public Stream<String> workflowPatterns() {
    return deployments.values().stream().filter(each -> each instanceof Actors actors && actors.areWorkflows())
        .map(Deployment::pattern);
  }

  /** Returns what all actors have done. */
  public TurnMetrics metrics() {
    return metrics;
  }

  /** Replaces the actors of all later deployments by what a function makes of them, for tests. */
  public void wrapActors(UnaryOperator<Supplier<? extends PartitionActor>> next) {
    wrapper = next;
  }

  /** Sets what supplies the actors of later deployments, in order to look at them. */
  public void watchActors(Function<Actors, Supplier<? extends PartitionActor>> next) {
    watcher = next;
  }

  /** Returns the supplier of a deployment's actors. */
  public Supplier<? extends PartitionActor> supplierOf(Actors actors) {
    return wrapped(watcher.apply(actors));
  }

  /** Returns the actors that run in place of an application's, which are the same ones outside of tests. */
  Supplier<? extends PartitionActor> wrapped(Supplier<? extends PartitionActor> actors) {
    return wrapper.apply(actors);
  }

  /** Sets the listener that receives the patterns of turns and those of handlers, at once and whenever they change. */
  public void onChange(Listener next) {
    listener = next;
    notifyListener();
  }

  private synchronized void notifyListener() { // two threads that deploy must not report the older patterns last
    changedNanos = ticker.nanos();
    listener.accept(patterns(false), patterns(true), versions());
  }

  private List<PatternVersion> versions() {
    return deployments.values().stream().filter(Actors.class::isInstance).map(Actors.class::cast)
        .filter(actors -> actors.version() > 0 && !actors.isHeld())
        .map(actors -> new PatternVersion(actors.pattern(), actors.version())).toList();
  }

  /** Announces the version of actors that have started. */
  public void setVersion(Actors actors, int version) {
    if (actors.version() != version) {
      actors.setVersion(version);
      notifyListener();
    }
  }

  private List<String> patterns(boolean ofHandlers) {
    return deployments.values().stream().filter(each -> (each instanceof Handlers) == ofHandlers)
        .map(Deployment::pattern).toList();
  }

  /** Returns the deployment with the longest pattern that matches a partition, or null. */
  Deployment find(String partition) {
    String pattern = deployments.isEmpty() ? null : NamePattern.longest(deployments.keySet(), partition);
    return pattern == null ? null : deployments.get(pattern);
  }

  /** Returns whether a deployment may begin a turn of a partition: another may have got it while requests waited. */
  public boolean serves(Deployment deployment, String partition) {
    return deployment == missing || deployment == find(partition);
  }

  /** Returns a live view of the deployments, by their patterns. */
  public Map<String, Deployment> all() {
    return Collections.unmodifiableMap(deployments);
  }

  /** Returns the functions of durable tasks. */
  public TaskRegistry tasks() {
    return tasks;
  }

  /** Returns what the turns of actors with these options must keep to. */
  public SendRules rulesOf(ActorOptions options) {
    return new SendRules(options.getMaxOutbox(), options.getMaxTasks(), tasks::storedNameOfUntyped, tasks::nameOf,
        tasks::interfaceOf, this::interfaceOf, this::isForOtherCode,
        (partition, origin, context) -> oldForms.of(partition, origin, context));
  }

  /** Sets what finds whether a call that actors with a schema cannot take is meant for another version of them. */
  public void setOtherCode(BiFunction<Actors, Payload, Future<Boolean>> takes) {
    otherCode = takes;
  }

  /** Sets what migrations are checked by. */
  public void setOldForms(OldFormsSource source) {
    oldForms = source;
  }

  /** Returns the actors of a partition if they have a schema and declare state, or null. */
  public Actors checkedActorsOf(String partition) {
    return find(partition) instanceof Actors actors && actors.schema() != null && !actors.state().isEmpty() ? actors
        : null;
  }

  private Future<Boolean> isForOtherCode(String partition, Payload call) {
    Deployment found = find(partition);
    return found instanceof Actors actors && actors.schema() != null ? otherCode.apply(actors, call)
        : Future.succeededFuture(found == null); // undeployed during the turn: the next deployment decides
  }

  /** Returns the pattern that this node has for a partition, and the name and methods of its typed service. */
  public Future<JsonObject> describe(Vertx vertx, String partition) {
    Deployment found = find(partition);
    JsonObject json = new JsonObject().put("pattern", found == null ? null : found.pattern());
    Class<?> service = serviceOf(partition);
    return service != null ? ServiceDescription.of(vertx, service).map(json::mergeIn)
        : Future.succeededFuture(json.putNull("service").put("methods", new JsonArray()));
  }

  /** Returns the interface of a partition's typed service, or null when this node does not know of one. */
  public Class<?> serviceOf(String partition) {
    return find(partition) instanceof Actors actors && actors.actor() instanceof DescribedActors described
        ? described.service() : null;
  }

  /** Checks by {@link ProxyRefusals} the deployed services that the pattern of an address reaches. */
  public void checkProxies(String exposed) {
    deployments.forEach((pattern, each) -> {
      if (each instanceof Actors actors) {
        checkProxies(exposed, pattern, actors.actor());
      }
    });
  }

  /** Checks one service, which need not be deployed yet, if the pattern of an address reaches it. */
  public void checkProxies(String exposed, String pattern, Supplier<? extends PartitionActor> actor) {
    if (actor instanceof DescribedActors described && NamePattern.isValid(pattern) && ProxyRefusals.reaches(exposed,
        pattern, Stream.concat(deployments.keySet().stream(), Stream.of(pattern)).toList())) {
      ProxyRefusals.check(described);
    }
  }

  /** Returns the interface of a partition's typed service, or null when this node does not know of one. */
  private ServiceInterface interfaceOf(String partition) {
    return find(partition) instanceof Actors actors && actors.actor() instanceof ServiceSupplier service
        ? ServiceInterface.of(service.service()) : null;
  }

  /**
   * Returns whether a deployment answers a partition's requests in the cluster: none of a longer pattern does.
   *
   * @param deployment null for the request handlers without a pattern
   * @param wanted the longest pattern of the partition that any node has, or null
   */
  static boolean answers(Deployment deployment, String wanted) {
    return wanted == null || deployment != null && !NamePattern.isLonger(wanted, deployment.pattern());
  }

  /**
   * Returns the actors or functions for the timers and messages of a partition. When this node lacks those that the
   * partition needs, and its patterns have not changed for half a minute, returns functions whose turns fail: each
   * then shows why it does not run, and is retried after growing pauses. Until then returns null.
   *
   * @param wanted the longest pattern of the partition that any node has, or null
   */
  public Deployment findForTimers(String partition, String wanted) {
    Deployment found = find(partition);
    if (found != null && !(found instanceof Handlers) && answers(found, wanted)) {
      return found;
    }
    boolean settled = ticker.nanos() - changedNanos > TimeUnit.MILLISECONDS.toNanos(SETTLED_MS);
    return settled ? missing : null;
  }

  /** Stands for the actors that nobody has deployed. */
  private static final class Missing extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      return timer(turn, null).mapEmpty();
    }

    @Override
    public Future<Void> taskEnded(Turn turn, TaskResult result) {
      return timer(turn, null);
    }

    @Override
    public Future<Void> undelivered(Turn turn, DeadLetter letter) {
      return timer(turn, null);
    }

    @Override
    public Future<Void> timer(Turn turn, Timer timer) {
      return Future.failedFuture(ErrorCode.NO_HANDLER.failure("the node that leads partition " + turn.partition()
          + " lacks the turns or actors for it"));
    }
  }
}
