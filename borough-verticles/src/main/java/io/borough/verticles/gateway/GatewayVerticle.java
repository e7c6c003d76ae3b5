package io.borough.verticles.gateway;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Contexts;
import io.borough.impl.async.SweepTimer;
import io.borough.impl.async.Ticks;
import io.borough.impl.client.request.SizeLimits;
import io.borough.impl.error.Failures;
import io.borough.impl.http.feed.FeedResponse;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.security.CertificateLimits;
import io.borough.impl.security.NodeCertificates;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.verticles.access.AccessControl;
import io.borough.verticles.access.AuditLog;
import io.borough.verticles.access.LastingGrant;
import io.borough.verticles.gateway.connection.ConnectionTracker;
import io.borough.verticles.gateway.connection.GatewayMetrics;
import io.borough.verticles.gateway.connection.OpenExchanges;
import io.borough.verticles.gateway.flow.BodyReader;
import io.borough.verticles.gateway.flow.HeldResponses;
import io.borough.verticles.gateway.flow.LargeReads;
import io.borough.verticles.gateway.flow.StreamMemory;
import io.borough.verticles.gateway.route.BatchRoute;
import io.borough.verticles.gateway.route.BlobRoutes;
import io.borough.verticles.gateway.route.ConsoleRoutes;
import io.borough.verticles.gateway.route.EntryRoutes;
import io.borough.verticles.gateway.route.ExportRoutes;
import io.borough.verticles.gateway.route.FeedRoutes;
import io.borough.verticles.gateway.route.GatewayNode;
import io.borough.verticles.gateway.route.HealthProbes;
import io.borough.verticles.gateway.route.ListRoutes;
import io.borough.verticles.gateway.route.MultiGetRoute;
import io.borough.verticles.gateway.route.OperatorRoutes;
import io.borough.verticles.gateway.route.OutboxRoutes;
import io.borough.verticles.gateway.route.PartitionRoutes;
import io.borough.verticles.gateway.route.RequestRoute;
import io.borough.verticles.gateway.route.RunRoutes;
import io.borough.verticles.gateway.route.ScanRoute;
import io.borough.verticles.gateway.route.StatusRoutes;
import io.borough.verticles.gateway.route.ViewRoutes;
import io.borough.verticles.gateway.syntax.JsonArrayReader;
import io.borough.verticles.io.SystemErrors;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Serves HTTP on the node's {@code httpPort}: with certificates HTTP/2 and HTTP/1.1 over TLS, otherwise plain HTTP/1.1.
 *
 * <p>Thread: one event loop owns all state of the gateway and never blocks. Deploy one instance.
 */
public final class GatewayVerticle extends VerticleBase {
  /** The open requests that every gateway takes. */
  private static final int LEAST_REQUESTS = 4_096;

  /** At most half of the open requests: feeds last, and must leave capacity for other requests. */
  private static final int MAX_FEEDS = LEAST_REQUESTS / 2;
  /** 8,192, or a quarter of the files that this process may open. */
  private static final int MAX_CONNECTIONS = 8_192;

  /** Two minutes: longer than clients usually keep idle connections. */
  private static final long IDLE_MS = 120_000;

  /** 1,000 ms: at a stop, a handler's stream that has not ended by then is taken for a subscription. */
  private static final long ENDLESS_MS = 1_000;

  /** At a stop, a request with the default deadline has all its time. */
  private static final long FINISH_MS = RequestOptions.DEFAULT_TIMEOUT_MS;

  /** 500 ms: for the last responses to be sent. */
  private static final long FLUSH_MS = 500;

  private final GatewayNode node;
  private final BoroughOptions options;
  private final String address;
  private final NodeCertificates certificates; // null for plain HTTP
  private GatewayMetrics metrics;
  private HttpServer server;
  private OpenExchanges exchanges;
  private FeedRoutes feeds;
  private StatusRoutes status;
  private volatile List<String> routes = List.of();
  private volatile HealthProbes probes;
  private boolean reloading;
  private volatile int port = -1;

  /**
   * Creates a gateway that binds an address and accepts {@code host} and {@code advertisedHost} as its names.
   *
   * @param address the IP address of the option {@code host}
   * @param certificates closed by their owner; null for none. Not used when {@code security.httpTls} is off
   */
  public GatewayVerticle(GatewayNode node, BoroughOptions options, String address, NodeCertificates certificates) {
    this.node = node;
    this.options = options;
    this.address = address;
    this.certificates = options.getSecurity().isHttpTls() ? certificates : null;
  }

