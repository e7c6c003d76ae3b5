package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.AcknowledgedWrites;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.GroupFolder;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.PowerCutDisk;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes under load that are killed, lose their power or get their files damaged: what was acknowledged is
 * there.
 *
 * <p>Each node has a disk of its own that loses, at a power cut, what was not synced, where the machine allows that.
 */
@ProcessTest
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CrashTest {
  private static final long DISK_BYTES = 1L << 30; // of which only the written blocks take space
  private static final String PATIENT = "?timeoutMs=14000";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS) // the logs of the nodes explain a failure
  private static Path folder;

  private static final List<PowerCutDisk> DISKS = new ArrayList<>();
  private static ForkedCluster cluster;

  private final AcknowledgedWrites writes = new AcknowledgedWrites(cluster.nodes());

  @BeforeAll
  static void start() {
    cluster = new ForkedCluster(folder).onSockets();
    IntStream.range(0, 3).mapToObj(i -> PowerCutDisk.of(folder.resolve("disk-" + i), DISK_BYTES))
        .flatMap(Optional::stream).forEach(DISKS::add);
    if (DISKS.size() == 3) {
      cluster.start(DISKS.stream().map(disk -> cluster.make().keeping(disk.folder().resolve("data"))).toList());
    } else {
      cluster.start(3);
    }
  }

  @BeforeEach
  void restore() {
    cluster.restore();
  }

  @AfterAll
  static void stop() {
    ForkedNode.killAll(cluster.nodes());
    DISKS.forEach(PowerCutDisk::close);
    try {
      cluster.assertNoThreadWasBlocked();
    } finally {
      cluster.close();
    }
  }

  private static void assumePowerCuts() {
    Assumptions.assumeTrue(DISKS.size() == 3, "file systems cannot be made and mounted here");
  }

  /** A killed leader that returns is such a follower, and LinearizableTest has one in the second tier. */
  @Test
  @LongTest
  void aKilledFollowerCatchesUp() {
    ForkedNode leader = cluster.leaderOf(1);
    killAndRestart(cluster.nodes().stream().filter(node -> node != leader).findFirst().orElseThrow());
  }

  /** The demo's test kills a leader in the second tier, and looks for every acknowledged write as well. */
  @Test
  @LongTest
  void aKilledLeaderIsReplacedAndComesBack() {
    killAndRestart(cluster.leaderOf(1));
  }

  private void killAndRestart(ForkedNode victim) {
    try (AcknowledgedWrites.Load load = writes.load()) {
      load.awaitWritten(200);
      victim.kill();
      load.awaitWritten(200);
      victim.launch().awaitReady();
      load.awaitWritten(100);
    }
    cluster.awaitSettled();
    writes.verify();
  }

  /** Only the disks are left: a write must have been on a majority's disks before it was acknowledged. */
  @Test
  void allKilledAtOnceComeBackWithEveryAcknowledgedWrite() {
    stopAllAndComeBack(false);
    try (AcknowledgedWrites.Load load = writes.load()) {
      load.awaitWritten(50);
    }
    writes.verify();
  }

  @Test
  void theNodesCountWhatTheyWriteAndReadAsLeaders() {
    HttpApi api = cluster.node(0).api();
    assertThat(api.put("counted", "k" + PATIENT, "v").status()).isEqualTo(204);
    assertThat(api.get("counted", "k" + PATIENT).status()).isEqualTo(200);
    assertThat(cluster.nodes()).anySatisfy(node -> assertThat(node.api().send("GET", "/metrics", null).body())
        .containsPattern("borough_raft_writes_total [1-9]").containsPattern("borough_raft_reads_total [1-9]"));
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  @LongTest
  void allKilledAtOnceTwentyTimesComeBackWithEveryAcknowledgedWrite() {
    for (int round = 1; round <= 20; round++) {
      stopAllAndComeBack(false);
      System.out.printf("all killed, round %d: %d keys, every acknowledged write is there%n", round, writes.keys());
    }
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  @LongTest
  void everyAcknowledgedWriteOutlivesTwentyPowerFailuresOfAllNodes() {
    assumePowerCuts();
    for (int round = 1; round <= 20; round++) {
      stopAllAndComeBack(true);
      System.out.printf("power cut, round %d: %d keys, every acknowledged write is there%n", round, writes.keys());
    }
  }

  private void stopAllAndComeBack(boolean cutPower) {
    try (AcknowledgedWrites.Load load = writes.load()) {
      load.awaitWritten(300);
      if (cutPower) {
        DISKS.forEach(PowerCutDisk::cut);
      }
      ForkedNode.killAll(cluster.nodes());
    }
    if (cutPower) {
      DISKS.forEach(PowerCutDisk::restore);
    }
    cluster.nodes().forEach(ForkedNode::launch);
    cluster.nodes().forEach(ForkedNode::awaitReady);
    writes.verify();
  }

  /** A failed sync says nothing of what is on the disk: a second sync that succeeds would lose writes. */
  @Test
  @LongTest
  void aNodeWhoseDiskFailsUnderItStopsAndTheOthersGoOn() {
    assumePowerCuts();
    ForkedNode failing = cluster.node(0);
    HttpApi other = cluster.node(1).api();
    try (AcknowledgedWrites.Load load = writes.load()) {
      load.awaitWritten(100);
      DISKS.get(0).cut();
      load.awaitWritten(100);
      Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> other.ring().shards().stream()
          .noneMatch(shard -> failing.nodeId().equals(shard.leader())));
      Awaitility.await().atMost(60, TimeUnit.SECONDS)
          .until(() -> failing.errors().contains("this replica stops: the log could not be written"));
      load.awaitWritten(100);
    }
    failing.kill();
    DISKS.get(0).restore();
    failing.launch().awaitReady();
    cluster.awaitSettled();
    writes.verify();
  }

  /**
   * A byte that a disk returns wrong, with good entries behind it: to leave those out would lose acknowledged writes.
   * And a replica that has forgotten its vote, which must not vote again under its old name.
   */
  @Test
  @LongTest
  void replicasWithAWrongByteInTheLogOrWithoutAFolderAreRebuilt() {
    ForkedNode victim = cluster.node(2);
    int before = replicasRebuilt(victim);
    try (AcknowledgedWrites.Load load = writes.load()) {
      load.awaitWritten(100);
    }
    victim.kill();
    List<GroupFolder> groups = GroupFolder.of(victim);
    groups.get(0).damageLog();
    groups.get(1).delete();
    victim.launch().awaitReady();
    Awaitility.await().atMost(120, TimeUnit.SECONDS).until(() -> replicasRebuilt(victim) >= before + 2);
    cluster.awaitSettled();
    writes.verifyCopiesOf(victim);
    assertThat(victim.api().put("p1", "after" + PATIENT, "all").status()).isEqualTo(204);
  }

  private static int replicasRebuilt(ForkedNode node) {
    return node.errors().split("the removed replica of this node is deleted", -1).length - 1;
  }

  private static List<JsonObject> replicas(HttpApi api) {
    return new JsonObject(api.send("GET", "/partitions/p", null).body()).getJsonArray("replicas").stream()
        .map(JsonObject.class::cast).toList();
  }

  /** Neither a hang nor an old value: a lone node cannot know what the others have agreed on. */
  @Test
  @Order(Order.DEFAULT + 1) // as the last test, it saves the restart of the killed nodes
  void withoutAMajorityRequestsAreRefusedByTheirDeadline() {
    HttpApi api = cluster.node(0).api();
    assertThat(api.put("p", "k" + PATIENT, "v").status()).isEqualTo(204);
    Awaitility.await().atMost(60, TimeUnit.SECONDS).ignoreExceptions()
        .until(() -> replicas(api).stream().allMatch(replica -> replica.getInteger("lag") == 0));
    cluster.node(1).kill();
    cluster.node(2).kill();
    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> {
      HttpApi.Answer answer = api.send("PUT", "/partitions/p/entries/k?timeoutMs=1500", "w");
      assertThat(answer.status()).isIn(503, 504);
      return answer.status() == 503 && answer.body().contains("NO_QUORUM");
    });
    HttpApi.Answer read = api.send("GET", "/partitions/p/entries/k?timeoutMs=1500", null);
    assertThat(read.status()).isIn(503, 504);
    assertThat(new JsonObject(read.body()).getString("code")).isIn("NO_QUORUM", "READ_TIMEOUT");
    assertThat(api.get("p", "k" + PATIENT + "&consistency=local").status()).isEqualTo(200);
  }
}
