package io.borough.verticles.planner;

import static io.borough.testing.Ids.nodeId;
import static io.borough.testing.Ids.nodeIdSet;
import static io.borough.testing.Ids.nodeIds;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.topology.ShardMove;
import io.borough.impl.topology.Tombstone;
import io.borough.info.NodeState;
import io.borough.testing.LongTest;
import io.borough.testing.SecondTier;
import io.borough.testing.Seeds;
import io.borough.testing.Trials;
import io.borough.testing.UnitTest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

@UnitTest
class PlannerTest {
  private static final ShardId SHARD = ShardId.of(1);

  private static RingNode node(int id, String zone, int weight) {
    return new RingNode(nodeId("n" + id), "i", "127.0.0.1", id, 0, 0, -1, zone, weight, NodeState.UP);
  }

  private static Ring founded(RingNode founder, int shards) {
    return Ring.founded("borough", "c", founder, UUID.randomUUID(), shards, UUID::randomUUID);
  }

  private static Set<NodeId> ids(Ring ring) {
    return ring.nodes().stream().map(RingNode::nodeId).collect(Collectors.toSet());
  }

  /** Plans and moves until there is nothing to do, in an order that chance decides; checks every ring on the way. */
  private static Ring converge(Planner planner, Ring start, Random random) {
    Ring ring = start;
    int most = 4 * ring.shards().size() * (planner.redundancy() + 2) + 4;
    for (int steps = 0; steps <= most; steps++) {
      Optional<Ring> next = random.nextBoolean() ? planner.next(ring, ids(ring), Set.of()) : Optional.empty();
      if (next.isPresent()) {
        assertThat(next.get().epoch()).isEqualTo(ring.epoch() + 1);
        ring = next.get();
      } else {
        List<RingShard> moving = ring.shards().stream().filter(row -> row.move() != null).toList();
        if (moving.isEmpty() && planner.next(ring, ids(ring), Set.of()).isEmpty()) {
          return ring;
        }
        if (!moving.isEmpty()) {
          RingShard row = moving.get(random.nextInt(moving.size()));
          ring = ring.withShard(moved(row));
        }
      }
      check(planner, ring);
    }
    throw new AssertionError("no end after " + most + " steps");
  }

  private static RingShard moved(RingShard row) {
    List<NodeId> replicas = new ArrayList<>(row.replicas());
    if (row.move().add() != null) {
      replicas.add(row.move().add());
    }
    replicas.remove(row.move().remove());
    return row.withReplicas(replicas);
  }

  private static void check(Planner planner, Ring ring) {
    Map<NodeId, Integer> busy = new HashMap<>();
    int moves = 0;
    for (RingShard row : ring.shards()) {
      assertThat(new HashSet<>(row.replicas())).hasSize(row.replicas().size());
      if (row.move() != null) {
        moves++;
        if (row.move().add() != null) {
          assertThat(row.replicas()).doesNotContain(row.move().add());
          assertThat(ring.node(row.move().add())).isNotNull();
          busy.merge(row.move().add(), 1, Integer::sum);
        }
        if (row.move().remove() != null) {
          assertThat(row.replicas()).contains(row.move().remove());
          busy.merge(row.move().remove(), 1, Integer::sum);
        }
      }
    }
    assertThat(moves).isLessThanOrEqualTo(planner.maxMovesPerCluster());
    assertThat(busy.values()).allMatch(count -> count <= planner.maxMovesPerNode());
  }

  private static Map<NodeId, Integer> leaders(Ring ring) {
    Map<NodeId, Integer> leaders = new HashMap<>();
    ring.nodes().forEach(node -> leaders.put(node.nodeId(), 0));
    ring.shards().stream().filter(row -> !row.shard().isSystem())
        .forEach(row -> leaders.merge(row.replicas().get(0), 1, Integer::sum));
    return leaders;
  }

  private static int spread(Collection<Integer> counts) {
    return counts.stream().mapToInt(count -> count).max().orElse(0)
        - counts.stream().mapToInt(count -> count).min().orElse(0);
  }

