package io.borough.verticles.release;

import io.borough.testing.NodeTest;
import io.borough.verticles.raft.LogWorkers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The commands print what each release printed. A failure is corrected in the product, never in a record. */
@NodeTest
class ReleasedTablesTest {
  @TempDir
  private Path folder;

  static {
    LogWorkers.closeSoon();
  }

  static List<Release> releasesWithTables() throws IOException {
    return Release.all().stream().filter(release -> release.has("tables.txt")).toList();
  }

  /** A script that cuts a column out of a table would read another one. A new column needs a flag. */
  @ParameterizedTest
  @MethodSource("releasesWithTables")
  void theCommandsPrintTheTablesAndLinesOfTheRelease(Release release) throws Exception {
    try (ReleasedProgram program = new ReleasedProgram(release)) {
      program.start(release.unpack(folder));
      program.read("read");
      release.facts("tables.txt")
          .assertAmong(program.gateway().tables(CommandRunner.IN_PROCESS, release.script("table-commands.txt")));
    }
  }
}
