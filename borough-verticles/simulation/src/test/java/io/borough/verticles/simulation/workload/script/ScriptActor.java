package io.borough.verticles.simulation.workload.script;

import io.borough.Value;
import io.borough.testing.InferredRow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;
import io.vertx.core.Future;
import java.util.List;

/** Runs a script, and numbers its signals. */
final class ScriptActor extends WorkflowActor<Script, Integer> implements ScriptRun {
  private final List<Value<Integer>> delivered =
      List.of(declareValue("left", Integer.class, 0), declareValue("right", Integer.class, 0));

  ScriptActor(WorkflowDeclaration<Script, Integer> declaration) {
    super(declaration);
  }

  /** Returns the value of a variant's first, second or later signal. */
  static int valueOfSignal(int variant, int ordinal) {
    return 2 * ordinal + variant;
  }

  @Override
  public Future<Void> start(Script given) {
    return input() == null && !given.runsNamed()
        ? InferredRow.IDS_BY_ARGUMENTS.start(this, turn(), given) : super.start(given);
  }

  @Override
  public Future<Void> signal(int variant, int atMost, int approver) {
    int ordinal = delivered.get(variant).get() + 1;
    if (ordinal > atMost) {
      return Future.succeededFuture();
    }
    delivered.get(variant).set(ordinal);
    return deliver(FlowSteps.SIGNALS.get(variant), approver * FlowSteps.APPROVERS + valueOfSignal(variant, ordinal));
  }

  @Override
  public Future<Void> go() {
    return deliver(FlowSteps.GO, 0);
  }

  @Override
  public Future<Void> replay() {
    return deliver(FlowSteps.UNHEEDED, 0);
  }
}
