package io.borough;

import io.borough.impl.node.DeployedNode;
import io.borough.options.BoroughOptions;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.util.Objects;

/**
 * A node as a verticle. It takes its options from its constructor, or from its configuration, as a {@link
 * ConfiguredBoroughVerticle} does.
 *
 * <p>Deploying the verticle starts the {@linkplain Borough#shared(Vertx) shared node} of its Vert.x, and undeploying it
 * stops that node gracefully.
 *
 * <pre>{@code
 * vertx.deployVerticle(new BoroughVerticle(new BoroughOptions().setDataDir("data")))
 *     .compose(up -> vertx.deployVerticle(Media::new, new DeploymentOptions().setInstances(4)))
 *     .compose(serving -> Borough.shared(vertx).request("media/door", Payload.of("hello")));
 * }</pre>
 *
 * <p>All instances and deployments on one Vert.x share one node, which stops with the last of them. A deployment with
 * other options fails with {@code INVALID_OPTION} while that node runs. The threading model applies only to the code of
 * a subclass, because the node's parts are verticles of their own. A subclass that overrides {@link #start()} calls it.
 *
 * <p>The array {@code handlers} of the verticle's configuration names verticles that are deployed as its children,
 * before the node takes requests. An element is a class name, or the JSON of Vert.x's {@code DeploymentOptions} with
 * the class name as {@code main}.
 */
public class BoroughVerticle extends VerticleBase {
  private final DeployedNode node;

  /**
   * Creates a verticle that finds its options in {@link #config()}, which may be what vertx-config has retrieved.
   *
   * <p>The options are the fields of the object {@code borough}, then keys such as {@code borough.raft.fsync}, then
   * keys such as {@code BOROUGH_RAFT_FSYNC}; the last one counts. All other keys are the application's. A configuration
   * that has nothing but options needs no object {@code borough}. Numbers and flags may be text, a text may be a whole
   * number, and a list may be text with commas.
   *
   * <p>The deployment fails with {@code INVALID_OPTION} when an option is unknown, of another type or out of range, or
   * stands outside the object {@code borough}; the message begins with its name. So it does for an unknown variable or
   * system property, for an empty variable of {@code security}, and for a key that stands twice in the launcher's
   * {@code --conf}. It also fails when the configuration is empty or has only variables, because Vert.x skips a file
   * that it cannot read.
   */
  public BoroughVerticle() {
    node = DeployedNode.expect(null);
  }

  /**
   * Creates a verticle with options. Its deployment fails with {@code INVALID_OPTION} if its configuration gives an
   * option another value, in any form or place.
   *
   * @param options the node's settings; copied
   */
  public BoroughVerticle(BoroughOptions options) {
    node = DeployedNode.expect(new BoroughOptions(Objects.requireNonNull(options, "options")));
  }

  /**
   * Returns the node, as {@link Borough#shared(Vertx)} does for other verticles. A call before {@link #deployments} may
   * block while the node is created. Thread: any.
   *
   * @return the node, which may still be starting
   * @throws io.borough.error.BoroughException {@code NOT_STARTED} before this verticle's start
   */
  public final Borough borough() {
    return node.borough();
  }

  /**
   * Deploys what the node needs before it takes requests: handlers, services, tasks and interceptors. Called once for
   * each instance, on its context, by the rules of {@link Borough#start(java.util.function.Supplier)}.
   *
   * @param borough the node, which cannot answer calls yet
   * @return completes when all is deployed; a failure fails this verticle's deployment
   */
  protected Future<?> deployments(Borough borough) {
    return Future.succeededFuture();
  }

  /**
   * Starts the node, without blocking an event loop.
   *
   * @return completes and fails as {@link Borough#start()} does
   */
  @Override
  public Future<?> start() {
    return node.start(context, this::deployments);
  }

  /**
   * Stops the node, unless another instance still has it. While Vert.x closes, the node outlives all verticles of the
   * application.
   *
   * @return completes as {@link Borough#stop()} does
   */
  @Override
  public Future<?> stop() {
    return node.stop();
  }
}
