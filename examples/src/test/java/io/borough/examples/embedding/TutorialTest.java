package io.borough.examples.embedding;

import io.borough.examples.embedding.TutorialBlock.Action;
import io.borough.testing.NodeTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/start/tutorial.md quickly. {@link TutorialStepsTest} adds each step's tests, and the HTTP calls. */
@NodeTest
class TutorialTest {
  @Test
  void everyStepCompilesAndTheApplicationPassesItsTests(@TempDir Path folder) throws IOException {
    List<TutorialBlock> blocks = TutorialBlock.all().stream()
        .filter(block -> !List.of(Action.START, Action.RESTART, Action.CURL).contains(block.action())).toList();
    TutorialBlock lastTest =
        blocks.stream().filter(block -> block.action() == Action.TEST).reduce((earlier, later) -> later).orElseThrow();
    try (TutorialReader reader = new TutorialReader(folder)) {
      reader.follow(blocks, lastTest::equals);
    }
  }
}
