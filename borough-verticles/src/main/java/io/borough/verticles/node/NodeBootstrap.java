package io.borough.verticles.node;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.CallerContext;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.node.LeadershipBroadcaster;
import io.borough.impl.node.NodeLifecycle;
import io.borough.impl.node.ResourceStack;
import io.borough.impl.node.VertxCloseHook;
import io.borough.impl.security.NodeCertificates;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.HostAndPort;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingNode;
import io.borough.info.NodeState;
import io.borough.options.BoroughOptions;
import io.borough.verticles.access.AccessControl;
import io.borough.verticles.access.PortGuards;
import io.borough.verticles.bus.SeparateEventLoops;
import io.borough.verticles.gateway.GatewayVerticle;
import io.borough.verticles.handler.DeploymentRegistry;
import io.borough.verticles.handler.EventBusBridgeVerticle;
import io.borough.verticles.handler.HandlerPool;
import io.borough.verticles.handler.RequestDispatcherVerticle;
import io.borough.verticles.metrics.ApplicationRegistry;
import io.borough.verticles.metrics.Gauge;
import io.borough.verticles.net.DedicatedThread;
import io.borough.verticles.net.FreePorts;
import io.borough.verticles.net.HostAddress;
import io.borough.verticles.net.HostResolver;
import io.borough.verticles.net.SeedAddresses;
import io.borough.verticles.net.SeedProbe;
import io.borough.verticles.placement.OpenFailures;
import io.borough.verticles.placement.PlacementVerticle;
import io.borough.verticles.raft.RaftVerticle;
import io.borough.verticles.raft.server.RaftConfig;
import io.borough.verticles.raft.server.RatisVersion;
import io.borough.verticles.raft.time.NodeClock;
import io.borough.verticles.ring.BaseNames;
import io.borough.verticles.ring.DataFolder;
import io.borough.verticles.ring.NodeRecord;
import io.borough.verticles.ring.RingVerticle;
import io.borough.verticles.storage.ReadBounds;
import io.borough.verticles.storage.RocksStores;
import io.borough.verticles.storage.StorageVerticle;
import io.netty.util.internal.PlatformDependent;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The parts of a running data node: starts them in the order in which they need each other and stops them in reverse.
 *
 * <p>Thread: any may call {@code start} once and then {@code stop}. Each started part has its own threads.
 */
public final class NodeBootstrap implements NodeLifecycle.Run {
  private static final long FINISH_MS = 5_000; // for open requests
  private static final long HAND_OVER_MS = 9_000; // up to 4 s of it until other voters have caught up

  private final BoroughOptions options;
  private final Vertx given;
  private final HostResolver names;
  private final ClientRuntime client;
  private final HandlerPool handlers;
  private final DeploymentRegistry turns;
  private final Supplier<Future<?>> deployments; // the application's
  private final Consumer<NodeId> identified;
  private final Runnable left;
  private final Supplier<Future<Void>> stopNode;
  private final VertxCloseHook closeHook; // null when the node creates its own Vert.x
  private final Consumer<Throwable> failures;
  private final OpenFailures openFailures;
  private final PortGuards guards = new PortGuards();
  private final ResourceStack resources = new ResourceStack();
  private volatile HostAddress host;
  private volatile Vertx vertx;
  private PartDeployer parts;
  private volatile RaftVerticle raft;
  private NodeCertificates certificates; // null without
  private RocksStores stores;
  private volatile RequestDispatcherVerticle front;
  private volatile RingVerticle ring;
  private final AtomicBoolean retiring = new AtomicBoolean();
  private DataFolder folder;
  private NodeRecord.Ports ports;

