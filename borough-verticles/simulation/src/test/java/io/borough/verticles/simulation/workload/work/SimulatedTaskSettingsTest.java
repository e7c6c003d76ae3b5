package io.borough.verticles.simulation.workload.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Admin;
import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.TaskInfo;
import io.borough.TaskResult;
import io.borough.Turn;
import io.borough.error.ErrorCode;
import io.borough.impl.client.task.TaskSettings;
import io.borough.impl.error.Failures;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.info.TaskLimits;
import io.borough.info.TaskLimits.Limits;
import io.borough.options.ActorOptions;
import io.borough.options.TaskOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.offline.Restore;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What an operator's pause and limits do, and what they outlast. */
@NodeTest
class SimulatedTaskSettingsTest {
  private static final String CHARGE = "charge";
  private static final String MAIL = "mail";
  private static final int SHOPS = 12;
  private static final Duration QUIET = Duration.ofSeconds(12); // longer than a node trusts its copy of the settings
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final List<String> attempts = new ArrayList<>(); // the names of their tasks
  private List<String> names = List.of(CHARGE, MAIL);
  private SimulatedCluster cluster;
  private SimulatedNode caller;
  private String target;

  private static final class Shop extends PartitionActor {
    @Override
    public Future<Payload> turn(Turn turn) {
      String name = turn.payload().body();
      turn.startTask(name, name, null);
      return Future.succeededFuture(Payload.of(null));
    }

    @Override
    public Future<Void> taskEnded(Turn turn, TaskResult result) {
      return Future.succeededFuture();
    }
  }

  private interface Route {
    Chain.Route in(BackupTarget target) throws IOException;
  }

  @BeforeEach
  void describe() {
    cluster = scenario.cluster();
    target = cluster.folder().resolve("backups").toString();
    cluster.options(options -> options.setShards(3).getBackup().setTo(target)).onStart(node -> {
      names.forEach(name -> node.borough().task(name, new TaskOptions().setClusterRunning(30), task -> {
        attempts.add(name);
        return Future.succeededFuture(Payload.of(null));
      }));
      return node.borough().deployActor("shop/*", Shop::new, new ActorOptions());
    });
  }

  private void startWithClient() {
    cluster.start(3);
    caller = cluster.addClient();
    cluster.await(caller.started());
    scenario.until(PATIENCE, () -> call(node -> node.admin().taskLimits().otherwise(List.of())).size() == 2);
  }

  private <T> T call(Function<Borough, Future<T>> call) {
    return cluster.await(caller.call(call));
  }

  private <T> T admin(Function<Admin, Future<T>> call) {
    return call(node -> call.apply(node.admin()));
  }

  private ErrorCode refusal(Function<Admin, Future<?>> call) {
    return admin(admin -> call.apply(admin).<ErrorCode>mapEmpty().otherwise(cause -> Failures.of(cause).code()));
  }

  private void startTasks(String name) {
    IntStream.range(0, SHOPS).forEach(shop -> call(node -> node.request("shop/" + shop, Payload.of(name))));
  }

  private TaskLimits listed(String name) {
    return admin(Admin::taskLimits).stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
  }

  private void awaitAttempts(String name) {
    scenario.until(PATIENCE, () -> attempts.stream().filter(name::equals).count() >= SHOPS);
  }

  private void restartAll() {
    cluster.nodes().forEach(SimulatedNode::crash);
    cluster.await(Future.all(cluster.nodes().stream().map(SimulatedNode::start).toList()));
    cluster.awaitSettled();
    caller = cluster.node(0);
  }

  private void restore(Route choice) throws IOException {
    cluster = cluster.replace();
    try (BackupTarget from = new BackupTarget(BackupStores.open("--from", target))) {
      Chain.Route route = choice.in(from);
      new Restore(from, route, bytes -> { }, cluster.world().start("restore").ticker().environment())
          .into(cluster.firstDataFolder(), route.base().clusterName());
    }
    caller = cluster.start(1).node(0);
  }

  @Test
  void aPauseHoldsOneNameAtOnceAndThroughASplitAndARestartOfAllNodes() {
    startWithClient();
    startTasks(MAIL); // so that the nodes have fresh copies without the pause
    admin(admin -> admin.pauseTasks(CHARGE));
    startTasks(CHARGE);
    awaitAttempts(MAIL);
    ShardId shard = cluster.shardOf(TaskSettings.PARTITION);
    admin(admin -> admin.split(shard.number()));
    restartAll();
    cluster.runFor(QUIET);

    assertThat(attempts).doesNotContain(CHARGE);
    scenario.until(PATIENCE, () -> listed(CHARGE).waiting() == SHOPS);
    assertThat(listed(CHARGE).paused()).isTrue();
    scenario.until(PATIENCE, () -> listed(CHARGE).late().compareTo(QUIET) >= 0);
    List<TaskInfo> tasks = call(node -> node.partition("shop/0").tasks(null, 9));
    assertThat(tasks).filteredOn(task -> task.name().equals(CHARGE)).singleElement()
        .returns(TaskInfo.State.WAITING, TaskInfo::state).returns(0, TaskInfo::failures);
    admin(admin -> admin.resumeTasks(CHARGE));
    awaitAttempts(CHARGE);
  }

