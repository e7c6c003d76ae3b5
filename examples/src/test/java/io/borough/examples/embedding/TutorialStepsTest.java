package io.borough.examples.embedding;

import io.borough.testing.ProcessTest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows all of docs/start/tutorial.md. */
@ProcessTest
class TutorialStepsTest {
  @Test
  void everyCommandHasTheResultThatThePageShows(@TempDir Path folder) throws IOException {
    try (TutorialReader reader = new TutorialReader(folder)) {
      reader.follow(TutorialBlock.all(), block -> true);
    }
  }
}
