package io.borough.verticles.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.NodeTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What Borough reaches by reflection is still there in the Ratis that it is built with. */
@NodeTest
class RatisPatchesTest {
  @TempDir
  private Path folder;

  /** Without the flag a restart on a busy machine logs a stack trace. */
  @Test
  void aReplicaHasTheFlagThatEndsItsStart() {
    assertThat(RatisPatches.START_COMPLETE).isNotNull();
  }

  /** Where the field is missing there is only a warning, and closing a log hangs once in a while. */
  @Test
  void theThreadThatEvictsALogsCacheEndsBeforeTheLogIsClosed() throws IOException {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    try (LogOnDisk disk = new LogOnDisk(folder.toFile(), -1)) {
      Set<Thread> evicting = new HashSet<>(Thread.getAllStackTraces().keySet());
      evicting.removeIf(thread -> before.contains(thread) || !thread.getName().contains("cacheEviction"));
      assertThat(evicting).hasSize(1);
      RatisPatches.stopCacheEviction(disk.log);
      assertThat(evicting).noneMatch(Thread::isAlive);
      assertThat(disk.log.isOpened()).isTrue();
    }
  }
}