  /** Growing a cluster from one node on: what the first start of every cluster does. */
  @Test
  @SecondTier
  void aClusterThatGrowsHasItsReplicasAndLeadersSpread() {
    Trials.run(60, values -> {
      int shards = values.between(1, 40);
      int redundancy = values.between(0, 4);
      int perNode = values.between(1, 3);
      int perCluster = values.between(1, 6);
      Random random = values.random();
      Planner planner = new Planner(redundancy, perNode, perCluster, false);
      Ring ring = founded(node(1, "", 1), shards);
      int nodes = 1;
      for (int next : new int[] {1, 2, 3, 5}) {
        for (; nodes < next; nodes++) {
          ring = ring.withNode(node(nodes + 1, "", 1));
        }
        ring = converge(planner, ring, random);
        int wanted = Math.min(redundancy + 1, nodes);
        assertThat(ring.shards()).allMatch(row -> row.replicas().size() == wanted);
        if (wanted == nodes) {
          Map<NodeId, Integer> leaders = leaders(ring);
          assertThat(spread(leaders.values())).as("leaders %s", leaders).isLessThanOrEqualTo(1);
        }
        assertThat(planner.next(ring, ids(ring), Set.of())).isEmpty();
      }
    });
  }

  /** All nodes there from the start: what the founder had alone is shared evenly in the end. */
  @Test
  @SecondTier
  void replicasAreSharedEvenly() {
    Trials.run(60, values -> {
      int shards = values.between(1, 60);
      int nodes = values.between(2, 9);
      int redundancy = values.between(1, 3);
      Ring ring = founded(node(1, "", 1), shards);
      for (int i = 2; i <= nodes; i++) {
        ring = ring.withNode(node(i, "", 1));
      }
      Ring end = converge(new Planner(redundancy, 1, 4, false), ring, values.random());
      Map<NodeId, Integer> replicas = new HashMap<>();
      end.nodes().forEach(node -> replicas.put(node.nodeId(), 0));
      end.shards().forEach(row -> row.replicas().forEach(id -> replicas.merge(id, 1, Integer::sum)));
      assertThat(spread(replicas.values())).as("replicas %s", replicas).isLessThanOrEqualTo(1);
      Map<NodeId, Integer> leaders = leaders(end);
      for (RingShard row : end.shards()) { // no single shift betters them
        for (NodeId id : row.replicas()) {
          if (!row.shard().isSystem()) {
            assertThat(leaders.get(row.replicas().get(0)) - leaders.get(id)).isLessThanOrEqualTo(1);
          }
        }
      }
    });
  }

  /** One zone that goes dark must leave a majority where the zones allow that. */
  @Test
  @SecondTier
  void zonesAreDistinctWhereThereAreEnough() {
    Trials.run(60, values -> {
      int shards = values.between(1, 30);
      int zones = values.between(2, 4);
      int redundancy = values.between(1, 3);
      Ring ring = founded(node(1, "z0", 1), shards);
      for (int i = 2; i <= 9; i++) {
        ring = ring.withNode(node(i, "z" + i % zones, 1));
      }
      Ring end = converge(new Planner(redundancy, 2, 4, false), ring, values.random());
      for (RingShard row : end.shards()) {
        long distinct = row.replicas().stream().map(id -> end.node(id).zone()).distinct().count();
        assertThat(distinct).isEqualTo(Math.min(zones, redundancy + 1));
      }
    });
  }

  @Test
  @SecondTier
  void heavierNodesHoldAndLeadMore() {
    Trials.run(60, values -> {
      int shards = values.between(20, 60);
      Random random = values.random();
      Ring ring = founded(node(1, "", 1), shards);
      int total = 1;
      for (int i = 2; i <= 7; i++) {
        int weight = 1 + random.nextInt(4);
        total += weight;
        ring = ring.withNode(node(i, "", weight));
      }
      Ring end = converge(new Planner(1, 2, 4, false), ring, random);
      for (RingNode node : end.nodes()) {
        long held = end.shards().stream().filter(row -> row.replicas().contains(node.nodeId())).count();
        double share = 2 * (shards + 1.0) * node.weight() / total;
        if (share <= shards) { // a node has one replica of a shard at most
          assertThat(Math.abs(held - share)).as("%s", node).isLessThanOrEqualTo(2);
        }
      }
    });
  }

