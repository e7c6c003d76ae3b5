package io.borough.examples.peers.borough;

import io.borough.Borough;
import io.borough.examples.peers.harness.Workflows;
import io.borough.workflows.WorkflowState;
import io.borough.workflows.WorkflowStatus;
import io.vertx.core.Future;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Starts {@link Order}s, and awaits their results. Thread: any. */
final class BoroughWorkflows implements Workflows {
  /** {@code Workflows.result}, as the guide awaits a run; null in a build that lacks it, whose callers watch a run. */
  private static final Method RESULT = findResult();

  private final Borough borough;

  BoroughWorkflows(Borough borough) {
    this.borough = borough;
  }

  private static Method findResult() {
    try {
      return io.borough.workflows.Workflows.class.getMethod("result", Borough.class, Class.class, String.class);
    } catch (NoSuchMethodException e) {
      return null;
    }
  }

  @Override
  public CompletableFuture<Long> run(long number) {
    String name = PREFIX + number;
    Order order = borough.service(Order.class, name);
    return BoroughStore.completable(order.start(number).compose(stored -> RESULT == null ? watch(order) : await(name)));
  }

  private Future<Long> await(String name) {
    try {
      return ((Future<?>) RESULT.invoke(null, borough, Order.class, name)).map(Long.class::cast);
    } catch (ReflectiveOperationException e) {
      return Future.failedFuture(e);
    }
  }

  private static Future<Long> watch(Order order) {
    return order.watch().compose(statuses -> statuses.collect(Collectors.toList()))
        .map(statuses -> resultOf(statuses.get(statuses.size() - 1)));
  }

  private static Long resultOf(WorkflowStatus<Long> last) {
    if (last.state() != WorkflowState.SUCCEEDED) {
      throw new IllegalStateException("a run has ended as " + last.state());
    }
    return last.result();
  }

  @Override
  public List<Long> results(List<String> names) {
    return StoredValues.declared(borough, names, "result", Long.class, NO_RESULT);
  }
}
