package io.borough.verticles.erasure;

import io.borough.impl.command.erasure.OpenErasure;
import io.borough.impl.topology.RingShard;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Names the next steps of a shard's erasures, and what each erasure waits for. Every step may be repeated, so a new
 * leader begins with nothing but the store's records.
 *
 * @param open the store's open erasures, by ascending revision
 * @param sweepDue whether the store has work for a step of the index sweep
 * @param recorded the last revision that this leader has recorded in the target of backups, or 0
 * @param views tells how far this leader has come with the views of an erasure that drops
 * @param survey this leader's last one, or null
 * @param row the shard in the current ring; needed only with a survey
 * @see "docs/internals/erasures.md"
 */
record ErasurePlan(List<OpenErasure> open, boolean sweepDue, long recorded, Function<OpenErasure, ViewStage> views,
    ReplicaSurvey survey, RingShard row) {
  /** What the leader does. Steps run side by side. */
  enum Step { RECORD, REMOVE_ROWS, WATCH_VIEWS, SWEEP, SURVEY, BACK_UP_LOG, COMPLETE_AFTER_SPLIT, COMPLETE }

  /** Why an erasure cannot be completed yet. */
  enum Wait { SWEEP, SURVEY, REPLICAS, VIEWS, TARGET }

  /** How far the views are with one erasure. {@code HAS_ROWS} follows an attempt that has not removed them all. */
  enum ViewStage { UNTRIED, HAS_ROWS, PURGING, PURGED }

  /** Returns the steps that may begin at any time, each with the erasures that it serves. */
  Map<Step, List<OpenErasure>> steps() {
    Map<Step, List<OpenErasure>> steps = new EnumMap<>(Step.class);
    add(steps, Step.RECORD, this::isUnrecorded);
    add(steps, Step.REMOVE_ROWS, each -> stageOf(each) == ViewStage.UNTRIED || stageOf(each) == ViewStage.HAS_ROWS);
    add(steps, Step.WATCH_VIEWS, each -> stageOf(each) == ViewStage.PURGING);
    // The views come first. A view in this shard asks for a purge too, and one sweep and one purge then serve both.
    add(steps, Step.SWEEP, each -> sweepDue && !each.isSwept() && stageOf(each) != ViewStage.UNTRIED);
    add(steps, Step.SURVEY, OpenErasure::isSwept);
    return steps;
  }

  /**
   * Returns the steps that may begin only when a survey has just ended, because its answers do not stay true. The purge
   * after a split is completed first, since all other erasures wait for it.
   *
   * @param mayAskShards whether the pause has ended that follows a search for the leftovers of splits
   */
  Map<Step, List<OpenErasure>> stepsAfterSurvey(boolean mayAskShards) {
    Map<Step, List<OpenErasure>> steps = new EnumMap<>(Step.class);
    add(steps, Step.BACK_UP_LOG, each -> survey.waitsForBackup());
    add(steps, Step.COMPLETE_AFTER_SPLIT, each -> each.isOfSplit() && waitsOf(each).isEmpty());
    if (mayAskShards && !steps.containsKey(Step.COMPLETE_AFTER_SPLIT)) {
      add(steps, Step.COMPLETE, each -> waitsOf(each).isEmpty());
    }
    return steps;
  }

  /** Returns what an erasure waits for; nothing when only its completion is left. */
  Set<Wait> waitsOf(OpenErasure erasure) {
    Set<Wait> waits = EnumSet.noneOf(Wait.class);
    if (!isPurged(erasure)) {
      waits.add(!erasure.isSwept() ? Wait.SWEEP : survey == null ? Wait.SURVEY : Wait.REPLICAS);
    }
    if (stageOf(erasure) != ViewStage.PURGED) {
      waits.add(Wait.VIEWS);
    }
    if (isUnrecorded(erasure)) {
      waits.add(Wait.TARGET);
    }
    return waits;
  }

  /** Returns whether all replicas of the shard have purged an erasure. */
  boolean isPurged(OpenErasure erasure) {
    return erasure.isSwept() && survey != null && survey.remaining(erasure, row).isEmpty();
  }

  private boolean isUnrecorded(OpenErasure erasure) {
    return erasure.drops() && erasure.revision() > recorded;
  }

  private ViewStage stageOf(OpenErasure erasure) {
    return erasure.drops() ? views.apply(erasure) : ViewStage.PURGED;
  }

  private void add(Map<Step, List<OpenErasure>> steps, Step step, Predicate<OpenErasure> serves) {
    List<OpenErasure> served = open.stream().filter(serves).toList();
    if (!served.isEmpty()) {
      steps.put(step, served);
    }
  }
}
