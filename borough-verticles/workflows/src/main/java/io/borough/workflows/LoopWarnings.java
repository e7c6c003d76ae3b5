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

  /** Logs once for each method of a task. A step that differs only in numbers is taken for a counted repeat. */
  static void check(StepRow first, StepRow later) {
    if (first.cause != null || later.kind != Kind.TASK || !later.hasTargetOf(first)
        || later.digest.equals(first.digest)) {
      return;
    }
    Set<Integer> gained = Scalars.parse(later.values);
    gained.removeAll(Scalars.parse(first.values));
    if (!gained.stream().allMatch(Scalars::isNumber) && LOGGED.size() < MAX_LOGGED && LOGGED.add(later.method)) {
      LOG.log(Level.WARNING, "A workflow repeats the task " + later.method + " under one step name, and the arguments"
          + " of the first step show no item of a collection. If this is a loop whose items or order may differ after a"
          + " restore, one task would be taken for a repeat and another would have its effect twice. In that case name"
          + " each step after its item, as in \"pay-\" + person, under a new number in versions()");
    }
  }
}
