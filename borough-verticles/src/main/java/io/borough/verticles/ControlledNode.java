package io.borough.verticles;

import io.borough.PartitionActor;
import io.borough.impl.async.NodeClock;
import io.borough.impl.async.Ticker;
import io.borough.impl.node.AbstractNode;
import io.borough.options.BoroughOptions;
import io.borough.verticles.net.HostResolver;
import io.borough.verticles.raft.RaftControl;
import io.borough.verticles.raft.RaftVerticle;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A data node on a Vert.x of its own, with the access that the test kit needs to inject faults. It is started once.
 *
 * <p>Thread: any. The parts exist from the call of the start's deployments until the stop.
 */
public final class ControlledNode {
  private final DataNode node;

  /**
   * Creates a node that is not started.
   *
   * @param options may advertise ports although any free ones are bound: the caller forwards the former to the latter
   * @param actors is given each deployment's actors, and returns those that run in their place
   */
  public ControlledNode(BoroughOptions options, Ticker ticker, NodeClock clock,
      UnaryOperator<Supplier<? extends PartitionActor>> actors) {
    new BoroughOptions(options).setAdvertisedPort(0).setAdvertisedRaftPort(0).validate();
    node = new DataNode(null, new BoroughOptions(options), HostResolver.OF_MACHINE, ticker, clock);
    node.registry().wrapActors(actors);
  }

  public AbstractNode borough() {
    return node;
  }

  /** Returns the names of the cluster's schedules whose times the node has yet to write. */
  public List<String> undeclaredSchedules() {
    return node.schedules().undeclared();
  }

  public RaftControl raft() {
    return ((RaftVerticle) node.parts().raft()).control();
  }

  /** Stops the node without finishing open requests or transferring leaderships. A verticle may be cut off. */
  public Future<Void> halt() {
    node.parts().skipRetirement();
    return node.stop().otherwiseEmpty();
  }
}