  /**
   * Creates the bootstrap of a node; {@link #start} starts the parts.
   *
   * @param names looks up the names in {@code host} and {@code base}
   * @param identified called with the node's id when its data folder is open
   * @param left called, on an event loop, when the node has left its ring permanently
   * @param stopNode called, on an event loop, when the given Vert.x is being closed, or the data folder is outdated
   */
  public NodeBootstrap(BoroughOptions options, Vertx given, HostResolver names, ClientRuntime client,
      HandlerPool handlers,
      DeploymentRegistry turns, Supplier<Future<?>> deployments, Consumer<NodeId> identified, Runnable left,
      Supplier<Future<Void>> stopNode, Consumer<Throwable> failures) {
    this.options = options;
    this.given = given;
    this.names = names;
    this.client = client;
    this.handlers = handlers;
    this.turns = turns;
    this.deployments = deployments;
    this.identified = identified;
    this.left = left;
    this.stopNode = stopNode;
    this.closeHook = given == null ? null : new VertxCloseHook(given);
    this.failures = failures;
    this.openFailures = new OpenFailures(options.getPlacement().getReplaceAfterMs(), System::nanoTime);
  }

  /** Starts all parts. Completes when the node is UP in the ring. */
  @Override
  public Future<Void> start() {
    return resources.open(this::openCloseHook)
        .compose(hooked -> resources.open(() -> DedicatedThread.run("start", this::openFolder)))
        .onSuccess(opened -> identified.accept(opened.node().nodeId()))
        .compose(opened -> resources.open(this::openNetwork))
        .compose(opened -> resources.open(this::deployData))
        .compose(self -> resources.open(() -> deployFront(self)))
        .compose(self -> CallerContext.returning(resources.whileOpen(deployments.get())).map(self))
        .compose(self -> resources.open(() -> deployRing(self)))
        .compose(deployed -> resources.whileOpen(deployed.admitted()))
        .compose(admitted -> resources.open(() -> parts.deploy(new PlacementVerticle(folder.node().nodeId(),
            options.getPlacement(), client.messenger(), client.routes(), client.membership()::byNodeId, openFailures))))
        .compose(deployed -> resources.whileOpen(failingWithoutSeeds(ring.ready())))
        .onSuccess(ready -> front.started())
        .timeout(options.getStartTimeoutMs(), TimeUnit.MILLISECONDS)
        .recover(cause -> Future.failedFuture(cause instanceof TimeoutException ? lateness() : failure(cause)));
  }

  private Future<Void> openCloseHook() {
    return closeHook == null ? Future.succeededFuture() : closeHook.open(resources, stopNode);
  }

  private BoroughException failure(Throwable cause) {
    return closeHook == null ? Failures.of(cause) : closeHook.failure(cause);
  }

  /** Returns {@code ready}, but fails early when no process listens at an address of {@code base}. */
  private Future<Void> failingWithoutSeeds(Future<Void> ready) {
    if (given != null || folder.node().hasCluster() || options.getBase().isEmpty()) {
      return ready;
    }
    Promise<Void> first = Promise.promise();
    ready.onSuccess(first::tryComplete).onFailure(first::tryFail);
    String own = new HostAndPort(host.ip(), advertised(options.getAdvertisedPort(), ports.port())).toString();
    SeedProbe.of(vertx, options.getBase(), own, names.ofNodesLike(host.ip()), ready).onFailure(first::tryFail);
    return first.future();
  }

  /** Checks the options before it creates the folder, so that a start with a wrong option leaves no files. */
  private DataFolder openFolder() {
    RatisVersion.check();
    MachineCheck.check(options.getStorage());
    openCertificates();
    AccessControl.check(options.getSecurity());
    RocksStores.prepare();
    host = HostAddress.of(options, names);
    NodeCertificates.requireFor(host.bound(), options.getSecurity());
    if (options.getHttpPort() >= 0) {
      AccessControl.requireFor(host.bound(), options.getSecurity());
    }
    Path path = Path.of(options.getDataDir());
    boolean isNew = !DataFolder.isKnown(path); // opening a known folder first shows whether another process uses it
    if (isNew) {
      MachineCheck.checkShards(options, PlatformDependent.maxDirectMemory());
      checkPorts(host.bound());
    }
    folder = DataFolder.open(path, options.getClusterName());
    resources.add(() -> DedicatedThread.run("close", () -> {
      folder.close();
      return null;
    }));
    ports = folder.node().ports();
    if (!isNew) {
      checkPorts(host.bound());
    }
    return folder;
  }

