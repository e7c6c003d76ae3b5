package io.borough.verticles.offline;

import io.borough.error.ErrorCode;
import io.borough.impl.topology.Life;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.verticles.ring.StoppedFolder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which copies of which shards are in the data folders that were given, and which of them would be recovered. Pure but
 * for the folders that it names.
 *
 * @param ring the newest copy of the ring in the folders, with its open split committed if a copy proves that
 * @param copies all copies of the ring's shards, ordered by shard, the newest copy of a shard first. A child without a
 *     copy of its own has those of its parent that still have its records
 * @param chosen the copies that would become their shards' only ones; the system shard's is the last
 * @param given the nodes whose folders were given
 * @param absent the nodes of the ring whose folders were not given
 */
public record RecoveryPlan(Ring ring, List<Copy> copies, List<Copy> chosen, Set<NodeId> given, List<RingNode> absent) {
  /**
   * One replica in one folder.
   *
   * @param replica what was found when every byte of it was read
   */
  public record Copy(StoppedFolder folder, NodeId nodeId, Verification.Replica replica) {
    /** Returns the term of the last entry that the copy has. */
    public long lastTerm() {
      return last()[0];
    }

    /** Returns the index of the last entry that the copy has, in its log or in its state; -1 when it has none. */
    public long lastIndex() {
      return last()[1];
    }

    private long[] last() {
      long[] last = {replica.log().lastTerm(), replica.log().lastIndex()};
      if (replica.store() != null && replica.store().index() > last[1]) {
        last = new long[] {replica.store().term(), replica.store().index()};
      }
      if (!replica.snapshots().isEmpty() && replica.snapshots().get(0).index() > last[1]) {
        last = new long[] {replica.snapshots().get(0).term(), replica.snapshots().get(0).index()};
      }
      return last;
    }

    /** Returns why the copy cannot be used, or null. A log can be used up to its first damaged record. */
    String unusable() {
      Path log = replica.root().resolve("current");
      return replica.problems().stream().filter(problem -> !problem.file().startsWith(log)).findFirst()
          .map(problem -> problem.file() + ": " + problem.problem()).orElse(null);
    }
  }

  /**
   * Plans.
   *
   * @param lives the start counts of the folders that were given
   * @param wanted the shards to recover; none for all that have no majority of intact copies in the folders
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} when a shard cannot or need not be recovered
   */
  static RecoveryPlan of(Ring known, List<Copy> all, Map<NodeId, Life> lives, Collection<ShardId> wanted) {
    Ring ring = isCommitted(known, all) ? known.withSplit(known.split().ended("")) : known;
    Set<NodeId> starting = new HashSet<>(lives.keySet()); // without outdated folders, whose nodes do not start
    starting.removeIf(id -> ring.node(id) != null && ring.node(id).life().outdates(lives.get(id)));
    List<Copy> own = all.stream()
        .filter(copy -> copy.replica().shard() != null && ring.shard(copy.replica().shard()) != null).toList();
    List<Copy> copies = Stream.concat(own.stream(), inherited(ring, own)).sorted(
        Comparator.comparing((Copy copy) -> copy.replica().shard())
            .thenComparing(Comparator.comparingLong(Copy::lastTerm).thenComparingLong(Copy::lastIndex).reversed())
            .thenComparing(copy -> copy.unusable() != null))
        .toList();
    Map<ShardId, Set<NodeId>> whole = own.stream()
        .filter(copy -> copy.replica().isWhole() && starting.contains(copy.nodeId()))
        .collect(Collectors.groupingBy(copy -> copy.replica().shard(),
            Collectors.mapping(Copy::nodeId, Collectors.toSet())));
    Set<ShardId> shards = new TreeSet<>(wanted);
    for (RingShard row : ring.shards()) {
      if (wanted.isEmpty() && !hasMajority(row, whole) && newest(copies, row.shard()) != null) {
        shards.add(row.shard());
      }
    }
    for (ShardId shard : shards) {
      RingShard row = ring.shard(shard);
      if (row == null) {
        throw refused("--shard: the ring has no shard " + shard);
      }
      if (hasMajority(row, whole)) {
        throw refused("--shard: these folders hold a majority of shard " + shard + ", replicas " + row.replicas()
            + ": start their nodes, and it serves");
      }
    }
    for (RingShard row : ring.shards()) { // an outdated folder will start again, and must not vote in a former group
      if (row.replicasDuringMove().stream().anyMatch(id -> lives.containsKey(id) && !starting.contains(id))
          && newest(copies, row.shard()) != null) {
        if (!shards.contains(row.shard()) && !row.shard().isSystem() && !hasMajority(row, whole)) {
          throw refused("--shard: an outdated folder also holds shard " + row.shard() + ", which must be recovered"
              + " with it. Give the folders of its replicas " + row.replicas() + ", which may have newer writes, or"
              + " add --shard " + row.shard());
        }
        shards.add(row.shard());
      }
    }
    if (!shards.isEmpty()) {
      own.stream().filter(copy -> isNarrower(copy, ring)).findFirst().ifPresent(copy -> {
        throw refused("--data: shard " + copy.replica().shard() + " of node " + copy.nodeId() + " was split, and the"
            + " newest ring in these folders, of epoch " + known.epoch() + ", lacks the new shard: give the folder of a"
            + " node with a newer ring, too, or restore a backup");
      });
      shards.add(ShardId.SYSTEM); // it says which group a shard has
    }
    List<Copy> chosen = new ArrayList<>();
    for (ShardId shard : shards) {
      Copy newest = newest(copies, shard);
      if (newest == null) {
        throw refused("--data: these folders hold no copy of shard " + shard + (shard.isSystem()
            ? ", which holds the ring: give the folder of a node that has one, too" : ""));
      }
      if (newest.unusable() != null) {
        throw refused("--data: the newest copy of shard " + shard + " is damaged: " + newest.unusable());
      }
      chosen.add(newest);
    }
    chosen.sort(Comparator.comparing((Copy copy) -> copy.replica().shard()).reversed());
    List<RingNode> absent = ring.nodes().stream().filter(node -> !lives.containsKey(node.nodeId()))
        .toList();
    return new RecoveryPlan(ring, copies, chosen, Set.copyOf(lives.keySet()), absent);
  }