  /** The entry is written directly, as by a caller that dies before it tells the nodes. */
  @Test
  void nodesThatWereNotToldFollowTheStoredSettings() {
    startWithClient();
    admin(admin -> admin.resetTaskLimits(CHARGE));
    startTasks(MAIL);
    awaitAttempts(MAIL);
    Buffer paused = Buffer.buffer(HexFormat.of().parseHex(
        "01" + "00000001" + "00000006636861726765" + "01" + "00000002" + "00000000000003e8" + "00000005"));
    call(node -> node.partition(TaskSettings.PARTITION).put(TaskSettings.key(), paused));
    cluster.runFor(QUIET);
    startTasks(CHARGE);
    cluster.runFor(QUIET);

    assertThat(attempts).doesNotContain(CHARGE);
    assertThat(listed(CHARGE).inForce()).isEqualTo(new Limits(2, Duration.ofSeconds(1), 5));
    assertThat(TaskSettings.of(paused).toBuffer()).isEqualTo(paused);
    call(node -> node.partition(TaskSettings.PARTITION).delete(TaskSettings.key()));
    awaitAttempts(CHARGE);
  }

  @Test
  void aPauseThatAnImportHasBroughtOutlastsARestart() {
    startWithClient();
    Buffer paused = TaskSettings.NONE.with(CHARGE, new TaskSettings.Setting(true, Limits.NONE)).toBuffer();
    call(node -> node.partition(TaskSettings.PARTITION).put(TaskSettings.key(), paused));
    startTasks(MAIL); // so that the nodes read the settings
    cluster.runFor(QUIET);
    startTasks(CHARGE);
    restartAll();
    cluster.runFor(QUIET);
    assertThat(attempts).doesNotContain(CHARGE);
  }

  /** Starts nodes of which each has the only replica of a shard. */
  private void startWithoutCopies() {
    cluster.options(options -> options.setRedundancy(0)).start(3);
    scenario.until(PATIENCE, () -> cluster.ring().shards().stream().filter(row -> !row.shard().isSystem())
        .filter(row -> row.move() == null).map(RingShard::replicas).distinct().count() == 3);
    cluster.awaitSettled();
  }

  /** Returns a node that has neither the settings nor the system shard. */
  private SimulatedNode bystander() {
    return cluster.nodes().stream().filter(node -> node != cluster.leaderOf(TaskSettings.PARTITION)
        && node != cluster.leaderOf(ShardId.SYSTEM)).findFirst().orElseThrow();
  }

  private void startTaskWithoutTheSettingsShard(SimulatedNode leader) {
    String shop = IntStream.range(0, 1_000).mapToObj(number -> "shop/" + number)
        .filter(name -> cluster.leaderOf(name) == leader).findFirst().orElseThrow();
    cluster.leaderOf(TaskSettings.PARTITION).crash();
    caller = leader;
    call(node -> node.request(shop, Payload.of(CHARGE)));
  }

  @Test
  void tasksNeedNoOtherShardWhileNobodyHasMadeASetting() {
    startWithoutCopies();
    startTaskWithoutTheSettingsShard(bystander());
    scenario.until(PATIENCE, () -> attempts.contains(CHARGE));
  }

  @Test
  void aNodeThatHasMissedTheFirstPauseWaitsForTheSettingsAfterItsStart() {
    startWithoutCopies();
    caller = cluster.leaderOf(TaskSettings.PARTITION);
    SimulatedNode absent = bystander();
    absent.crash();
    admin(admin -> admin.pauseTasks(CHARGE));
    cluster.await(absent.start());
    cluster.awaitSettled();
    startTaskWithoutTheSettingsShard(absent);
    cluster.runFor(QUIET);
    assertThat(attempts).isEmpty();
  }

