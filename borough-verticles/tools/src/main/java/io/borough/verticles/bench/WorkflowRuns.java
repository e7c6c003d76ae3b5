package io.borough.verticles.bench;

import io.borough.Borough;
import io.borough.verticles.bench.service.OrderSteps;
import io.borough.verticles.bench.service.OrderWorkflow;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.WorkflowStatus;
import io.vertx.core.Future;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Runs workflows until their results. Only this class and the workflow need {@code borough-workflows}, which is an
 * optional dependency of the command.
 *
 * <p>Thread: the driver's event loop.
 */
final class WorkflowRuns {
  private final Borough borough;
  private long started;

  WorkflowRuns(Borough borough) {
    this.borough = borough;
  }

  /** Returns the flags of {@code borough node} that deploy the workflow. */
  static List<String> nodeFlags() {
    return List.of("--tasks", OrderSteps.class.getName() + "=" + OrderSteps.Immediate.class.getName(),
        "--actor", OrderWorkflow.PREFIX + "*=" + OrderWorkflow.Actor.class.getName());
  }

  /** Starts a run in a new partition, and watches it until it has ended. */
  Future<Void> run() {
    long number = ++started;
    OrderWorkflow order = borough.service(OrderWorkflow.class, OrderWorkflow.PREFIX + number);
    return order.start(number).compose(stored -> order.watch())
        .compose(statuses -> statuses.collect(Collectors.toList()))
        .map(statuses -> {
          WorkflowStatus<Long> last = statuses.get(statuses.size() - 1);
          if (last.state() != WorkflowState.SUCCEEDED || last.result() != number * 1_000 + 123) {
            throw new WrongResultException("run " + number + " has ended as " + last);
          }
          return null;
        });
  }
}
