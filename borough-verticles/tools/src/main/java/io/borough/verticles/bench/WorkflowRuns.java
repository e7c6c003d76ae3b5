package io.borough.verticles.bench;

import io.borough.Borough;
import io.borough.error.HandlerException;
import io.borough.verticles.bench.service.OrderSteps;
import io.borough.verticles.bench.service.OrderWorkflow;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
import java.util.List;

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

  /** Starts a run in a new partition, and awaits its result. */
  Future<Void> run() {
    long number = ++started;
    String partition = OrderWorkflow.PREFIX + number;
    return borough.service(OrderWorkflow.class, partition).start(number)
        .compose(stored -> Workflows.result(borough, OrderWorkflow.class, partition).transform(ended -> {
          boolean isWrong = ended.succeeded() ? !Long.valueOf(number * 1_000 + 123).equals(ended.result())
              : ended.cause() instanceof HandlerException;
          if (isWrong) {
            throw new WrongResultException(
                "run " + number + " has ended with " + (ended.succeeded() ? ended.result() : ended.cause()));
          }
          return ended.succeeded() ? Future.succeededFuture() : Future.failedFuture(ended.cause());
        }));
  }
}
