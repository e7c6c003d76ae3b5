package io.borough.verticles.node;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.Deadline;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.client.bus.NodeBus;
import io.borough.impl.client.task.TaskSettings;
import io.borough.impl.error.Failures;
import io.borough.impl.message.StatusMessages.ThreadWork;
import io.borough.impl.node.FailedMain;
import io.borough.impl.node.NodeLifecycle;
import io.borough.impl.node.ResourceStack;
import io.borough.impl.node.VertxCheck;
import io.borough.impl.node.VertxCloseHook;
import io.borough.impl.node.VertxFacts;
import io.borough.impl.topology.HostAndPort;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingNode;
import io.borough.impl.transport.bus.OverHazelcast;
import io.borough.impl.transport.bus.SharedConsumers;
import io.borough.impl.transport.frame.Carrier;
import io.borough.info.Health;
import io.borough.info.NodeState;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.verticles.access.CertificateLines;
import io.borough.verticles.access.PortGuards;
import io.borough.verticles.admission.RequestLimit;
import io.borough.verticles.backup.BackupVerticle;
import io.borough.verticles.backup.ErasureLedger;
import io.borough.verticles.bus.NodeTransport;
import io.borough.verticles.bus.SeparateEventLoops;
import io.borough.verticles.bus.SeparateEventLoops.Work;
import io.borough.verticles.erasure.ErasureHost;
import io.borough.verticles.erasure.ErasureVerticle;
import io.borough.verticles.gateway.GatewayVerticle;
import io.borough.verticles.gateway.route.HealthProbes;
import io.borough.verticles.handler.DeploymentRegistry;
import io.borough.verticles.handler.HandlerPool;
import io.borough.verticles.handler.RequestDispatcherVerticle;
import io.borough.verticles.handler.task.TaskCaller;
import io.borough.verticles.handler.task.TaskRegistry;
import io.borough.verticles.handler.timer.ScheduleRegistry;
import io.borough.verticles.metrics.ApplicationRegistry;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.net.FreePorts;
import io.borough.verticles.net.HostResolver;
import io.borough.verticles.net.SeedAddresses;
import io.borough.verticles.net.SeedProbe;
import io.borough.verticles.node.figures.CopyMetrics;
import io.borough.verticles.node.figures.NodeGauges;
import io.borough.verticles.node.figures.SplitMetrics;
import io.borough.verticles.node.figures.StatusVerticle;
import io.borough.verticles.node.figures.ViewMetrics;
import io.borough.verticles.node.links.LinkVerticle;
import io.borough.verticles.node.links.OwnAddress;
import io.borough.verticles.node.stalls.StallWatch;
import io.borough.verticles.placement.OpenFailures;
import io.borough.verticles.placement.PlacementVerticle;
import io.borough.verticles.ring.BaseNames;
import io.borough.verticles.ring.DataFolder;
import io.borough.verticles.ring.LeadershipBroadcaster;
import io.borough.verticles.ring.NodeRecord;
import io.borough.verticles.ring.RingVerticle;
import io.borough.verticles.schema.SchemaGate;
import io.borough.verticles.schema.SchemaHost;
import io.borough.verticles.shard.ShardFeatures;
import io.borough.verticles.shard.ShardHost;
import io.borough.verticles.shard.outbox.Courier;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.shard.task.TaskFunctions;
import io.borough.verticles.status.ClusterSurvey;
import io.borough.verticles.storage.RocksStores;
import io.borough.verticles.storage.StorageVerticle;
import io.borough.verticles.storage.rocks.ReadBounds;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The parts of a running data node: starts them in the order in which they need each other and stops them in reverse.
 * Each step of the start returns what the next one needs.
 *
 * <p>Thread: any may call {@code start} once and then {@code stop}. Each started part has its own threads.
 */
public final class NodeBootstrap implements NodeLifecycle.Run {
  private static final long SETTINGS_READ_MS = 2_000;
  private static final long LAST_ATTEMPT_MS = 15_000; // after a restart, its shard may be the last to elect a leader
  private static final long FINISH_MS = 5_000; // for open requests
  private static final long SENDS_MS = 5_000; // then leaderships move beside the sends: the process may be ended soon
  private static final long HAND_OVER_MS = 9_000; // up to 4 s of it until other voters have caught up
  private static final int NO_GATEWAY = -1;

