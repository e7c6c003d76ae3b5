package io.borough.verticles.raft.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.message.PurgeReason;
import io.borough.testing.UnitTest;
import io.borough.verticles.raft.offline.GroupSeed;
import io.borough.verticles.statemachine.PurgeWait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The copies of replicas that an erasure waits for. */
@UnitTest
class ReplicaFoldersTest {
  @Test
  void theCopyOfAnInterruptedRecoveryIsNamedUntilItIsGone(@TempDir Path shards) throws IOException {
    Path copy = Files.createDirectory(new GroupSeed(shards, new UUID(1, 2)).folder());
    ReplicaFolders folders = new ReplicaFolders(shards);
    assertThat(folders.waitsForCopies(List.of()))
        .isEqualTo(new PurgeWait(PurgeReason.RECOVERY_FOLDER, copy.getFileName().toString()));

    GroupSeed.clean(shards);
    assertThat(folders.waitsForCopies(List.of())).isNull();
  }
}