  /** A move to a node that cannot be heard would only stand in the way of others. */
  @Test
  void onlyNodesThatAreUpAndHeardAreGivenReplicas() {
    Planner planner = new Planner(2, 1, 4, false);
    Ring ring = founded(node(1, "", 1), 3).withNode(node(2, "", 1).withState(NodeState.JOINING))
        .withNode(node(3, "", 1).withState(NodeState.DOWN)).withNode(node(4, "", 1));
    assertThat(planner.next(ring, nodeIdSet("n1", "n2", "n3"), Set.of())).isEmpty();
    Ring next = planner.next(ring, ids(ring), Set.of()).orElseThrow();
    assertThat(next.shards()).filteredOn(row -> row.move() != null)
        .singleElement().extracting(RingShard::move).isEqualTo(new ShardMove(nodeId("n4"), null));
  }

  /** What leaves a node must be somewhere else first; and with nowhere to go, the shard goes on with fewer. */
  @Test
  void aNodeThatIsToLeaveIsReplacedOrDoneWithout() {
    Planner planner = new Planner(2, 4, 16, false);
    Ring ring = founded(node(1, "", 1), 2);
    for (int i = 2; i <= 4; i++) {
      ring = ring.withNode(node(i, "", 1));
    }
    for (int left = 4; left >= 2; left--) {
      ring = converge(planner, ring, new Random(left));
      NodeId leaver = nodeId("n" + left);
      ring = converge(planner, ring.withNode(ring.node(leaver).withState(NodeState.DRAINING)), new Random(left));
      int wanted = Math.min(3, left - 1);
      assertThat(ring.shards())
          .allMatch(row -> !row.replicas().contains(leaver) && row.replicas().size() == wanted);
      ring = ring.withNode(ring.node(leaver).withState(NodeState.LEFT));
    }
  }

  /** A node that is only away comes back with its copies; one that is gone is replaced where another can hold them. */
  @Test
  void aNodeThatIsGoneIsReplaced() {
    Planner planner = new Planner(2, 1, 4, false);
    Ring ring = founded(node(1, "", 1), 3);
    for (int i = 2; i <= 4; i++) {
      ring = ring.withNode(node(i, "", 1));
    }
    ring = converge(planner, ring, new Random(1));
    NodeId lost = ring.shard(SHARD).replicas().get(0);
    Ring down = ring.withNode(ring.node(lost).withState(NodeState.DOWN));
    Set<NodeId> live = new HashSet<>(ids(ring));
    live.remove(lost);
    Optional<Ring> waiting = planner.next(down, live, Set.of());
    assertThat(waiting.orElse(down).shards()).allMatch(row -> row.move() == null);
    List<RingShard> begun = planner.next(down, live, Set.of(lost)).orElseThrow().shards().stream()
        .filter(row -> row.move() != null).toList();
    assertThat(begun).isNotEmpty()
        .allMatch(row -> lost.equals(row.move().remove()) && !row.replicas().contains(row.move().add()));
  }

  /** When many are missing they are likelier cut off than lost. */
  @Test
  void nothingIsReplacedWhileMoreThanAThirdOfTheNodesIsMissing() {
    Planner planner = new Planner(2, 1, 4, false);
    Ring ring = founded(node(1, "", 1), 3);
    for (int i = 2; i <= 5; i++) {
      ring = ring.withNode(node(i, "", 1));
    }
    ring = converge(planner, ring, new Random(1));
    for (NodeId lost : nodeIds("n1", "n2")) {
      ring = ring.withNode(ring.node(lost).withState(NodeState.DOWN));
    }
    Optional<Ring> next = planner.next(ring, nodeIdSet("n3", "n4", "n5"), nodeIdSet("n1", "n2"));
    assertThat(next.orElse(ring).shards()).allMatch(row -> row.move() == null);
  }

