package io.borough.verticles.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.impl.message.backup.BackupMessages.CutShard;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import io.borough.verticles.raft.log.KeptLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The copy of a log that a node makes before it uploads. */
@UnitTest
class LogUploadTest {
  @Test
  void aLogThatWouldFillTheDiskIsNotCopied(@TempDir Path folder) throws IOException {
    CutShard cut = new CutShard("0123abcd-2", ShardId.of(1), UUID.randomUUID(), 9, 1);
    Path file = Files.createDirectory(folder.resolve(cut.shard().toString())).resolve("backlog");
    try (FileChannel sparse =
        FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.SPARSE)) {
      sparse.write(ByteBuffer.allocate(1), Files.getFileStore(folder).getUsableSpace());
    }

    assertThatThrownBy(new LogUpload(folder, List.of(cut), KeptLog::read, null)::run)
        .hasMessageContaining("more than half of the disk's");
    assertThat(file.getParent().toFile().list()).containsExactly("backlog");
  }
}
