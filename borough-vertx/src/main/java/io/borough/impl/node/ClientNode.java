package io.borough.impl.node;

import io.borough.Borough;
import io.borough.Cron;
import io.borough.Interceptor;
import io.borough.Invocation;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.ReadTurn;
import io.borough.RequestVerticle;
import io.borough.Task;
import io.borough.Turn;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.ClientRuntime;
import io.borough.impl.client.bus.NodeBus;
import io.borough.impl.client.routing.UnreachedLeaders;
import io.borough.impl.error.Failures;
import io.borough.impl.log.EscapingLog;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.security.NodeCertificates;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.HostAndPort;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingNode;
import io.borough.impl.transport.bus.BusCarrier;
import io.borough.impl.transport.bus.BusProtection;
import io.borough.impl.transport.bus.OverHazelcast;
import io.borough.impl.transport.frame.Carrier;
import io.borough.impl.transport.socket.SocketCarrier;
import io.borough.impl.transport.socket.SocketConfig;
import io.borough.impl.view.ClientViews;
import io.borough.info.Health;
import io.borough.info.NodeState;
import io.borough.options.BoroughOptions;
import io.borough.options.TaskOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A node with the role CLIENT: holds no replica and sends its calls to the data nodes.
 *
 * <p>{@link RingFollower} finds its cluster and keeps its copy of the ring; its {@link ClientRuntime} sends its calls.
 * Thread: any.
 */
public final class ClientNode extends AbstractNode {
  private static final EscapingLog LOG = new EscapingLog(ClientNode.class);

  private final VertxSource source;
  private final BoroughOptions options;
  private final ClientRuntime client;
  private final NodeLifecycle life;
  private final NodeId nodeId;

  /** Opens the Vert.x that a node runs on, and closes it when the node stops if it is the node's own. */
  public interface VertxSource {
    /** Completes with the Vert.x to run on. */
    Future<Vertx> open();

    /** Called when the node has stopped or its start has failed. */
    Future<Void> close();

    /** Returns whether {@link #close} closes the Vert.x. */
    boolean isOwn();

    /** Returns the carrier that comes with the Vert.x, as in a simulation; otherwise the options choose one. */
    default Optional<Carrier> carrier() {
      return Optional.empty();
    }

    /** Returns the source of a Vert.x that the application made and closes. */
    static VertxSource given(Vertx vertx) {
      return new VertxSource() {
        @Override
        public Future<Vertx> open() {
          return Future.succeededFuture(vertx);
        }

        @Override
        public Future<Void> close() {
          return Future.succeededFuture();
        }

        @Override
        public boolean isOwn() {
          return false;
        }
      };
    }
  }

  /**
   * Makes a node that was not started.
   *
   * @param options validated; used as they are, not copied
   */
  public ClientNode(VertxSource source, BoroughOptions options) {
    this(source, options, Ticker.SYSTEM, NodeClock.SYSTEM);
  }

  /** Creates a node that is given its time, as a test does. */
  public ClientNode(VertxSource source, BoroughOptions options, Ticker ticker, NodeClock clock) {
    this(source, options, new ClientRuntime(options, ticker, clock));
  }

  private ClientNode(VertxSource source, BoroughOptions options, ClientRuntime client) {
    super(client);
    this.nodeId = new NodeId("client-" + client.ticker().environment().uuid().toString().substring(0, 10));
    this.source = source;
    this.options = options;
    this.client = client;
    this.life = new NodeLifecycle(Following::new);
  }

  @Override
  protected boolean ownsVertx() {
    return source.isOwn();
  }

  @Override
  public Future<Void> start() {
    return life.start();
  }

  @Override
  public Future<Void> stop() {
    return life.stop();
  }

  @Override
  public Future<Health> readiness() {
    return life.running().map(NodeLifecycle.Run::readiness).orElseGet(this::notRunning);
  }

  /** The parts that run from a start to a stop. */
  private final class Following implements NodeLifecycle.Run {
    private final ResourceStack closers = new ResourceStack(client.ticker().environment(), options.getStopTimeoutMs());
    private volatile VertxCloseHook closeHook; // null on a Vert.x of the node's own
    private volatile RingFollower follower;
    private final VertxCheck vertxCheck = new VertxCheck();
    private volatile boolean usesBus;
    private volatile NodeCertificates certificates; // null on the event bus, and without