  /** Its folder is still there: what came in beside it would be deleted with it. */
  @Test
  void aNodeIsGivenNothingOfWhatItHasYetToDelete() {
    Ring ring = founded(node(1, "", 1), 1).withNode(node(2, "", 1));
    Ring buried = ring.withTombstones(List.of(new Tombstone(SHARD, ring.shard(SHARD).groupId(), nodeId("n2"), 1)));
    Ring next = new Planner(2, 4, 16, false).next(buried, ids(ring), Set.of()).orElseThrow();
    assertThat(next.shard(ShardId.SYSTEM).move()).isNotNull();
    assertThat(next.shard(SHARD).move()).isNull();
  }

  /** Its actors are deployed later, or by mistake not at all: it refuses the requests to their partitions. */
  @Test
  void aNodeWithoutSomeActorsLeadsOnlyWhereNoOtherCan() {
    Planner planner = new Planner(2, 4, 16, false);
    Ring three = founded(node(1, "", 1), 6).withNode(node(2, "", 1)).withNode(node(3, "", 1));
    Ring ring = converge(planner, three, new Random(1));
    Ring next = planner.next(ring, ids(ring), Set.of(), Set.of(), nodeIdSet("n2")).orElseThrow();
    assertThat(leaders(next).values()).containsExactlyInAnyOrder(3, 3, 0);
    assertThat(leaders(next)).containsEntry(nodeId("n2"), 0);
    assertThat(planner.next(next, ids(ring), Set.of(), Set.of(), nodeIdSet("n2"))).isEmpty();
    assertThat(planner.next(ring, ids(ring), Set.of(), Set.of(), ids(ring))).isEmpty();
    assertThat(planner.next(ring, ids(ring), Set.of(), Set.of(), nodeIdSet("n2", "n3")))
        .as("the first node of a rolling upgrade must not lead everything").isEmpty();
    Ring back = planner.next(next, ids(ring), Set.of()).orElseThrow();
    assertThat(leaders(back).values()).containsOnly(2);
  }

  /** Its disk is full, for example: the next best node gets the replica, and it gets other shards. */
  @Test
  void aNodeThatCouldNotTakeAShardIsNotGivenItForAWhile() {
    Planner planner = new Planner(1, 4, 16, false);
    Ring ring = founded(node(1, "", 1), 1).withNode(node(2, "", 1)).withNode(node(3, "", 1));
    NodeId first = planner.next(ring, ids(ring), Set.of()).orElseThrow().shard(SHARD).move().add();
    Set<FailedTarget> failed = Set.of(new FailedTarget(SHARD, first));
    Ring next = planner.next(ring, ids(ring), Set.of(), failed, Set.of()).orElseThrow();
    assertThat(next.shard(SHARD).move().add()).isNotNull().isNotEqualTo(first);
    Set<FailedTarget> everywhere = Set.of(new FailedTarget(SHARD, nodeId("n2")), new FailedTarget(SHARD, nodeId("n3")));
    Ring waiting = planner.next(ring, ids(ring), Set.of(), everywhere, Set.of()).orElseThrow();
    assertThat(waiting.shard(SHARD).move()).isNull();
    assertThat(waiting.shard(ShardId.SYSTEM).move()).isNotNull();
  }

  /** A replica too many costs space and a longer wait for every write: the one that is not there goes first. */
  @Test
  void aReplicaTooManyIsTakenOut() {
    Ring ring = founded(node(1, "", 1), 1).withNode(node(2, "", 1)).withNode(node(3, "", 1));
    for (int shard = 0; shard <= 1; shard++) {
      ring = ring.withShard(ring.shard(ShardId.of(shard)).withReplicas(nodeIds("n1", "n2", "n3")));
    }
    ring = ring.withNode(ring.node(nodeId("n2")).withState(NodeState.DOWN));
    Ring next = new Planner(1, 4, 16, false).next(ring, nodeIdSet("n1", "n3"), Set.of()).orElseThrow();
    assertThat(next.shards()).allMatch(row -> new ShardMove(null, nodeId("n2")).equals(row.move()));
  }