  private final BoroughOptions options;
  private final Vertx given;
  private final Machine machine;
  private final ClientRuntime client;
  private final Application application;
  private final NodeEvents events;
  private final VertxCloseHook closeHook; // null when the node creates its own Vert.x
  private final OpenFailures openFailures;
  private final PortGuards guards;
  private final ResourceStack resources;
  private final AtomicBoolean retiring = new AtomicBoolean();
  private final VertxCheck vertxCheck = new VertxCheck();
  private volatile OwnAddress address; // for the failure of a start; null until the home is open
  private volatile ShardHost leading; // for the watchdog, which starts before Raft; null until then
  private volatile Member member; // for a stop, a timeout and the gateway, which may come before it; null until then
  private Future<Void> handedOver; // guarded by this; null until the node begins to transfer its leaderships

  /**
   * The application's code on this node.
   *
   * @param deployments deploys what the application wants deployed before the node joins its ring
   */
  public record Application(HandlerPool handlers, RequestLimit limit, DeploymentRegistry registry,
      ScheduleRegistry schedules, SchemaGate gate, Supplier<Future<?>> deployments) {
    /** Passes on the context of each instance of the actors, functions and handlers. */
    void forEachContext(BiConsumer<ThreadWork, Context> action) {
      registry.forEachContext(action);
      handlers.contexts().forEach(context -> action.accept(new ThreadWork(ThreadWork.HANDLERS, ""), context));
    }
  }

  /** A node whose storage, Raft and backups are deployed. */
  private record Data(NodeHome home, Machine.Connected network, PartDeployer parts, RocksStores stores,
      ShardHost raft, BackupVerticle backups) {}

  /** A node that takes requests. Its gateway has bound {@code httpPort}, unless that is {@link #NO_GATEWAY}. */
  private record Front(Data data, RequestDispatcherVerticle dispatcher, int httpPort, HealthProbes probes,
      NodeFigures figures, LinkVerticle links) {
    /** Returns the ports that the node has bound. */
    NodeRecord.Ports ports() {
      NodeRecord.Ports transport = data.network().ports();
      return new NodeRecord.Ports(transport.port(), transport.busPort(), data.raft().raftPort(), httpPort);
    }
  }

  /** A node that joins its ring, or has joined it. */
  private record Member(Front front, RingVerticle ring, SchemaGate.Run check) {}

  /**
   * Creates the bootstrap of a node; {@link #start} starts the parts.
   *
   * @param given the application's Vert.x, or null for one of the node's own
   */
  public NodeBootstrap(BoroughOptions options, Vertx given, Machine machine, ClientRuntime client,
      Application application, NodeEvents events) {
    this.options = options;
    this.given = given;
    this.machine = machine;
    this.client = client;
    this.resources = new ResourceStack(client.ticker().environment(), options.getStopTimeoutMs());
    this.application = application;
    this.events = events;
    this.guards =
        Optional.ofNullable(given).flatMap(NodeTransport::guardsOf).orElseGet(() -> new PortGuards(client.ticker()));
    this.closeHook = given == null ? null : VertxCloseHook.of(given);
    this.openFailures = new OpenFailures(options.getPlacement().getReplaceAfterMs(), client.ticker());
  }

  /** Starts all parts. Completes when the node is UP in the ring, and serves the shards that need no other node. */
  @Override
  public Future<Void> start() {
    Deadline deadline = Deadline.after(client.ticker(), options.getStartTimeoutMs());
    if (given == null) {
      resources.add(FailedMain.stopsNode(client::vertx, events.stop()));
    }
    Promise<Void> started = Promise.promise();
    client.views().holdUntil(() -> started.future().compose(up -> application.gate().checked()));
    Future<Void> steps = resources.open(this::openCloseHook)
        .compose(hooked -> resources.open(() -> machine.run(() -> machine.openHome(resources))))
        .onSuccess(this::identified)
        .compose(home -> resources.open(() -> openNetwork(home))
            .compose(network -> resources.open(() -> deployData(home, network))))
        .compose(data -> resources.open(() -> deployFront(data)))
        .compose(front -> CallerContext.returning(resources.whileOpen(application.deployments().get())).map(front))
        .compose(front -> resources.whileOpen(application.gate().begin(schemaHost(front.data())))
            .compose(check -> resources.open(() -> deployRing(front, check))))
        .compose(joining -> resources.whileOpen(joining.ring().admitted()).map(joining))
        .compose(placing -> place(placing)
            .compose(ready -> resources.open(() -> declareSchedules(placing.front().data()))));
    return client.ticker().environment().timeout(steps, options.getStartTimeoutMs())
        .recover(cause -> Future.failedFuture(cause instanceof TimeoutException ? lateness() : failure(cause)))
        .onFailure(cause -> resources.startFailed())
        .onSuccess(started::complete)
        .compose(up -> awaitLoneShards(deadline))
        .onSuccess(served -> member.front().dispatcher().started());
  }