  /**
   * Returns the most open requests. The number bounds memory, and leaves a quarter of the connections to operators.
   * Actors and handlers refuse what would be late.
   */
  static int maxRequests() {
    int byConnections = ConnectionTracker.maxConnections(MAX_CONNECTIONS) / 4 * 3;
    return (int) Math.max(LEAST_REQUESTS, Math.min(byConnections, MemoryPlan.ofJvm().waitingRequests()));
  }

  /**
   * Binds the port.
   *
   * @return completes when the gateway serves requests; fails with {@code ADDRESS_IN_USE} or {@code INVALID_OPTION},
   *     which name the option
   */
  @Override
  public Future<?> start() {
    return vertx.executeBlocking(() -> {
      AccessControl access = new AccessControl(vertx, options.getSecurity(), certificates != null,
          certificates == null ? CertificateLimits.NONE : certificates.limits(), node.ticker());
      metrics = new GatewayMetrics(node.applicationRegistry(), node.nodeId()); // loads hundreds of classes
      metrics.show(node.metrics());
      return access;
    }).compose(this::listen);
  }

  private Future<?> listen(AccessControl access) {
    AuditLog audit = new AuditLog(node.ticker());
    ByteBudget budget = node.budget();
    ConnectionTracker connections = new ConnectionTracker(ConnectionTracker.maxConnections(MAX_CONNECTIONS),
        MemoryPlan.httpLineBufferBytes(budget.maxBytes()), IDLE_MS, certificates, node.ticker());
    exchanges = new OpenExchanges(vertx, metrics, connections, audit, node.httpLoad(), node.ticker(), node::clusterId);
    ByteBudget.Account bodies = budget.account(MemoryPlan.HTTP_BODIES_SHARE);
    ByteBudget.Account responses = budget.account(MemoryPlan.HTTP_RESPONSES_SHARE);
    metrics.publish("borough.http.open", "Requests without a complete response", exchanges, OpenExchanges::size);
    metrics.publish("borough.http.connections", "Connections of clients", connections, ConnectionTracker::size);
    metrics.publish("borough.http.held.bytes", "Bytes of bodies and values held in memory", bodies,
        held -> held.reserved() + responses.reserved());
    GatewayHandler handler = gatewayHandler(connections, bodies, responses, access, audit);
    SweepTimer deadlines = new SweepTimer((ms, task) -> Contexts.setTimer(context, ms, timer -> task.run()),
        OpenExchanges.SWEEP_MS, () -> exchanges.size() == 0, exchanges::sweep);
    server = vertx.createHttpServer(ServerSettings.of(address, options.getHttpPort(), certificates))
        .connectionHandler(connections::opened)
        .invalidRequestHandler(GatewayHandler::refuse)
        .requestHandler(request -> {
          try {
            handler.handle(request);
          } finally {
            deadlines.watch();
          }
        });
    access.refreshKeys();
    Ticks.every(vertx, node.ticker(), AccessControl.RELOAD_MS, tick -> reload(access));
    Ticks.every(vertx, node.ticker(), AccessControl.RELOAD_MS, tick -> access.refreshKeys());
    Ticks.every(vertx, node.ticker(), ConnectionTracker.SWEEP_MS, tick -> connections.sweep(node.ticker().nanos()));
    Ticks.every(vertx, node.ticker(), FeedResponse.TICK_MS, tick -> {
      feeds.tick();
      status.tick();
    });
    return server.listen()
        .onSuccess(bound -> port = bound.actualPort())
        .recover(cause -> {
          metrics.close();
          return Future.failedFuture(notBound(cause));
        });
  }

  /** Polls the tokens file, unless the disk has not yet answered the previous poll. */
  private void reload(AccessControl access) {
    if (!reloading) {
      reloading = true;
      vertx.executeBlocking(() -> {
        access.reload();
        return null;
      }).onComplete(looked -> reloading = false);
    }
  }

