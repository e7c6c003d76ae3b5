package io.borough.verticles.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.NodeTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The recorded small programs report on this build what they have reported on their release. A failure is
 * corrected in the product, never in a record. {@code -Dborough.program=TEXT} runs those with that text in their names.
 */
@NodeTest
class ReleasedBehaviourTest {
  static List<Named<Release>> programs() throws IOException {
    List<Named<Release>> programs = new ArrayList<>();
    for (Release release : Release.allOf(Path.of("..", "borough-verticles", "tools"))) {
      release.programs().forEach(program -> programs.add(Named.of(release + "/" + program, program)));
    }
    programs.removeIf(program -> !program.getName().contains(System.getProperty("borough.program", "")));
    return programs;
  }

  @ParameterizedTest
  @MethodSource("programs")
  @Timeout(300)
  void aProgramHasTheResultsOfItsRelease(Release recorded, @TempDir Path folder) throws Exception {
    Facts released = recorded.facts("results.txt");
    Facts seen = run(recorded, folder);
    released.assertAmong(seen);
    assertThat(seen.missingFrom(released)).as("what only this build reports").isEmpty();
  }

  private static Facts run(Release recorded, Path folder) throws Exception {
    try (ReleasedProgram program = new ReleasedProgram(recorded)) {
      return program.run(folder);
    }
  }
}