  /** Returns the shards of which the folders hold no copy. */
  public List<ShardId> withoutCopy() {
    return ring.shards().stream().map(RingShard::shard).filter(shard -> newest(copies, shard) == null).toList();
  }

  /** Returns whether a node has acted on the commit of the split that is open in a ring. */
  private static boolean isCommitted(Ring ring, List<Copy> copies) {
    RingSplit split = ring.split();
    return split.isOpen() && copies.stream().anyMatch(copy -> split.child().equals(copy.replica().shard())
        ? !copy.replica().isSeed() : split.parent().equals(copy.replica().shard()) && isNarrower(copy, ring));
  }

  /** Returns whether a copy no longer has some of the partitions that a ring gives to its shard. */
  private static boolean isNarrower(Copy copy, Ring ring) {
    ShardId shard = copy.replica().shard();
    return !shard.isSystem() && copy.replica().arc() != null && !copy.replica().arc().covers(ring.arcOf(shard));
  }

  /** Returns, for each shard without a copy, the copies of other shards that are from before it was split off. */
  private static Stream<Copy> inherited(Ring ring, List<Copy> own) {
    return ring.shards().stream().map(RingShard::shard).filter(shard -> !shard.isSystem() && newest(own, shard) == null)
        .flatMap(child -> own.stream()
            .filter(copy -> copy.replica().arc() != null && copy.replica().arc().covers(ring.arcOf(child)))
            .map(copy -> new Copy(copy.folder(), copy.nodeId(), copy.replica().as(child))));
  }

  /**
   * Returns whether a shard serves when the nodes start. The row does not say how far its move has come, so that the
   * whole copies must be a majority at every step of the move.
   *
   * @param whole for each shard, the nodes that start and whose copies open
   */
  private static boolean hasMajority(RingShard row, Map<ShardId, Set<NodeId>> whole) {
    Set<NodeId> holders = whole.getOrDefault(row.shard(), Set.of());
    return Stream.of(row.replicas(), row.replicasDuringMove(), row.replicasWithoutRemoved(), row.replicasAfterMove())
        .filter(voters -> !voters.isEmpty())
        .allMatch(voters -> 2 * voters.stream().filter(holders::contains).count() > voters.size());
  }

  private static Copy newest(List<Copy> copies, ShardId shard) {
    return copies.stream().filter(copy -> copy.replica().shard().equals(shard)).findFirst().orElse(null);
  }

  private static RuntimeException refused(String why) {
    return ErrorCode.INVALID_ARGUMENT.failure(why);
  }
}