  private void identified(NodeHome home) {
    address = new OwnAddress("Node " + home.nodeId(), options, home.host());
    events.identified().accept(home.nodeId());
  }

  /** A node that is UP has started, so the deadline only ends the wait. */
  private Future<Void> awaitLoneShards(Deadline deadline) {
    Promise<Void> served = Promise.promise();
    Future<Void> asked = resources.open(() -> {
      new LoneShards(member.front().data().home().nodeId(), client.messengerContext(), client.messenger(),
          client.routes(), openFailures).await(served);
      return Future.succeededFuture();
    });
    return asked.compose(now -> resources.whileOpen(within(Math.max(1, deadline.remainingMs()), served::future)))
        .onComplete(ended -> served.tryComplete())
        .recover(cause -> Future.failedFuture(failure(cause)));
  }

  /** Comes last, so that a node whose code is refused changes no schedule. The start does not wait for the writes. */
  private Future<Void> declareSchedules(Data data) {
    ScheduleRegistry schedules = application.schedules();
    resources.add(schedules::close);
    schedules.open(new ScheduleRegistry.Host(client.cluster(), () -> functionContext(data.network().vertx())));
    return Future.succeededFuture();
  }

  private SchemaHost schemaHost(Data data) {
    DataFolder folder = data.home().folder();
    return new SchemaHost(data.home().nodeId(), client.cluster(), client.routes(), client.membership(),
        () -> functionContext(data.network().vertx()), resources, client.ticker(), folder.schemas(), folder.ring(),
        folder.storedLevel(), client.views());
  }

  /**
   * Opens the replicas, and completes when the node is UP and its deployments are accepted. The check may need the
   * replicas that the node has. A new member gets none before it: if it were refused, their groups would lose a voter.
   */
  private Future<Void> place(Member admitted) {
    Data data = admitted.front().data();
    boolean isNew = !data.home().folder().node().hasCluster();
    Future<Void> up = resources.whileOpen(readyUnlessWithoutSeeds(admitted));
    Future<Void> accepted = up.compose(ready -> admitted.check().joined());
    Future<Void> mayPlace = !isNew || !application.registry().isHeld() ? Future.succeededFuture()
        : up.compose(ready -> client.routes().ring().shards().stream()
            .anyMatch(row -> row.replicas().contains(data.home().nodeId())) ? up : accepted);
    return mayPlace.compose(now -> resources.open(() -> deployPlacement(data)))
        .compose(placing -> resources.open(() -> deployStatus(admitted.front())))
        .compose(placing -> accepted);
  }

  private Future<Void> openCloseHook() {
    return closeHook == null ? Future.succeededFuture() : closeHook.open(resources, this::prepareStop, events.stop());
  }

  private BoroughException failure(Throwable cause) {
    RingVerticle ring = ringOrNull();
    if (ring != null && ring.left().succeeded()) { // the node has stopped itself, whatever its start was waiting for
      return ErrorCode.NODE_LEFT.failure("dataDir: the node has left the cluster for good while it started");
    }
    return closeHook == null ? Failures.of(cause) : closeHook.failure(cause);
  }

  private Future<Machine.Connected> openNetwork(NodeHome home) {
    if (given != null) {
      vertxCheck.begin(given, "node " + home.nodeId(), resources);
    }
    BiFunction<Vertx, Carrier, Future<Void>> openMessenger = (vertx, carrier) ->
        SeparateEventLoops.forWork(Work.MESSAGES, () -> client.open(vertx, carrier, home.folder().node().clusterId()));
    return machine.connect(home, guards, resources, openMessenger, client::ringAddresses).map(opened -> {
      resources.add(client::close);
      String port = opened.ports().busPort() > 0 ? "busPort" : "port";
      client.refusals().onRefusal((sender, why) -> guards.messages().record(port, sender, why));
      if (home.certificates() != null) {
        Runnable end = CertificateLines.shareBy(client.membership(), home.certificates().limits(), opened.vertx());
        resources.add(() -> {
          end.run();
          return Future.succeededFuture();
        });
      }
      return opened;
    });
  }

