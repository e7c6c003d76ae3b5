package io.borough.verticles.raft;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.borough.impl.async.Ticker;
import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.command.erasure.ErasureStep;
import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.message.PurgeReason;
import io.borough.impl.message.RaftMessages.ChangeGroup;
import io.borough.impl.message.erasure.ErasureMessages.LogErasureStep;
import io.borough.impl.message.erasure.PurgeMessages.PurgeRequest;
import io.borough.impl.message.erasure.PurgeMessages.PurgeState;
import io.borough.impl.wire.WireMessage;
import io.borough.testing.NodeTest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.kit.RandomMarkers;
import io.borough.verticles.raft.log.KeptLog;
import io.borough.verticles.raft.server.ReplicaPurge;
import io.borough.verticles.raft.server.ShardStateMachine;
import io.borough.verticles.statemachine.ShardStore;
import io.borough.verticles.statemachine.ShardStores;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replicas of an idle group, whose leader begins with markers in its log, its store and its snapshot. */
@NodeTest
class ReplicaPurgeTest extends ThreeNodes {
  private static final UUID GROUP = UUID.fromString("6a1f1c1e-93f5-4c0e-8b1d-0c8f6b7a0047");
  private static final Duration PATIENCE = Duration.ofSeconds(40);

  private final RandomMarkers markers = new RandomMarkers();

  @BeforeEach
  void write() {
    start(GROUP, TestNode.options());
    await(a.put(markers.of("key"), markers.of("value")));
    restartLeader();
    for (String part : List.of("current", "db", "sm")) {
      assertThat(markers.in(folder.resolve("a/" + GROUP).resolve(part))).containsOnlyKeys("key", "value");
    }
  }

  private void restartLeader() {
    a.stop();
    a.start().open(GROUP);
    await().atMost(PATIENCE).until(a::leads);
  }

  private ShardStore store() {
    return ((ShardStateMachine) a.division().getStateMachine()).store();
  }

  /** Erases the partition, and returns the index that replicas must purge. */
  private long erase() {
    await(a.write(Command.of(TestNode.PARTITION, new Mutation.Erase()), PATIENCE.toMillis()));
    await().atMost(PATIENCE).until(() -> {
      a.call(new LogErasureStep(TestNode.SHARD, ErasureStep.SWEEP));
      return store().erasures().stream().allMatch(OpenErasure::isSwept);
    });
    return store().erasures().stream().mapToLong(OpenErasure::purgeIndex).max().orElseThrow();
  }

  private static PurgeState stateOf(TestNode node) {
    return (PurgeState) node.call(new PurgeRequest(GROUP, false));
  }