  /** Joins, leaves, deaths and returns by chance; at every rest the shares are even and no zone holds two in vain. */
  @Test
  void whateverHappensTheRingComesToRestInBalance() {
    Trials.run(25, values -> {
      int shards = values.between(1, 40);
      int zones = values.between(1, 3);
      new PlannerSimulation(new Planner(2, 2, 8, false), shards, zones, 12, values.seed()).run(30);
    });
  }

  @Test
  @LongTest
  void aLargeClusterComesToRestInBalance() {
    long seed = Seeds.forTest();
    System.out.println(new PlannerSimulation(new Planner(2, 4, 200, false), 10_000, 5, 1_000, seed).run(12));
  }

  /** Nothing can be added to a group without a majority. */
  @Test
  void aShardWithoutAMajorityWaits() {
    Ring ring = founded(node(1, "", 1), 1).withNode(node(2, "", 1)).withNode(node(3, "", 1)).withNode(node(4, "", 1));
    ring = ring.withShard(ring.shard(ShardId.of(0)).withReplicas(nodeIds("n1", "n2")));
    ring = ring.withShard(ring.shard(SHARD).withReplicas(nodeIds("n1", "n2")));
    Ring lacking = ring;
    Planner planner = new Planner(2, 2, 4, false);
    Set<NodeId> three = nodeIdSet("n2", "n3", "n4"); // who could hold it, but one of two can agree
    Optional<Ring> without = planner.next(ring, three, Set.of());
    assertThat(without.orElse(lacking).shards()).allMatch(row -> row.move() == null);
    assertThat(planner.next(ring, ids(ring), Set.of()).orElseThrow().shards()).allMatch(row -> row.move() != null);
  }

  /** The ring holds itself: it is the first to get its copies. */
  @Test
  void theSystemShardGrowsFirst() {
    Ring ring = founded(node(1, "", 1), 3).withNode(node(2, "", 1));
    Ring next = new Planner(2, 1, 4, false).next(ring, ids(ring), Set.of()).orElseThrow();
    assertThat(next.shard(ShardId.SYSTEM).move()).isEqualTo(new ShardMove(nodeId("n2"), null));
  }

  /** While a node is down others lead, and after its return it leads its share again. */
  @Test
  void leadersAreSpreadOverTheNodesThatAreUp() {
    Planner planner = new Planner(2, 4, 16, false);
    Ring ring = founded(node(1, "", 1), 6).withNode(node(2, "", 1)).withNode(node(3, "", 1));
    ring = converge(planner, ring, new Random(1));
    assertThat(leaders(ring).values()).containsOnly(2);
    Ring down = ring.withNode(ring.node(nodeId("n2")).withState(NodeState.DOWN));
    Ring two = planner.next(down, nodeIdSet("n1", "n3"), Set.of()).orElseThrow();
    assertThat(leaders(two)).isEqualTo(Map.of(nodeId("n1"), 3, nodeId("n2"), 0, nodeId("n3"), 3));
    assertThat(planner.next(two, nodeIdSet("n1", "n3"), Set.of())).isEmpty();
    Ring back = planner.next(two.withNode(node(2, "", 1)), ids(ring), Set.of()).orElseThrow();
    assertThat(leaders(back).values()).containsOnly(2);
    long reordered = back.shards().stream().filter(row -> row.epoch() != two.shard(row.shard()).epoch()).count();
    assertThat(reordered).isEqualTo(2); // least change
  }

