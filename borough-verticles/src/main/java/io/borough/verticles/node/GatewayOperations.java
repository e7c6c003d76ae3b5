package io.borough.verticles.node;

import io.borough.Partition;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.impl.async.CallerContext;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.ClusterClient;
import io.borough.impl.client.partition.PartitionClient;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.client.routing.UnreachedLeaders;
import io.borough.impl.client.service.ServiceDescription;
import io.borough.impl.membership.Membership;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.message.RingMessages.LeaveRequest;
import io.borough.impl.service.ActorCalls.DeclaredState;
import io.borough.impl.topology.BusId;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.transport.Messenger;
import io.borough.impl.transport.OverloadRefusals;
import io.borough.impl.view.Views;
import io.borough.info.NodeState;
import io.borough.info.RingInfo;
import io.borough.options.RequestOptions;
import io.borough.verticles.bus.BusAddresses;
import io.borough.verticles.gateway.route.GatewayNode;
import io.borough.verticles.handler.DeploymentRegistry;
import io.borough.verticles.handler.actor.DeclaredStates;
import io.borough.verticles.metrics.HttpLoad;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.ring.RingVerticle;
import io.borough.verticles.status.ClusterSurvey;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The operations of a data node that its gateway needs. Any thread may call. */
final class GatewayOperations implements GatewayNode {
  private static final long LEAVE_TIMEOUT_MS = 5_000;

  private final NodeId nodeId;
  private final ClusterClient cluster;
  private final Views views;
  private final Network network;
  private final Supplier<RingVerticle> ring;
  private final BooleanSupplier stopping;
  private final Supplier<String> blockedLoop;
  private final Supplier<String> whyNoTurns;
  private final MetricSource metrics;
  private final MeterRegistry applicationRegistry;
  private final DeploymentRegistry deployments;
  private final CatchUpCheck catchUp;
  private final ClusterSurvey survey;
  private final HttpLoad httpLoad;

  /**
   * The parts of the node's network, which is open for as long as the gateway is.
   *
   * @param context the messenger's
   * @param clusteredBus whether the node's messages travel on a clustered event bus
   */
  record Network(Vertx vertx, Context context, Messenger messenger, Membership membership, RoutingTable routes,
      ByteBudget budget, OverloadRefusals overloads, boolean clusteredBus) {}

  /**
   * Creates the operations of one node.
   *
   * @param ring returns null until the node begins to join its ring
   * @param blockedLoop returns the name of a blocked event loop, or null
   * @param whyNoTurns returns why the node cannot run turns, or null
   * @param metrics the metrics of the node
   * @param applicationRegistry may be null
   */
  GatewayOperations(NodeId nodeId, ClusterClient cluster, Views views, Network network, Supplier<RingVerticle> ring,
      BooleanSupplier stopping, Supplier<String> blockedLoop, Supplier<String> whyNoTurns, MetricSource metrics,
      MeterRegistry applicationRegistry, DeploymentRegistry deployments, ClusterSurvey survey) {
    this.survey = survey;
    this.nodeId = nodeId;
    this.cluster = cluster;
    this.views = views;
    this.network = network;
    this.ring = ring;
    this.stopping = stopping;
    this.blockedLoop = blockedLoop;
    this.whyNoTurns = whyNoTurns;
    this.metrics = metrics;
    this.applicationRegistry = applicationRegistry;
    this.deployments = deployments;
    this.httpLoad = new HttpLoad(network.overloads()::note);
    this.catchUp =
        new CatchUpCheck(nodeId, network.vertx(), network.messenger(), network.membership(), network.routes());
  }

  @Override
  public ClusterClient cluster() {
    return cluster;
  }

  @Override
  public Partition partition(String name, long timeoutMs) {
    return ((PartitionClient) cluster.partition(name, timeoutMs)).inPages();
  }

  @Override
  public Future<List<String>> partitions(String prefix, String after, int limit, long timeoutMs) {
    return cluster.partitions(prefix, after, limit, timeoutMs);
  }

