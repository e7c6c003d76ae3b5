package io.borough.impl.node;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.text.EscapingLog;
import io.borough.options.BoroughOptions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** Does the work of one instance of a {@link io.borough.BoroughVerticle}. Thread: any. */
public final class DeployedNode {
  private static final EscapingLog LOG = new EscapingLog(DeployedNode.class);
  private static final Unstarted<DeployedNode> EXPECTED = new Unstarted<>();

  private final BoroughOptions options; // null for those of the configuration
  private volatile SharedNode.Use use; // null before the start

  private DeployedNode(BoroughOptions options) {
    this.options = options;
  }

  /** Creates the node of a verticle. Handlers that start before that verticle, on other threads, wait for it. */
  public static DeployedNode expect(BoroughOptions options) {
    DeployedNode node = new DeployedNode(options);
    EXPECTED.add(node);
    return node;
  }

  /** Returns whether a node's verticle may be about to start, on any Vert.x. */
  static boolean isExpected() {
    return !EXPECTED.isEmpty();
  }

  /** Starts the shared node with the handlers of the configuration, and with the verticle's own deployments. */
  public Future<Void> start(Context context, Function<Borough, Future<?>> deployments) {
    try {
      JsonObject config = Objects.requireNonNullElseGet(context.config(), JsonObject::new);
      List<ConfiguredHandler> handlers = ConfiguredHandler.allOf(config);
      SharedNode.Use begun = SharedNode.use(context.owner(), optionsOf(ConfiguredHandler.without(config)));
      use = begun;
      VerticleHooks.beforeStop(context, begun::prepareEnd);
      VerticleHooks.afterStop(context, begun::end);
      return begun.node().start(() ->
          Objects.requireNonNull(deployments.apply(begun.node()), "deployments returned a null future")
              .compose(done -> Future.join(handlers.stream().map(each -> each.deploy(context.owner())).toList())));
    } catch (RuntimeException e) {
      return Future.failedFuture(Failures.of(e));
    } finally {
      EXPECTED.remove(this);
    }
  }

  private BoroughOptions optionsOf(JsonObject config) {
    if (options == null) {
      return ApplicationConfig.readOfNode(config);
    }
    if (ApplicationConfig.hasSection(config)) {
      LOG.warn("The BoroughVerticle has options from its constructor, and does not read those of its configuration");
    }
    return options;
  }

  /** Returns the node of the last start. */
  public Borough borough() {
    if (use == null) {
      throw ErrorCode.NOT_STARTED.failure("the BoroughVerticle has no node before it is deployed");
    }
    return use.node();
  }

  /** Stops the node unless other verticles use it. */
  public Future<Void> stop() {
    return use == null ? Future.succeededFuture() : use.end();
  }
}
