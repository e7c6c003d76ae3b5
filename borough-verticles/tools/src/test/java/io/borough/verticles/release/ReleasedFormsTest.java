package io.borough.verticles.release;

import io.borough.testing.NodeTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each form of a value that a release has stored is read as that release reads it, in each place. */
@NodeTest
class ReleasedFormsTest {
  @TempDir
  private Path folder;

  static List<Release> records() throws IOException {
    return Release.all().stream().map(Release::forms).filter(forms -> forms.has("data.txt")).toList();
  }

  @ParameterizedTest
  @MethodSource("records")
  void theFolderHasTheSameValuesAndItsRunsEndAlike(Release forms) throws Exception {
    assertReads(forms, forms.unpack(folder), "read", "data.txt");
  }

  @ParameterizedTest
  @MethodSource("records")
  void theBackupHasTheSameValuesAndItsRunsEndAlike(Release forms) throws Exception {
    assertReads(forms, forms.restore(CommandRunner.IN_PROCESS, folder), "readRestored", "restored.txt");
  }

  @ParameterizedTest
  @MethodSource("records")
  void aRepeatedRequestGetsItsStoredReply(Release forms) throws Exception {
    assertReads(forms, Zips.unpack(forms.file("reply.zip"), folder.resolve("data")), "readReply", "reply.txt");
  }

  private static void assertReads(Release forms, Path data, String method, String facts) throws Exception {
    try (ReleasedProgram program = new ReleasedProgram(forms)) {
      program.start(data);
      forms.facts(facts).assertAmong(program.read(method));
    }
  }
}
