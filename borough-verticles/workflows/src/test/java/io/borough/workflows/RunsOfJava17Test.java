package io.borough.workflows;

import static io.borough.workflows.WorkflowState.CANCELLED;
import static io.borough.workflows.WorkflowState.SUCCEEDED;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.borough.Borough;
import io.borough.error.HandlerException;
import io.borough.junit5.BoroughTest;
import io.borough.junit5.Deploy;
import io.borough.testing.Futures;
import io.borough.testing.ListStream;
import io.borough.testing.NodeTest;
import io.borough.workflows.Survey.Catalog;
import io.borough.workflows.Survey.Star;
import io.borough.workflows.impl.engine.SavedRuns;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs that were stored on Java 17 have digests of other digits for their floating-point numbers. */
@NodeTest
@BoroughTest(callSeconds = 60)
class RunsOfJava17Test {
  private static final Path EXPORTS = Path.of("src/test/resources/java-17");

  @Deploy
  static Future<Void> deploy(Borough node) {
    return Survey.deploy(node);
  }

  private static Survey imported(Borough borough, String kind, String name) throws IOException {
    String partition = kind + "/" + name;
    Buffer export = Buffer.buffer(Files.readAllBytes(EXPORTS.resolve(kind + ".jsonl")));
    borough.partition(partition).importFrom(new ListStream<>(List.of(export), null)).await();
    return borough.service(Survey.class, partition);
  }

  private static void awaitState(Survey run, WorkflowState state) {
    await().atMost(Futures.PATIENCE).untilAsserted(() -> assertThat(run.status().await())
        .returns(null, WorkflowStatus::blockedBy).returns(state, WorkflowStatus::state));
  }

  private static int stars(Borough borough) {
    return borough.service(Catalog.class, "catalog/stars").size().await();
  }

  @ParameterizedTest
  @ValueSource(strings = {"named", "inferred"})
  void aRunContinuesAndMakesOnlyItsRemainingCall(String kind, Borough borough) throws IOException {
    int before = stars(borough);
    Survey run = imported(borough, kind, "continued");
    run.go().await();
    awaitState(run, SUCCEEDED);
    assertThat(stars(borough)).isEqualTo(before + 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"named", "inferred"})
  void aCancelledRunUndoesItsSteps(String kind, Borough borough) throws IOException {
    int before = stars(borough);
    Survey run = imported(borough, kind, "cancelled");
    run.cancel().await();
    awaitState(run, CANCELLED);
    assertThat(stars(borough)).isEqualTo(before - 2);
  }

  @Test
  void onlyTheFirstInputRepeatsTheStart(Borough borough) throws IOException {
    Survey run = imported(borough, "named", "repeated");
    Star star = Survey.STAR;
    run.start(star).await();
    Star other = new Star(0, star.radius(), 33_554_448L, star.masses(), star.orbits(), star.notes());
    assertThatThrownBy(run.start(other)::await).isInstanceOfSatisfying(HandlerException.class,
        refusal -> assertThat(refusal.reason()).isEqualTo("OTHER_INPUT"));
  }

  @Test
  void theCheckOfSavedRunsFindsNoChangedStepOrUndo(@TempDir Path folder) throws IOException {
    Files.copy(EXPORTS.resolve("inferred.jsonl"), folder.resolve("run.jsonl"));
    Workflows.assertReplays(Survey.INFERRED, folder);
    assertThat(SavedRuns.check(Survey.INFERRED.code(), Map.of(), SavedRuns.read(folder.resolve("run.jsonl"))))
        .as("a warning of other arguments").isNull();
    Files.copy(EXPORTS.resolve("named.jsonl"), folder.resolve("run.jsonl"), REPLACE_EXISTING);
    Workflows.assertReplays(Survey.NAMED, folder);
  }
}
