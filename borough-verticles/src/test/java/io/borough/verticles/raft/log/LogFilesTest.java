package io.borough.verticles.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log of four files with ten entries and 100 bytes each. */
@UnitTest
class LogFilesTest {
  private static final long ANY = Long.MAX_VALUE;

  @TempDir
  Path folder;

  private LogFiles log;

  @BeforeEach
  void write() throws IOException {
    for (String name : List.of("log_0-9", "log_10-19", "log_20-29", "log_inprogress_30")) {
      Files.write(folder.resolve(name), new byte[100]);
    }
    log = LogFiles.read(folder);
  }

  /** The log is the only copy of what the store has not flushed. */
  @Test
  void nothingFromTheSnapshotsLastEntryOnIsPurged() {
    for (long snapshot = -1; snapshot < 40; snapshot++) {
      assertThat(log.purgeIndex(snapshot, ANY, 0, ANY, 0)).isEqualTo(Math.min(29, snapshot / 10 * 10 - 1));
    }
  }

  @Test
  void theTighterOfTheTwoBoundsDecides() {
    assertThat(log.purgeIndex(35, 0, 300, ANY, 0)).isEqualTo(-1);
    assertThat(log.purgeIndex(35, 0, 199, ANY, 0)).isEqualTo(19);
    assertThat(log.purgeIndex(35, 19, 300, ANY, 0)).isEqualTo(9);
  }

  @Test
  void forAFollowerThatCatchesUpTheWiderOfTwoBoundsDecides() {
    assertThat(log.purgeIndex(35, 0, 0, 19, 0)).isEqualTo(9);
    assertThat(log.purgeIndex(35, 20, 0, 5, 0)).isEqualTo(19);
    assertThat(log.purgeIndex(35, ANY, 0, 5, 300)).isEqualTo(-1);
    assertThat(log.purgeIndex(35, ANY, 0, 5, 299)).isEqualTo(9);
    assertThat(log.purgeIndex(35, ANY, 0, 20, 300)).isEqualTo(19);
  }

  @Test
  void aCopyKeepsAllThatItNeedsWhileThatFitsItsRoom() {
    assertThat(new CopyRoom(300, 21).bytesFor(log, 19, 40)).isEqualTo(300);
    assertThat(log.purgeIndex(35, ANY, 0, 19, 300)).isEqualTo(9);
    assertThat(new CopyRoom(299, 21).bytesFor(log, 19, 40)).as("beyond the disk's room").isZero();
    assertThat(new CopyRoom(300, 20).bytesFor(log, 19, 40)).as("beyond the heap's room").isZero();
  }

  @Test
  void aCopyThatHasLostItsFirstEntryKeepsNothing() throws IOException {
    Files.delete(folder.resolve("log_0-9"));
    assertThat(CopyRoom.ANY.bytesFor(LogFiles.read(folder), 10, 40)).isEqualTo(300);
    assertThat(CopyRoom.ANY.bytesFor(LogFiles.read(folder), 9, 40)).isZero();
  }

  /** A crash can leave a log without an open file. */
  @Test
  void theNewestFileStays() throws IOException {
    Files.delete(folder.resolve("log_inprogress_30"));
    assertThat(LogFiles.read(folder).purgeIndex(29, ANY, 0, ANY, 0)).isEqualTo(19);
  }
}
