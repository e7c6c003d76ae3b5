package io.borough.verticles.node;

import io.borough.impl.client.bus.NodeBus;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import org.slf4j.Logger;

/**
 * Serves the cluster's addresses on the event bus, which are deprecated in favour of exposed addresses.
 *
 * <p>The addresses are {@code borough.<clusterName>} and {@code borough.<clusterName>.<clusterId>}; the second one is
 * unique when two clusters have the same name. {@link NodeBus} serves them as it does the exposed addresses, which this
 * verticle closes too. Thread: one event loop.
 */
public final class EventBusBridgeVerticle extends VerticleBase {
  private static final Logger LOG = EscapingLogger.of(EventBusBridgeVerticle.class);

  private final NodeBus bus;
  private final boolean isProtected;

  /**
   * Creates the verticle.
   *
   * @param isProtected false if the node has certificates and the event bus has none; the cluster's addresses would
   *     then open every partition to everybody, and are not served
   */
  public EventBusBridgeVerticle(NodeBus bus, boolean isProtected) {
    this.bus = bus;
    this.isProtected = isProtected;
  }

  @Override
  public Future<?> start() {
    if (isProtected) {
      return bus.serveCluster();
    }
    LOG.info("The node has certificates and this event bus has no mutual TLS, so only exposed addresses are served");
    return Future.succeededFuture();
  }

  @Override
  public Future<?> stop() {
    return bus.closeAddresses();
  }
}
