package io.borough.verticles.status;

import io.borough.impl.client.task.TaskSettings;
import io.borough.impl.message.StatusMessages.PartitionLoad;
import io.borough.impl.message.StatusMessages.ShardFigures;
import io.borough.impl.message.StatusMessages.SplitFigures;
import io.borough.impl.message.StatusMessages.StatusReply;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingBackups;
import io.borough.info.RingInfo;
import io.borough.info.ShardInfo;
import io.borough.info.ViewInfo;
import io.borough.options.BackupOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What one node has gathered of its cluster at one moment.
 *
 * @param nodeId the node that has asked
 * @param timeMs by its clock, since 1970
 * @param wantedCopies as {@link Ring#wantedCopies} returns it
 * @param unreachable the ids of the nodes that it cannot reach
 * @param nodes all nodes that have not left, by id
 * @param unkeptViews the views whose version no running node has declared
 * @param laggingViews those that a client keeps, and that are far behind
 * @param taskSettings as that node has last read them
 */
public record ClusterStatus(String nodeId, long timeMs, RingInfo ring, int wantedCopies, List<String> unreachable,
    List<NodeReport> nodes, BackupAge backup, List<ViewInfo> unkeptViews, List<ViewInfo> laggingViews,
    TaskSettings taskSettings) {

  /** The figures of a node, or the reason why there are none. The other one is null. */
  public record NodeReport(String nodeId, StatusReply figures, String error) {}

  /**
   * The state of the cluster's backups.
   *
   * @param configured whether there is a target
   * @param everyMs 0 without a schedule
   * @param ageMs of the last complete backup; -1 when there is none
   * @param failed whether the last backup has failed
   * @param running whether one is being made
   * @param cleanupFailed whether the last cleanup of the target has failed
   * @param log null when the log is not backed up
   */
  public record BackupAge(boolean configured, long everyMs, long ageMs, boolean failed, boolean running,
      boolean cleanupFailed, LogAge log) {
    static BackupAge of(BackupOptions options, Ring ring, long nowMs) {
      RingBackups backups = ring.backups();
      LogAge log = options.getLogEveryMs() == 0 ? null : new LogAge(options.getLogEveryMs(),
          ring.moments().ageMs(backups, nowMs), ring.moments().ended().hasFailed());
      return new BackupAge(!options.getTo().isEmpty(), options.getEveryMs(),
          backups.complete().number() == 0 ? -1 : Math.max(0, nowMs - backups.complete().timeMs()),
          backups.ended().hasFailed(), backups.isWanted(), !backups.cleanupFailure().isEmpty(), log);
    }
  }

  /**
   * The state of the backup of the log.
   *
   * @param ageMs of the last moment; -1 when it cannot be restored, or there is none
   * @param failed whether the last moment has failed
   */
  public record LogAge(long everyMs, long ageMs, boolean failed) {}

  /** Returns the nodes that have figures. */
  public List<NodeReport> answered() {
    return nodes.stream().filter(node -> node.figures() != null).toList();
  }

  /**
   * Returns the partitions that the nodes have named as their busiest, the busiest first. Less than one operation a
   * second is no load: gathering the status reads the list of views half as often. The nodes' own reads of the
   * settings of tasks are none either.
   */
  public Stream<PartitionLoad> hot() {
    return PartitionLoad.ranked(
        answered().stream().flatMap(node -> Stream.ofNullable(node.figures().hot())).flatMap(List::stream))
        .filter(load -> load.total() >= 60 && !load.partition().equals(TaskSettings.PARTITION));
  }

  /** Returns the row of the shard that holds a partition. */
  public ShardInfo shardOf(String partition) {
    long point = PartitionHash.of(partition);
    return ring.shards().stream().filter(shard -> shard.arc() != null
        && Long.compareUnsigned(point - shard.arc().first(), shard.arc().last() - shard.arc().first()) <= 0)
        .findFirst().orElseThrow();
  }

  /** Returns what the coordinator knows of splits, since it decides; without its figures, what this node knows. */
  public SplitFigures split() {
    Stream<String> coordinator = ring.shards().stream().filter(shard -> shard.shard() == 0).map(ShardInfo::leader);
    return Stream.concat(coordinator, Stream.of(nodeId))
        .flatMap(asked -> answered().stream().filter(node -> node.nodeId().equals(asked)))
        .map(node -> node.figures().split()).filter(Objects::nonNull).findFirst().orElse(SplitFigures.NONE);
  }

  /** Returns the shards by number. Where two nodes claim to lead one, the leader that the ring names counts. */
  public List<ShardFigures> shards() {
    Map<Integer, String> leaders = new HashMap<>();
    ring.shards().forEach(shard -> leaders.put(shard.shard(), shard.leader()));
    Map<Integer, ShardFigures> shards = new TreeMap<>();
    for (NodeReport node : answered()) {
      for (ShardFigures shard : node.figures().shards()) {
        int number = shard.shard().number();
        shards.merge(number, shard, (first, other) -> node.nodeId().equals(leaders.get(number)) ? other : first);
      }
    }
    return List.copyOf(shards.values());
  }
}
