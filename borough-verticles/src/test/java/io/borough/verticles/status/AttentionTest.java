package io.borough.verticles.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.client.task.TaskSettings;
import io.borough.impl.message.StatusMessages.Affected;
import io.borough.impl.message.StatusMessages.ApplicationFigures;
import io.borough.impl.message.StatusMessages.BusyThread;
import io.borough.impl.message.StatusMessages.CertificateFigures;
import io.borough.impl.message.StatusMessages.DiskFigures;
import io.borough.impl.message.StatusMessages.KeeperLag;
import io.borough.impl.message.StatusMessages.LagFigures;
import io.borough.impl.message.StatusMessages.LateWork;
import io.borough.impl.message.StatusMessages.Latencies;
import io.borough.impl.message.StatusMessages.LoadFigures;
import io.borough.impl.message.StatusMessages.MemoryFigures;
import io.borough.impl.message.StatusMessages.OpenTurn;
import io.borough.impl.message.StatusMessages.ReplicaLag;
import io.borough.impl.message.StatusMessages.SendLoss;
import io.borough.impl.message.StatusMessages.ShardFigures;
import io.borough.impl.message.StatusMessages.SplitFigures;
import io.borough.impl.message.StatusMessages.StatusReply;
import io.borough.impl.message.StatusMessages.ThreadWork;
import io.borough.impl.message.StatusMessages.Troubles;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.info.NodeInfo;
import io.borough.info.NodeState;
import io.borough.info.RingInfo;
import io.borough.info.ShardInfo;
import io.borough.info.TaskLimits.Limits;
import io.borough.testing.UnitTest;
import io.borough.verticles.gateway.syntax.StatusJson;
import io.borough.verticles.status.ClusterStatus.BackupAge;
import io.borough.verticles.status.ClusterStatus.NodeReport;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@UnitTest
class AttentionTest {
  private static final long GIB = 1L << 30;
  private static final long HOUR_MS = 3_600_000;
  private static final long DAY_MS = 24 * HOUR_MS;
  private static final List<String> NODES = List.of("a", "b", "c");

  private List<ShardInfo> shards = List.of(shard(0, "a"), shard(1, "a"), shard(2, "b"));
  private List<String> unreachable = List.of();
  private boolean resting;
  private BackupAge backup = new BackupAge(false, 0, -1, false, false, false, null);
  private DiskFigures disk = new DiskFigures(50 * GIB, 100 * GIB, GIB); // this and the next are of node a
  private CertificateFigures certificate;
  private List<ShardFigures> led = List.of();
  private List<OpenTurn> turns = List.of();
  private SplitFigures split;
  private LagFigures lags;
  private ApplicationFigures application;
  private TaskSettings settings = TaskSettings.NONE;
  private Troubles troubles =
      new Troubles(Affected.NONE, Affected.NONE, Affected.NONE, Affected.NONE, 0, 0, 0, 0, null, null, null, null);

  private static ShardInfo shard(int number, String leader) {
    return new ShardInfo(number, 1, leader, NODES, null);
  }

  private static ShardFigures lags(int shard, long ofB, long ofC) {
    return new ShardFigures(ShardId.of(shard), 0,
        List.of(new ReplicaLag(new NodeId("b"), ofB), new ReplicaLag(new NodeId("c"), ofC)));
  }

  private List<Concern> concerns() {
    List<NodeInfo> nodes = NODES.stream().map(id -> new NodeInfo(id, "host", 1, 2, 3, 4, NodeState.UP, "", 1, 10))
        .toList();
    StatusReply figures = new StatusReply(0, 1, disk, null, certificate, null, led, turns, troubles, List.of(), null,
        split, null, lags, application, null, null);
    return Attention.of(new ClusterStatus("a", 0, new RingInfo("name", "id", 1, 2, 10, nodes, shards, resting), 3,
        unreachable, List.of(new NodeReport("a", figures, null), new NodeReport("b", null, "older")), backup,
        List.of(), List.of(), settings));
  }

  /** Returns the kinds, with an exclamation mark behind the critical ones. */
  private String kinds() {
    return concerns().stream().map(each -> each.kind() + (each.critical() ? "!" : "")).collect(Collectors.joining(" "));
  }

