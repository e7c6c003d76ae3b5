package io.borough.verticles.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which files of a log stay for its backup. */
@UnitTest
class KeptLogTest {
  @TempDir
  private Path replica;
  private Path log;
  private KeptLog kept;

  @BeforeEach
  void writeLog() throws IOException {
    log = Files.createDirectory(replica.resolve("current"));
    for (String name : List.of("log_0-9", "log_10-19", "log_20-29", "log_inprogress_30")) {
      Files.writeString(log.resolve(name), "ten bytes.");
    }
    kept = new KeptLog(log);
  }

  private void purge(long index) throws IOException {
    kept.keep(index);
    for (SegmentFile file : SegmentFile.list(log)) {
      if (file.first() <= index) {
        Files.delete(file.path());
      }
    }
  }

  private List<Long> firsts(String folder) throws IOException {
    return SegmentFile.list(replica.resolve(folder)).stream().map(SegmentFile::first).toList();
  }

  @ParameterizedTest
  @CsvSource({"8, 30, 3", "9, 30, 2", "-1, 29, 2", "29, 30, 0", "-1, 0, 0"})
  void theNewestOfTheNeededFilesStayWithinTheirBytes(long afterIndex, long maxBytes, int count) throws IOException {
    kept.need(new KeptLog.Need(afterIndex, maxBytes, false));
    purge(29);
    assertThat(firsts("kept")).isEqualTo(List.of(0L, 10L, 20L).subList(3 - count, 3));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPurgeDropsKeptFilesUnlessTheirNeedIsFirm(boolean isFirm) throws IOException {
    kept.need(new KeptLog.Need(-1, 100, isFirm));
    purge(19);
    kept.drop(19, false);
    assertThat(kept.has(19)).isEqualTo(isFirm);
    kept.drop(19, true);
    assertThat(kept.has(19)).isFalse();
  }

  @Test
  void aRestartedReplicaKeepsItsLogBeforeItKnowsTheRing() throws IOException {
    purge(9);
    kept.need(new KeptLog.Need(-1, 100, false));
    kept.trim();
    kept = new KeptLog(log);
    purge(19);
    assertThat(firsts("kept")).containsExactly(10L);
    kept.need(KeptLog.Need.NOTHING);
    kept.trim();
    assertThat(replica.resolve("kept")).doesNotExist();
  }

  @Test
  void entriesAreLinkedFromBothFoldersUnlessOneIsMissing() throws IOException {
    kept.need(new KeptLog.Need(-1, 100, false));
    purge(19);
    assertThat(kept.link(19, 30, replica.resolve("whole"))).isTrue();
    assertThat(firsts("whole")).containsExactly(10L, 20L, 30L);
    Files.delete(log.resolve("log_20-29"));
    assertThat(kept.link(19, 30, replica.resolve("gap"))).isFalse();
    assertThat(replica.resolve("gap")).doesNotExist();
  }

  @Test
  void aDamagedFileIsNamed() {
    assertThatThrownBy(() -> KeptLog.read(log, 0, 5, (term, index, content) -> { }))
        .hasMessageContaining("log_0-9 is damaged");
  }
}
