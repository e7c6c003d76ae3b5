package io.borough.verticles.ring;

import io.borough.error.ErrorCode;
import io.borough.impl.command.Command.Condition;
import io.borough.impl.error.Failures;
import io.borough.impl.message.Ack;
import io.borough.impl.message.RaftMessages.OpenGroup;
import io.borough.impl.topology.ClusterIds;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.impl.transport.Messenger;
import io.borough.info.NodeState;
import io.borough.options.BoroughOptions;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * A new cluster whose shards begin with all their replicas, for the test kit. It needs no join and no move.
 *
 * <p>The caller starts the nodes, {@link #openGroups opens} their groups before they enter their ring, and then
 * {@link #storeRing stores} the ring. Thread: any.
 */
public final class ClusterSeed {
  private final Ring ring;
  private final List<RingNode> nodes;

  private ClusterSeed(Ring ring, List<RingNode> nodes) {
    this.ring = ring;
    this.nodes = nodes;
  }

  /**
   * Creates the data folders of a cluster. Blocks on the disk.
   *
   * @param options of each node, with its advertised ports; the first node's shards and redundancy count
   * @param firstLeader the index of the system shard's preferred leader; the next shard prefers the next node
   */
  public static ClusterSeed create(List<BoroughOptions> options, int firstLeader) {
    List<DataFolder> folders = new ArrayList<>();
    try {
      List<RingNode> nodes = new ArrayList<>();
      for (BoroughOptions each : options) {
        DataFolder folder = DataFolder.open(Path.of(each.getDataDir()), each.getClusterName());
        folders.add(folder);
        nodes.add(new RingNode(folder.node().nodeId(), folder.node().incarnation(), each.getHost(),
            each.getAdvertisedPort(), 0, each.getAdvertisedRaftPort(), -1, each.getZone(), each.getWeight(),
            NodeState.UP, FeatureLevel.NEWEST));
      }
      Ring ring = plan(options.get(0), nodes, firstLeader);
      for (DataFolder folder : folders) {
        folder.save(folder.node().memberOf(ring.clusterId(), ring.shard(ShardId.SYSTEM).groupId()).withLevels());
        folder.save(ring);
      }
      return new ClusterSeed(ring, List.copyOf(nodes));
    } finally {
      folders.forEach(DataFolder::close);
    }
  }

  private static Ring plan(BoroughOptions options, List<RingNode> nodes, int firstLeader) {
    String clusterId = ClusterIds.of(UUID.randomUUID(), nodes.get(0).featureLevel());
    Ring ring = Ring.founded(options.getClusterName(), clusterId, nodes.get(0), UUID.randomUUID(),
        options.getShards(), UUID::randomUUID).withRedundancy(options.getRedundancy());
    for (RingNode node : nodes) {
      ring = ring.withNode(node);
    }
    int copies = Math.min(options.getRedundancy() + 1, nodes.size());
    return ring.withShards(ring.shards().stream().map(row -> row.withReplicas(IntStream.range(0, copies)
        .mapToObj(copy -> nodes.get((firstLeader + row.shard().number() + copy) % nodes.size()).nodeId()).toList()))
        .toList());
  }

  public Ring ring() {
    return ring;
  }

  /** Returns the rows of the nodes, in the order of their options. */
  public List<RingNode> nodes() {
    return nodes;
  }

  /** Opens the groups of a node, each with all its replicas as voters. */
  public Future<?> openGroups(NodeId nodeId, Messenger messenger, long timeoutMs) {
    return Future.all(ring.shards().stream().filter(row -> row.concerns(nodeId))
        .map(row -> messenger.<Ack>request(messenger.busId(),
            new OpenGroup(row.shard(), row.groupId(), row.replicas().stream().map(ring::node).toList()), timeoutMs))
        .toList());
  }

  /** Writes the ring into the system shard, unless it has one. Fails unless the messenger's node leads that shard. */
  public Future<?> storeRing(Messenger messenger) {
    return new RingStore(messenger).write(ring, Condition.ABSENT).recover(cause ->
        Failures.of(cause).code() == ErrorCode.REVISION_MISMATCH ? Future.succeededFuture()
            : Future.failedFuture(cause));
  }
}
