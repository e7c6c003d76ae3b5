package io.borough.workflows.impl.inferred;

import io.borough.workflows.impl.RunRow;
import io.borough.workflows.impl.StepRow;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns of a step whose id follows its arguments. That fails no test in the strict mode, since released programs have
 * such steps. Thread: any.
 */
final class IdWarnings {
  private static final System.Logger LOG = System.getLogger(IdWarnings.class.getName());
  private static final int MAX_LOGGED = 1_000;
  private static final Set<String> LOGGED = ConcurrentHashMap.newKeySet();

  private IdWarnings() {}

  /** Logs once for each method. */
  static void check(RunRow run, StepRow step) {
    boolean followsName = run.hasIdsOfLevel12() || step.cause == null || step.cause.equals(step.givenName());
    if (!followsName && LOGGED.size() < MAX_LOGGED && LOGGED.add(step.method)) {
      LOG.log(System.Logger.Level.WARNING, "The id of a workflow's step " + step.method + " follows its arguments."
          + " If these or other steps' data differ after a restore, the step takes effect twice. Declare the workflow"
          + " by WorkflowDeclaration.named, where the step's name alone gives the id, or set"
          + " taskIdsByArguments(false)");
    }
  }
}
