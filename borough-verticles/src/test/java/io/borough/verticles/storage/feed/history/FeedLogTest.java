package io.borough.verticles.storage.feed.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.borough.impl.topology.ShardId;
import io.borough.testing.ManualTicker;
import io.borough.testing.Seeds;
import io.borough.testing.UnitTest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.kit.disk.CrashedDisk;
import io.borough.verticles.kit.disk.RecordedFolder;
import io.borough.verticles.metrics.MetricValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@UnitTest
class FeedLogTest {
  private static final ShardId SHARD = ShardId.of(1);
  private static final long MAX_BYTES = 256 << 10; // in files of 4 KiB
  private static final String BYTES = "borough.feed.history.bytes";
  private static final String FAILURES = "borough.feed.history.failures.total";

  @TempDir
  private Path root;

  private final ManualTicker ticker = new ManualTicker();
  private FeedLogs logs = new FeedLogs(MAX_BYTES, 0, ticker);

  @Test
  void aFileIsTheseBytes() throws IOException {
    byte[] literal = HexFormat.of().parseHex("42464544" + "01"
        + "00000002" + "0000000000000007" + "0000000000000009" + "3667c7e5" + "6869"
        + "00000000" + "0000000000000009" + "000000000000000a" + "9b6a5ad9");
    Path file = root.resolve("history/0000000000000000007.feed");
    try (FeedLog log = logs.open(SHARD, root, 7)) {
      log.append(7, 9, new byte[] {'h', 'i'});
      log.append(9, 10, new byte[0]);
    }
    assertThat(file).hasBinaryContent(literal);

    List<String> records = new ArrayList<>();
    try (FeedLog log = logs.open(SHARD, root, 10)) {
      log.read(8, (after, last, content) ->
          records.add(after + " " + last + " " + new String(content, StandardCharsets.UTF_8)));
    }
    assertThat(records).containsExactly("7 9 hi", "9 10 ");

    literal[4] = 2;
    Files.write(file, literal);
    try (FeedLog log = logs.open(SHARD, root, 10)) {
      assertThat(log.floor()).as("with a file of a later version").isEqualTo(10);
    }
  }

  /** The store has no log of its own, so after a kill it is behind the files and applies entries again. */
  @Test
  void openingCutsTheFilesToTheStoresRevision() {
    for (long revision : List.of(0L, 1L, 37L, 199L, 200L)) {
      try (FeedLog log = logs.open(SHARD, root, 0)) {
        append(log, 0, 200);
      }
      try (FeedLog log = logs.open(SHARD, root, revision)) {
        assertThat(readAll(log, 0)).isEqualTo(revision);
        append(log, revision, 250);
        assertThat(readAll(log, 0)).isEqualTo(250);
      }
    }
    assertThat(metric(FAILURES)).isZero();
  }

  @Test
  void filesThatEndBeforeTheStoresRevisionAreDeleted() {
    try (FeedLog log = logs.open(SHARD, root, 0)) {
      append(log, 0, 200);
    }
    try (FeedLog log = logs.open(SHARD, root, 201)) {
      assertThat(bytesOnDisk()).isZero();
      append(log, 201, 210);
      assertThat(List.of(log.floor(), readAll(log, 200), readAll(log, 201))).containsExactly(201L, 200L, 210L);
    }
  }

  @Test
  void aRecordThatDoesNotContinueTheHistoryBeginsAnother() {
    try (FeedLog log = logs.open(SHARD, root, 0)) {
      append(log, 0, 100);
      append(log, 150, 160);
      assertThat(List.of(log.floor(), readAll(log, 50), readAll(log, 150))).containsExactly(150L, 50L, 160L);
    }
  }

  @Test
  void aDamagedOrMissingFileTakesTheHistoryBeforeItAlong() throws IOException {
    for (boolean isMissing : List.of(false, true)) {
      try (FeedLog log = logs.open(SHARD, root, 0)) {
        append(log, 0, 200);
      }
      List<Path> files = DurableFiles.list(root.resolve(FeedLogs.FOLDER));
      byte[] bytes = Files.readAllBytes(files.get(2));
      bytes[bytes.length - 1] ^= 1;
      Files.write(files.get(2), bytes);
      if (isMissing) {
        Files.delete(files.get(2));
      }
      long next = FeedSegment.afterOf(files.get(3));
      try (FeedLog log = logs.open(SHARD, root, 200)) {
        assertThat(readAll(log, 0)).isEqualTo(isMissing ? FeedSegment.afterOf(files.get(2)) : next - 1);
        assertThat(log.floor()).isEqualTo(next);
        assertThat(readAll(log, next)).isEqualTo(200);
        assertThat(files.get(0)).doesNotExist();
      }
    }
    assertThat(metric(FAILURES)).isEqualTo(2);
  }