  @Test
  void partitionsThatWaitForAVersionAskToFinishTheRoll() {
    troubles = new Troubles(Affected.NONE, Affected.NONE, Affected.NONE, Affected.NONE, 0, 0, 0, 0, Affected.NONE,
        new Affected(1, List.of("cart/a")), null, null);

    assertThat(concerns()).singleElement().asString().contains("cart/a", "Finish the roll");
  }

  @Test
  void anAbandonedSplitIsAWarningWithItsCauseAndOneThatWaitsIsNone() {
    split = new SplitFigures(ShardId.of(2), "TIME", "It waits.", null);
    assertThat(concerns()).isEmpty();

    split = new SplitFigures(null, "", "", new RingSplit(5, ShardId.of(2), 1, ShardId.of(3), new UUID(0, 1),
        RingSplit.State.ABANDONED, "c has too little free disk"));
    assertThat(kinds()).isEqualTo("SPLIT");
    assertThat(concerns().get(0).message()).contains("shard 2").endsWith("c has too little free disk");

    shards = List.of(shard(0, "b")); // the coordinator has no figures
    assertThat(kinds()).isEqualTo("SPLIT");
  }

  @Test
  void theCoordinatorsReportOfSplitsCountsBeforeThatOfTheAskedNode() {
    Latencies none = new Latencies(List.of(), List.of());
    List<NodeReport> reports = NODES.stream().map(id -> new NodeReport(id, new StatusReply(0, 1, disk,
        new MemoryFigures(0, 0, 0, 0, 0), null, new LoadFigures(0, 0, 0, 0, 0, 0, none, none, 0), led, turns, troubles,
        List.of(), null, new SplitFigures(ShardId.of(1), "TIME", "says " + id, null), null, null, null, null, null),
        null)).toList();
    RingInfo ring = new RingInfo("name", "id", 1, 2, 11, List.of(), List.of(shard(0, "b")), false);
    ClusterStatus status =
        new ClusterStatus("a", 0, ring, 3, List.of(), reports, backup, List.of(), List.of(), TaskSettings.NONE);

    assertThat(StatusJson.of(status, (permission, partition) -> true).getJsonObject("split"))
        .isEqualTo(JsonObject.of("shard", 1, "waitsFor", "TIME", "message", "says b"));
    assertThat(StatusJson.of(status, (permission, partition) -> true).getJsonArray("nodes").getJsonObject(0).getMap())
        .as("what an earlier version does not report is absent, and not 0").containsKey("turns")
        .doesNotContainKeys("handlers", "streamsSending", "addresses", "lostSends", "workflows");
  }

  @Test
  void recentlyLostSendsAreOneWarningThatNamesTheNodeAndTheAddresses() {
    application = new ApplicationFigures(List.of(), 0, 0, List.of(), 9, List.of(), List.of());
    assertThat(concerns()).isEmpty();

    application = new ApplicationFigures(List.of(), 0, 0, List.of(), 9,
        List.of(new SendLoss("mail", 3, 5_000, "OVERLOADED"), new SendLoss("log", 1, 9_000, "TIMEOUT")), List.of());
    assertThat(kinds()).isEqualTo("LOST_SENDS");
    assertThat(concerns().get(0).message())
        .contains("Node a has lost 4 sends to the addresses mail and log", "5 seconds ago with OVERLOADED");
  }

  @Test
  void eachSettingOfAnOperatorIsAWarningUntilItIsReset() {
    settings = settings.with("charge", new TaskSettings.Setting(true, new Limits(10, Duration.ofSeconds(1), 5)));
    assertThat(kinds()).isEqualTo("TASK_LIMIT");
    assertThat(concerns().get(0).message()).contains("charge", "paused", "10 attempts in 1000 ms", "5 at once");

    settings = settings.with("charge", TaskSettings.Setting.NONE);
    assertThat(concerns()).isEmpty();
  }

