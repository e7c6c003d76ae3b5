package io.borough.workflows.impl;

import java.util.List;

/** What a {@link StepMatching} may know of its run. */
public interface ReplayedRun {
  RunRow row();

  Inbox inbox();

  /** Returns the stored steps without the undos. */
  List<StepRow> stepsOfMethod();

  /** Returns whether the run has failed or was cancelled, and so begins only undos. */
  boolean hasStopped();

  /** Returns whether this turn begins the step. */
  boolean isUnsent(StepRow step);
}
