package io.borough.verticles.release;

import io.borough.testing.NodeTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This build opens what each release has stored through {@code borough-cluster}. Only this module has both that module
 * and the records. A failure is corrected in the product, never in a record.
 */
@NodeTest
class ReleasedSharedDataTest {
  private static List<Release> releases() throws IOException {
    return Release.allOf(Path.of("..", "borough-verticles", "tools")).stream()
        .filter(release -> release.cluster().has("data.txt")).toList();
  }

  static List<Release> earlierReleases() throws IOException {
    return releases().subList(0, releases().size() - 1);
  }

  @Test
  void everyKeyOfTheNewestReleaseFindsItsEntryAndCountersAndTokensGoOn(@TempDir Path folder) throws Exception {
    everyKeyFindsItsEntryAndCountersAndTokensGoOn(releases().get(releases().size() - 1), folder);
  }

  @ParameterizedTest
  @MethodSource("earlierReleases")
  void everyKeyFindsItsEntryAndCountersAndTokensGoOn(Release release, @TempDir Path folder) throws Exception {
    Release cluster = release.cluster();
    try (ReleasedProgram program = new ReleasedProgram(cluster)) {
      program.start(cluster.unpack(folder));
      cluster.facts("data.txt").assertAmong(program.read("read"));
    }
  }
}