  /** Each blip of a node would be two changes of the ring, and a leader that goes and comes. */
  @Test
  void nothingIsPlannedForANodeThatIsAwayForAMoment() {
    Planner planner = new Planner(2, 4, 16, false);
    Ring ring = founded(node(1, "", 1), 6);
    for (int i = 2; i <= 4; i++) {
      ring = ring.withNode(node(i, "", 1));
    }
    ring = converge(planner, ring, new Random(1));
    for (NodeId away : ids(ring)) {
      Set<NodeId> live = new HashSet<>(ids(ring));
      live.remove(away);
      assertThat(planner.next(ring, live, Set.of())).as("without %s", away).isEmpty();
    }
  }

  /** Five copies, one node dead and nowhere to rebuild its replicas: the node that leaves need not wait for that. */
  @Test
  void aNodeLeavesAlthoughTheReplicasOfADeadOneCannotBeRebuilt() {
    Planner planner = new Planner(4, 1, 8, false);
    Ring ring = founded(node(1, "", 1), 3);
    for (int i = 2; i <= 5; i++) {
      ring = ring.withNode(node(i, "", 1));
    }
    ring = converge(planner, ring, new Random(1));
    ring = ring.withNode(ring.node(nodeId("n4")).withState(NodeState.DOWN));
    ring = ring.withNode(ring.node(nodeId("n5")).withState(NodeState.DRAINING));
    Set<NodeId> live = nodeIdSet("n1", "n2", "n3", "n5");
    for (int steps = 0; steps < 20; steps++) {
      Ring next = planner.next(ring, live, nodeIdSet("n4")).orElse(ring);
      RingShard moving = next.shards().stream().filter(row -> row.move() != null).findFirst().orElse(null);
      ring = moving == null ? next : next.withShard(moved(moving));
    }
    assertThat(ring.shards()).allMatch(row -> !row.replicas().contains(nodeId("n5")));
  }

  /** It takes no part in the moves that rebuild its replicas elsewhere, so its limit is none. */
  @Test
  void theReplicasOfADeadNodeAreRebuiltOnSeveralNodesAtOnce() {
    Planner planner = new Planner(2, 1, 4, false);
    Ring ring = founded(node(1, "", 1), 12);
    for (int i = 2; i <= 8; i++) {
      ring = ring.withNode(node(i, "", 1));
    }
    ring = converge(planner, ring, new Random(1));
    NodeId lost = ring.shard(SHARD).replicas().get(0);
    ring = ring.withNode(ring.node(lost).withState(NodeState.DOWN));
    Set<NodeId> live = new HashSet<>(ids(ring));
    live.remove(lost);
    List<ShardMove> begun = planner.next(ring, live, Set.of(lost)).orElseThrow().shards().stream()
        .map(RingShard::move).filter(Objects::nonNull).toList();
    assertThat(begun).hasSizeGreaterThan(1).allMatch(move -> lost.equals(move.remove()));
    assertThat(begun.stream().map(ShardMove::add)).doesNotHaveDuplicates();
  }

  /** n1 can give to n3 only by way of n2. */
  @Test
  void aLeaderIsShiftedAlongAPath() {
    Ring ring = founded(node(1, "", 1), 3).withNode(node(2, "", 1)).withNode(node(3, "", 1));
    ring = ring.withShard(ring.shard(ShardId.of(0)).withReplicas(nodeIds("n1", "n2")));
    ring = ring.withShard(ring.shard(SHARD).withReplicas(nodeIds("n1", "n2")));
    ring = ring.withShard(ring.shard(ShardId.of(2)).withReplicas(nodeIds("n1", "n2")));
    ring = ring.withShard(ring.shard(ShardId.of(3)).withReplicas(nodeIds("n2", "n3")));
    Ring next = new Planner(1, 1, 0, false).next(ring, ids(ring), Set.of()).orElseThrow(); // leaders alone
    assertThat(leaders(next).values()).containsOnly(1);
  }

  private static Ring splittable(int shards, int redundancy) {
    return founded(node(1, "z1", 1).withFeatureLevel(FeatureLevel.NEWEST), shards).withRedundancy(redundancy);
  }

