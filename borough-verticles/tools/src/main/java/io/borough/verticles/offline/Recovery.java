package io.borough.verticles.offline;

import io.borough.error.ErrorCode;
import io.borough.impl.client.task.TaskSettings;
import io.borough.impl.topology.Life;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.impl.topology.Tombstone;
import io.borough.impl.wire.WireReader;
import io.borough.impl.wire.WireWriter;
import io.borough.info.NodeState;
import io.borough.verticles.io.FileProblem;
import io.borough.verticles.raft.offline.GroupSeed;
import io.borough.verticles.raft.offline.StoppedGroup;
import io.borough.verticles.ring.NodeRecord;
import io.borough.verticles.ring.StoppedFolder;
import io.borough.verticles.storage.stopped.StoreSeed;
import io.borough.verticles.storage.stopped.StoreVerifier;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Makes the newest remaining copy of a shard its only one, under a new Raft group, when a majority of the copies is
 * lost for good. One thread; blocks on the disk.
 *
 * <p>A group's id is used once. So copies of the former group that come back later cannot vote in the new one, and the
 * ring's tombstones have them deleted. The ring's epoch, the rows' epochs and the terms rise by {@link #LEAP}: whatever
 * the lost copies have agreed on that this copy does not know, the recovered ring and the recovered leaders are newer.
 * Revisions leap too ({@link StoreSeed#leap}), so that none is given twice.
 *
 * <p>The recovered ring has no open split, and each recovered store is trimmed to the arc that this ring gives it.
 */
public final class Recovery {
  static final long LEAP = Ring.EPOCH_LEAP;

  private static final String RING_PARTITION = RingShard.SYSTEM_PARTITION;
  private static final Buffer RING_KEY = Buffer.buffer("table");
  private static final int CONNECT_MS = 1_000;

  private final RecoveryPlan plan;
  private final Integer redundancy;
  private boolean hasTaskSettings; // whether a store has their entry, whose flag only the lost rings may have had

  private Recovery(RecoveryPlan plan, Integer redundancy) {
    this.plan = plan;
    this.redundancy = redundancy;
  }

  /**
   * Reads every byte of the folders and plans. Writes nothing.
   *
   * @param wanted the shards to recover; none for all that have no majority of intact copies in the folders
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT}; the message says why
   */
  public static RecoveryPlan plan(List<StoppedFolder> folders, Collection<ShardId> wanted) throws IOException {
    List<RecoveryPlan.Copy> copies = new ArrayList<>();
    Map<NodeId, Life> nodes = new HashMap<>();
    Set<String> clusters = new HashSet<>();
    Ring newest = null;
    List<FileProblem> problems = new ArrayList<>();
    for (StoppedFolder folder : folders) {
      NodeRecord record = folder.node(problems::add);
      Ring ring = folder.ring(problems::add);
      if (!problems.isEmpty()) {
        throw refused("--data: " + problems.get(0).file() + ": " + problems.get(0).problem());
      }
      if (nodes.put(record.nodeId(), record.life()) != null) {
        throw refused("--data: two of the folders are those of node " + record.nodeId());
      }
      clusters.add(record.clusterId());
      if (ring != null && (newest == null || ring.epoch() > newest.epoch())) {
        newest = ring;
      }
    }
    if (clusters.size() != 1 || newest == null) {
      throw refused("--data: " + (newest == null ? "no folder has a copy of the ring" : "the folders are of "
          + clusters.size() + " clusters"));
    }
    for (StoppedFolder folder : folders) {
      Verification found = FolderVerifier.verify(folder, newest);
      found.replicas().forEach(replica -> copies.add(new RecoveryPlan.Copy(folder, found.nodeId(), replica)));
    }
    return RecoveryPlan.of(newest, copies, nodes, wanted);
  }

  /**
   * Recovers.
   *
   * @param folders all that the plan was made from
   * @param redundancy of the recovered ring; null keeps the cluster's
   * @return the folders of the former groups, which are kept
   * @throws io.borough.error.BoroughException when a node of another folder still listens, or a copy cannot be used;
   *     no folder has changed then
   */
  public static List<Path> run(RecoveryPlan plan, List<StoppedFolder> folders, Integer redundancy) throws IOException {
    return new Recovery(plan, redundancy).run(folders);
  }

  private static RuntimeException refused(String why) {
    return ErrorCode.INVALID_ARGUMENT.failure(why);
  }

  private List<Path> run(List<StoppedFolder> folders) throws IOException {
    for (RingNode node : plan.absent()) {
      if (node.state() != NodeState.LEFT && listens(node)) {
        throw refused("node " + node.nodeId() + " seems to run: something listens at " + node.host() + ":"
            + node.raftPort() + "; stop all nodes of the cluster, and give the folders of those that are not lost");
      }
    }
    clean(folders);
    List<GroupSeed> seeds = new ArrayList<>();
    Ring next = null;
    try {
      next = seedAll(seeds);
    } finally {
      if (next == null) {
        clean(folders);
      }
    }
    for (GroupSeed seed : seeds) {
      seed.publish();
    }
    for (StoppedFolder folder : folders) {
      folder.save(next); // from here on the nodes open the new groups
    }
    List<Path> kept = new ArrayList<>();
    for (RecoveryPlan.Copy copy : plan.chosen()) {
      Verification.Replica replica = copy.replica();
      if (replica.group().equals(plan.ring().shard(replica.shard()).groupId())) { // else it is another shard's
        kept.add(GroupSeed.retire(replica.root(), replica.group()));
      }
    }
    return kept;
  }

  private static void clean(List<StoppedFolder> folders) throws IOException {
    for (StoppedFolder folder : folders) {
      GroupSeed.clean(folder.shards());
    }
  }

  /** Makes the files of all new groups, and returns the recovered ring. */
  private Ring seedAll(List<GroupSeed> seeds) throws IOException {
    List<RingShard> rows = new ArrayList<>();
    Ring next = null;
    for (RecoveryPlan.Copy copy : plan.chosen()) { // the system shard is the last: its store gets the rows
      UUID group = UUID.randomUUID();
      GroupSeed seed = new GroupSeed(copy.folder().shards(), group);
      rows.add(row(copy, group));
      next = seed(copy, seed, rows);
      seeds.add(seed);
    }
    return next;
  }

  private static boolean listens(RingNode node) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(node.host(), node.raftPort()), CONNECT_MS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private RingShard row(RecoveryPlan.Copy copy, UUID group) {
    RingShard row = plan.ring().shard(copy.replica().shard());
    return new RingShard(row.shard(), row.arcStart(), group, row.epoch() + LEAP, copy.nodeId(), List.of(copy.nodeId()),
        null);
  }

  /** Makes the files of a new group. Returns the recovered ring when the group is the system shard's. */
  private Ring seed(RecoveryPlan.Copy copy, GroupSeed seed, List<RingShard> rows) throws IOException {
    ShardId shard = copy.replica().shard();
    Path root = copy.replica().root();
    Ring next = null;
    try (StoreSeed store = StoreSeed.make(shard, seed.folder(), base(copy, root))) {
      new StoppedGroup(root).log(problem -> { }, (term, index, commands) -> {
        if (index > store.index()) {
          store.apply(term, index, commands);
        }
      });
      if (!shard.isSystem()) {
        store.fit(plan.ring().arcOf(shard));
        hasTaskSettings |= store.get(TaskSettings.PARTITION, TaskSettings.key()) != null;
      }
      store.leap(System.currentTimeMillis());
      if (shard.isSystem()) {
        next = recovered(plan, ringIn(store), rows);
        next = redundancy == null ? next : next.withRedundancy(redundancy);
        if (hasTaskSettings) {
          next = next.withTaskSettings();
        }
        storeRing(store, next);
      }
      store.snapshot(seed.snapshot(store.term(), store.index()));
    }
    seed.finish(Math.max(copy.replica().vote().term(), copy.lastTerm()) + LEAP); // the vote may be damaged
    return next;
  }

  /** Returns the database in use, or the newest snapshot when that is newer. */
  private static Path base(RecoveryPlan.Copy copy, Path root) {
    StoreVerifier.Content store = copy.replica().store();
    List<StoppedGroup.Snapshot> snapshots = copy.replica().snapshots();
    if (store != null && (snapshots.isEmpty() || store.index() >= snapshots.get(0).index())) {
      return StoreVerifier.active(root, problem -> { });
    }
    if (snapshots.isEmpty()) {
      throw refused("--data: " + root + " holds neither a store nor a snapshot");
    }
    return snapshots.get(0).folder();
  }

  /** Writes the ring into a store of the system shard. */
  static void storeRing(StoreSeed store, Ring ring) {
    store.put(RING_PARTITION, RING_KEY, new WireWriter(4_096).message(ring).toBuffer(), System.currentTimeMillis());
  }

  /** Returns the ring in a store of the system shard; null when its log is damaged before the first ring. */
  private static Ring ringIn(StoreSeed store) {
    Buffer stored = store.get(RING_PARTITION, RING_KEY);
    return stored == null ? null : Ring.readStored(new WireReader(stored));
  }

  /**
   * Returns the newest ring with the recovered rows, and a tombstone for each other replica of their former groups.
   *
   * @param stored the ring in the system shard's copy, which may be older or newer than the plan's; or null
   */
  static Ring recovered(RecoveryPlan plan, Ring stored, List<RingShard> rows) {
    Ring newest = withPlannedArcs(stored == null || stored.epoch() < plan.ring().epoch() ? plan.ring() : stored,
        plan.ring(), rows);
    List<RingShard> next = new ArrayList<>(newest.shards());
    List<Tombstone> tombstones = new ArrayList<>(newest.tombstones());
    for (RingShard row : rows) {
      RingShard former = newest.shard(row.shard());
      RingShard planned = plan.ring().shard(row.shard());
      if (former == null || !former.groupId().equals(planned.groupId())) {
        throw refused("the ring in the system shard and " + plan.ring() + ", which was planned with, name other groups"
            + " for shard " + row.shard());
      }
      next.replaceAll(each -> each.shard().equals(row.shard()) ? row : each);
      tombstones.removeIf(each -> each.shard().equals(row.shard()) && row.replicas().contains(each.nodeId()));
      Set<NodeId> others = new HashSet<>(former.replicasDuringMove());
      others.addAll(planned.replicasDuringMove());
      others.removeAll(row.replicas());
      others.stream().sorted().forEach(
          nodeId -> tombstones.add(new Tombstone(row.shard(), former.groupId(), nodeId, row.epoch())));
    }
    List<RingNode> nodes = newest.nodes().stream() // the folders that were given count, however old they are
        .map(node -> plan.given().contains(node.nodeId()) ? node.withLife(Life.NONE) : node).toList();
    return newest.withFeatureLevel(newest.featureLevel(), nodes).withEpoch(newest.epoch() + LEAP).withShards(next)
        .withTombstones(tombstones);
  }

  /**
   * Ends an open split as the plan has it. Also takes back the splits of recovered shards that only the system shard's
   * copy knows: the recovered store has both halves, and no copy of such a child was recovered.
   */
  private static Ring withPlannedArcs(Ring newest, Ring planned, List<RingShard> recovered) {
    Set<ShardId> undone = newest.shards().stream().filter(row -> planned.shard(row.shard()) == null
            && recovered.stream().anyMatch(each -> each.shard().equals(planned.shardAt(row.arcStart()).shard())))
        .map(RingShard::shard).collect(Collectors.toSet());
    Ring ring = undone.isEmpty() ? newest
        : newest.withShards(newest.shards().stream().filter(row -> !undone.contains(row.shard())).toList())
            .withTombstones(newest.tombstones().stream().filter(each -> !undone.contains(each.shard())).toList());
    RingSplit split = ring.split();
    return !split.isOpen() && !undone.contains(split.child()) ? ring
        : ring.withSplit(split.ended(planned.shard(split.child()) != null ? "" : "the cluster was recovered"));
  }
}
