package io.borough.impl.node;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Environment;
import io.borough.impl.log.EscapingLog;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.deployment.DeploymentContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Undeploys the verticles of a Vert.x that is about to close, within a time limit.
 *
 * <p>Vert.x waits without a limit for each {@code stop()}, and never stops the parent of a verticle whose stop has
 * failed. But it does not wait a second time for a verticle that has been told to stop. Its public API does not say
 * which verticle is whose child. Thread: any.
 */
final class Undeployer {
  private static final long WARN_MS = 15_000; // then the log names the verticles that the stop still waits for
  private static final EscapingLog LOG = new EscapingLog(Undeployer.class);

  private final VertxInternal vertx;
  private final Environment environment;
  private final Map<DeploymentContext, List<DeploymentContext>> children = new LinkedHashMap<>();

  Undeployer(Vertx vertx, Environment environment) {
    this.vertx = (VertxInternal) vertx;
    this.environment = environment;
  }

  /**
   * Stops every verticle after its children, and then closes what those that have not stopped hold.
   *
   * @return fails with {@code TIMEOUT} if the limit has cut a stop off
   */
  Future<Void> undeployAll(long limitMs) {
    Collection<DeploymentContext> all = vertx.deploymentManager().deployments();
    List<DeploymentContext> roots = new ArrayList<>(all);
    all.forEach(parent -> children.put(parent, all.stream().filter(parent::removeChild).toList()));
    children.values().forEach(roots::removeAll);
    Future<?> stopped = undeploy(roots, limitMs);
    if (limitMs > WARN_MS) {
      within(WARN_MS, stopped).onSuccess(waited -> {
        if (!stopped.isComplete()) {
          LOG.warn("The stop waits up to stopTimeoutMs = " + limitMs + " ms for the verticles " + remaining());
        }
      });
    }
    return within(limitMs, stopped).compose(ended -> {
      List<String> cutOff = stopped.isComplete() ? List.of() : remaining();
      for (DeploymentContext late : vertx.deploymentManager().deployments()) {
        LOG.warn("The verticle " + nameOf(late) + " has not stopped in time, and ends with its Vert.x");
        late.deployment().cleanup(); // which also interrupts the threads of its worker pool
      }
      return cutOff.isEmpty() ? Future.succeededFuture() : Future.failedFuture(ErrorCode.TIMEOUT.failure(
          "the node has stopped, but stopTimeoutMs = " + limitMs + " ms has cut off the stop() of " + cutOff));
    });
  }

  private List<String> remaining() {
    return vertx.deploymentManager().deployments().stream().map(Undeployer::nameOf).sorted().toList();
  }

  /** A parent waits for its children for half of its time. */
  private Future<?> undeploy(List<DeploymentContext> siblings, long limitMs) {
    return Future.join(siblings.stream().map(each -> {
      Future<?> below = undeploy(children.get(each), limitMs / 2);
      return Future.join(below, within(limitMs / 2, below).compose(ended -> undeploy(each)));
    }).toList());
  }

  private Future<Void> undeploy(DeploymentContext deployed) {
    String name = nameOf(deployed);
    return deployed.undeploy(vertx.getOrCreateContext()).onFailure(cause -> {
      if (!"Already undeployed".equals(cause.getMessage())) {
        LOG.warn("The verticle " + name + " did not stop cleanly", cause);
      }
    });
  }

  private static String nameOf(DeploymentContext deployed) {
    return deployed.id() + " (" + deployed.deployment().identifier() + ")";
  }

  private Future<Void> within(long limitMs, Future<?> step) {
    Promise<Void> ended = Promise.promise(); // without a context, which the application's code may block
    step.onComplete(done -> ended.complete());
    return environment.timeout(ended.future(), limitMs).otherwiseEmpty();
  }
}
