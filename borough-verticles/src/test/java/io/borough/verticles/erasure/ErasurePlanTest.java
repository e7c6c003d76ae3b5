package io.borough.verticles.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.message.PurgeReason;
import io.borough.impl.message.erasure.PurgeMessages.PurgeState;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.RingShard;
import io.borough.impl.topology.ShardId;
import io.borough.testing.UnitTest;
import io.borough.verticles.erasure.ErasurePlan.Step;
import io.borough.verticles.erasure.ErasurePlan.ViewStage;
import io.borough.verticles.erasure.ErasurePlan.Wait;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

@UnitTest
class ErasurePlanTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final RingShard ROW = new RingShard(ShardId.of(1), 0, new UUID(1, 2), 1, A, List.of(A, B), null);
  private static final OpenErasure BEGUN = new OpenErasure("p", true, 7, 20, 0, 0);
  private static final OpenErasure SWEPT = BEGUN.sweptAt(30);

  // Each test changes some of these facts, with which a swept erasure can be completed.
  private boolean sweepDue = true;
  private long recorded = 7;
  private ViewStage views = ViewStage.PURGED;
  private ReplicaSurvey survey = surveyWith(30, PurgeReason.NONE);
  private RingShard row = ROW;

  private static ReplicaSurvey surveyWith(long purgedIndex, PurgeReason reason) {
    return new ReplicaSurvey(
        ROW, Map.of(A, PurgeState.of(30, PurgeReason.NONE, ""), B, PurgeState.of(purgedIndex, reason, "")));
  }

  private ErasurePlan plan(OpenErasure... open) {
    return new ErasurePlan(List.of(open), sweepDue, recorded, erasure -> views, survey, row);
  }

  @Test
  void aNewLeaderRepeatsAllButTheSweep() {
    recorded = 0;
    views = ViewStage.UNTRIED;
    survey = null;
    assertThat(plan(SWEPT).steps()).containsOnlyKeys(Step.RECORD, Step.REMOVE_ROWS, Step.SURVEY);
    assertThat(plan(SWEPT).waitsOf(SWEPT)).containsExactly(Wait.SURVEY, Wait.VIEWS, Wait.TARGET);
  }

  @Test
  void theSweepWaitsForTheStoreAndForOneAttemptAtTheViews() {
    views = ViewStage.UNTRIED;
    assertThat(plan(BEGUN).steps()).containsOnlyKeys(Step.REMOVE_ROWS);
    views = ViewStage.HAS_ROWS;
    assertThat(plan(BEGUN).steps()).containsOnlyKeys(Step.REMOVE_ROWS, Step.SWEEP);
    sweepDue = false;
    views = ViewStage.PURGING;
    assertThat(plan(BEGUN).steps()).containsOnlyKeys(Step.WATCH_VIEWS);
    assertThat(plan(BEGUN).waitsOf(BEGUN)).containsExactly(Wait.SWEEP, Wait.VIEWS);
  }

  @Test
  void onlyAFreshSurveyCompletesAndOnlyTheErasuresThatWaitForNothing() {
    OpenErasure unrecorded = new OpenErasure("q", true, 8, 21, 0, 30);
    assertThat(plan(SWEPT).steps()).containsOnlyKeys(Step.SURVEY);
    assertThat(plan(SWEPT, unrecorded).stepsAfterSurvey(true)).isEqualTo(Map.of(Step.COMPLETE, List.of(SWEPT)));
    assertThat(plan(SWEPT).stepsAfterSurvey(false)).isEmpty();
  }

  @Test
  void oneReplicaOrAChangedRowPreventsTheCompletion() {
    row = ROW.withReplicas(List.of(A));
    assertThat(plan(SWEPT).waitsOf(SWEPT)).containsExactly(Wait.REPLICAS);
    row = ROW;
    survey = surveyWith(29, PurgeReason.UPLOAD);
    assertThat(plan(SWEPT).stepsAfterSurvey(true)).isEmpty();
    survey = surveyWith(29, PurgeReason.KEPT_FOR_BACKUP);
    assertThat(plan(SWEPT).stepsAfterSurvey(true)).containsOnlyKeys(Step.BACK_UP_LOG);
  }

  /** Were it completed like the others, it would wait for itself. */
  @Test
  void thePurgeAfterASplitIsCompletedFirstAndNeedsNoViews() {
    OpenErasure ofSplit = OpenErasure.afterSplit(25, 0).sweptAt(30);
    assertThat(plan(ofSplit, SWEPT).stepsAfterSurvey(true))
        .isEqualTo(Map.of(Step.COMPLETE_AFTER_SPLIT, List.of(ofSplit)));
    views = ViewStage.UNTRIED;
    assertThat(plan(ofSplit).stepsAfterSurvey(false)).containsOnlyKeys(Step.COMPLETE_AFTER_SPLIT);
  }
}
