package io.borough.verticles.release;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.NodeTest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The target has a backup of feature level 11, an erasure that the release began after it, and one by this build. */
@NodeTest
class ReleasedBackupErasureTest {
  private static final String BACKUP = "212c20ed-5";

  @TempDir
  private Path folder;

  private static String run(Map<String, String> environment, String... arguments) throws Exception {
    CommandRunner.Result result = CommandRunner.IN_PROCESS.run(environment, List.of(arguments));
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out();
  }

  @Test
  void theRestoredClusterHasNeitherPartition() throws Exception {
    Release release = Release.all().stream().filter(each -> each.toString().equals("level-11")).findAny().orElseThrow();
    try (ReleasedProgram program = new ReleasedProgram(release)) {
      program.start(release.unpack(folder));
      run(program.gateway().environment(), "erase", "desk/flushed");
      program.stop();

      Path restored = folder.resolve("restored/data");
      assertThat(run(Map.of(), "restore", "--from", folder.resolve("files/backups").toString(), "--backup", BACKUP,
          "--data", restored.toString())).contains("they were erased: 2");
      program.start(restored);

      assertThat(await(program.node().partitions("").collect(Collectors.toList())))
          .contains("desk/flushed-in", "counter/exported").doesNotContain("desk/flushed", "erased/open");
    }
  }
}