  /** Deploys storage, Raft and backups. */
  private Future<Data> deployData(NodeHome home, Machine.Connected network) {
    PartDeployer parts = new PartDeployer(network.vertx(), client.messengerContext(), resources,
        machine.watchLoops(this::stepDownOnStall, resources));
    RocksStores stores = new RocksStores(options.getStorage(), options.getFeed(), client.ticker());
    resources.add(machine.releasing(stores::close));
    stores.shareFilesAmong(
        () -> home.folder().ring() == null ? options.getShards() + 1 : home.folder().ring().shards().size());
    Machine.Shards shards = machine.shards(home.nodeId(), client.membership(), client.routes());
    LivePeers peers = new LivePeers(client.membership(), client.routes());
    ReadBounds reads =
        ReadBounds.of(options.getMaxBatchBytes(), options.getMaxValueBytes(), client.budget().maxBytes());
    FreePorts free = new FreePorts(home.host().bound());
    return parts.deploy(Work.READS, new StorageVerticle(client.messenger(), stores, options.getStorage(), reads))
        .compose(deployed -> free.bind(options.getRaftPort(), network.ports().raftPort(), port -> {
          ShardHost raft = shards.create(raftConfig(home, port), client.messenger(), stores, peers,
              client.routes(), new ShardFeatures.Setup(Courier.of(client.router()), taskFunctions(network.vertx())));
          leading = raft;
          return parts.deploy(Work.SHARDS, raft).map(raft);
        }))
        .compose(raft -> {
          BackupVerticle backups = new BackupVerticle(new BackupVerticle.Setup(home.nodeId(), options.getBackup(),
              home.folder().checkpoints(), home.folder().momentLogs(), stores::verifyFile, machine.keptLogs(),
              client.clock()), home.backups(), client.messenger(), client.router(), client.membership());
          return parts.deploy(backups).map(new Data(home, network, parts, stores, raft, backups));
        });
  }

  private RaftConfig raftConfig(NodeHome home, int port) {
    String peerId = RingNode.peerIdOf(home.nodeId(), home.folder().node().incarnation());
    return new RaftConfig(home.nodeId(), peerId, home.host().boundText(), port, home.folder().shards(),
        options.getRaft(), options.getStorage().getMinFreeBytes(),
        options.getBackup().getLogEveryMs() == 0 ? 0 : options.getBackup().getLogBytes(),
        options.getPlacement().getSnapshotBytesPerSecond(),
        home.certificates(), client.routes()::featureLevel, client.ticker(), client.clock(), guards.raft(),
        guards.messages());
  }

  private void stepDownOnStall() {
    ShardHost raft = leading;
    if (raft != null) {
      raft.stepDownOnStall();
    }
  }

  private TaskFunctions taskFunctions(Vertx vertx) {
    TaskRegistry tasks = application.registry().tasks();
    TaskCaller caller = new TaskCaller(tasks, client.cluster(), () -> functionContext(vertx),
        client.ticker(), client.clock(), application.registry().metrics(), options.getMaxBatchBytes());
    resources.add(caller::close); // closes after the shards, which would store an interruption as a failure
    return new TaskFunctions(tasks::optionsOf, tasks::blocks, caller::call,
        application.registry()::isHeld, tasks::storedNames,
        client.cluster().taskLimits(SETTINGS_READ_MS)::settingsToFollow,
        () -> client.cluster().partition(TaskSettings.PARTITION, LAST_ATTEMPT_MS));
  }

  /** Creates a context for a function of the application, on another event loop than the node's own. */
  private static Context functionContext(Vertx vertx) {
    return SeparateEventLoops.forHandlers(() -> CallerContext.ofNode(vertx));
  }