    @Override
    public Future<Void> start() {
      if (source.isOwn()) {
        closers.add(FailedMain.stopsNode(client::vertx, ClientNode.this::stop));
      }
      Future<Void> steps = closers.open(this::openVertx)
          .compose(vertx -> closers.open(() -> onOwnContext(vertx, () -> openClient(vertx)))
              .compose(opened -> closers.open(() -> onOwnContext(vertx, () -> follow(vertx)))))
          .compose(following -> closers.whileOpen(following.ready()));
      return client.ticker().environment().timeout(steps, options.getStartTimeoutMs())
          .onFailure(cause -> closers.startFailed())
          .recover(cause -> Future.failedFuture(cause instanceof TimeoutException
              ? ErrorCode.NO_RING.failure("no data node of cluster " + options.getClusterName() + " answered within "
                  + options.getStartTimeoutMs() + " ms" + absent() + refusedCertificates()
                  + (usesBus ? "; this client uses the event bus, and needs the same transport as the nodes" : "")
                  + vertxCheck.facts().faults("this client").stream().map(". "::concat).collect(Collectors.joining()))
              : closeHook == null ? Failures.of(cause) : closeHook.failure(cause)));
    }

    private String refusedCertificates() {
      return certificates == null || certificates.refusals() == 0 ? "" : "; this client has refused the certificate of"
          + " a node, and its log says why. Certificates of your own authority need security.nodeNames";
    }

    private String absent() {
      RingFollower late = follower;
      return late == null || late.absent().isEmpty() ? ""
          : ": the client waits for " + String.join(", ", late.absent());
    }

    private Future<Vertx> openVertx() {
      return source.open().compose(vertx -> {
        if (source.isOwn()) {
          closers.addOwn(vertx, source::close);
          return Future.succeededFuture(vertx);
        }
        closers.add(source::close);
        vertxCheck.begin(vertx, "this client", closers);
        closeHook = VertxCloseHook.of(vertx);
        return closeHook.open(closers, Future::succeededFuture, ClientNode.this::stop).map(vertx);
      });
    }

    private Future<Void> openClient(Vertx vertx) {
      Future<Carrier> chosen = source.carrier().map(Future::succeededFuture).orElseGet(() -> openCarrier(vertx));
      return chosen.compose(carrier -> client.open(vertx, carrier, "")).map(opened -> {
        closers.add(client::close);
        return null;
      });
    }

    private Future<Carrier> openCarrier(Vertx vertx) {
      TransportChoice transport = TransportChoice.of(source.isOwn() ? null : vertx, options, closers);
      String unused = source.isOwn() || OverHazelcast.isBuiltByBorough(vertx) ? null : UnusedOptions.ofClient(options);
      if (unused != null) {
        LOG.warn(unused);
      }
      if (!transport.isSockets()) {
        BusProtection.require(vertx, options.getSecurity());
        usesBus = true;
        return Future.succeededFuture(new BusCarrier(vertx, options.getClusterName()));
      }
      return vertx.executeBlocking(() -> {
        certificates = NodeCertificates.open(new BoroughOptions(options).setSecurity(transport.clientSecurity()));
        if (certificates != null) {
          closers.add(() -> {
            certificates.close();
            return Future.succeededFuture();
          });
        }
        return new SocketCarrier(vertx, new SocketConfig(options.getClusterName(), false, options.getHost(),
            SocketConfig.NO_PORT, new HostAndPort(options.getHost(), 0), () -> peers(transport),
            transport::siblingAddresses, certificates), client.ticker());
      });
    }

    /** Returns the addresses of the data nodes that this client knows. Blocks on DNS. */
    private Set<String> peers(TransportChoice transport) {
      Set<String> addresses = RingFollower.addressesOf(options.getBase());
      addresses.addAll(client.ringAddresses());
      addresses.addAll(transport.siblingAddresses());
      return addresses;
    }