  @Override
  public Future<JsonObject> service(String partition) {
    return deployments.describe(network.vertx(), partition);
  }

  @Override
  public Future<Buffer> openApi(String partition) {
    Class<?> service = deployments.serviceOf(partition);
    return service != null ? ServiceDescription.openApi(network.vertx(), service) : Future.failedFuture(
        ErrorCode.NO_SUCH_ROUTE.failure("this node has deployed no typed service for partition " + partition));
  }

  @Override
  public boolean isShared(String partition, String method) {
    Class<?> service = deployments.serviceOf(partition);
    return service != null && ServiceDescription.isShared(service, method);
  }

  @Override
  public DeclaredState declaredState(String partitions, boolean byPrefix, String name, boolean isTable) {
    return new DeclaredStates(deployments.all()).find(partitions, byPrefix, name, isTable);
  }

  @Override
  public String clusterId() {
    Ring known = network.routes().ring();
    return known == null ? null : known.clusterId();
  }

  @Override
  public int shards() {
    Ring known = network.routes().ring();
    return known == null ? 1 : Math.max(1, known.shards().size() - 1); // without the system shard
  }

  @Override
  public Future<Payload> request(String partition, Payload request, RequestOptions options) {
    return cluster.request(partition, request, options);
  }

  @Override
  public Views views() {
    return views;
  }

  @Override
  public boolean hasTurns(String partition) {
    return network.membership().turnsOf(partition) != null;
  }

  @Override
  public Future<RingInfo> ring() {
    return cluster.ring();
  }

  @Override
  public String nodeId() {
    return nodeId.text();
  }

  @Override
  public Ticker ticker() {
    return network.messenger().ticker();
  }

  @Override
  public MetricSource metrics() {
    return metrics;
  }

  @Override
  public MeterRegistry applicationRegistry() {
    return applicationRegistry;
  }

  @Override
  public ClusterSurvey survey() {
    return survey;
  }

  @Override
  public HttpLoad httpLoad() {
    return httpLoad;
  }

  @Override
  public ByteBudget budget() {
    return network.budget();
  }

  @Override
  public boolean ready() {
    RingVerticle joining = ring.get();
    return joining != null && joining.ready().succeeded() && !deployments.isHeld();
  }

  @Override
  public boolean stopping() {
    return stopping.getAsBoolean();
  }

  @Override
  public String busTrouble() {
    return network.messenger().trouble();
  }

  @Override
  public boolean onBus() {
    return !network.clusteredBus() || BusAddresses.isMember(network.vertx());
  }

  @Override
  public String blockedLoop() {
    return blockedLoop.get();
  }

  @Override
  public String whyNoTurns() {
    return whyNoTurns.get();
  }

  @Override
  public String otherCluster() {
    RingVerticle joining = ring.get();
    return joining == null ? null : joining.otherCluster();
  }

  @Override
  public Future<Void> leave(String leaver) {
    BusId self = network.messenger().busId();
    return network.messenger().request(self, new LeaveRequest(new NodeId(leaver)), LEAVE_TIMEOUT_MS).mapEmpty();
  }

  @Override
  public Future<Void> caughtUp() {
    Promise<Void> checked = CallerContext.promise(network.vertx());
    if (!ready() || !CallerContext.run(network.context(), () -> catchUp.check().onComplete(checked))) {
      checked.fail(ErrorCode.UNAVAILABLE.failure("the node has not joined"));
    }
    return checked.future();
  }

  @Override
  public Future<Void> quorum() {
    return ring().compose(known -> {
      String leaderless = UnreachedLeaders.describe(known, network.routes());
      boolean up = known.nodes().stream()
          .anyMatch(node -> node.nodeId().equals(nodeId.text()) && node.state() == NodeState.UP);
      if (leaderless == null && up) {
        return Future.succeededFuture();
      }
      return Future.failedFuture(ErrorCode.NO_QUORUM.failure(
          up ? leaderless : "node " + nodeId + " is not UP in the ring"));
    });
  }
}
