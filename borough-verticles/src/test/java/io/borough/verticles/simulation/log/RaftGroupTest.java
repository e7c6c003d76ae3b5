package io.borough.verticles.simulation.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.ShardId;
import io.borough.options.RaftOptions;
import io.borough.testing.Trials;
import io.borough.testing.UnitTest;
import io.borough.verticles.simulation.log.RaftDisk.Position;
import io.borough.verticles.simulation.log.RaftDisk.Snapshot;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.simulation.loop.World;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The Raft in memory is right by itself, so that a run that fails on it shows a fault of Borough. */
@UnitTest
class RaftGroupTest {
  private static final List<String> PEERS = List.of("a-1", "b-1", "c-1", "d-1", "e-1");

  @Test
  void committedEntriesOutliveCutsCrashesElectionsAndChangesOfVoters() {
    StringBuilder traces = new StringBuilder();
    Trials.run(Integer.getInteger("borough.walks", 10), values -> {
      try (Walk walk = new Walk(values.random().nextLong())) {
        walk.run();
        if (traces.length() < 1_000_000) {
          walk.world.trace().lines().forEach(traces::append);
        }
      }
    });
    assertThat(traces).contains("drops the entries", "has installed the snapshot", "has the voters");
  }

  @Test
  void aLeaderThatIsCutOffLeadsBesideItsSuccessorForAWhile() {
    try (Walk walk = new Walk(1)) {
      RaftMember first = walk.elect("a-1");
      walk.isolated = first.node;
      walk.elect("b-1");

      assertThat(first.isReady()).isTrue();
      walk.await(() -> first.leading() == null);
    }
  }

  @Test
  void aMajorityThatLosesItsDisksFailsTheRun() {
    try (Walk walk = new Walk(1)) {
      walk.isolated = walk.elect("a-1").node;
      for (String peer : List.of("b-1", "c-1")) {
        walk.group.delete(peer, Position.NONE);
        walk.restart(peer);
      }

      assertThatThrownBy(() -> walk.elect("b-1")).hasMessageContaining("two leaders in term 1");
    }
  }

  /** A group whose members have no stores, and apply each entry when it is committed. */
  private static final class Walk implements AutoCloseable {
    private final World world;
    private final RandomGenerator random;
    private final Life life;
    private final RaftGroup group;
    private NodeId isolated;
    private double loss;

    Walk(long seed) {
      world = new World(seed);
      random = world.random();
      life = world.start("all");
      group = new RaftGroup(ShardId.of(1), world, (from, to, arrival) -> {
        if (!from.equals(isolated) && !to.equals(isolated) && random.nextDouble() >= loss) {
          world.after(random.nextLong(random.nextDouble() < loss ? 2_000_000_000 : 20_000_000), arrival);
        }
      });
      PEERS.forEach(this::restart);
    }

    void run() {
      for (int i = 0; i < 3_000; i++) {
        step(PEERS.get(random.nextInt(PEERS.size())));
        world.runFor(Duration.ofMillis(random.nextInt(40)));
      }
      isolated = null;
      loss = 0;
      PEERS.forEach(this::restart);
      await(group::isSettled);
    }

    private void step(String peer) {
      RaftMember member = group.member(peer);
      int choice = random.nextInt(100);
      if (member == null || choice == 0) {
        restart(peer);
      } else if (choice == 1) {
        isolated = random.nextBoolean() ? member.node : null;
        loss = random.nextDouble(0.15);
      } else if (choice < 4) {
        group.elect(member.node);
      } else if (choice < 8 && member.commitIndex() >= 0) {
        member.disk.snapshot = new Snapshot(member.commitIndex(), null);
        member.disk.firstIndex = member.commitIndex() + 1;
      } else if (choice < 20 && member.isReady()) {
        List<String> next = new ArrayList<>(member.quorum().current());
        String other = PEERS.get(random.nextInt(PEERS.size()));
        if (!other.equals(peer) && (next.remove(other) || next.add(other))) {
          member.leading().changeVoters(member.quorum(), next, Promise.promise());
        }
      } else if (member.isReady()) {
        member.leading().append(new byte[1]);
      }
    }

    void restart(String peer) {
      Optional.ofNullable(group.member(peer)).ifPresent(RaftMember::close);
      Snapshot newest = group.diskOf(peer).snapshot;
      List<String> initial = PEERS.subList(0, PEERS.indexOf(peer) < 3 ? 3 : 0);
      new RaftMember(group, peer, initial, life, new RaftOptions(), new RaftMember.StateMachine() {
        private int applied = newest == null ? -1 : newest.index();

        @Override
        public int appliedIndex() {
          return applied;
        }

        @Override
        public void committed() {
          applied++;
        }

        @Override
        public void changed() {}

        @Override
        public Snapshot install(Snapshot snapshot) {
          return snapshot;
        }
      });
    }

    RaftMember elect(String peer) {
      RaftMember member = group.member(peer);
      group.elect(member.node);
      await(() -> group.leader() == member);
      world.runFor(Duration.ofMillis(100)); // every follower gets the first entry
      return member;
    }

    void await(BooleanSupplier condition) {
      assertThat(world.runUntil(condition, Duration.ofMinutes(1))).isTrue();
    }

    @Override
    public void close() {
      world.close();
    }
  }
}
