package io.borough.impl.node;

import io.borough.Borough;
import io.borough.ClusteredVertx;
import io.borough.options.BoroughOptions;
import io.vertx.core.Vertx;
import io.vertx.core.VertxBuilder;
import java.util.function.Supplier;

/**
 * Makes nodes that hold data. {@link java.util.ServiceLoader} finds the implementation, which is in borough-verticles.
 */
public interface BoroughProvider {
  /**
   * Makes a node on a Vert.x that the caller owns. Does no I/O.
   *
   * @param vertx the caller's Vert.x, which stays open when the node stops
   * @param options validated, and a copy that belongs to the node
   * @return a node that was not started
   */
  Borough create(Vertx vertx, BoroughOptions options);

  /**
   * Makes a node that creates, owns and closes its own Vert.x. Does no I/O.
   *
   * @param options validated, and a copy that belongs to the node
   * @return a node that was not started
   */
  Borough create(BoroughOptions options);

  /**
   * Returns the builder of {@link ClusteredVertx}. Does no I/O.
   *
   * @param options returns validated options that nobody changes, or throws
   * @return a new builder
   */
  VertxBuilder vertxBuilder(Supplier<BoroughOptions> options);
}