  @Test
  void aPowerCutAtAnyMomentLeavesARunThatEndsWithTheStore() throws IOException {
    long seed = Seeds.forTest();
    System.out.println("power cuts of a history: -Dborough.seed=" + seed);
    Random random = new Random(seed);
    RecordedFolder recorded = new RecordedFolder(Files.createDirectory(root.resolve("recorded")));
    try (FeedLog log = new FeedLogs(16 << 10, 0, ticker).open(SHARD, recorded.path(), 0)) {
      append(log, 0, 120);
    }
    for (int trial = 0; trial < 100; trial++) {
      Path left = root.resolve("trial-" + trial);
      CrashedDisk.Loss loss = CrashedDisk.Loss.values()[trial % CrashedDisk.Loss.values().length];
      CrashedDisk.write(recorded, 1 + random.nextInt(recorded.count()), loss, random, left);
      long revision = random.nextInt(121);
      try (FeedLog log = logs.open(SHARD, left, revision)) {
        append(log, revision, 130);
        long floor = log.floor();
        while (readAll(log, floor) < 130) {
          assertThat(log.floor()).as("after a read that has met a gap").isGreaterThan(floor);
          floor = log.floor();
        }
      }
    }
  }

  @Test
  void aBusyShardEvictsItsOwnHistoryAndNotThatOfAQuietOne() throws IOException {
    try (FeedLog quiet = logs.open(SHARD, Files.createDirectory(root.resolve("quiet")), 0);
        FeedLog busy = logs.open(ShardId.of(2), Files.createDirectory(root.resolve("busy")), 0)) {
      append(quiet, 0, 100);
      append(busy, 0, 5_000);
      assertThat(bytesOnDisk()).isEqualTo(metric(BYTES)).isBetween(MAX_BYTES * 9 / 10, MAX_BYTES);
      assertThat(readAll(quiet, 0)).isEqualTo(100);
      assertThat(readAll(busy, 0)).isZero();
      assertThat(readAll(busy, busy.floor())).isEqualTo(5_000);
    }
    assertThat(metric(BYTES)).isZero();
  }

  @Test
  void aLowerBoundHoldsFromTheOpeningAndNoBoundLeavesNoFiles() {
    try (FeedLog log = logs.open(SHARD, root, 0)) {
      append(log, 0, 1_000);
    }
    try (FeedLog log = new FeedLogs(20_000, 0, ticker).open(SHARD, root, 1_000)) {
      assertThat(bytesOnDisk()).isBetween(10_000L, 20_000L);
      assertThat(readAll(log, log.floor())).isEqualTo(1_000);
    }
    assertThat(new FeedLogs(0, 0, ticker).open(SHARD, root, 1_000)).isNull();
    assertThat(root).isEmptyDirectory();
  }

  @Test
  void aReadBeginsAtAnyRevisionOfALargeFile() {
    logs = new FeedLogs(1 << 30, 0, ticker);
    for (long revision : List.of(0L, 6_000L)) { // the second opening has no offsets from writing
      try (FeedLog log = logs.open(SHARD, root, revision)) {
        append(log, revision, 6_000);
        for (long from = 5_999; from >= 0; from -= 599) {
          assertThat(readAll(log, from)).isEqualTo(6_000);
        }
      }
    }
  }

  @Test
  void aDiskThatRefusesEndsTheHistoryOnceUntilItTakesFilesAgain() throws IOException {
    Path group = Files.createDirectory(root.resolve("group"));
    try (FeedLog log = logs.open(SHARD, group, 0)) {
      append(log, 0, 100);
      DurableFiles.delete(group);
      append(log, 100, 200);
      ticker.advanceMs(FeedLog.PAUSE_MS + 1);
      append(log, 200, 300);
      assertThat(List.of(log.floor(), metric(FAILURES))).containsExactly(300L, 1L);

      Files.createDirectory(group);
      append(log, 300, 310);
      ticker.advanceMs(FeedLog.PAUSE_MS + 1);
      append(log, 310, 400);
      assertThat(List.of(log.floor(), readAll(log, 310), metric(FAILURES))).containsExactly(310L, 400L, 1L);
    }
  }

  @Test
  void theHistoryLeavesTheSpaceThatWritesNeed() {
    try (FeedLog log = logs.open(SHARD, root, 0)) {
      append(log, 0, 100);
      log.yieldSpace();
      assertThat(log.floor()).isZero();
    }
    logs = new FeedLogs(MAX_BYTES, Long.MAX_VALUE, ticker);
    try (FeedLog log = logs.open(SHARD, root, 100)) {
      log.yieldSpace();
      ticker.advanceMs(FeedLog.PAUSE_MS + 1);
      append(log, 100, 110);
      assertThat(List.of(log.floor(), bytesOnDisk(), metric(FAILURES))).containsExactly(110L, 0L, 1L);
    }
  }