  private void openCertificates() {
    certificates = NodeCertificates.open(options);
    if (certificates != null) {
      resources.add(() -> {
        certificates.close();
        return Future.succeededFuture();
      });
    }
  }

  private void checkPorts(InetAddress address) {
    FreePorts free = new FreePorts(address); // fails before the slower parts start
    if (given == null) {
      free.check("port", options.getPort());
      free.check("busPort", options.getBusPort());
    }
    free.check("raftPort", options.getRaftPort());
    free.check("httpPort", options.getHttpPort());
  }

  private Future<Void> openNetwork() {
    NodeNetwork network =
        new NodeNetwork(options, given, names, client, folder, host, certificates, guards, resources);
    return network.open().map(opened -> {
      vertx = opened.vertx();
      ports = opened.ports();
      return null;
    });
  }

  /** Deploys storage and Raft. Returns this node's row of the ring, still without the gateway's port. */
  private Future<RingNode> deployData() {
    parts = new PartDeployer(vertx, client.messengerContext(), resources,
        new EventLoopWatchdog(2 * options.getRaft().getElectionTimeoutMs(), this::stepDownOnStall));
    stores = new RocksStores(options.getStorage());
    resources.add(() -> DedicatedThread.run("close", () -> {
      stores.close();
      return null;
    }));
    NodeRecord record = folder.node();
    boolean own = given == null;
    RingNode self = new RingNode(record.nodeId(), record.incarnation(), host.advertised(),
        own ? advertised(options.getAdvertisedPort(), ports.port()) : ports.port(),
        own ? advertised(options.getAdvertisedBusPort(), ports.busPort()) : ports.busPort(),
        0, -1, options.getZone(), options.getWeight(), NodeState.UP, FeatureLevel.NEWEST, record.life());
    PeerAddressUpdater.begin(self.nodeId(), client.membership(), client.routes());
    LivePeers peers = new LivePeers(client.membership(), client.routes());
    ReadBounds reads =
        ReadBounds.of(options.getMaxBatchBytes(), options.getMaxValueBytes(), client.budget().maxBytes());
    return parts.deploy(new StorageVerticle(client.messenger(), stores, options.getStorage(), reads))
        .compose(deployed -> new FreePorts(host.bound()).bind(options.getRaftPort(), ports.raftPort(), port -> {
          RaftConfig setup = new RaftConfig(self.nodeId(), self.peerId(), host.boundText(), port, folder.shards(),
              options.getRaft(), options.getStorage().getMinFreeBytes(),
              options.getPlacement().getSnapshotBytesPerSecond(), certificates,
              client.routes()::featureLevel, NodeClock.SYSTEM, guards.raft(), guards.messages());
          RaftVerticle opened = new RaftVerticle(setup, client.messenger(), stores, peers, client.routes());
          raft = opened;
          return parts.deploy(opened)
              .map(up -> self.withPorts(advertised(options.getAdvertisedRaftPort(), opened.raftPort()), -1));
        }));
  }

  private void stepDownOnStall() {
    RaftVerticle leading = raft;
    if (leading != null) {
      leading.stepDownOnStall();
    }
  }