  /** Deploys the request handlers, the erasures and the gateway. */
  private Future<Front> deployFront(Data data) {
    NodeId nodeId = data.home().nodeId();
    RequestDispatcherVerticle dispatcher = new RequestDispatcherVerticle(client.handlerHost(), client.membership(),
        client.routes(), data.stores()::arc, nodeId, application.handlers(), application.registry(),
        application.limit(), () -> functionContext(data.network().vertx()));
    application.registry().onChange(client.membership()::setPatterns);
    data.raft().shards().features().alsoPurge(application.registry().metrics().lastFailures());
    ErasureVerticle erasures = new ErasureVerticle(new ErasureHost(nodeId, client.messenger(), client.routes(),
        client.membership(), client.cluster(), client.views(), client.clock(), data.stores()::erasures,
        data.stores()::isSweepDue, data.stores()::searchArc),
        new ErasureLedger(data.network().vertx(), client.ticker(), nodeId, data.home().backups()));
    LinkVerticle links = new LinkVerticle(new LinkVerticle.Setup(nodeId, address,
        machine.names().ofNodesLike(data.home().host().ip()), vertxCheck,
        OverHazelcast.isBuiltByBorough(data.network().vertx()), data.network().ports().busPort() > 0),
        client.messenger(), client.membership(), client.routes());
    return data.parts().deploy(Work.REQUESTS, dispatcher)
        .compose(deployed -> machine.hasPorts() ? data.parts().deploy(links) : Future.succeededFuture())
        .compose(deployed -> data.parts().deploy(erasures))
        .compose(deployed -> {
          prepareAddresses(data.network().vertx());
          SplitMetrics splits = new SplitMetrics(client.routes(), this::ringOrNull);
          BusyThreads threads =
              new BusyThreads(machine, client.ticker(), data.parts(), application::forEachContext, data.stores());
          StallWatch stalls =
              new StallWatch(client.ticker(), machine::probeVirtualThreads, application::forEachContext);
          data.parts().onPoll(() -> {
            stalls.poll();
            threads.poll();
          });
          NodeGauges gauges = new NodeGauges(
              List.of(data.raft(), data.stores(), data.backups(), erasures, dispatcher, guards, openFailures, threads,
                  new ViewMetrics(client.views()), splits, new CopyMetrics(client.routes(), client.membership())),
              client.routes()::featureLevel, client.budget(), client.streams(), client.bus(), client.overloads(),
              data.home().certificates());
          resources.add(gauges.publish(given, nodeId));
          GatewayOperations operations = operationsOf(data, gauges, stalls);
          NodeFigures figures = new NodeFigures(gauges, data.raft().shards(), application, client.exposed(),
              client.traffic(), client.conflicts(), operations.httpLoad(), splits,
              options.getStorage().getMinFreeBytes(), client.ticker(), client.clock(), client.views(),
              threads, stalls, links::figures);
          return options.getHttpPort() < 0
              ? Future.succeededFuture(
                  new Front(data, dispatcher, NO_GATEWAY, new HealthProbes(operations, () -> true), figures, links))
              : deployGateway(data, operations)
                  .map(gateway -> new Front(data, dispatcher, gateway.port(), gateway.probes(), figures, links));
        });
  }

  /**
   * Gives the exposed addresses an event loop of the node, because they would otherwise get that of the first code that
   * exposes one, which may block it. A stop closes them before the dispatcher.
   */
  private void prepareAddresses(Vertx vertx) {
    Contexts.call(SeparateEventLoops.forWork(Work.OTHER, () -> CallerContext.ofNode(vertx)),
        SharedConsumers.of(vertx)::context);
    resources.add(client.bus()::closeAddresses);
  }

  private GatewayOperations operationsOf(Data data, NodeGauges gauges, StallWatch stalls) {
    GatewayOperations.Network network = new GatewayOperations.Network(client.vertx(), client.messengerContext(),
        client.messenger(), client.membership(), client.routes(), client.budget(), client.overloads(),
        data.network().ports().busPort() > 0);
    return new GatewayOperations(data.home().nodeId(), client.cluster(), client.views(), network, this::ringOrNull,
        () -> retiring.get() || closeHook != null && closeHook.isClosing(), data.parts()::blockedLoop,
        stalls::whyNoTurns, gauges, ApplicationRegistry.of(given), application.registry(),
        new ClusterSurvey(data.home().nodeId(), client.messenger(), client.membership(), client.routes(),
            options.getBackup(), client.clock(), client.views()::list,
            client.cluster().taskLimits(SETTINGS_READ_MS)::settings));
  }