  private void awaitPurged(TestNode node, long index) {
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(stateOf(node)).isEqualTo(new PurgeState(index, "", 0)));
    assertThat(markers.in(folder.resolve(node.nodeId().toString()))).isEmpty();
  }

  private static void awaitClause(TestNode node, String clause) {
    await().atMost(PATIENCE).untilAsserted(() -> assertThat(stateOf(node).waitsFor()).contains(clause));
  }

  @Test
  void aFollowerThatWasAwayPurgesWhenItReturns() {
    a.grow(GROUP, b, c);
    await(a.put("k", markers.of("later value")));
    await().atMost(PATIENCE).until(() -> c.getLocal("k") != null);
    c.stop();
    long index = erase();
    awaitPurged(b, index);
    awaitPurged(a, index);
    assertThat(markers.in(folder.resolve("c"))).containsOnlyKeys(markers.names());

    assertThat(stateOf(c.start())).isEqualTo(new PurgeState(-1, "the replica is not open", 18));
    c.open(GROUP);

    awaitPurged(c, index);
    await(a.put("k", "new"));
    await().atMost(PATIENCE).until(() -> "new".equals(c.getLocal("k")));
  }

  @Test
  void aSnapshotOnItsWayDelaysItsSenderAndIsPurgedByItsReceiver() {
    assertThat(stateOf(b)).as("without a replica").isEqualTo(new PurgeState(Long.MAX_VALUE, "", 0));
    CompletableFuture<Void> taken = new CompletableFuture<>();
    CompletableFuture<Void> mayGoOn = new CompletableFuture<>();
    a.beforeSending(() -> {
      taken.complete(null);
      mayGoOn.join();
    });
    b.open(GROUP);
    Future<WireMessage> added = a.answer(
        new ChangeGroup(TestNode.SHARD, List.of(a.nodeId()), List.of(a.row(), b.row())), 5 * PATIENCE.toMillis());
    long index;
    try {
      await().atMost(PATIENCE).until(taken::isDone);
      index = erase();
      await().atMost(PATIENCE).until(() -> stateOf(a).waitsFor().matches(".*(follower|older snapshot).*"));
      bus.skip(Duration.ofSeconds(100));
      await().atMost(PATIENCE).during(Duration.ofSeconds(1))
          .until(() -> stateOf(a).waitsFor().contains("older snapshot"));
      assertThat(a.division().getRaftLog().getStartIndex()).as("the log behind that snapshot").isLessThan(index);
    } finally {
      mayGoOn.complete(null);
    }
    await(added);

    awaitPurged(a, index);
    awaitPurged(b, index);
  }

  @Test
  void copiesBesideTheReplicaAreNamedUntilTheyAreGone() throws IOException {
    Path uploads = folder.resolve("a").resolve(ShardStores.BACKUP_FOLDER);
    Path received = folder.resolve("a/" + GROUP + "/tmp/snapshot-1");
    Path former = folder.resolve("a/.former-" + GROUP);
    for (Path copy : List.of(received, uploads.resolve("older"), former)) {
      store().checkpoint(Files.createDirectories(copy).resolve("1"));
    }
    long index = erase();

    awaitClause(a, "received parts of a snapshot");
    DurableFiles.delete(received);
    awaitClause(a, "a backup is being uploaded");
    store().checkpoint(Files.createDirectories(uploads.resolve("younger")).resolve("1"));
    DurableFiles.delete(uploads.resolve("older"));
    awaitClause(a, "shards/.former-" + GROUP);
    DurableFiles.delete(former);

    awaitPurged(a, index);
  }

  @Test
  void aLogThatItsBackupNeedsStaysUntilTheLeaderAcceptsAGap() {
    ((ShardStateMachine) a.division().getStateMachine()).keptLog().need(new KeptLog.Need(-1, Long.MAX_VALUE, true));
    long index = erase();
    await().atMost(PATIENCE).until(() -> stateOf(a).reason() == PurgeReason.KEPT_FOR_BACKUP);
    bus.skip(Duration.ofSeconds(100));
    await().atMost(PATIENCE).during(Duration.ofSeconds(1))
        .until(() -> stateOf(a).reason() == PurgeReason.KEPT_FOR_BACKUP);
    assertThat(markers.in(folder.resolve("a/" + GROUP + "/kept"))).containsOnlyKeys("key", "value");

    a.call(new PurgeRequest(GROUP, true));

    awaitPurged(a, index);
  }

  @Test
  void laterErasuresShareThePurgeOfTheNextMinuteAndThePurgedReplicaOpensAgain() throws IOException {
    awaitPurged(a, erase());
    await(a.put("k", markers.of("second value")));
    erase();
    await(a.put("k", markers.of("third value")));
    long index = erase();
    await(a.put("k", "new"));
    awaitClause(a, "within a minute");

    bus.skip(Duration.ofMinutes(1));

    awaitPurged(a, index);
    ReplicaPurge interrupted = new ReplicaPurge(a.division(), null, List.of(), Long.MAX_VALUE, Ticker.SYSTEM);
    assertThat(interrupted.advance().reason()).as("the log has no open file").isEqualTo(PurgeReason.NEEDS_ENTRY);
    restartLeader();
    assertThat(a.get("k")).isEqualTo("new");
    awaitPurged(a, index);
  }
}
