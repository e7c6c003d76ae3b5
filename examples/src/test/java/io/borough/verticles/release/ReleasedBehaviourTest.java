package io.borough.verticles.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.NodeTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The small programs of each release report on this build what they have reported on that release. A failure is
 * corrected in the product, never in a record. {@code -Dborough.program=TEXT} runs those with that text in their names.
 */
@NodeTest
class ReleasedBehaviourTest {
  /** Programs that mostly wait. They begin first and run beside the others, and their results are compared last. */
  private static final Set<String> WAITING = Set.of("slow-stop", "exchanges-and-channels");
  private static final Map<Release, FutureTask<Facts>> BEGUN = new HashMap<>();

  @BeforeAll
  static void beginWaitingPrograms(@TempDir Path folder) throws IOException {
    for (Named<Release> program : programs()) {
      if (waits(program)) {
        FutureTask<Facts> task = new FutureTask<>(() -> run(program.getPayload(), folder.resolve(program.getName())));
        BEGUN.put(program.getPayload(), task);
        new Thread(task, program.getName()).start();
      }
    }
  }

  private static boolean waits(Named<Release> program) {
    return WAITING.contains(program.getPayload().toString());
  }

  static List<Named<Release>> programs() throws IOException {
    List<Named<Release>> programs = new ArrayList<>();
    for (Release release : Release.allOf(Path.of("..", "borough-verticles", "tools"))) {
      release.programs().forEach(program -> programs.add(Named.of(release + "/" + program, program)));
    }
    programs.removeIf(program -> !program.getName().contains(System.getProperty("borough.program", "")));
    programs.sort(Comparator.comparing(ReleasedBehaviourTest::waits));
    return programs;
  }

  @ParameterizedTest
  @MethodSource("programs")
  @Timeout(300)
  void aProgramHasTheResultsOfItsRelease(Release recorded, @TempDir Path folder) throws Exception {
    Facts released = recorded.facts("results.txt");
    Facts seen = BEGUN.containsKey(recorded) ? BEGUN.get(recorded).get() : run(recorded, folder);
    released.assertAmong(seen);
    assertThat(seen.missingFrom(released)).as("what only this build reports").isEmpty();
  }

  private static Facts run(Release recorded, Path folder) throws Exception {
    try (ReleasedProgram program = new ReleasedProgram(recorded.file("program.jar"))) {
      return program.run(folder);
    }
  }
}
