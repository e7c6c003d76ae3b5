package io.borough.verticles.cluster.lives;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.testing.UnitTest;
import io.borough.verticles.kit.history.Shrinker;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Sequences of lives as such: how they are chosen, written down and shortened. */
@UnitTest
class SequencesTest {
  private static List<Step> steps(String text) {
    return Step.parse(text);
  }

  private static LivesModel after(String text) {
    LivesModel model = new LivesModel();
    for (Step step : steps(text)) {
      assertThat(model.allows(step)).as("%s in %s", step, text).isTrue();
      model.done(step);
    }
    return model;
  }

  private static boolean allows(LivesModel model, String step) {
    return model.allows(steps(step).get(0));
  }

  @Test
  void aSeedStandsForOneSequence() {
    for (int seed = 0; seed < 300; seed++) {
      List<Step> sequence = StepGenerator.generate(seed, 3, 40);
      assertThat(StepGenerator.generate(seed, 3, 40)).isEqualTo(sequence);
      assertThat(Step.parse(Step.toString(sequence))).isEqualTo(sequence);
    }
  }

  /** Steps such as a clone need several others before them, so that small weights would leave them out of a run. */
  @Test
  void eachKindOfStepIsInAtLeastOneOfTenSequences() {
    List<List<Step>> sequences = IntStream.range(0, 400).mapToObj(LivesTest::sequenceOf).toList();
    for (StepKind kind : StepKind.values()) {
      assertThat(sequences.stream().filter(steps -> steps.stream().anyMatch(step -> step.kind() == kind)).count())
          .as("sequences with %s", kind).isGreaterThanOrEqualTo(40);
    }
  }

  /** A step that the model does not allow would be skipped silently. */
  @Test
  void theSequenceOfEveryBuildRunsEachKindOfStep() {
    after(LivesTest.EACH_KIND);
    assertThat(steps(LivesTest.EACH_KIND)).map(Step::kind).contains(StepKind.values());
  }

  @Test
  void aMajorityOfWholeCopiesMustServe() {
    assertThat(after("join:0").mustServe()).isTrue();
    assertThat(after("join:0,kill:0").mustServe()).isFalse();
    assertThat(after("join:0,join:1,settle,kill:0").mustServe()).isFalse();
    assertThat(after("join:0,join:1,join:2,settle,kill:0").mustServe()).isTrue();
    assertThat(after("join:0,join:1,join:2,settle,kill_all,flip:0,start:0,start:1").mustServe()).isFalse();
    assertThat(after("join:0,join:1,join:2,settle,kill_all,flip:0,start:0,start:1,start:2").mustServe()).isTrue();
  }

  /** While replicas are added, only the cluster knows how many are a majority. */
  @Test
  void aKillWhileTheClusterGrowsMayStopShards() {
    assertThat(after("join:0,join:1,join:2,kill:0").mustServe()).isFalse();
  }

  @Test
  void onlyOneCopyIsDamagedUntilTheClusterIsAtRest() {
    LivesModel model = after("join:0,join:1,join:2,settle,kill:0,kill:1,flip:0");
    assertThat(allows(model, "flip:1")).isFalse();
    assertThat(allows(model, "wipe:1")).isFalse();
    assertThat(allows(after("join:0,join:1,join:2,settle,kill:0,flip:0,settle,kill:1"), "wipe:1")).isTrue();
    assertThat(allows(after("join:0,kill:0"), "wipe:0")).isFalse();
  }

  @Test
  void whatAFailureDoesNotNeedIsLeftOut() {
    Random random = new Random(1);
    for (int round = 0; round < 100; round++) {
      int first = random.nextInt(20);
      int second = first + 1 + random.nextInt(20);
      List<Integer> all = IntStream.range(0, 41).boxed().toList();
      List<Integer> needed = List.of(first, second);
      assertThat(Shrinker.shrink(all, some -> some.containsAll(needed), 1_000)).isEqualTo(needed);
    }
  }

  @Test
  void shorteningEndsAfterSoManyTries() {
    List<List<Integer>> tried = new ArrayList<>();
    List<Integer> shortest = Shrinker.shrink(List.of(1, 2, 3, 4, 5, 6, 7, 8), some -> {
      tried.add(some);
      return some.contains(8);
    }, 2);
    assertThat(tried).hasSize(2);
    assertThat(shortest).contains(8).hasSizeLessThan(8);
  }
}
