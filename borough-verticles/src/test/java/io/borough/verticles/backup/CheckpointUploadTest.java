package io.borough.verticles.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.borough.error.ErrorCode;
import io.borough.error.StorageException;
import io.borough.impl.async.Ticker;
import io.borough.testing.UnitTest;
import io.borough.verticles.backup.store.BackupId;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stored file has the hash by which it is named. */
@UnitTest
class CheckpointUploadTest {
  @ParameterizedTest
  @ValueSource(strings = {"cable", "tab", "tables"})
  void aFileThatChangesAfterItWasHashedIsNotStored(String changed, @TempDir Path from, @TempDir Path to)
      throws IOException {
    Path table = Files.writeString(Files.createDirectory(from.resolve("1")).resolve("7.sst"), "table");
    BackupId id = BackupId.of("0123abcd-0000-4000-8000-000000000000", 1);
    BackupTarget target = new BackupTarget(BackupStores.open("backup.to", to.toString()));
    CheckpointUpload upload = new CheckpointUpload(id, from, target, new ReadPace(1_000_000, Ticker.SYSTEM),
        hashed -> assertDoesNotThrow(() -> Files.writeString(hashed, changed)), new LongAdder());
    assertThatThrownBy(() -> upload.run(new HashMap<>())).hasMessageContaining(table + " has changed")
        .isInstanceOfSatisfying(StorageException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT_DATA));
    assertThat(target.shareable(id)).isEmpty();
  }
}
