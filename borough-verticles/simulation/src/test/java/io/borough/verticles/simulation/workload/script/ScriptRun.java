package io.borough.verticles.simulation.workload.script;

import io.borough.workflows.Workflow;
import io.vertx.core.Future;

/** The service of a {@link ScriptActor}. */
interface ScriptRun extends Workflow<Script, Integer> {
  /** Delivers the next signal of a variant, unless so many have come. So a repeated call does no harm. */
  Future<Void> signal(int variant, int atMost, int approver);

  /** Lets a script that begins late go on. */
  Future<Void> go();

  /** Has the run replayed, by a signal for which no script waits. */
  Future<Void> replay();
}