  @Override
  public Future<Health> readiness() {
    Member joining = member;
    return joining == null ? null : joining.front().probes().readiness();
  }

  private Future<GatewayVerticle> deployGateway(Data data, GatewayOperations operations) {
    NodeHome home = data.home();
    return new FreePorts(home.host().bound()).bind(options.getHttpPort(), data.network().ports().httpPort(), port -> {
      GatewayVerticle gateway = new GatewayVerticle(
          operations, new BoroughOptions(options).setHttpPort(port), home.host().boundText(), home.certificates());
      return data.parts().deploy(Work.HTTP, gateway).map(deployed -> {
        guards.bind(gateway.port(), guards.gateway());
        return gateway;
      });
    });
  }

  private RingVerticle ringOrNull() {
    Member now = member;
    return now == null ? null : now.ring();
  }

  /** Deploys the ring verticle, which joins the ring. */
  private Future<Member> deployRing(Front front, SchemaGate.Run check) {
    NodeHome home = front.data().home();
    DataFolder folder = home.folder();
    NodeRecord.Ports ports = front.ports();
    HostResolver others = machine.names().ofNodesLike(home.host().ip());
    RingVerticle ring = new RingVerticle(options, rowOf(home, ports), folder, client.messenger(), client.membership(),
        client.routes(),
        new BaseNames(options, home.host().ipText(), base -> SeedAddresses.of(base, others).all(), client.ticker()),
        events.failed());
    Member joining = new Member(front, ring, check);
    member = joining;
    ring.left().onSuccess(done -> events.left().run());
    return machine.run(() -> {
      folder.save(folder.node().withPorts(ports));
      return null;
    })
        .compose(saved -> front.data().parts().deploy(
            new LeadershipBroadcaster(home.nodeId(), client.messenger(), client.membership(), client.routes())))
        .compose(broadcasting -> front.data().parts().deploy(ring))
        .onSuccess(deployed -> ring.outdated().onSuccess(this::stopOutdated))
        .map(joining);
  }

  /** Returns this node's row of the ring, with the ports that others connect to. */
  private RingNode rowOf(NodeHome home, NodeRecord.Ports bound) {
    NodeRecord record = home.folder().node();
    boolean ownsVertx = given == null;
    boolean bindsPort = ownsVertx || home.transport().isSockets() && home.transport().port() > 0;
    return new RingNode(record.nodeId(), record.incarnation(), home.host().advertised(),
        bindsPort ? advertised(options.getAdvertisedPort(), bound.port()) : bound.port(),
        ownsVertx ? advertised(options.getAdvertisedBusPort(), bound.busPort()) : bound.busPort(),
        advertised(options.getAdvertisedRaftPort(), bound.raftPort()),
        bound.httpPort() == NO_GATEWAY ? NO_GATEWAY : advertised(options.getAdvertisedHttpPort(), bound.httpPort()),
        options.getZone(), options.getWeight(), NodeState.UP, machine.featureLevel(), record.life());
  }

  /** Returns the port that others connect to: the one of the option, or with 0 the one that is bound. */
  private static int advertised(int option, int bound) {
    return option == 0 ? bound : option;
  }

  private Future<Void> deployPlacement(Data data) {
    return data.parts().deploy(new PlacementVerticle(data.home().nodeId(), options.getPlacement(), client.messenger(),
        client.routes(), client.membership()::byNodeId, openFailures));
  }

  private Future<Void> deployStatus(Front front) {
    return front.data().parts().deploy(
        new StatusVerticle(client.messenger(), client.membership(), front.figures(), front.links()::unreachedBy));
  }

  /** Completes when the node is UP, but fails early when no process listens at an address of {@code base}. */
  private Future<Void> readyUnlessWithoutSeeds(Member joining) {
    Future<Void> ready = joining.ring().ready();
    Data data = joining.front().data();
    boolean probes = given == null || data.home().transport().isSockets() && options.getTransport() == Transport.AUTO;
    if (!probes || data.home().folder().node().hasCluster() || options.getBase().isEmpty()) {
      return ready;
    }
    Promise<Void> first = Promise.promise();
    ready.onSuccess(first::tryComplete).onFailure(first::tryFail);
    InetAddress ip = data.home().host().ip();
    String own = new HostAndPort(ip, advertised(options.getAdvertisedPort(), data.network().ports().port())).toString();
    SeedProbe.of(data.network().vertx(), options.getBase(), own, machine.names().ofNodesLike(ip), ready,
        client.ticker()).onFailure(cause -> first.tryFail(withDoubts(Failures.of(cause))));
    return first.future();
  }

