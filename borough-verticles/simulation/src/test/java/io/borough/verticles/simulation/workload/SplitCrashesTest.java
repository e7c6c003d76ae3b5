package io.borough.verticles.simulation.workload;

import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.testing.NodeTest;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.CalmPhase;
import io.borough.verticles.simulation.Simulation;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.statemachine.SeedFolder;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.function.BiPredicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each node, and then all, crash right after each step of a split, under transfers, timers and tasks. */
@NodeTest
class SplitCrashesTest {
  private static final List<String> WORKLOADS = List.of("Transfers", "Jobs", "Counts");

  /** What the first replica shows when a step is taken. */
  enum Step {
    OPENED((replica, split) -> true),
    NARROWED((replica, split) -> replica.shard().equals(split.parent()) && replica.isUntrimmed()),
    TERM_ENDED((replica, split) -> NARROWED.isShownBy.test(replica, split) && replica.role().ready()
        && replica.role().term() > replica.store().untrimmed().term()),
    SEED_PREPARED(null),
    COMMITTED((replica, split) -> !split.isOpen()),
    CHILD_OPENED((replica, split) -> replica.groupId().equals(split.groupId())),
    PARENT_TRIMMED((replica, split) -> replica.shard().equals(split.parent()) && !replica.isUntrimmed()
        && replica.store().arc().last() == split.point() - 1),
    CHILD_TRIMMED((replica, split) -> replica.groupId().equals(split.groupId()) && !replica.isUntrimmed());

    private final BiPredicate<Replica, RingSplit> isShownBy;

    Step(BiPredicate<Replica, RingSplit> isShownBy) {
      this.isShownBy = isShownBy;
    }

    boolean isTaken(SimulatedNode node, RingSplit split) {
      return this != SEED_PREPARED
          ? node.shards().replicas().all().stream().anyMatch(replica -> isShownBy.test(replica, split))
          : Files.exists(new SeedFolder(node.folder().resolve("shards"), split.number(), split.groupId()).path()
              .resolve("first-voters"));
    }
  }

  @ParameterizedTest
  @EnumSource(Step.class)
  void theSplitEndsAndEveryInvariantHolds(Step step) {
    Simulation.run(cluster -> {
      cluster.options(options -> options.setShards(1).setRedundancy(2));
      Applications applications = new Applications(cluster, Workloads.named(Workloads.all(), WORKLOADS));
      cluster.start(3);
      applications.start();

      cluster.nodes().forEach(node -> crashAfter(cluster, step, List.of(node)));
      crashAfter(cluster, step, cluster.nodes());

      applications.verify();
      new CalmPhase(cluster).verify();
    });
  }

  /** Asks until a split has begun, because a backup may be under way. */
  private static void beginSplit(SimulatedCluster cluster, long previous) {
    if (cluster.ring().split().number() == previous) {
      cluster.split(ShardId.of(cluster.ring().shards().size() / 2)).onFailure(refused -> {
        cluster.world().trace().add("run", "the split is refused: " + refused.getMessage());
        cluster.world().after(Duration.ofMillis(130).toNanos(), () -> beginSplit(cluster, previous));
      });
    }
  }

  private static void crashAfter(SimulatedCluster cluster, Step step, List<SimulatedNode> victims) {
    cluster.runFor(Duration.ofSeconds(1));
    cluster.awaitSettled();
    cluster.runUntil("all stores are trimmed", () -> cluster.nodes().stream()
        .allMatch(node -> node.shards().replicas().all().stream().noneMatch(Replica::isUntrimmed)));
    long previous = cluster.ring().split().number();
    beginSplit(cluster, previous);
    cluster.runUntil(step.name(), () -> cluster.ring().split().number() > previous
        && cluster.nodes().stream().anyMatch(node -> step.isTaken(node, cluster.ring().split())));

    victims.forEach(SimulatedNode::crash);
    cluster.runFor(Duration.ofMillis(cluster.world().random().nextInt(2_000)));
    victims.forEach(SimulatedNode::start);
    cluster.runUntil("the split has ended", () -> cluster.running().size() == 3 && !cluster.ring().split().isOpen());
  }
}
