package io.borough.verticles.simulation.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Payload;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.message.StorageMessages.ReadRequest;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.wire.WireMessage;
import io.borough.options.RaftOptions;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.CalmPhase;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** The cluster as a drill finds it: without faults, and with a replica of its one data shard on every node. */
final class Stage {
  static final ShardId SHARD = ShardId.of(1);
  static final String PARTITION = "drill";
  /** A few round trips. It is far less than any poll or timeout. */
  static final long PROMPT_MS = 50;
  /** The time between two polls of a node's shards, with a margin. */
  static final long POLL_MS = RaftOptions.DEFAULT_POLL_MS + PROMPT_MS;

  final SimulatedCluster cluster;
  final RandomGenerator random;
  final long electionMs;
  final SimulatedNode leader;
  final List<SimulatedNode> followers; // in an order that the seed chooses
  final SimulatedNode follower; // the first one
  final SimulatedNode bystander; // the last one
  final UUID group;
  private final Buffer key = Buffer.buffer("key");

  /** Ends the faults of the previous drill, and runs until the cluster has recovered. */
  Stage(SimulatedCluster cluster, RandomGenerator random, long electionMs) {
    this.cluster = cluster;
    this.random = random;
    this.electionMs = electionMs;
    settle();
    leader = cluster.leaderOf(SHARD);
    followers = new ArrayList<>(cluster.nodes());
    followers.remove(leader);
    Collections.rotate(followers, random.nextInt(followers.size()));
    follower = followers.get(0);
    bystander = followers.get(followers.size() - 1);
    group = row().groupId();
    succeeds(put("first"), 3_000);
    pass(electionMs / 2 + PROMPT_MS); // a heartbeat tells the followers of the commit
  }

  /** Ends all faults, and runs until every replica has caught up and every preferred leader leads. */
  void settle() {
    cluster.network().calm();
    cluster.logs().calm();
    cluster.nodes().stream().filter(node -> !node.isAlive()).forEach(SimulatedNode::start);
    new CalmPhase(cluster).awaitNodes();
    happens("the cluster recovers", 0, 90_000, () -> cluster.logs().isSettled() && cluster.ring().shards().stream()
        .allMatch(row -> row.move() == null && row.replicas().size() == cluster.nodes().size()
            && row.replicas().get(0).equals(cluster.logs().leaderOf(row.shard()))));
    cluster.awaitSettled();
  }

  RingShard row() {
    return cluster.ring().shard(SHARD);
  }

  Replica replica(SimulatedNode node) {
    return node.shards().replicas().of(group);
  }

  /** Returns whether another node than the first leader leads. */
  boolean hasNewLeader() {
    return cluster.leaderOf(SHARD) != null && cluster.leaderOf(SHARD) != leader;
  }

  Future<Long> put(String value) {
    return bystander.call(node -> node.partition(PARTITION).put(key, Buffer.buffer(value)));
  }

  Future<Long> delete() {
    return bystander.call(node -> node.partition(PARTITION).delete(key));
  }

  Future<String> get() {
    return bystander.call(node -> node.partition(PARTITION).get(key).map(String::valueOf));
  }

  /** Makes a request whose handler replies after some milliseconds. */
  Future<Payload> request(int ms) {
    return bystander.call(node -> node.request(PARTITION, Payload.of(Integer.toString(ms))));
  }

  /** Asks one replica for a read, without the retries of a client. */
  Future<WireMessage> readAt(SimulatedNode node, boolean local, long timeoutMs) {
    return send(node, new ReadRequest(SHARD, local, PARTITION, List.of(key)), timeoutMs);
  }

  <R extends WireMessage> Future<R> send(SimulatedNode node, WireMessage message, long timeoutMs) {
    return node.call(borough -> node.messenger().request(node.messenger().busId(), message, timeoutMs));
  }

  long metric(SimulatedNode node, String name) {
    Map<String, LongSupplier> metrics = new HashMap<>();
    node.shards().registerMetrics((each, description, value) -> metrics.put(each, value));
    return metrics.get("borough." + name).getAsLong();
  }

  void pass(long ms) {
    cluster.runFor(Duration.ofMillis(ms));
  }

  /** Runs until a condition holds, which must be between two numbers of milliseconds from now. */
  void happens(String what, long leastMs, long mostMs, BooleanSupplier condition) {
    long beganMs = cluster.world().nowMs();
    assertThat(cluster.world().runUntil(condition, Duration.ofMillis(mostMs))).as("%s in %d ms", what, mostMs).isTrue();
    assertThat(cluster.world().nowMs() - beganMs).as("the ms until %s", what).isGreaterThanOrEqualTo(leastMs);
  }

  <T> T succeeds(Future<T> call, long mostMs) {
    happens("a call ends", 0, mostMs, call::isComplete);
    return cluster.await(call);
  }

  void fails(Future<?> call, long mostMs, ErrorCode... codes) {
    happens("a call fails with " + List.of(codes), 0, mostMs, call::isComplete);
    assertThat(call.failed() ? Failures.of(call.cause()).code() : null).as("%s", call).isIn((Object[]) codes);
  }

  /** Requires that a node refuses a message at once. */
  void refuses(SimulatedNode node, WireMessage message, ErrorCode code) {
    fails(send(node, message, 1_000), PROMPT_MS, code);
  }
}
