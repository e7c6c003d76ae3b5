package io.borough.verticles.raft.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.error.StorageException;
import io.borough.testing.UnitTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@UnitTest
class MaxEntrySizeFileTest {
  @TempDir
  private Path folder;

  /** With a smaller limit Ratis could not read the logs, and without the file the node would not start. */
  @Test
  void aChangedByteNeverLowersTheLimit() throws IOException {
    assertThat(MaxEntrySizeFile.of(folder, 1_048_576)).isEqualTo(1_048_576);
    Path file = folder.resolve("max-entry-bytes");
    for (String changed : new String[] {"0048576", "1:48576", "x"}) {
      Files.writeString(file, changed);
      assertThat(MaxEntrySizeFile.of(folder, 1_000)).as(changed).isEqualTo(1_048_576);
    }
  }

  @Test
  void anEarlierVersionRaisesTheLimitWithoutTheCopy() throws IOException {
    MaxEntrySizeFile.of(folder, 1_000_000);
    Files.writeString(folder.resolve("max-entry-bytes"), "2000000");
    assertThat(MaxEntrySizeFile.of(folder, 1_000)).isEqualTo(2_000_000);
  }

  @Test
  void withoutAReadableCopyTheNodeSaysWhatToWrite() throws IOException {
    Files.writeString(folder.resolve("max-entry-bytes"), "x");
    assertThatThrownBy(() -> MaxEntrySizeFile.of(folder, 1_000)).isInstanceOf(StorageException.class)
        .hasMessageContaining("maxEntryBytes");
  }
}
