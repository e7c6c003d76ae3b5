package io.borough.verticles.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.message.RingMessages.JoinRequest;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.Life;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.info.NodeState;
import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Data folders and their snapshots against one ring, over random sequences of starts. */
@UnitTest
class LifeTest {
  @TempDir
  private Path folder;

  private Ring ring;

  /** The files that say a folder's life, and the recorded starts that the folder has been through. */
  private record Snapshot(byte[] node, byte[] ring, List<Life> recorded) {}

  private static RingNode row(NodeRecord node) {
    return new RingNode(node.nodeId(), node.incarnation(), "h", 1, 2, 3, -1, "", 1, NodeState.UP, FeatureLevel.NEWEST,
        node.life());
  }

  private Snapshot snapshot(List<Life> recorded) throws IOException {
    return new Snapshot(Files.readAllBytes(folder.resolve("node.json")), Files.readAllBytes(folder.resolve("ring.bin")),
        List.copyOf(recorded));
  }

  private Life found() {
    try (DataFolder data = DataFolder.open(folder, "borough")) {
      ring = Ring.founded("borough", "c", row(data.node()), UUID.randomUUID(), 1, UUID::randomUUID);
      data.save(data.node().memberOf("c", UUID.randomUUID()));
      data.save(ring);
      return data.node().life();
    }
  }

  @Test
  void exactlyTheFoldersThatHaveHadTheLastRecordedLifeMayJoin() throws IOException {
    long seed = Seeds.forTest();
    System.out.println("-Dborough.seed=" + seed);
    Random random = new Random(seed);
    Life last = found();
    List<Snapshot> snapshots = new ArrayList<>(List.of(snapshot(List.of(last))));
    Snapshot newest = snapshots.get(0);
    for (int start = 0; start < 100; start++) {
      Snapshot from = random.nextBoolean() ? newest : snapshots.get(random.nextInt(snapshots.size()));
      Files.write(folder.resolve("node.json"), from.node);
      Files.write(folder.resolve("ring.bin"), from.ring);
      try (DataFolder data = DataFolder.open(folder, "borough")) {
        List<Life> had = new ArrayList<>(from.recorded);
        had.add(data.node().life());
        JoinRequest join = new JoinRequest(row(data.node()), "c");
        if (!had.contains(last)) {
          assertThatThrownBy(() -> RingTransitions.joined(ring, join)).isInstanceOfSatisfying(BoroughException.class,
              refusal -> assertThat(refusal.code()).isEqualTo(ErrorCode.DATA_DIR_OUTDATED));
        } else if (random.nextInt(4) > 0) { // otherwise the node is killed before it asks
          ring = RingTransitions.joined(ring, join);
          last = data.node().life();
        }
        if (random.nextInt(4) > 0) { // otherwise it is killed before it has saved the ring
          data.save(ring);
        }
        snapshots.add(snapshot(had));
        newest = had.contains(last) ? snapshots.get(snapshots.size() - 1) : newest;
      }
    }
    assertThat(last.number()).isGreaterThan(5);
  }

  @Test
  void aRingBelowTheLevelOfLivesHasTheBytesThatEarlierVersionsRead() {
    found();
    List<RingNode> without = List.of(ring.nodes().get(0).withLife(Life.NONE));
    Ring earlier = ring.withFeatureLevel(FeatureLevel.LIVES - 1, ring.nodes());
    assertThat(earlier.nodes()).isEqualTo(without);
    assertThat(RingFile.toBytes(earlier)).hasSize(RingFile.toBytes(ring).length - 2 * Long.BYTES);
    assertThat(RingFile.read(RingFile.toBytes(ring))).isEqualTo(ring);
  }
}
