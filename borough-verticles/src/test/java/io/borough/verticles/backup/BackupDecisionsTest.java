package io.borough.verticles.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.message.backup.BackupMessages.Checkpointed;
import io.borough.impl.node.UnusedOptions;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingBackups;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.impl.topology.ShardMove;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.testing.UnitTest;
import io.borough.verticles.backup.store.Manifest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a backup is made, whether it is repeated, which replicas give it, and how fast. */
@UnitTest
class BackupDecisionsTest {
  private static final long HOUR = 3_600_000;
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final RingShard ROW = new RingShard(ShardId.of(1), 0, UUID.randomUUID(), 1, A, List.of(A, B, C), null);

  private final RingBackups complete = RingBackups.NONE.want().begin(1).end(RingBackups.Outcome.complete(1, 10 * HOUR));

  @Test
  void aBackupIsDueWhenTheLastOneIsOldEnoughOrOfAWrongClock() {
    assertThat(BackupSchedule.isDue(RingBackups.NONE, HOUR, 0)).isTrue();
    assertThat(BackupSchedule.isDue(RingBackups.NONE, 0, 99 * HOUR)).isFalse();
    assertThat(BackupSchedule.isDue(complete, HOUR, 11 * HOUR - 1)).isFalse();
    assertThat(BackupSchedule.isDue(complete, HOUR, 11 * HOUR)).isTrue();
    assertThat(BackupSchedule.isDue(complete.want(), HOUR, 11 * HOUR)).isFalse();
    assertThat(BackupSchedule.isDue(complete, HOUR, 2 * HOUR)).isTrue();
  }

  @Test
  void aScheduledBackupThatHasFailedComesAgainAfterFiveMinutes() {
    RingBackups failed = complete.want().begin(2)
        .end(RingBackups.Outcome.failed(2, 11 * HOUR, ErrorCode.BACKUP_FAILED.failure("full")));

    assertThat(BackupSchedule.isDue(failed, HOUR, 11 * HOUR + 299_999)).isFalse();
    assertThat(BackupSchedule.isDue(failed, HOUR, 11 * HOUR + 300_000)).isTrue();
  }

  @Test
  void anAttemptIsRepeatedAfterAFailureOfANodeButNotOfTheTargetAndNotForEver() {
    assertThat(Stream.of(ErrorCode.CONNECTION_LOST, ErrorCode.UNAVAILABLE, ErrorCode.CORRUPT_DATA))
        .allMatch(code -> BackupSchedule.mayRepeat(code.failure(""), 7))
        .noneMatch(code -> BackupSchedule.mayRepeat(code.failure(""), 8));
    assertThat(Stream.of(ErrorCode.BACKUP_FAILED, ErrorCode.INVALID_OPTION))
        .noneMatch(code -> BackupSchedule.mayRepeat(code.failure(""), 1));
  }

  @Test
  void theSourceIsThatOfTheFormerBackupOrAFollowerUnlessItHasFailedOrLeaves() {
    Manifest ofA = new Manifest("c", "0123abcd", 1, 0, 10, 1, 2, 0,
        List.of(new Manifest.Shard(ROW.shard(), 0, A, new Checkpointed(1, 1, 1), List.of())));

    assertThat(NodeUploads.choose(ROW, null, A, node -> true, Map.of())).isEqualTo(B);
    assertThat(NodeUploads.choose(ROW, ofA, A, node -> true, Map.of())).isEqualTo(A);
    assertThat(NodeUploads.choose(ROW, ofA, B, node -> true, Map.of(A, 1))).isEqualTo(C);
    assertThat(NodeUploads.choose(ROW.withMove(new ShardMove(null, A)), ofA, C, node -> true, Map.of())).isEqualTo(B);
    assertThat(NodeUploads.choose(ROW, ofA, C, C::equals, Map.of(C, 3))).isEqualTo(C);
    assertThat(NodeUploads.choose(ROW, ofA, C, node -> false, Map.of())).isNull();
  }

  @Test
  void readingWaitsForItsBytesAndEndsWhenItIsCancelled() throws IOException {
    ReadPace pace = new ReadPace(1_000_000, Ticker.SYSTEM);
    long begun = System.nanoTime();
    for (int i = 0; i < 10; i++) {
      pace.take(20_000, () -> false);
    }

    assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofMillis(100));
    assertThatThrownBy(() -> pace.take(1L << 40, () -> true)).hasMessageContaining("abandoned");
  }

  @Test
  void aClientSaysThatItMakesNoBackups() {
    BoroughOptions options = new BoroughOptions().setRole(Role.CLIENT);
    assertThat(UnusedOptions.onAnyTransport(options)).isEmpty();

    options.getBackup().setTo("backups").setEveryMs(HOUR);
    assertThat(UnusedOptions.onAnyTransport(options)).singleElement().asString()
        .contains("backup.everyMs, backup.to: not used", "every data node");
  }

  @ParameterizedTest
  @CsvSource({"a b c, a b d, false", "a b c, a d e, true", "a b, b c, true", "a, a b, false"})
  void aMomentIsDueBeforeTheLastReplicaWithItsEntriesMoves(String before, String now, boolean isDue) {
    assertThat(BackupSchedule.isMovingAway(rowOn(before), rowOn(now))).isEqualTo(isDue);
  }

  @ParameterizedTest
  @CsvSource({
    "100, 149, 8, true", // narrowed by a split that the attempt's ring does not know
    "100, 199, 9, false", // widened again
    "100, 149, 5, false", // not widened yet after an earlier split
    "0, 99, 5, false"}) // a child before its first trim
  void onlyALaterSplitFailsACut(long first, long last, long epoch, boolean fails) {
    assertThat(ClusterCut.isSplitSince(new Arc(100, 199, 7, List.of(), List.of()),
        new Arc(first, last, epoch, List.of(), List.of()))).isEqualTo(fails);
  }

  private static RingShard rowOn(String nodes) {
    List<NodeId> replicas = Stream.of(nodes.split(" ")).map(NodeId::new).toList();
    return new RingShard(ShardId.of(1), 0, new UUID(0, 1), 1, replicas.get(0), replicas, null);
  }
}
