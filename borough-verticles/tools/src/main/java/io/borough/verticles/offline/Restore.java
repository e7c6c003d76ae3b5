package io.borough.verticles.offline;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Environment;
import io.borough.impl.client.task.TaskSettings;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.FormerKeys;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingBackups;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.Lineage;
import io.borough.verticles.backup.store.Manifest;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.raft.offline.GroupSeed;
import io.borough.verticles.ring.RestoredFolder;
import io.borough.verticles.storage.stopped.StoreSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.function.LongConsumer;

/**
 * Makes the data folder of the first node of a new cluster from a backup and its log. One thread; blocks.
 *
 * <p>The cluster and its groups have new ids, so that nodes and clients of the former cluster cannot take part in it.
 * Revisions leap ({@link StoreSeed#leap}), so that none is given twice. The ring's epoch lies above that of every arc
 * in the stores, which would otherwise ignore later arcs. A store that was cut before the end of a split is trimmed.
 */
public final class Restore {
  private static final long SPARE_BYTES = 64 << 20; // for the logs and the system shard

  private final BackupTarget target;
  private final Chain.Route route;
  private final Manifest backup;
  private final LongConsumer progress;
  private final Environment environment;
  private final Deque<Child> children = new ArrayDeque<>(); // whose parents' replays have passed their splits
  private Erased erased;
  private int restoredLevel;
  private boolean hasTaskSettings; // whether a store has their entry

  /**
   * What a restore has left out, because partitions were erased after its moment.
   *
   * @param partitions how many of these had data at that moment
   * @param messages how many messages and dead letters from and to them were dropped
   * @param peers up to 100 of the other senders and receivers of those messages
   */
  public record Erased(int partitions, long messages, List<String> peers) {}

  /** A shard that a split in the log makes, with its group in the new cluster. */
  private record Child(ShardReplay.Start start, UUID group) {}

  /**
   * Prepares a restore to the end of a route.
   *
   * @param progress is told the size of each file that has arrived
   */
  public Restore(BackupTarget target, Chain.Route route, LongConsumer progress) {
    this(target, route, progress, Environment.SYSTEM);
  }

  /** Prepares a restore that takes the new ids and the time of day from an environment. */
  public Restore(BackupTarget target, Chain.Route route, LongConsumer progress, Environment environment) {
    this.environment = environment;
    this.target = target;
    this.route = route;
    this.backup = route.base();
    this.progress = progress;
  }

  /**
   * Restores, and returns the new cluster's ring. After a failure no node starts from the folder.
   *
   * @throws io.borough.error.BoroughException as {@link RestoredFolder#open} and {@link BackupTarget#download} do;
   *     {@code DISK_FULL}; {@code FORMAT_TOO_NEW}
   */
  public Ring into(Path data, String clusterName) throws IOException {
    return into(data, clusterName, backup.redundancy());
  }

  /** Restores likewise, as a cluster that wants so many copies of a shard besides the first. */
  public Ring into(Path data, String clusterName, int redundancy) throws IOException {
    requireReadable(backup);
    int level = backup.featureLevel();
    long epoch = backup.ringEpoch();
    int shards = backup.shards().size();
    boolean keptKeys = backup.formerKeys();
    if (!route.moments().isEmpty()) {
      Moment last = target.log().moment(route.moments().get(route.moments().size() - 1));
      requireReadable("moment " + last.id(), last.featureLevel());
      level = last.featureLevel();
      epoch = last.ringEpoch();
      shards = last.cuts().size();
      keptKeys = last.formerKeys();
    }
    LaterErasures erasures = new LaterErasures(target, route);
    FormerKeys keys = FormerKeys.areGiven(backup.clusterId(), level, keptKeys) ? FormerKeys.KEPT : FormerKeys.NONE;
    restoredLevel = level;
    level = Math.max(level, FeatureLevel.LEVEL_15); // the ring of a lower level cannot keep the former keys
    try (RestoredFolder folder = RestoredFolder.open(data, clusterName, environment.strongRandom())) {
      try {
        requireSpace(folder.shards(), backup.info().bytes() + erasures.spareBytes() + SPARE_BYTES);
        RingNode node = folder.row(level);
        List<RingShard> rows = seedAll(folder.shards(), erasures, node.nodeId());
        if (rows.size() != shards) {
          throw ErrorCode.CORRUPT_DATA.failure("the log leads to " + rows.size() + " shards instead of " + shards);
        }
        Ring ring = ring(clusterName, redundancy, node, rows, level, epoch).withFormerKeys(keys);
        seedSystem(ring, new GroupSeed(folder.shards(), ring.shard(ShardId.SYSTEM).groupId()));
        folder.finish(ring);
        erased = erasures.result();
        return ring;
      } catch (IOException | RuntimeException e) {
        folder.empty();
        throw e;
      }
    }
  }

