package io.borough.verticles.simulation.workload.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.PartitionActor;
import io.borough.Payload;
import io.borough.Turn;
import io.borough.info.BackupInfo;
import io.borough.options.ActorOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.offline.PartitionReplay;
import io.borough.verticles.offline.Restore;
import io.borough.verticles.shard.replica.Replica;
import io.borough.verticles.simulation.Scenario;
import io.borough.verticles.simulation.cluster.SimulatedCluster;
import io.borough.verticles.simulation.cluster.SimulatedNode;
import io.borough.verticles.statemachine.ShardStore;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster is backed up while its clock of timers is ahead, or goes back. */
@NodeTest
class SimulatedBackupTimesTest {
  private static final String PARTITION = "orders";
  private static final Duration STEP = Duration.ofMinutes(1);

  @RegisterExtension
  private final Scenario scenario = new Scenario();
  private final List<Write> writes = new ArrayList<>();
  private SimulatedCluster cluster;
  private String to;

  /** A put of a key of its own, with its times by the clock that all nodes share. */
  private record Write(Buffer key, long sentMs, long acknowledgedMs) {}

  @BeforeEach
  void describe() {
    cluster = scenario.cluster();
    to = cluster.folder().resolve("backups").toString();
    cluster.options(options -> options.setShards(1).getBackup().setTo(to).setLogEveryMs(3_600_000));
  }

  @Test
  void aBackupIsNotDatedBeforeItsCutWhenTheClockFallsDuringItsCheckpoints() {
    cluster.start(1);
    SimulatedNode node = cluster.node(0);
    ShardStore store = node.shards().replicas().of(cluster.ring().shardOf("any").groupId()).store();
    cluster.await(node.call(borough -> borough.admin().backupLog()));
    node.skew(60_000);
    cluster.runUntil("the lag's rise", () -> store.clockLagMs() > 50_000);

    node.life().block(Set.of("backup-disk")); // a checkpoint waits for its folder
    Future<BackupInfo> backup = node.call(borough -> borough.admin().backup());
    cluster.runUntil("the cut", () -> store.hold().step() == 1);
    node.skew(0);
    cluster.runUntil("the lag's fall", () -> store.clockLagMs() < 1_000);
    assertThat(store.hold().step()).as("the step of the hold").isEqualTo(1);
    node.life().block(Set.of());
    BackupId id = BackupId.parse(cluster.await(backup).id());

    try (BackupTarget target = new BackupTarget(BackupStores.open("backup.to", to))) {
      Moment moment = target.log().newest(id);
      assertThat(moment.number()).isEqualTo(id.number());
      assertThat(moment.cuts()).map(Moment.Cut::timeMs).allMatch(timeMs -> timeMs > moment.timeMs());
    }
  }

  @Test
  void aRestoreHasEveryWriteThatWasAcknowledgedByTheTimeThatItNames() throws IOException {
    BackupId id = backUpWhileTimersAreAhead(3);
    writeFive();
    call(node -> node.admin().backupLog());
    writeFive();

    cluster = cluster.replace();
    try (BackupTarget target = new BackupTarget(BackupStores.open("--from", to))) {
      Chain.Route route = target.log().chain(id).toNewest();
      new Restore(target, route, bytes -> { }, cluster.world().start("restore").ticker().environment())
          .into(cluster.firstDataFolder(), route.base().clusterName());
      cluster.start(1);
      assertThat(writes).filteredOn(write -> call(node -> node.partition(PARTITION).get(write.key())) != null)
          .isEqualTo(writes.stream().filter(write -> write.acknowledgedMs() <= route.timeMs()).toList());
    }
  }

  /** Exports, histories and rewinds all take their states and times from such replays. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplayDatesEachWriteBetweenItsCallAndItsReply(boolean splits) throws IOException {
    BackupId id = backUpWhileTimersAreAhead(1);
    long backedUpMs = nowMs();
    writeFive();
    if (splits) {
      cluster.await(cluster.split(cluster.shardOf(PARTITION)));
      writeFive();
    }
    call(node -> node.admin().backupLog());

    try (BackupTarget target = new BackupTarget(BackupStores.open("--from", to))) {
      List<Long> dates = new ArrayList<>();
      try (PartitionReplay history =
          PartitionReplay.of(target, target.manifest(id), PARTITION, cluster.folder(), bytes -> { })) {
        assertThat(history.timeMs()).isBetween(target.manifest(id).timeMs(), backedUpMs);
        history.advance(PartitionReplay.END, write -> dates.add(write.timeMs()));
      }
      assertThat(dates).zipSatisfy(writes,
          (dateMs, write) -> assertThat(dateMs).isBetween(write.sentMs(), write.acknowledgedMs()));
      long askedMs = writes.get(writes.size() - 2).acknowledgedMs();
      try (PartitionReplay past =
          PartitionReplay.open(target, id, PARTITION, askedMs, cluster.folder(), bytes -> { })) {
        assertThat(past.timeMs()).isEqualTo(askedMs);
        assertThat(past.export(line -> { }).entries()).isEqualTo(writes.size() - 1);
      }
    }
  }

  /** An operator may take the time for a rewind from what the wrong turn has stored. */
  @Test
  void aTurnSeesNoTimeAfterTheDateOfItsWrite() throws IOException {
    BackupId id = backUpWhileTimersAreAhead(1);
    call(node -> node.deployActor(PARTITION, () -> new PartitionActor() {
      @Override
      public Future<Payload> turn(Turn turn) {
        turn.put(Buffer.buffer("key"), Buffer.buffer("wrong"));
        return Future.succeededFuture(Payload.of(turn.now().toString()));
      }
    }, new ActorOptions()));
    long seenMs = Instant.parse(call(node -> node.request(PARTITION, Payload.of(null))).<String>body()).toEpochMilli();
    call(node -> node.admin().backupLog());

    try (BackupTarget target = new BackupTarget(BackupStores.open("--from", to));
        PartitionReplay past =
            PartitionReplay.open(target, id, PARTITION, seenMs - 1, cluster.folder(), bytes -> { })) {
      assertThat(past.export(line -> { }).entries()).isZero();
    }
  }

  /** Steps all clocks ahead. While the log's clock catches up, the lag that it has recorded grows too large. */
  private BackupId backUpWhileTimersAreAhead(int nodes) {
    cluster.start(nodes);
    call(node -> node.admin().backupLog());
    cluster.nodes().forEach(node -> node.skew(STEP.toMillis()));
    cluster.runFor(Duration.ofSeconds(70));
    Replica leader = cluster.leaderOf(PARTITION).shards().replicas().of(cluster.ring().shardOf(PARTITION).groupId());
    assertThat(leader.clockMs() + leader.appliedClockLagMs()).isGreaterThan(nowMs() + 300);
    return BackupId.parse(call(node -> node.admin().backup()).id());
  }

  private void writeFive() {
    for (int i = 0; i < 5; i++) {
      Buffer key = Buffer.buffer("key " + writes.size());
      long sentMs = nowMs();
      call(node -> node.partition(PARTITION).put(key, key));
      writes.add(new Write(key, sentMs, nowMs()));
      cluster.runFor(Duration.ofMillis(5));
    }
  }

  private long nowMs() {
    return scenario.now().plus(STEP).toEpochMilli();
  }

  private <T> T call(Function<Borough, Future<T>> call) {
    return cluster.await(cluster.node(0).call(call));
  }
}
