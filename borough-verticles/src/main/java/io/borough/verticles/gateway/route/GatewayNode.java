package io.borough.verticles.gateway.route;

import io.borough.ActorCalls.DeclaredState;
import io.borough.Admin;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Entry;
import io.borough.OutboxSummary;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.admin.ErasureClient;
import io.borough.impl.client.admin.PartitionSearch;
import io.borough.impl.client.admin.ScheduleClient;
import io.borough.impl.client.admin.SweepClient;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.view.Views;
import io.borough.info.ExportInfo;
import io.borough.info.RingInfo;
import io.borough.options.RequestOptions;
import io.borough.verticles.metrics.HttpLoad;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.status.ClusterSurvey;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.util.List;

/**
 * The operations of a node that its gateway uses.
 *
 * <p>Thread: called on the gateway's event loop, which must not be blocked. Futures complete on that event loop, and
 * scans call their handlers on it; streams of replies may deliver on any context. Every failure is a {@link
 * io.borough.error.BoroughException}.
 */
public interface GatewayNode {
  /**
   * Returns a partition whose operations have the given deadline.
   *
   * <p>As an addition to the API it accepts the expected revision -1, which matches any revision of an existing key.
   *
   * @param name 1 to 512 bytes of UTF-8
   * @param timeoutMs the deadline of each operation, counted from its call: 1 to 3,600,000
   * @return a partition; no I/O
   */
  Partition partition(String name, long timeoutMs);

  /** Imports as {@link io.borough.impl.client.ClusterClient#replace} does; {@code UNSUPPORTED} by default. */
  default Future<ExportInfo> replace(String name, byte[] sha256, ReadStream<Buffer> in, long timeoutMs) {
    return Future.failedFuture(ErrorCode.UNSUPPORTED.failure("this node does not compare exports"));
  }

  /**
   * Lists partitions in the order of their names' hashes.
   *
   * @param prefix the beginning of the names; empty for all
   * @param after the last name of the list before, or null
   * @param limit how many names at most
   * @param timeoutMs the deadline
   * @return the next names, fewer than the limit only when there are no more
   */
  Future<List<String>> partitions(String prefix, String after, int limit, long timeoutMs);

  /**
   * Lists the partitions that are found within about {@code searchMs}, in the order of {@link #partitions}.
   *
   * @param cursor that of the search before, or null
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when the cursor is malformed; {@code
   *     UNSUPPORTED} by default
   */
  default Future<PartitionSearch.Found> searchPartitions(String prefix, String cursor, int limit, long searchMs,
      long timeoutMs) {
    throw ErrorCode.UNSUPPORTED.failure("this node does not search partitions");
  }

  /**
   * Describes what this node has deployed for a partition.
   *
   * @return the fields {@code pattern}, {@code service} and {@code methods}; {@code UNSUPPORTED} by default
   */
  default Future<JsonObject> service(String partition) {
    return Future.failedFuture(ErrorCode.UNSUPPORTED.failure("this node does not describe services"));
  }

  /**
   * Returns the OpenAPI document of the service that this node has deployed for a partition.
   *
   * @return JSON; {@code NO_SUCH_ROUTE} when there is no such service, and {@code UNSUPPORTED} by default
   */
  default Future<Buffer> openApi(String partition) {
    return Future.failedFuture(ErrorCode.UNSUPPORTED.failure("this node does not describe services"));
  }

  /** Returns whether this node has deployed a service for a partition, all of whose methods of a name only read. */
  default boolean isShared(String partition, String method) {
    return false;
  }

  /**
   * Opens the feed of all partitions with a prefix, like {@link io.borough.Borough#changes} does.
   *
   * @throws io.borough.error.RejectedException {@code UNSUPPORTED} by default
   */
  default ChangeStream changes(String prefix, ChangeOptions options) {
    throw ErrorCode.UNSUPPORTED.failure("this node has no feeds");
  }

  /**
   * Returns a table or a value as this node's actors declare it.
   *
   * @param partitions the name of a partition, or the beginning of names
   * @throws io.borough.error.BoroughException when the node does not know exactly one such declaration
   */
  default DeclaredState declaredState(String partitions, boolean byPrefix, String name, boolean isTable) {
    throw ErrorCode.UNSUPPORTED.failure("this node has no actors");
  }

  /** Returns the number of shards with partitions; 1 when it is not known. */
  default int shards() {
    return 1;
  }

  /**
   * Lists outboxes, like {@link io.borough.Borough#outboxes} does.
   *
   * @param all false for those alone that need attention
   * @return the next outboxes; {@code UNSUPPORTED} by default
   */
  default Future<List<OutboxSummary>> outboxes(String prefix, boolean all, String after, int limit, long timeoutMs) {
    return Future.failedFuture(ErrorCode.UNSUPPORTED.failure("this node does not list outboxes"));
  }

