package io.borough.verticles.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.command.Command;
import io.borough.impl.command.Command.Mutation;
import io.borough.impl.topology.Arc;
import io.borough.impl.topology.PartitionHash;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingSplit;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import io.borough.verticles.backup.store.Chain;
import io.borough.verticles.backup.store.ChainVerifier;
import io.borough.verticles.backup.store.Moment;
import io.borough.verticles.cli.Run;
import io.borough.verticles.entry.LogEntry;
import io.borough.verticles.ring.StoppedFolder;
import io.borough.verticles.storage.stopped.StoreSeed;
import io.borough.verticles.storage.stopped.StoreVerifier;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logs that cross splits, and backups that were cut in the middle of one. */
@UnitTest
class SplitReplayTest {
  private static final long MIDDLE = Long.MIN_VALUE;
  private static final Arc LOWER = new Arc(0, MIDDLE - 1, 3, List.of(), List.of());
  private static final List<String> NAMES = IntStream.range(0, 9).mapToObj(number -> "p" + number).toList();
  private static final long LOWER_NAMES = NAMES.stream().filter(LOWER::contains).count();
  private static final String UPPER_NAME = NAMES.stream().filter(name -> !LOWER.contains(name)).findFirst().get();

  @TempDir
  private Path folder;
  private ScriptedLog log;

  @BeforeEach
  void fill() throws IOException {
    log = new ScriptedLog(folder);
    setWholeArc(1_000, 1);
    NAMES.forEach(name -> put(1_000, name, "a"));
  }

  @AfterEach
  void close() {
    log.close();
  }

  private void put(long timeMs, String partition, String key) {
    log.write(timeMs, Command.of(partition, new Mutation.Put(Buffer.buffer(key), Buffer.buffer())));
  }

  private void setWholeArc(long timeMs, long epoch) {
    log.append(LogEntry.setArc(ScriptedLog.LEVEL, timeMs, new Arc(0, -1, epoch, List.of(), List.of())));
  }

  private void split(long timeMs) {
    log.append(LogEntry.split(ScriptedLog.LEVEL, timeMs,
        new RingSplit(2, ShardId.of(1), MIDDLE, ShardId.of(2), new UUID(1, 2), RingSplit.State.OPEN, "")));
  }

  private Chain chain() {
    return log.target().log().chain(log.id());
  }

  /** Restores, checks the stores and their arcs, and returns how many entries each shard has. */
  private List<Long> restore(Chain.Route route) throws IOException {
    Ring ring = new Restore(log.target(), route, bytes -> { }).into(folder.resolve("data"), "borough");
    List<Long> entries = new ArrayList<>();
    try (StoppedFolder data = StoppedFolder.open(folder.resolve("data"))) {
      Verification found = FolderVerifier.verify(data);
      assertThat(found.problems()).isEmpty();
      for (Verification.Replica replica : found.replicas().subList(1, found.replicas().size())) {
        StoreVerifier.Content store =
            new StoreVerifier(problem -> { }, file -> false).verify(replica.snapshots().get(0).folder());
        assertThat(store.arc().isTrimmedTo(ring.arcOf(replica.shard()))).as("%s", store.arc()).isTrue();
        assertThat(store.arc().arc().epoch()).isLessThan(ring.epoch());
        entries.add(store.entries());
      }
    }
    return entries;
  }

  private List<String> problems() throws IOException {
    return new BackupVerifier(log.target(), folder, bytes -> { }).verify(log.target().manifest(log.id())).stream()
        .flatMap(found -> found.problems().stream()).toList();
  }

  private PartitionReplay open(long timeMs) throws IOException {
    return PartitionReplay.open(log.target(), log.id(), UPPER_NAME, timeMs, folder, bytes -> { });
  }

  @Test
  void theUpperHalfIsReadAndRestoredAtAnyTimeOfAnAbandonedSplit() throws IOException {
    log.backup(1_000);
    split(2_000);
    put(2_000, UPPER_NAME, "refused");
    log.moment(2_500);
    setWholeArc(3_000, 3);
    put(4_000, UPPER_NAME, "b");
    log.moment(5_000);

    try (PartitionReplay replay = open(2_200)) {
      assertThat(replay.export(line -> { }).entries()).isOne();
      List<Long> times = new ArrayList<>();
      replay.advance(PartitionReplay.END, write -> times.add(write.timeMs()));
      assertThat(times).containsExactly(4_000L);
    }
    assertThat(restore(chain().toMoment(2_500))).containsExactly((long) NAMES.size());
  }

  /** Writes a key into every partition, in the shard whose arc begins at the last of some points before it. */
  private void putAll(long timeMs, String key, Long... arcStarts) {
    for (String name : NAMES) {
      long start = Stream.of(arcStarts).filter(each -> Long.compareUnsigned(each, PartitionHash.of(name)) <= 0)
          .max(Long::compareUnsigned).orElseThrow();
      log.choose(1 + List.of(arcStarts).indexOf(start));
      put(timeMs, name, key);
    }
  }

  /** Between two moments shard 1 splits twice, and its first child once. */
  private void splitThreeTimes() throws IOException {
    log.backup(1_000);
    log.split(2_000, 1, MIDDLE);
    putAll(2_100, "b", 0L, MIDDLE);
    log.split(3_000, 2, 3L << 62);
    log.split(3_000, 1, 1L << 62);
    putAll(3_100, "c", 0L, MIDDLE, 3L << 62, 1L << 62);
  }

