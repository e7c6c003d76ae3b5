package io.borough.impl.transport.peer;

import io.borough.impl.async.Ticker;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.transport.bus.BusCarrier;
import io.borough.impl.transport.frame.Carrier;
import io.borough.options.StreamOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

/** Opens messengers with a budget of their own and the system's ticker. */
public final class Messengers {
  private Messengers() {}

  /** Opens a messenger on the event bus. One that is not clustered reaches only nodes on the same Vert.x. */
  public static Future<FrameMessenger> open(Vertx vertx, String clusterName, String clusterId, StreamOptions options) {
    return open(vertx, new BusCarrier(vertx, clusterName), clusterId, options);
  }

  public static Future<FrameMessenger> open(Vertx vertx, Carrier carrier, String clusterId, StreamOptions options) {
    return FrameMessenger.open(vertx, carrier, clusterId, options, ByteBudget.ofHeap(), Ticker.SYSTEM);
  }
}
