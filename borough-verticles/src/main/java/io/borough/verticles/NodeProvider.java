package io.borough.verticles;

import io.borough.Borough;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.node.AbstractNode;
import io.borough.impl.node.BoroughProvider;
import io.borough.impl.node.ClientNode;
import io.borough.impl.transport.socket.SocketConfig;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.verticles.bus.ClusteredVertxBuilder;
import io.borough.verticles.bus.HazelcastLibrary;
import io.borough.verticles.bus.OwnVertx;
import io.borough.verticles.net.HostResolver;
import io.borough.verticles.node.Machine;
import io.vertx.core.Vertx;
import io.vertx.core.VertxBuilder;
import java.util.function.Supplier;

/** Creates data nodes, and clients that create their own Vert.x. {@link java.util.ServiceLoader} finds this class. */
public final class NodeProvider implements BoroughProvider {
  @Override
  public Borough create(Vertx vertx, BoroughOptions options) {
    return new DataNode(vertx, options);
  }

  @Override
  public Borough create(BoroughOptions options) {
    if (!SocketConfig.isWanted(options, true)) {
      HazelcastLibrary.require();
    }
    return options.getRole() == Role.CLIENT ? new ClientNode(new OwnVertx(options), options)
        : new DataNode(null, options);
  }

  @Override
  public VertxBuilder vertxBuilder(Supplier<BoroughOptions> options) {
    return new ClusteredVertxBuilder(options);
  }

  /**
   * Creates a data node that is given its time, for tests. {@link ClientNode} has a constructor for the same purpose.
   *
   * @param vertx null for a Vert.x of the node's own
   * @param ticker measures the node's deadlines, stalls and pauses
   * @param clock is followed by the log's time
   */
  public static Borough dataNode(Vertx vertx, BoroughOptions options, Ticker ticker, NodeClock clock) {
    return new DataNode(vertx, new BoroughOptions(options).validate(), HostResolver.OF_MACHINE, ticker, clock);
  }

  /** Creates a data node that is also given its machine, for the simulation. */
  public static AbstractNode dataNode(Vertx vertx, BoroughOptions options, Machine machine, Ticker ticker,
      NodeClock clock) {
    return new DataNode(vertx, new BoroughOptions(options).validate(), machine, ticker, clock);
  }
}
