package io.borough.verticles.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.actor.PipelineState.Event;
import io.borough.verticles.actor.PipelineState.Transition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of a pipeline's transitions, and the page that shows it. */
@UnitTest
class PipelineStateTest {
  private static final Path PAGE = Path.of("../docs/internals/turns.md");

  @Test
  void noRowHidesAnother() {
    assertThat(PipelineState.TRANSITIONS).allSatisfy(row -> assertThat(row.from().on(row.event())).isSameAs(row));
  }

  @Test
  void thePageHasExactlyTheTransitions() throws IOException {
    assertThat(find("\\| `([A-Z]+)` \\| `(\\w+)` \\| `(\\w+)` \\| (at once)?")
        .map(row -> new Transition(PipelineState.valueOf(row.group(1)), Event.valueOf(row.group(2)),
            PipelineState.valueOf(row.group(3)), row.group(4) != null)))
        .containsExactlyElementsOf(PipelineState.TRANSITIONS);
  }

  @Test
  void theDiagramHasExactlyTheChangesOfState() throws IOException {
    assertThat(find(" +(\\w+) --> (\\w+): (.+)").flatMap(arrow ->
        Stream.of(arrow.group(3).split(", ")).map(event -> arrow.group(1) + " " + event + " " + arrow.group(2))))
        .containsExactlyInAnyOrderElementsOf(PipelineState.TRANSITIONS.stream().filter(row -> row.from() != row.to())
            .map(row -> row.from() + " " + row.event() + " " + row.to()).toList());
  }

  private static Stream<MatchResult> find(String lineStart) throws IOException {
    return Pattern.compile("(?m)^" + lineStart).matcher(Files.readString(PAGE)).results();
  }
}