  /** Returns the node's Raft verticle, or null until the start has created it. */
  public ShardHost raft() {
    return leading;
  }

  /** Makes {@link #stop} close the parts without finishing open requests or transferring leaderships. */
  public void skipRetirement() {
    retiring.set(true);
  }

  private void stopOutdated(BoroughException failure) {
    retiring.set(true); // no other node takes a leadership from this one
    events.failed().accept(failure);
    events.stop().get();
  }

  /**
   * Stops the started parts in reverse order. A node that is UP transfers its leaderships first, so that callers need
   * not wait for an election. It refuses requests only after that, because no other node can serve them before.
   */
  @Override
  public Future<Void> stop() {
    return retire().transform(retired -> resources.closeAll());
  }

  /** Returns the stores, once the node has started. */
  public RocksStores stores() {
    return member.front().data().stores();
  }

  /** Returns the metrics of backups, once the node has started. */
  public MetricSource backupMetrics() {
    return member.front().data().backups();
  }

  private Future<Void> retire() {
    Front front = frontIfUp();
    if (front == null || retiring.getAndSet(true)) {
      return Future.succeededFuture();
    }
    NodeBus bus = client.bus();
    Future<Void> flushed = bus.flush();
    return within(SENDS_MS, () -> bus.awaitSends(partition -> true)).transform(waited -> {
      handOver(front);
      return flushed;
    }).transform(sent -> retire(front)).transform(retired -> bus.finish());
  }

  private Future<Void> retire(Front front) {
    return within(HAND_OVER_MS + FINISH_MS, () -> handOver(front)
        .transform(transferred -> front.dispatcher().retire(FINISH_MS))
        .transform(finished -> front.data().raft().shards().retire(FINISH_MS))); // what requests held, or came back
  }

  /** Transfers the leaderships when the node's Vert.x or verticle begins to close. The node goes on serving. */
  public Future<Void> prepareStop() {
    Front front = frontIfUp();
    return front == null || retiring.get() ? Future.succeededFuture() : handOver(front);
  }

  private synchronized Future<Void> handOver(Front front) {
    if (handedOver == null) {
      front.dispatcher().handingOver();
      handedOver = within(HAND_OVER_MS, () -> front.data().raft().shards().retire(HAND_OVER_MS));
    }
    return handedOver;
  }

  private Front frontIfUp() {
    Member joined = member;
    return joined != null && joined.ring().ready().succeeded() ? joined.front() : null;
  }

  /** Succeeds when a step of the stop has ended in any way, or when its time is up. */
  private Future<Void> within(long limitMs, Supplier<Future<Void>> step) {
    Promise<Void> ended = Promise.promise(); // without a context, which may end before the time is up
    try {
      step.get().onComplete(ended);
    } catch (RejectedExecutionException e) { // a part is closed already
      ended.tryComplete();
    }
    return client.ticker().environment().timeout(ended.future(), limitMs).otherwiseEmpty();
  }

  /** Returns the failure of a start that exceeded its time limit, with the step that is not finished. */
  private BoroughException lateness() {
    RingVerticle late = ringOrNull();
    return withDoubts(ErrorCode.UNAVAILABLE.failure("the node was not UP within startTimeoutMs = "
        + options.getStartTimeoutMs() + ": " + (late == null ? "its transport, data or handlers were still being opened"
            : late.ready().succeeded() && application.registry().isHeld() ? SchemaGate.NEEDS_CLUSTER
            : late.waitingFor())));
  }

  /** Adds to the failure of a start the settings by which the other nodes may not have reached this one. */
  private BoroughException withDoubts(BoroughException failure) {
    VertxFacts facts = vertxCheck.facts();
    List<String> doubts = new ArrayList<>(facts.faults("this node"));
    if (address != null) {
      doubts.addAll(address.doubts(!facts.remote().isEmpty()));
    }
    return doubts.isEmpty() ? failure : failure.code().failure(failure.getMessage() + ". " + String.join(" ", doubts));
  }
}
