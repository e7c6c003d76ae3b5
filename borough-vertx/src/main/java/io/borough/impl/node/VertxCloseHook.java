package io.borough.impl.node;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Environment;
import io.borough.impl.error.Failures;
import io.borough.impl.log.EscapingLog;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.deployment.DeploymentContext;
import io.vertx.core.shareddata.Shareable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * When the application closes its Vert.x: lets the nodes on it transfer their leaderships, undeploys the application's
 * verticles, stops the nodes, and then undeploys their handlers and actors. The leaderships come first, because
 * handlers may use what the application's verticles hold.
 *
 * <p>{@code Vertx.close()} first runs all close hooks at once and waits for them without a limit, then undeploys all
 * top-level verticles at once, then closes the event bus and leaves the cluster. So only in a hook does everything
 * still run that a node needs, and only a hook can give the verticles an order. Vert.x's public API has no close hooks,
 * and does not say which verticle is whose child. Thread: any.
 */
public final class VertxCloseHook implements Shareable {
  private static final EscapingLog LOG = new EscapingLog(VertxCloseHook.class);

  /** 35 s: {@code HttpServer.shutdown()} takes up to 30 s, and Vert.x's launcher waits two minutes for everything. */
  private static final long APPLICATION_MS = 35_000;

  private final VertxInternal vertx;
  private final List<Node> nodes = new ArrayList<>(); // guarded by this; those that run
  private boolean hooked; // guarded by this
  private volatile long applicationMs = APPLICATION_MS;

  private record Node(Supplier<Future<Void>> prepare, Supplier<Future<Void>> stop, ResourceStack closers) {}

  private VertxCloseHook(Vertx vertx) {
    this.vertx = (VertxInternal) vertx;
  }

  /** Returns the hook of a Vert.x that the application made. All nodes on it have the same one. */
  public static VertxCloseHook of(Vertx vertx) {
    return PerVertx.get(vertx, VertxCloseHook.class, () -> new VertxCloseHook(vertx));
  }

  /** Sets how long the nodes wait for the application's verticles to stop; for tests. */
  public void setApplicationMs(long applicationMs) {
    this.applicationMs = applicationMs;
  }

  /**
   * Adds a node. {@code closers} remove it after everything else that they close.
   *
   * @param prepare transfers the node's leaderships within a bounded time; called on an event loop
   * @param stop stops the node; called on an event loop, also when the node is stopping already
   * @return fails with {@code STOPPED} when the Vert.x is closed or being closed
   */
  public Future<Void> open(ResourceStack closers, Supplier<Future<Void>> prepare, Supplier<Future<Void>> stop) {
    Node node = new Node(prepare, stop, closers);
    if (!add(node)) {
      return Future.failedFuture(closed(null));
    }
    closers.add(() -> {
      remove(node);
      return Future.succeededFuture();
    });
    return Future.succeededFuture();
  }

  private synchronized boolean add(Node node) {
    // Not on the closing thread: it holds the lock of the Vert.x, for which a start on another thread may wait.
    hooked = hooked || vertx.closeFuture()
        .add(done -> vertx.createEventLoopContext().runOnContext(closing -> close().onComplete(done)));
    return !isClosing() && nodes.add(node);
  }

  private synchronized void remove(Node node) {
    nodes.remove(node);
  }

  private synchronized List<Node> nodes() {
    return List.copyOf(nodes);
  }

  /** Returns whether the application has begun to close the Vert.x. */
  public boolean isClosing() {
    return vertx.closeFuture().isClosed();
  }

  private Future<Void> close() {
    List<Node> running = nodes();
    return running.isEmpty() ? Future.succeededFuture()
        : Future.join(running.stream().map(node -> node.prepare().get()).toList())
            .transform(prepared -> undeployAndStop(running.get(0).closers().environment(),
                running.stream().mapToLong(node -> node.closers().stopTimeoutMs()).max().orElseThrow()));
  }

  private Future<Void> undeployAndStop(Environment environment, long stopTimeoutMs) {
    Collection<DeploymentContext> all = vertx.deploymentManager().deployments();
    List<DeploymentContext> ofNodes = all.stream().filter(this::isOfANode).toList();
    List<DeploymentContext> ofApplication = all.stream().filter(each -> !isOfANode(each)).toList();
    for (DeploymentContext parent : ofApplication) { // which would otherwise take its handlers and actors with it
      ofNodes.forEach(parent::removeChild);
    }
    return undeploy(ofApplication.stream().filter(each -> !each.isChild()).toList())
        .timeout(applicationMs, TimeUnit.MILLISECONDS)
        .onFailure(late -> LOG.warn("The application's verticles have not stopped within " + applicationMs
            + " ms after Vert.x began to close; the node stops now"))
        .transform(undeployed -> Future.join(nodes().stream().map(node -> node.stop().get()).toList()))
        .transform(stopped -> new Undeployer(vertx, environment).undeployAll(stopTimeoutMs))
        .otherwiseEmpty(); // the log has each verticle that was cut off, and Vert.x must go on closing
  }

  private boolean isOfANode(DeploymentContext deployed) {
    return deployed.deployment().instances().stream().anyMatch(NodeVerticle.class::isInstance)
        || DeployedHandlers.of(vertx).has(deployed.id());
  }

  /** Undeploys verticles at the same time. A failure is logged, as Vert.x would log it. */
  private Future<Void> undeploy(List<DeploymentContext> deployments) {
    List<Future<Void>> undeployed = deployments.stream()
        .filter(each -> vertx.deploymentIDs().contains(each.id()))
        .map(each -> vertx.deploymentManager().undeploy(each.id())
            .onFailure(cause -> LOG.warn(each.deployment().identifier() + " did not stop cleanly", cause)))
        .toList();
    return Future.join(undeployed).transform(ended -> Future.succeededFuture());
  }

  /** Returns the failure of a start. When the Vert.x is being closed, an internal failure becomes {@code STOPPED}. */
  public BoroughException failure(Throwable cause) {
    BoroughException failure = Failures.of(cause);
    return failure.code() == ErrorCode.INTERNAL && isClosing() ? closed(cause) : failure;
  }

  private static BoroughException closed(Throwable cause) {
    return ErrorCode.STOPPED.failure("the node's Vert.x was closed", cause);
  }
}