  @Test
  void aThreadWithSeveralWorksIsOneWarningWithEachRemedyOnce() {
    lags = new LagFigures(LateWork.NONE, List.of(), 0, 0, List.of(new BusyThread(97, List.of(
        new ThreadWork("handlers", ""), new ThreadWork("node", "shards"), new ThreadWork("node", "reads")))), null);

    assertThat(kinds()).isEqualTo("BUSY_THREAD");
    assertThat(concerns().get(0).message()).containsOnlyOnce("Add nodes").contains("limits a", "97 %",
        "the handlers without a pattern, the node's shards and the node's reads", "DeploymentOptions.setInstances");
  }

  @Test
  void eachKindOfFallingBehindNamesItsNodeItsSizeAndARemedy() {
    lags = new LagFigures(new LateWork(61_000, 62_000, 63_000, 64_000, "mail", 65_000, 66_000),
        List.of(new KeeperLag("v", 3, 0, 0), new KeeperLag("w", 0, 600_000, 0), new KeeperLag("x", 0, 0, 67_000)),
        500, -20_000, List.of(), null);

    assertThat(concerns()).allMatch(each -> each.nodeId().equals("a") && !each.critical())
        .map(each -> each.kind() + " " + each.message()).zipSatisfy(List.of(
            "CLOCK The clock of a is 20 seconds behind .*NTP.*", "OVERLOAD .* 500 calls .*add nodes.*",
            "LATE_TIMER .* 61 seconds.*faster.*", "BACKLOG The oldest message .* 62 seconds.*borough outbox.*",
            "BACKLOG .*delayed message .* 63 seconds.*Spread.*", "BACKLOG .*task mail .* 64 seconds.*maxRunning.*",
            "BACKLOG .*result .* 65 seconds.*faster.*", "BACKLOG .*expired .* 66 seconds.*Spread.*",
            "LAGGING_VIEW .* 3 times .*feed.historyBytes.*", "LAGGING_VIEW .*building for 10 minutes.*log.*",
            "LAGGING_VIEW .* 67 seconds behind.*faster.*"), (text, pattern) -> assertThat(text).matches(pattern));
  }

  @Test
  void aStuckQueueHidesNoBacklogOfOtherQueues() {
    lags = new LagFigures(new LateWork(0, 61_000, 0, 0, "", 0, 0), List.of(), 0, 0, List.of(), null);
    troubles = new Troubles(Affected.NONE, Affected.NONE, new Affected(1, List.of("p")), Affected.NONE, 0, 0, 0, 0,
        null, null, null, null);

    assertThat(concerns()).map(each -> each.kind().name()).containsExactly("STUCK_MESSAGE", "BACKLOG");
  }

  @Test
  void aHealthyClusterNeedsNothing() {
    lags = new LagFigures(LateWork.NONE, List.of(), 0, 0, List.of(), null);
    led = List.of(lags(1, 0, 500));
    turns = List.of(new OpenTurn("p", 2_000, 0));
    assertThat(concerns()).isEmpty();
  }

  @Test
  void aLostNodeIsAWarningAndItsShardsAreCriticalUntilTheyHaveLeaders() {
    unreachable = List.of("b");
    led = List.of(lags(1, -1, 0));
    assertThat(kinds()).isEqualTo("NO_LEADER! NODE_DOWN");
    assertThat(concerns().get(0).shards()).containsExactly(2);

    shards = List.of(shard(0, "a"), shard(2, "c"));
    assertThat(kinds()).isEqualTo("NODE_DOWN");
  }

  @Test
  void shardsThatLackTheSameNodesShareAnItemAndHalfIsNoMajority() {
    unreachable = List.of("b", "c");
    shards = List.of(shard(0, "a"), shard(1, null), new ShardInfo(2, 1, "a", List.of("a", "c"), null),
        new ShardInfo(3, 1, "a", List.of("a"), null));

    assertThat(kinds()).isEqualTo("NO_MAJORITY! NO_MAJORITY! NODE_DOWN NODE_DOWN COPIES COPIES");
    assertThat(concerns().get(0).message()).startsWith("Shards 0 and 1 have no majority").contains("b and c cannot");
    assertThat(concerns().get(1).message()).startsWith("Shard 2 has no majority").contains(": c cannot");
  }

