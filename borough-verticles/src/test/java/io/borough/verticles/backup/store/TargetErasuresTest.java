package io.borough.verticles.backup.store;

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

/** The format of a target's records of erasures, and how long they stay. */
@UnitTest
class TargetErasuresTest {
  private static final String NAME =
      "erasures/0123abcd/v1-fffffffffffffffe-420d772e85d8d038955800a21c15197ed64683c44e51400645bbc7e3b9c68bcf-7-1500-";

  @TempDir
  private Path folder;

  private StoredChain stored;
  private BackupTarget target;

  @BeforeEach
  void open() {
    stored = new StoredChain(new FolderStore(folder));
    target = stored.target();
  }

  private ErasureRecord add(long revision, long lastAttempt) {
    ErasureRecord erasure = new ErasureRecord(-2, ErasureRecord.hashOf("größe/€"), revision, 1_500, lastAttempt);
    target.erasures().add(stored.id(1), erasure);
    return erasure;
  }

  private List<ErasureRecord> list() {
    return target.erasures().list(stored.id(1));
  }

  @Test
  void anErasureHasTheseNamesAndIsListedOnce() {
    ErasureRecord complete = add(7, 3);
    add(7, ErasureRecord.PURGING);
    add(7, 2);

    assertThat(target.list("erasures/")).containsOnlyKeys(NAME + "purging", NAME + 2, NAME + 3);
    assertThat(list()).containsExactly(complete);
    assertThat(target.erasures().list(BackupId.of(StoredChain.OTHER, 1))).isEmpty();
  }

  @Test
  void aRecordThatCannotBeReadIsNeverPassedOver() throws IOException {
    target.put("erasures/0123abcd/.DS_Store", new byte[0]);
    assertThat(list()).isEmpty();
    Path record = Files.createFile(folder.resolve(NAME));
    assertThatThrownBy(this::list).hasMessageContaining(NAME + " is damaged");
    Files.move(record, record.resolveSibling("v2-later"));
    assertThatThrownBy(this::list).hasMessageContaining("has format 2");
  }

  @Test
  void aRecordStaysWhileABackupMayHoldItsBytes() throws IOException {
    stored.moments(3, 1, 2, 3);
    add(7, ErasureRecord.PURGING);
    ErasureRecord complete = add(7, 2);
    ErasureRecord purging = add(8, ErasureRecord.PURGING);

    target.prune(stored.id(3), 2);
    assertThat(list()).containsExactly(complete, purging);
    assertThat(target.erasures().holders(stored.id(1), 2)).containsExactly(stored.id(2));
    target.prune(stored.id(3), 1);
    assertThat(list()).containsExactly(purging);
    assertThat(target.erasures().holders(stored.id(1), 2)).isEmpty();
  }

  @Test
  void aLogOrAFileWithoutACompleteBackupHoldsBytesToo() throws IOException {
    stored.moments(3, 2, 3);
    Files.delete(folder.resolve(stored.id(2).manifest()));

    assertThat(target.erasures().holders(stored.id(1), 2)).containsExactly(stored.id(1), stored.id(2));
  }
}
