package io.borough.examples.peers.borough;

import io.borough.workflows.Flow;
import io.borough.workflows.Workflow;
import io.borough.workflows.WorkflowActor;
import io.borough.workflows.WorkflowDeclaration;

/** A workflow of three blocking steps, each of which takes the result of the step before. */
public interface Order extends Workflow<Long, Long> {
  /** A run in its partition. */
  final class Actor extends WorkflowActor<Long, Long> implements Order {
    private static final WorkflowDeclaration<Long, Long> ORDER =
        WorkflowDeclaration.named(Long.class, Long.class, Actor::run);

    /** Called by the node for each partition. */
    public Actor() {
      super(ORDER);
    }

    private static Long run(Flow flow, Long order) {
      long reservation = flow.callBlockingTask("reserve", OrderSteps.class, steps -> steps.reserve(order)).await();
      long payment = flow.callBlockingTask("charge", OrderSteps.class, steps -> steps.charge(reservation)).await();
      return flow.callBlockingTask("ship", OrderSteps.class, steps -> steps.ship(payment)).await();
    }
  }
}