  /** Returns what {@link #into} has left out. */
  public Erased erased() {
    return erased;
  }

  /** Returns the feature level that the former cluster had in the state that {@link #into} has restored. */
  public int restoredLevel() {
    return restoredLevel;
  }

  /** Throws {@code FORMAT_TOO_NEW} unless this version reads the stores of a backup. */
  static void requireReadable(Manifest backup) {
    requireReadable("backup " + backup.id(), backup.featureLevel());
  }

  static void requireReadable(String what, int level) {
    if (level > FeatureLevel.NEWEST) {
      throw ErrorCode.FORMAT_TOO_NEW.failure(what + " has feature level " + level
          + ", and this version reads levels up to " + FeatureLevel.NEWEST);
    }
  }

  private static void requireSpace(Path folder, long needed) throws IOException {
    long free = Files.getFileStore(folder).getUsableSpace();
    if (free < needed) {
      throw ErrorCode.DISK_FULL.failure("--data: the restore needs " + needed + " bytes, and the disk has " + free);
    }
  }

  private Ring ring(String clusterName, int redundancy, RingNode node, List<RingShard> data, int level, long epoch) {
    List<RingShard> rows = new ArrayList<>(data);
    rows.add(rowOf(ShardId.SYSTEM, 0, environment.uuid(), node.nodeId()));
    rows.sort(Comparator.comparingInt(row -> row.shard().number()));
    String clusterId = Lineage.successorOf(backup.clusterId(), environment.uuid());
    Ring ring = new Ring(clusterName, clusterId, epoch + Recovery.LEAP, List.of(), rows, List.of())
        .withFeatureLevel(level, List.of(node)).withRedundancy(redundancy).withBackups(RingBackups.RESTORED);
    return hasTaskSettings ? ring.withTaskSettings() : ring;
  }

  private static RingShard rowOf(ShardId shard, long arcStart, UUID group, NodeId node) {
    return new RingShard(shard, arcStart, group, 1, node, List.of(node), null);
  }

  /** Makes the data shards one at a time, each before its children, and returns their rows. */
  private List<RingShard> seedAll(Path groups, LaterErasures erasures, NodeId node) throws IOException {
    List<RingShard> rows = new ArrayList<>();
    children.clear();
    for (Manifest.Shard shard : backup.shards()) {
      UUID group = environment.uuid();
      seed(ShardReplay.Start.download(target, route, shard, new GroupSeed(groups, group).folder(), progress), erasures,
          groups, group);
      rows.add(rowOf(shard.shard(), shard.arcStart(), group, node));
      for (Child child = children.poll(); child != null; child = children.poll()) {
        seed(child.start(), erasures, groups, child.group());
        rows.add(rowOf(child.start().shard(), child.start().arc().first(), child.group(), node));
      }
    }
    return rows;
  }

  private void seed(ShardReplay.Start start, LaterErasures erasures, Path groups, UUID groupId) throws IOException {
    GroupSeed group = new GroupSeed(groups, groupId);
    ShardReplay.SplitListener seedsChild = (parent, split) -> {
      UUID child = environment.uuid();
      children.add(new Child(parent.seed(split, groups.resolve(".child-" + child)), child));
      return false;
    };
    long term;
    try (ShardReplay replay = new ShardReplay(target, start, group.folder(), seedsChild, progress, environment)) {
      replay.advance(PartitionReplay.END);
      StoreSeed store = replay.store();
      store.fit(replay.arc()); // before the erasures, whose rewrite then drops the other half's bytes too
      long revision = store.revision();
      store.leap(environment.now().toEpochMilli());
      erasures.applyTo(replay.arc(), store, revision);
      hasTaskSettings |= store.get(TaskSettings.PARTITION, TaskSettings.key()) != null;
      term = store.term();
      store.snapshot(group.snapshot(term, store.index()));
    }
    group.finish(term + Recovery.LEAP);
    group.publish();
  }

  private static void seedSystem(Ring ring, GroupSeed group) throws IOException {
    try (StoreSeed store = StoreSeed.make(ShardId.SYSTEM, group.folder(), null)) {
      store.apply(1, 1, null);
      Recovery.storeRing(store, ring);
      store.snapshot(group.snapshot(store.term(), store.index()));
    }
    group.finish(1);
    group.publish();
  }
}