  @Test
  void everyPartitionIsFollowedThroughSeveralSplitsBetweenTwoMoments() throws IOException {
    splitThreeTimes();
    log.moment(4_000);
    putAll(4_100, "d", 0L, MIDDLE, 3L << 62, 1L << 62);
    log.moment(5_000);

    assertThat(NAMES.stream().map(name -> PartitionHash.of(name) >>> 62).distinct()).hasSize(4);
    Map.of("01Z", 3, "03.1Z", 1).forEach((since, writes) -> assertThat(Run.of("history", "p*", "--names", "-o", "json",
        "--from=" + folder.resolve("target"), "--since=1970-01-01T00:00:" + since).out().lines())
        .hasSameSizeAs(NAMES).allMatch(line -> line.endsWith("\"writes\":" + writes + "}")));
    for (String name : NAMES) {
      try (PartitionReplay replay = PartitionReplay.open(log.target(), log.id(), name, 2_000, folder, bytes -> { })) {
        assertThat(replay.export(line -> { }).entries()).isOne();
        List<Long> times = new ArrayList<>();
        replay.advance(PartitionReplay.END, write -> times.add(write.timeMs()));
        assertThat(times).containsExactly(2_100L, 3_100L, 4_100L);
        assertThat(replay.export(line -> { }).entries()).isEqualTo(4);
      }
    }
    assertThat(new ChainVerifier(log.target(), line -> { }).verify(log.id(), true).problems()).isEmpty();
    assertThat(restore(chain().toNewest())).containsExactlyElementsOf(Stream.of(0, 2, 3, 1)
        .map(quarter -> 4 * NAMES.stream().filter(name -> PartitionHash.of(name) >>> 62 == quarter).count()).toList());
  }

  @Test
  void aSearchCountsAnExpiryOnceThatBothUntrimmedHalvesApply() throws IOException {
    Mutation brief = new Mutation.PutExpiring(Buffer.buffer("brief"), Buffer.buffer(), 500);
    NAMES.forEach(name -> log.write(1_000, Command.of(name, brief)));
    log.backup(1_000);
    log.split(2_000, 1, MIDDLE, LogEntry.expire(ScriptedLog.LEVEL, 2_000, 99));
    log.moment(3_000);

    assertThat(Run.of("history", "p*", "--names", "-o", "json", "--from=" + folder.resolve("target")).out().lines())
        .hasSameSizeAs(NAMES).allMatch(line -> line.endsWith("\"writes\":1}"));
  }

  /** Otherwise an erasure in the new cluster would leave its partition's bytes in the other half's files. */
  @Test
  void theRestoredHalvesPurgeEachOthersBytesAgain() throws IOException {
    log.backup(1_000);
    log.split(2_000, 1, MIDDLE);
    log.moment(3_000);
    restore(chain().toNewest());

    try (StoppedFolder data = StoppedFolder.open(folder.resolve("data"))) {
      for (Verification.Replica half : FolderVerifier.verify(data).replicas().subList(1, 3)) {
        try (StoreSeed store =
            StoreSeed.make(half.shard(), folder.resolve("half-" + half.shard()), half.snapshots().get(0).folder())) {
          assertThat(store.hasForeignBytes()).isTrue();
        }
      }
    }
  }

  @Test
  void aChildWithoutItsFirstEntryIsRefused() throws IOException {
    log.backup(1_000);
    log.split(2_000, 1, MIDDLE);
    log.pending().remove(0);
    log.moment(3_000);

    assertThat(new ChainVerifier(log.target(), line -> { }).verify(log.id(), true).problems()).singleElement()
        .asString().contains("does not continue shard 2");
    assertThatThrownBy(() -> open(PartitionReplay.END)).hasMessageContainingAll("the log of shard 2", "has a gap");
    assertThatThrownBy(() -> restore(chain().toNewest())).hasMessageContainingAll("the log of shard 2", "has a gap");
  }

  @Test
  void aSplitAtAnotherEntryIsRefused() throws IOException {
    log.backup(1_000);
    log.split(2_000, 1, MIDDLE);
    log.splits().replaceAll(split -> new Moment.Split(split.parent(), split.index() + 1, split.child(), MIDDLE));
    log.moment(3_000);

    assertThatThrownBy(() -> open(PartitionReplay.END)).hasMessageContaining("lacks the split that makes shard 2");
    assertThatThrownBy(() -> restore(chain().toNewest())).hasMessageContaining("lacks the split that makes shard 2");
  }

  /** Right after the commit, the child's store is the same as the parent's. */
  @Test
  void aBackupOfUntrimmedHalvesRestoresEachPartitionOnce() throws IOException {
    split(2_000);
    log.backup(2_000, 0, MIDDLE);

    assertThat(problems()).isEmpty();
    try (PartitionReplay replay = open(PartitionReplay.END)) {
      assertThat(replay.export(line -> { }).entries()).isOne();
    }
    assertThat(restore(chain().toNewest())).containsExactly(LOWER_NAMES, NAMES.size() - LOWER_NAMES);
  }

  @Test
  void halfAShardThatIsRecordedAsAWholeOneIsRefused() throws IOException {
    split(2_000);
    log.append(LogEntry.trim(ScriptedLog.LEVEL, 2_000, LOWER, 99));
    log.backup(2_000);

    assertRefused("0000000000000000 to 7fffffffffffffff, and the manifest says 0000000000000000 to ffffffffffffffff");
  }

  @Test
  void aWholeShardThatIsRecordedAsAHalfIsRefused() throws IOException {
    log.backup(2_000, 0, MIDDLE);

    assertRefused("0000000000000000 to ffffffffffffffff, and the manifest says");
  }

  private void assertRefused(String cause) throws IOException {
    assertThat(problems()).isNotEmpty().allMatch(problem -> problem.contains(cause));
    assertThatThrownBy(() -> open(PartitionReplay.END)).hasMessageContaining(cause);
    assertThatThrownBy(() -> restore(chain().toNewest())).hasMessageContaining(cause);
  }
}