  /** Adds nodes up to a number, and moves and splits until neither plan has a step. */
  private static Ring grown(Ring start, int nodes, int zones, Random random) {
    Ring ring = start;
    while (ring.nodes().size() < nodes) {
      ring = ring.withNode(node(ring.nodes().size() + 1, "z" + (1 + ring.nodes().size() % zones), 1));
    }
    SplitPlan splits = new SplitPlan(64, 0);
    while (true) {
      ring = converge(new Planner(ring.redundancy(), 1, 4, false), ring, random);
      splits.observe(ring, 0);
      Optional<SplitPlan.Step> next = splits.next(ring, ids(ring), 0);
      if (next.isEmpty()) {
        return ring;
      }
      assertThat(next.get().waitsFor()).isEqualTo(SplitPlan.Wait.NOTHING);
      ring = SplitRings.split(ring, next.get().shard());
    }
  }

  /** Returns each node's share of the partitions in parts of a whole, the greatest first. */
  private static List<Long> shares(Ring ring, int whole) {
    return ids(ring).stream().map(node -> Math.round(whole * ring.shards().stream()
        .filter(row -> !row.shard().isSystem() && row.replicas().get(0).equals(node))
        .mapToDouble(row -> SplitRings.share(ring, row.shard())).sum())).sorted(Comparator.reverseOrder()).toList();
  }

  @Test
  @SecondTier
  void everyNodeLeadsADataShardWhileAClusterGrowsFromOneNodeToTwelve() {
    Trials.run(40, values -> {
      int redundancy = values.between(0, 4);
      int founded = values.between(1, 5);
      int zones = values.between(1, 3);
      Ring ring = splittable(founded, redundancy);
      for (int nodes = 1; nodes <= 12; nodes++) {
        ring = grown(ring, nodes, zones, values.random());
        int shards = nodes > redundancy + 1 ? Math.max(nodes, founded) : founded;
        assertThat(ring.shards()).hasSize(shards + 1);
        assertThat(leaders(ring).values()).as("%d nodes", nodes).filteredOn(led -> led > 0)
            .hasSize(Math.min(nodes, shards));
      }
    });
  }

  @Test
  void theSharesOfAClusterOfThreeShardsAreAsEvenAsItsArcsAtEverySize() {
    Map<Integer, List<Long>> twelfths = Map.of(4, List.of(4L, 4L, 2L, 2L), 5, List.of(4L, 2L, 2L, 2L, 2L),
        6, Collections.nCopies(6, 2L), 12, Collections.nCopies(12, 1L));
    Trials.run(20, values -> {
      int zones = values.between(1, 3);
      Ring three = grown(splittable(3, 2), 3, zones, values.random());
      assertThat(shares(three, 12)).containsExactly(4L, 4L, 4L);
      for (int nodes : new int[] {4, 5, 6, 12}) {
        assertThat(shares(grown(three, nodes, zones, values.random()), 12)).isEqualTo(twelfths.get(nodes));
      }
    });
  }

  /** Every node holds every shard here, so the best is known: each arc, the widest first, to the smallest share. */
  @Test
  @SecondTier
  void leadersShareUnequalArcsAsEvenlyAsCanBe() {
    Trials.run(60, values -> {
      int nodes = values.between(2, 5);
      int founded = values.between(1, 6);
      Random random = values.random();
      Ring ring = grown(splittable(founded, 4), nodes, 1, random);
      for (int splits = 0; splits < 8; splits++) {
        Ring split = SplitRings.split(ring, ShardId.of(1 + random.nextInt(founded + splits)));
        ring = converge(new Planner(4, 1, 4, false), split, random);
        int whole = founded * 256;
        Queue<Long> best = new PriorityQueue<>(Collections.nCopies(nodes, 0L));
        split.shards().stream().skip(1).map(row -> Math.round(whole * SplitRings.share(split, row.shard())))
            .sorted(Comparator.reverseOrder()).forEach(arc -> best.add(best.remove() + arc));
        assertThat(shares(ring, whole)).containsExactlyInAnyOrderElementsOf(best);
      }
    });
  }

