package io.borough.workflows;

import io.borough.workflows.StepRow.Kind;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns of a loop whose first task has an id that does not follow its item. That is a guess, because the order of the
 * loop may be fixed, so it does not fail a test in the strict mode. Thread: any.
 */
final class LoopWarnings {
  private static final System.Logger LOG = System.getLogger(LoopWarnings.class.getName());
  private static final int MAX_LOGGED = 1_000;
  private static final Set<String> LOGGED = ConcurrentHashMap.newKeySet();

  private LoopWarnings() {}

  /** Logs once for each method of a task. A second step that differs only in numbers is taken for a counted repeat. */
  static void check(StepRow first, StepRow second) {
    if (first.cause != null || second.kind != Kind.TASK || !second.hasTargetOf(first)) {
      return;
    }
    Set<Integer> gained = Scalars.parse(second.values);
    gained.removeAll(Scalars.parse(first.values));
    if (!gained.stream().allMatch(Scalars::isNumber) && LOGGED.size() < MAX_LOGGED && LOGGED.add(second.method)) {
      LOG.log(Level.WARNING, "A workflow calls the task " + second.method + " in a loop, under one step name, and the"
          + " arguments of the first step do not show its item. If the loop begins with another item after a restore,"
          + " one task is taken for a repeat and another has its effect twice. Name each step after its item, as in"
          + " \"pay-\" + person, under a new number in versions()");
    }
  }
}