  private GatewayHandler gatewayHandler(ConnectionTracker connections, ByteBudget.Account held,
      ByteBudget.Account responses, AccessControl access, AuditLog audit) {
    BodyReader bodies =
        new BodyReader(vertx, held, node.budget().account(MemoryPlan.HTTP_READ_AHEAD_SHARE), node.ticker());
    LargeReads reads = new LargeReads(vertx, node.ticker());
    HeldResponses whole = new HeldResponses(vertx, responses, node.ticker());
    JsonArrayReader json =
        new JsonArrayReader(vertx, options.getMaxBatchBytes(), node.budget(), MemoryPlan.HTTP_ITEMS_SHARE);
    StreamMemory streams = new StreamMemory(vertx, responses, options.getStorage().getScanPageBytes(), node.ticker());
    StreamMemory uploads =
        new StreamMemory(vertx, node.budget().account(MemoryPlan.HTTP_UPLOADS_SHARE), BlobRoutes.UPLOAD_BYTES,
        node.ticker());
    Function<HttpServerRequest, LastingGrant> grants = request -> new LastingGrant(access,
        request.getHeader(HttpHeaders.AUTHORIZATION), connections.clientOf(request.connection()));
    feeds = new FeedRoutes(node, streams, grants, MAX_FEEDS);
    status = new StatusRoutes(vertx, node, streams, grants);
    metrics.publish("borough.http.feeds", "Open responses of change feeds", feeds, FeedRoutes::size);
    PartitionRoutes partitions = new PartitionRoutes(bodies,
        new EntryRoutes(node, bodies, reads, whole, options.getMaxValueBytes()),
        new ScanRoute(vertx, node, streams, options.getMaxValueBytes()),
        new BatchRoute(node, bodies, json),
        new MultiGetRoute(node, bodies, reads, json, whole),
        new RequestRoute(vertx, node, bodies, whole, options.getMaxBatchBytes()),
        new ListRoutes(node),
        new OutboxRoutes(node),
        new BlobRoutes(vertx, node, bodies, uploads, streams),
        new ExportRoutes(vertx, node, bodies, uploads, streams, SizeLimits.of(options)),
        feeds,
        new ViewRoutes(node, streams, whole),
        new RunRoutes(node, whole));
    probes = new HealthProbes(node, access::hasKeys);
    OperatorRoutes operators = new OperatorRoutes(vertx, node, metrics, probes, bodies, status);
    ConsoleRoutes console = !options.isHttpConsole() ? null : new ConsoleRoutes(vertx, bodies,
        new HeldResponses(vertx, node.budget().account(MemoryPlan.HTTP_CONSOLE_SHARE), node.ticker()));
    routes = Stream
        .of(partitions.names(), operators.names(), console == null ? Stream.<String>empty() : console.names())
        .flatMap(names -> names).toList();
    CrossSiteGuard guard = new CrossSiteGuard(
        List.of(options.getHost(), options.getAdvertisedHost()), options.getHttpHosts(), options.getHttpCors());
    return new GatewayHandler(exchanges, connections, guard, partitions, operators, console, maxRequests(),
        MemoryPlan.httpHeadBytes(node.budget().maxBytes()), access, audit);
  }

  private BoroughException notBound(Throwable cause) {
    String place = address + ":" + options.getHttpPort();
    String message = Failures.messageOf(cause);
    return SystemErrors.isAddressInUse(cause) // the JDK throws one exception for all reasons
        ? ErrorCode.ADDRESS_IN_USE.failure("httpPort: " + place + " is in use", cause)
        : ErrorCode.INVALID_OPTION.failure("httpPort, host: cannot bind " + place + ": " + message, cause);
  }

  /** Refuses new requests, and gives open ones five seconds to end. Those without a response then get a failure. */
  @Override
  public Future<?> stop() {
    port = -1;
    feeds.stop();
    status.stop();
    vertx.setTimer(ENDLESS_MS, timer -> exchanges.resetEndless()); // timers end with the verticle
    vertx.setTimer(FINISH_MS, timer -> exchanges.failStopped());
    return server.shutdown(FINISH_MS + FLUSH_MS, TimeUnit.MILLISECONDS).eventually(() -> {
      metrics.close();
      return Future.succeededFuture();
    });
  }

  /**
   * Returns the bound port. Any thread.
   *
   * @return a port, or -1 before the start and after the stop
   */
  public int port() {
    return port;
  }

  /** Returns the probes that the gateway serves, after the start. Any thread. */
  public HealthProbes probes() {
    return probes;
  }

  /** Returns the method and the pattern of every route, after the start. Any thread. */
  List<String> routes() {
    return routes;
  }
}