  /** Deploys the request handlers and the gateway. Returns this node's row with the gateway's port. */
  private Future<RingNode> deployFront(RingNode self) {
    front = new RequestDispatcherVerticle(client, self.nodeId(), handlers, turns, options.getMaxRequestsInFlight(),
        () -> SeparateEventLoops.forHandlers(() -> CallerContext.ofNode(vertx)));
    turns.onChange(client.membership()::setPatterns);
    return parts.deploy(front)
        .compose(deployed -> parts.deploy(new EventBusBridgeVerticle(options.getClusterName(), client::request,
            client.membership(), client.routes()::featureLevel, client.budget(), client.refusals())))
        .compose(deployed -> {
          List<Gauge> gauges =
              NodeGauges.of(raft, stores, front, client, certificates, guards, openFailures);
          resources.add(NodeGauges.publish(gauges, given, self.nodeId()));
          if (options.getHttpPort() < 0) {
            return Future.succeededFuture(self);
          }
          return new FreePorts(host.bound()).bind(options.getHttpPort(), ports.httpPort(), port -> {
            BoroughOptions http = new BoroughOptions(options).setHttpPort(port);
            GatewayVerticle gateway = new GatewayVerticle(new GatewayNodeView(self.nodeId(), client, () -> ring,
                parts::blockedLoop, gauges, ApplicationRegistry.of(given)), http, host.boundText(), certificates);
            return parts.deploy(gateway).map(up -> {
              guards.bind(gateway.port(), guards.gateway());
              ports = new NodeRecord.Ports(ports.port(), ports.busPort(), ports.raftPort(), gateway.port());
              return self.withPorts(self.raftPort(), advertised(options.getAdvertisedHttpPort(), gateway.port()));
            });
          });
        });
  }

  /** Returns the port that others connect to: the one of the option, or with 0 the one that is bound. */
  private static int advertised(int option, int bound) {
    return option == 0 ? bound : option;
  }

  /** Deploys the ring verticle, which joins the ring. */
  private Future<RingVerticle> deployRing(RingNode self) {
    int httpPort = options.getHttpPort() < 0 ? -1 : ports.httpPort();
    ports = new NodeRecord.Ports(ports.port(), ports.busPort(), raft.raftPort(), httpPort);
    HostResolver others = names.ofNodesLike(host.ip());
    ring = new RingVerticle(options, self, folder, client.messenger(), client.membership(), client.routes(),
        new BaseNames(options, host.ipText(), base -> SeedAddresses.of(base, others).all()), failures);
    ring.left().onSuccess(done -> left.run());
    return DedicatedThread.run("start", () -> {
      folder.save(folder.node().withPorts(ports));
      return null;
    })
        .onSuccess(saved -> LeadershipBroadcaster.begin(self.nodeId(), client.messenger(), client.membership(),
            client.routes()))
        .compose(saved -> parts.deploy(ring))
        .onSuccess(deployed -> ring.outdated().onSuccess(this::stopOutdated))
        .map(deployed -> ring);
  }

  private void stopOutdated(BoroughException failure) {
    retiring.set(true); // no other node takes a leadership from this one
    failures.accept(failure);
    stopNode.get();
  }

  /**
   * Stops the started parts in reverse order. A node that is UP transfers its leaderships first, so that callers need
   * not wait for an election.
   */
  @Override
  public Future<Void> stop() {
    return retire().transform(retired -> resources.closeAll());
  }

  private Future<Void> retire() {
    RingVerticle joined = ring;
    if (joined == null || !joined.ready().succeeded() || retiring.getAndSet(true)) {
      return Future.succeededFuture();
    }
    Promise<Void> retired = Promise.promise();
    CompletableFuture.delayedExecutor(FINISH_MS + HAND_OVER_MS, TimeUnit.MILLISECONDS)
        .execute(retired::tryComplete); // also when the application undeployed a part, which then never replies
    try {
      front.retire(FINISH_MS)
          .transform(finished -> raft.retire(HAND_OVER_MS))
          .onComplete(done -> retired.tryComplete());
    } catch (RejectedExecutionException e) { // a part is closed already
      retired.tryComplete();
    }
    return retired.future();
  }

  /** Returns the failure of a start that exceeded its time limit, with the step that is not finished. */
  private BoroughException lateness() {
    RingVerticle late = ring;
    return ErrorCode.UNAVAILABLE.failure("the node was not UP within startTimeoutMs = " + options.getStartTimeoutMs()
        + ": " + (late == null ? "its transport, data or handlers were still being opened" : late.waitingFor()));
  }
}