  @Test
  @SecondTier
  void plansEndWithUnequalArcsWeightsAndZones() {
    Trials.run(60, values -> {
      Random random = values.random();
      Ring ring = splittable(values.between(1, 6), values.between(0, 3));
      for (int i = 2; i <= 10; i++) {
        ring = ring.withNode(node(i, "z" + random.nextInt(3), 1 + random.nextInt(7)));
        for (int splits = random.nextInt(4); splits > 0; splits--) {
          ring = SplitRings.split(ring, ShardId.of(1 + random.nextInt(ring.shards().size() - 1)));
        }
        ring = converge(new Planner(ring.redundancy(), 1, 4, false), ring, random); // fails if there is no end
      }
    });
  }

  /** The numbers of replicas are even, but the system shard's three nodes share two data shards. */
  @Test
  void theSystemShardKeepsNoNodeFromLeading() {
    Ring ring = founded(node(1, "", 1), 6);
    for (int i = 2; i <= 6; i++) {
      ring = ring.withNode(node(i, "", 1));
    }
    ring = ring.withShards(ring.shards().stream().map(row ->
        row.withReplicas(row.shard().number() < 3 ? nodeIds("n1", "n2", "n3") : nodeIds("n4", "n5", "n6"))).toList());
    Ring end = converge(new Planner(2, 1, 4, false), ring, new Random(1));
    assertThat(leaders(end).values()).containsOnly(1);
    assertThat(end.shards()).filteredOn(row -> row.replicas().containsAll(nodeIds("n4", "n5", "n6")))
        .as("one move is enough").hasSize(3);
  }

  @Test
  void twoCoordinatorsPlanTheSame() {
    Ring ring = founded(node(1, "", 1), 20);
    for (int i = 9; i > 1; i--) {
      ring = ring.withNode(node(i, "", 1));
    }
    Planner planner = new Planner(2, 1, 4, false);
    assertThat(planner.next(ring, ids(ring), Set.of())).isEqualTo(
        planner.next(ring, new HashSet<>(List.copyOf(ids(ring))), Set.of()));
  }

  /** Printed, not asserted: what a step costs the event loop of a coordinator of the largest cluster. */
  @Test
  void aThousandNodesArePlannedFor() {
    Ring ring = founded(node(1, "z0", 1), 1_024);
    List<RingNode> nodes = new ArrayList<>();
    for (int i = 1; i <= 1_000; i++) {
      nodes.add(node(1_000 + i, "z" + i % 5, 1 + i % 3));
    }
    ring = new Ring("borough", "c", 1, nodes, ring.shards().stream().map(row -> new RingShard(row.shard(),
        row.arcStart(), row.groupId(), 1, nodeId("n1001"), nodeIds("n1001"), null)).toList(), List.of());
    Planner planner = new Planner(2, 64, 1_024, false);
    long began = System.nanoTime();
    int steps = 0;
    long longest = 0;
    Optional<Ring> next = planner.next(ring, ids(ring), Set.of());
    while (next.isPresent()) {
      List<RingShard> rows = next.get().shards().stream().map(row -> row.move() == null ? row : moved(row)).toList();
      ring = new Ring("borough", "c", next.get().epoch(), nodes, rows, List.of());
      long from = System.nanoTime();
      next = planner.next(ring, ids(ring), Set.of());
      longest = Math.max(longest, System.nanoTime() - from);
      steps++;
    }
    System.out.printf("1,000 nodes, 1,024 shards: %d steps in %d ms, the longest %d ms%n", steps,
        (System.nanoTime() - began) / 1_000_000, longest / 1_000_000);
    assertThat(ring.shards()).allMatch(row -> row.replicas().size() == 3);
    assertThat(spread(leaders(ring).values())).isLessThanOrEqualTo(4);
  }
}