  /**
   * Reads many entries from one snapshot: {@link Partition#getMany(List)} with the revisions.
   *
   * @param partition the partition's name
   * @param keys any number
   * @param timeoutMs the deadline
   * @return as many entries as keys, in their order, null where a key is absent
   */
  Future<List<Entry>> entries(String partition, List<Buffer> keys, long timeoutMs);

  /**
   * Sends a request to the handler of a partition, like {@link io.borough.Borough#request(String, Payload,
   * RequestOptions)} does.
   *
   * @return the reply of the handler
   */
  Future<Payload> request(String partition, Payload request, RequestOptions options);

  /**
   * Returns whether turns answer the requests to a partition, which take effect once however often they are sent.
   *
   * @param partition the partition's name
   * @return false by default
   */
  default boolean hasTurns(String partition) {
    return false;
  }

  /**
   * Returns the feature level that the cluster uses.
   *
   * @return this build's by default
   */
  default int featureLevel() {
    return FeatureLevel.NEWEST;
  }

  /**
   * Returns the ring: the nodes, and which of them hold and lead which shards.
   *
   * @return the newest ring known to this node; fails with {@code NO_RING} when it knows none
   */
  Future<RingInfo> ring();

  /**
   * Returns the node's id.
   *
   * @return an id of the ring
   */
  String nodeId();

  /** Returns the node's ticker, by which the gateway measures its deadlines and stalls. */
  Ticker ticker();

  /**
   * Returns the metrics of the node that the gateway publishes with its own.
   *
   * @return the metrics
   */
  default MetricSource metrics() {
    return none -> { };
  }

  /**
   * Returns the application's registry, in which the gateway registers its meters as the node does with its gauges.
   *
   * @return a registry that the application closes; null when it has none
   */
  default MeterRegistry applicationRegistry() {
    return null;
  }

  /**
   * Returns what gathers the status of the cluster, which only the gateway uses.
   *
   * @throws io.borough.error.RejectedException {@code UNSUPPORTED} by default
   */
  default ClusterSurvey survey() {
    throw ErrorCode.UNSUPPORTED.failure("this node does not gather the status of its cluster");
  }

  /** Returns where the gateway counts its requests for the status of the cluster. Called once. */
  default HttpLoad httpLoad() {
    return new HttpLoad();
  }

  /**
   * Returns the budget in which the gateway counts the bodies and responses that it holds.
   *
   * @return the node's only budget
   */
  default ByteBudget budget() {
    return ByteBudget.ofHeap();
  }

  /**
   * Returns whether this node has joined a ring and is UP in it.
   *
   * @return true when it can serve requests
   */
  boolean ready();

  /** Returns whether this node, or the application's Vert.x, has begun to stop. */
  default boolean stopping() {
    return false;
  }

  /**
   * Returns an event loop of the node that has run no task for two election timeouts.
   *
   * @return the name of its thread; null when all event loops respond
   */
  default String blockedLoop() {
    return null;
  }

  /**
   * Returns a message when another cluster with this cluster's name uses the same event bus.
   *
   * @return a message that names both clusters; null when there is no other cluster
   */
  default String otherCluster() {
    return null;
  }

  /** Returns whether this node is on its event bus, by which it reaches the others. */
  default boolean onBus() {
    return true;
  }

  /**
   * Checks that this node knows a leader for every shard.
   *
   * @return fails with the missing leaders
   */
  Future<Void> quorum();

  /**
   * Checks that each replica of this node has caught up with its leader since the node started.
   *
   * @return fails with the replicas that have not
   */
  default Future<Void> caughtUp() {
    return Future.succeededFuture();
  }

  /**
   * Returns the calls for backups and splits.
   *
   * @param timeoutMs the deadline of each call
   * @throws io.borough.error.RejectedException {@code UNSUPPORTED} by default
   */
  default Admin admin(long timeoutMs) {
    throw ErrorCode.UNSUPPORTED.failure("this node makes no backups");
  }

  /**
   * Begins to drain a node; may be repeated.
   *
   * @param nodeId a node of the ring
   * @return completes when the node is DRAINING in the ring; the draining continues. {@code UNSUPPORTED} by default
   */
  default Future<Void> leave(String nodeId) {
    return Future.failedFuture(ErrorCode.UNSUPPORTED.failure("this version cannot drain a node: " + nodeId));
  }

  /** Returns the walks that count pending work and migrate partitions. */
  default SweepClient sweeps() {
    throw ErrorCode.UNSUPPORTED.failure("this node runs no sweeps");
  }

  /** Returns the calls for schedules, with this deadline for each. */
  default ScheduleClient schedules(long timeoutMs) {
    throw ErrorCode.UNSUPPORTED.failure("this node lists no schedules");
  }

  /** Returns the calls for erasures, with this deadline for each. */
  default ErasureClient erasures(long timeoutMs) {
    throw ErrorCode.UNSUPPORTED.failure("this node erases nothing");
  }

  /** Returns the way to the cluster's views. */
  default Views views() {
    throw ErrorCode.UNSUPPORTED.failure("this node has no views");
  }
}
