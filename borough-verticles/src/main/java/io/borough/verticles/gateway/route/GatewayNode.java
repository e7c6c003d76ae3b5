package io.borough.verticles.gateway.route;

import io.borough.Partition;
import io.borough.Payload;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.ClusterClient;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.service.ActorCalls.DeclaredState;
import io.borough.impl.view.Views;
import io.borough.info.RingInfo;
import io.borough.options.RequestOptions;
import io.borough.verticles.metrics.HttpLoad;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.status.ClusterSurvey;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * What a gateway knows of its node, and the ways by which it reaches the cluster.
 *
 * <p>Thread: called on the gateway's event loop, which must not be blocked. Futures complete on that event loop, and
 * scans call their handlers on it; streams of replies may deliver on any context. Every failure is a {@link
 * io.borough.error.BoroughException}.
 */
public interface GatewayNode {
  /** Returns the client for backups, erasures, listings and the other calls that have no method here. */
  ClusterClient cluster();

  /**
   * Returns a partition whose operations have the given deadline. Does no I/O.
   *
   * <p>As an addition to the API it accepts the expected revision -1, which matches any revision of an existing key.
   *
   * @param name 1 to 512 bytes of UTF-8
   * @param timeoutMs the deadline of each operation, counted from its call: 1 to 3,600,000
   */
  Partition partition(String name, long timeoutMs);

  /** Lists partitions, as {@link ClusterClient#partitions(String, String, int, long)} does. */
  Future<List<String>> partitions(String prefix, String after, int limit, long timeoutMs);

  /** Sends a request to the handler of a partition, and returns the handler's reply. */
  Future<Payload> request(String partition, Payload request, RequestOptions options);

  /** Returns the cluster's views. */
  Views views();

  /** Returns what gathers the status of the cluster. */
  ClusterSurvey survey();

  /** Begins to drain a node; may be repeated. Completes when the node is DRAINING in the ring. */
  Future<Void> leave(String nodeId);

  /** Describes this node's deployment for a partition, by {@code pattern}, {@code service} and {@code methods}. */
  Future<JsonObject> service(String partition);

  /** Returns the OpenAPI document of this node's service for a partition; fails with {@code NO_SUCH_ROUTE} if none. */
  Future<Buffer> openApi(String partition);

  /** Returns whether this node has deployed a service for a partition, all of whose methods of a name only read. */
  boolean isShared(String partition, String method);

  /** Returns whether turns answer the requests to a partition, which then take effect once however often sent. */
  boolean hasTurns(String partition);

  /**
   * Returns a table or a value as this node's actors declare it.
   *
   * @param partitions the name of a partition, or the beginning of names
   * @throws io.borough.error.BoroughException when the node does not know exactly one such declaration
   */
  DeclaredState declaredState(String partitions, boolean byPrefix, String name, boolean isTable);

  /** Returns the newest ring that this node knows; fails with {@code NO_RING} when it knows none. */
  Future<RingInfo> ring();

  /** Returns the id of the cluster; null when this node knows no ring. */
  String clusterId();

  /** Returns the number of shards with partitions; 1 when it is not known. */
  int shards();

  /** Returns the node's id in the ring. */
  String nodeId();

  /** Returns the node's ticker, by which the gateway measures its deadlines and stalls. */
  Ticker ticker();

  /** Returns the node's only budget, in which the gateway counts the bodies and responses that it holds. */
  ByteBudget budget();

  /** Returns the metrics of the node, which the gateway publishes with its own. */
  MetricSource metrics();

  /** Returns the registry of the application, in which the gateway also registers its meters; null when it has none. */
  MeterRegistry applicationRegistry();

  /** Returns where the gateway counts its requests for the status of the cluster. */
  HttpLoad httpLoad();

  /** Returns whether this node has joined a ring and is UP in it, so that it can serve requests. */
  boolean ready();

  /** Returns whether this node, or the application's Vert.x, has begun to stop. */
  boolean stopping();

  /** Returns the thread's name of an event loop that has run no task for two election timeouts, or null. */
  String blockedLoop();

  /** Returns why the application's code leaves this node no thread for turns, as a clause; or null. Thread: any. */
  default String whyNoTurns() {
    return null;
  }

  /** Returns a message that names both clusters when another one with this name uses the same event bus, or null. */
  String otherCluster();

  /** Returns whether this node is on its event bus, by which it reaches the others. */
  boolean onBus();

  /** Returns what the application does that cuts this node off from the others, as a clause; or null. Thread: any. */
  default String busTrouble() {
    return null;
  }

  /** Checks that this node knows a leader for every shard, and fails with the shards that have none. */
  Future<Void> quorum();

  /** Checks that each replica of this node has caught up since the node started, and fails with those that have not. */
  Future<Void> caughtUp();
}