  @Test
  void aSentenceListsOnlyAFewShards() {
    shards = IntStream.range(0, 500).mapToObj(number -> shard(number, null)).toList();
    assertThat(concerns().get(0).message()).startsWith("Shards 0, 1, 2, 3, 4, 5, 6, 7 and 492 more have no leader");
    assertThat(concerns().get(0).shards()).hasSize(500);
  }

  @Test
  void aSilentOrFarReplicaOfAReachableNodeIsNamed() {
    led = List.of(lags(0, -1, 0), lags(1, -1, 10_000));
    assertThat(concerns()).map(each -> each.kind() + " " + each.nodeId() + each.shards())
        .containsExactly("REPLICA b[0, 1]", "REPLICA c[1]");
  }

  @ParameterizedTest
  @CsvSource({"12, 100, 1, ''", "10, 100, 1, DISK", "1, 100, 1, DISK", "0, 100, 1, DISK!", "9, 20, 5, DISK",
      "10, 20, 5, ''", "0, 100, 0, DISK"})
  void aDiskWarnsWellBeforeItRefusesWrites(long free, long total, long min, String expected) {
    disk = new DiskFigures(free * GIB, total * GIB, min * GIB);
    assertThat(kinds()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"744, 8760, ''", "696, 8760, CERTIFICATE", "48, 8760, CERTIFICATE!", "-1, 8760, CERTIFICATE!",
      "8, 24, ''", "5, 24, CERTIFICATE", "720, 2160, ''"})
  void aCertificateWarnsAMonthAheadOrInTheLastQuarterOfAShortLife(long leftHours, long lifeHours, String expected) {
    certificate = new CertificateFigures(leftHours * HOUR_MS, lifeHours * HOUR_MS);
    assertThat(kinds()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"1, 2, false, false, ''", "1, 3, false, true, BACKUP", "0, 99, false, false, ''",
      "0, -1, false, false, BACKUP", "1, -1, false, true, ''", "1, 0, true, false, BACKUP"})
  void aBackupIsMissedWhenItHasFailedOrIsOverdue(long everyDays, long ageDays, boolean failed, boolean running,
      String expected) {
    backup = new BackupAge(true, everyDays * DAY_MS, ageDays < 0 ? -1 : ageDays * DAY_MS, failed, running, false,
        null);
    assertThat(kinds()).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"180000, false, false, ''", "180001, false, false, BACKUP", "0, true, false, BACKUP",
      "-1, false, false, BACKUP", "-1, false, true, BACKUP"})
  void theLogOfEachMinuteIsMissedLikewise(long ageMs, boolean failed, boolean running, String expected) {
    backup = new BackupAge(true, 0, 0, false, running, false, new ClusterStatus.LogAge(60_000, ageMs, failed));
    assertThat(kinds()).isEqualTo(expected);
    assertThat(concerns().toString().contains("Erasures and the balancing of replicas may wait")).isEqualTo(failed);
  }

  @Test
  void criticalItemsComeFirstAndNoMessageNamesAPartition() {
    Affected some = new Affected(2, List.of("secret"));
    troubles = new Troubles(some, some, some, some, 1, 1, 1, 1, null, null, some, null);
    turns = List.of(new OpenTurn("secret", 12_000, 3));
    resting = true;

    assertThat(kinds()).isEqualTo(
        "REPLICA! DISK RESTING BLOCKED_RUN DEAD_LETTER STUCK_MESSAGE STUCK_TIMER STUCK_TASK STUCK_TASK STUCK_VIEW"
            + " LONG_TURN");
    assertThat(concerns()).noneMatch(each -> each.message().contains("secret"))
        .filteredOn(each -> each.partitions().equals(List.of("secret"))).hasSize(6);
  }

  @Test
  void theListIsBounded() {
    unreachable = IntStream.range(0, 300).mapToObj(number -> "lost-" + number).toList();
    shards = IntStream.range(0, 300).mapToObj(number -> new ShardInfo(number, 1, null, List.of("lost-" + number), null))
        .toList();
    resting = true;
    assertThat(concerns()).hasSize(Attention.MAX_CONCERNS).allMatch(Concern::critical);
  }
}