  /** A thread may be interrupted when its node stops, which would close a channel and so end the history. */
  @Test
  void anInterruptLosesNoHistory() {
    try (FeedLog log = logs.open(SHARD, root, 0)) {
      Thread.currentThread().interrupt();
      append(log, 0, 100);
      assertThat(readAll(log, 0)).isEqualTo(100);
    } finally {
      Thread.interrupted();
    }
  }

  @Test
  void aReaderBesideAppendsAndEvictionsFindsNoDamage() {
    logs = new FeedLogs(16 << 10, 0, ticker);
    try (FeedLog log = logs.open(SHARD, root, 0)) {
      CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> append(log, 0, 3_000));
      while (!writing.isDone()) {
        readAll(log, log.floor());
      }
      writing.join();
    }
    assertThat(metric(FAILURES)).isZero();
  }

  @Test
  void aReaderBesideRewritesAndAppendsMissesNoRecord() throws IOException {
    try (FeedLog log = logs.open(SHARD, root, 0)) {
      LongStream.range(0, 8).forEach(revision -> log.append(revision, revision + 1, new byte[1_000]));
      AtomicBoolean over = new AtomicBoolean();
      CompletableFuture<Void> reading = CompletableFuture.runAsync(() -> {
        for (long from = 0; !over.get(); from = (from + 1) % 8) {
          List<Long> found = new ArrayList<>();
          log.read(from, (after, last, content) -> found.add(after));
          assertThat(found).startsWith(from);
        }
      });
      AtomicLong head = new AtomicLong(8);
      try {
        for (int round = 0; round < 10; round++) {
          log.rewrite((after, last, content) -> {
            if (after == 0) {
              append(log, head.get(), head.incrementAndGet());
            }
            return after < 8 ? new byte[content.length - 50] : content;
          });
        }
      } finally {
        over.set(true);
      }
      reading.join();
      assertThat(readAll(log, 8)).isEqualTo(head.get());
      assertThat(metric(BYTES)).isEqualTo(bytesOnDisk());
    }
    assertThat(metric(FAILURES)).isZero();
  }

  @Test
  void aFileThatCannotBeRewrittenIsDeletedWithThoseBeforeIt() throws IOException {
    try (FeedLog log = logs.open(SHARD, root, 0)) {
      append(log, 0, 200);
      Path blocked = Files.createDirectory(root.resolve("history/rewritten.tmp"));
      log.rewrite((after, last, content) -> last == 100 ? new byte[0] : content);
      assertThat(log.floor()).isBetween(100L, 150L);
      assertThat(readAll(log, log.floor())).isEqualTo(200);
      assertThat(metric(BYTES)).isEqualTo(bytesOnDisk());
      assertThat(blocked).doesNotExist();
    }
  }

  @Test
  void aRewriteOfALogThatClosesMeanwhileFailsAndTheNextOpeningDeletesItsCopy() {
    FeedLog closing = logs.open(SHARD, root, 0);
    append(closing, 0, 5);
    assertThatIOException().isThrownBy(() -> closing.rewrite((after, last, content) -> {
      closing.close();
      return new byte[0];
    }));
    try (FeedLog log = logs.open(SHARD, root, 5)) {
      assertThat(readAll(log, 0)).isEqualTo(5);
      assertThat(metric(BYTES)).isEqualTo(bytesOnDisk());
    }
  }

  private static void append(FeedLog log, long after, long last) {
    LongStream.range(after, last).forEach(revision -> log.append(revision, revision + 1, contentOf(revision + 1)));
  }

  private static byte[] contentOf(long revision) {
    byte[] content = new byte[(int) (revision * 37 % 300)];
    new Random(revision).nextBytes(content);
    return content;
  }

  /** Reads as far as the log goes, checks that every record is the next one, and returns the last revision. */
  private static long readAll(FeedLog log, long from) {
    AtomicLong reached = new AtomicLong(from);
    long before;
    do {
      before = reached.get();
      log.read(before, (after, last, content) -> {
        assertThat(after == reached.getAndSet(last) && Arrays.equals(content, contentOf(last))).as("%d", last).isTrue();
        return last % 500 != 0;
      });
    } while (reached.get() > before);
    return before;
  }

  private long bytesOnDisk() {
    try (Stream<Path> paths = Files.walk(root)) {
      return paths.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private long metric(String name) {
    return MetricValues.valueOf(logs, name);
  }
}