  @Test
  void anEntryThatHoldsNoSettingsStopsNoTaskAndIsKept() {
    startWithClient();
    call(node -> node.partition(TaskSettings.PARTITION).put(TaskSettings.key(), Buffer.buffer("mine")));
    restartAll();
    startTasks(CHARGE);
    awaitAttempts(CHARGE);
    assertThat(refusal(admin -> admin.pauseTasks(CHARGE))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void aChangeNamesTheNodeThatHasNotConfirmedIt() {
    startWithClient();
    awaitUnconfirmed(List.of());
    cluster.node(2).pause();
    awaitUnconfirmed(List.of(cluster.node(2).nodeId().text()));
    cluster.node(2).crash();
    cluster.runFor(QUIET);
    awaitUnconfirmed(List.of(cluster.node(2).nodeId().text()));
  }

  /** During an election a change may fail, or further nodes may not confirm it. */
  private void awaitUnconfirmed(List<String> nodes) {
    scenario.until(PATIENCE, () -> admin(admin -> admin.pauseTasks(CHARGE).map(nodes::equals).otherwise(false)));
  }

  @Test
  void aRestoreToATimeHasTheSettingOfThatTime() throws IOException {
    cluster.options(options -> options.getBackup().setLogEveryMs(3_600_000));
    startWithClient();
    backUpLog();
    admin(admin -> admin.pauseTasks(CHARGE));
    startTasks(CHARGE);
    long pausedMs = backUpLog();
    cluster.runFor(QUIET);
    admin(admin -> admin.resetTaskLimits(CHARGE));
    awaitAttempts(CHARGE);
    backUpLog();

    restore(from -> from.log().chain(from.ids().get(0)).toMoment(pausedMs));
    attempts.clear();
    admin(Admin::resume);
    cluster.runFor(QUIET);
    assertThat(attempts).isEmpty();
    assertThat(listed(CHARGE)).returns(true, TaskLimits::paused).returns((long) SHOPS, TaskLimits::waiting);
  }

  /** Returns the time that can be restored. An attempt that meets an election fails, and is made again. */
  private long backUpLog() {
    List<Instant> times = new ArrayList<>();
    scenario.until(PATIENCE, () -> admin(admin -> admin.backupLog().map(times::add).otherwise(false)));
    return times.get(0).toEpochMilli();
  }

  @Test
  void changesOfOneNameFromSeveralNodesAllTakeEffect() {
    startWithClient();
    cluster.await(Future.all(cluster.node(0).call(node -> node.admin().pauseTasks(CHARGE)),
        cluster.node(1).call(node -> node.admin().limitTaskRate(CHARGE, 1, Duration.ofMinutes(1))),
        cluster.node(2).call(node -> node.admin().limitRunningTasks(CHARGE, 7))));
    Limits set = new Limits(1, Duration.ofMinutes(1), 7);
    assertThat(listed(CHARGE))
        .isEqualTo(new TaskLimits(CHARGE, true, true, new Limits(0, Duration.ZERO, 30), set, 0, 0, Duration.ZERO));

    admin(admin -> admin.resumeTasks(CHARGE));
    startTasks(CHARGE);
    cluster.runFor(QUIET);
    assertThat(attempts).as("the attempts at the operator's rate").hasSizeLessThanOrEqualTo(3);
    admin(admin -> admin.resetTaskLimits(CHARGE));
    awaitAttempts(CHARGE);
  }

  @Test
  void badInputIsRefusedAndASettingOutlivesItsFunction() {
    startWithClient();
    assertThat(refusal(admin -> admin.pauseTasks("typo"))).isEqualTo(ErrorCode.NOT_FOUND);
    assertThat(List.of(refusal(admin -> admin.pauseTasks(null)), refusal(admin -> admin.limitRunningTasks(MAIL, 0)),
        refusal(admin -> admin.limitTaskRate(MAIL, 0, QUIET)), refusal(admin -> admin.limitTaskRate(MAIL, 1, null)),
        refusal(admin -> admin.limitTaskRate(MAIL, 1, Duration.ZERO)))).containsOnly(ErrorCode.INVALID_ARGUMENT);
    assertThat(refusal(admin -> admin.erase(TaskSettings.PARTITION))).isEqualTo(ErrorCode.NAME_INVALID);

    admin(admin -> admin.pauseTasks(CHARGE));
    List<String> partitions = call(node -> node.partitions("").collect(Collectors.toList()));
    assertThat(partitions).isEmpty();
    names = List.of(MAIL);
    restartAll();
    assertThat(listed(CHARGE)).returns(false, TaskLimits::registered).returns(true, TaskLimits::paused);
    admin(admin -> admin.resetTaskLimits(CHARGE));
    assertThat(this.<List<TaskLimits>>admin(Admin::taskLimits)).map(TaskLimits::name).containsExactly(MAIL);
  }

  @Test
  void aRestoredClusterWithoutSettingsDoesNotWaitForThem() throws IOException {
    startWithClient();
    BackupId backup = BackupId.parse(admin(Admin::backup).id());
    restore(from -> Chain.Route.of(from.manifest(backup)));
    assertThat(cluster.ring().hasTaskSettings()).isFalse();
  }

  @Test
  void aBackupHasThePauseAndARestingClusterTakesAnother() throws IOException {
    startWithClient();
    names.forEach(name -> admin(admin -> admin.pauseTasks(name)));
    names.forEach(this::startTasks);
    BackupId backup = BackupId.parse(admin(Admin::backup).id());
    restore(from -> Chain.Route.of(from.manifest(backup)));
    assertThat(cluster.ring().hasTaskSettings()).isTrue();
    admin(admin -> admin.resumeTasks(MAIL));
    admin(admin -> admin.pauseTasks(MAIL));
    admin(Admin::resume);
    cluster.runFor(QUIET);
    assertThat(attempts).isEmpty();

    admin(admin -> admin.resumeTasks(MAIL));
    awaitAttempts(MAIL);
    assertThat(attempts).doesNotContain(CHARGE);
  }

  /** All settings are one value, so each change conflicts with all others. */
  @Test
  void manyChangesAtOnceTakeTurns() {
    cluster.options(options -> options.setRequestTimeoutMs(30_000));
    startWithClient();
    admin(admin -> Future.all(IntStream.range(0, 1_000).mapToObj(each -> admin.pauseTasks(CHARGE)).toList()));
    assertThat(listed(CHARGE).paused()).isTrue();
  }
}
