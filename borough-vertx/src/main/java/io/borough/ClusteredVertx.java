package io.borough;

import io.borough.impl.node.BoroughFactory;
import io.borough.options.BoroughOptions;
import io.vertx.core.VertxBuilder;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Builds an application's clustered Vert.x from the options of its node.
 *
 * <pre>{@code
 * Vertx vertx = ClusteredVertx.builder(options).buildClustered().await();
 * vertx.deployVerticle(new BoroughVerticle(options)).await();
 * }</pre>
 *
 * <p>Hazelcast listens at {@code host} and {@code port}, and joins the members of {@code base} that have the same
 * {@code clusterName}. The event bus listens at {@code busPort}, and with certificates both ends of its connections
 * authenticate by TLS. Both notice a lost host within seconds, and the bus heals after a split. A member without a node
 * is built in the same way. The application closes the Vert.x.
 *
 * <p>The builder takes the application's {@code VertxOptions}, metrics and tracer, and refuses another transport or
 * cluster manager. Its {@code build} returns a Vert.x that is not clustered, so Vert.x's launcher can use one builder
 * with and without {@code --cluster}. Its {@code buildClustered} completes when this member has joined those that it
 * reaches, or is the only one. It fails, and leaves nothing open, with:
 *
 * <ul>
 *   <li>{@code INVALID_OPTION} for an option that a node would refuse, for the transport {@code SOCKETS}, for
 *       Vert.x's high availability, or if the {@code EventBusOptions} have another address, time or TLS setting than
 *       Borough gives them;
 *   <li>{@code ADDRESS_IN_USE};
 *   <li>{@code PROVIDER_MISSING} without Hazelcast;
 *   <li>{@code UNSUPPORTED} with a Hazelcast before 5.7, or if the members have another minor version of it.
 * </ul>
 *
 * <p>Hazelcast carries only the members and their addresses: the cluster-wide maps, counters and locks of {@code
 * vertx.sharedData()} fail with {@code UNSUPPORTED}. The artifact borough-cluster has those.
 */
public final class ClusteredVertx {
  private ClusteredVertx() {}

  /**
   * Returns a builder. Does no I/O.
   *
   * @param options copied
   * @throws io.borough.error.RejectedException {@code PROVIDER_MISSING} when borough-verticles is not on the class path
   */
  public static VertxBuilder builder(BoroughOptions options) {
    return BoroughFactory.vertxBuilder(options);
  }

  /**
   * Returns a builder whose {@code buildClustered} finds the options in an application's configuration, as a {@link
   * BoroughVerticle} does. Does no I/O.
   *
   * @param config copied; null, which Vert.x's launcher has for a file that it cannot read, fails the build
   * @throws io.borough.error.RejectedException {@code PROVIDER_MISSING} when borough-verticles is not on the class path
   */
  public static VertxBuilder builder(@Nullable JsonObject config) {
    return BoroughFactory.vertxBuilder(config);
  }
}