    private Future<RingFollower> follow(Vertx vertx) {
      String host = options.getAdvertisedHost().isEmpty() ? options.getHost() : options.getAdvertisedHost();
      RingNode self = new RingNode(nodeId, "", host, 0, 0, 0, -1, options.getZone(), 1, NodeState.UP,
          FeatureLevel.NEWEST);
      RingFollower next = new RingFollower(client.messenger(), client.membership(), client.routes(),
          new NodeAnnouncement(client.messenger().busId(), false, self, "", options.getBase(), true));
      follower = next;
      NodeBus bus = client.bus();
      return vertx.deployVerticle(new NodeVerticle(next)).map(id -> {
        closers.addDeployed(vertx, id);
        closers.add(() -> bus.flush().transform(flushed -> bus.finish()));
        return next;
      });
    }

    @Override
    public Future<Health> readiness() {
      if (closeHook != null && closeHook.isClosing()) {
        return null;
      }
      return ring().map(known -> {
        List<Health.Check> checks = new ArrayList<>(List.of(new Health.Check(Health.JOINED, null),
            new Health.Check("quorum", UnreachedLeaders.describe(known, client.routes()))));
        String trouble = client.messenger().trouble();
        if (trouble != null) {
          checks.add(new Health.Check("bus", trouble));
        }
        return new Health(nodeId(), checks);
      }).recover(noRing -> notRunning());
    }

    @Override
    public Future<Void> stop() {
      return closers.closeAll();
    }
  }

  /**
   * Opens a part on a new context. A part opened on a verticle's context would end when that verticle is undeployed.
   */
  private static <T> Future<T> onOwnContext(Vertx vertx, Supplier<Future<T>> opening) {
    Promise<T> opened = Promise.promise();
    CallerContext.ofNode(vertx).runOnContext(now -> {
      try {
        opening.get().onComplete(opened);
      } catch (RuntimeException e) {
        opened.fail(e);
      }
    });
    return opened.future();
  }

  @Override
  public Future<Void> join(List<String> addresses) {
    return onlyData("join");
  }

  @Override
  public Future<Void> leave() {
    return onlyData("leave");
  }

  @Override
  public Borough leftHandler(Handler<Void> handler) {
    return this; // a client is in no ring
  }

  @Override
  public View view(String name, int version, String partitions, ViewFunction function) {
    return super.view(name, version, partitions, ClientViews.checked(function));
  }

  @Override
  public String nodeId() {
    return nodeId.text();
  }

  @Override
  public Future<String> deploy(String partitions, Supplier<? extends RequestVerticle> handler,
      DeploymentOptions deploymentOptions) {
    return onlyData("deploy");
  }

  @Override
  public Future<String> deploy(Supplier<? extends RequestVerticle> handler, DeploymentOptions deploymentOptions) {
    return onlyData("deploy");
  }

  @Override
  public Borough turns(String partitions, Function<Turn, Future<Payload>> turn,
      Function<ReadTurn, Future<Payload>> read) {
    throw Failures.received(ErrorCode.UNSUPPORTED.failure("a CLIENT node leads no shard, so it has no turns"));
  }

  @Override
  public Borough task(String name, TaskOptions taskOptions, Function<Task, Future<Payload>> function) {
    throw Failures.received(ErrorCode.UNSUPPORTED.failure("a CLIENT node leads no shard, so it runs no tasks"));
  }

  @Override
  public <T> Borough tasks(Class<T> tasks, Function<Task, ? extends T> implementation, TaskOptions taskOptions,
      Map<String, TaskOptions> byMethod) {
    return task(null, taskOptions, null);
  }

  @Override
  public Borough schedule(String name, Cron cron, TaskOptions taskOptions,
      Function<Task, ? extends Future<?>> function) {
    throw Failures.received(ErrorCode.UNSUPPORTED.failure("a CLIENT node leads no shard, so it runs no schedules"));
  }

  @Override
  public Future<String> deployActor(String partitions, Supplier<? extends PartitionActor> actor,
      DeploymentOptions deploymentOptions) {
    return onlyData("deployActor");
  }

  private static <T> Future<T> onlyData(String what) {
    return Future.failedFuture(Failures.received(ErrorCode.UNSUPPORTED.failure(what + ": only a DATA node can")));
  }

  @Override
  public Borough exceptionHandler(Handler<Throwable> handler) {
    return this; // a client has no part that fails by itself
  }

  @Override
  public Borough interceptIncoming(Interceptor<? super Invocation.Incoming> interceptor) {
    throw Failures.received(ErrorCode.UNSUPPORTED.failure("interceptIncoming: a client runs no calls"));
  }
}
