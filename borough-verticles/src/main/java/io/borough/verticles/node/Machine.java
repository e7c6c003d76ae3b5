package io.borough.verticles.node;

import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.membership.Membership;
import io.borough.impl.node.ResourceStack;
import io.borough.impl.topology.FeatureLevel;
import io.borough.impl.topology.NodeId;
import io.borough.impl.transport.Messenger;
import io.borough.impl.transport.frame.Carrier;
import io.borough.verticles.access.PortGuards;
import io.borough.verticles.io.LogEntries;
import io.borough.verticles.net.HostResolver;
import io.borough.verticles.ring.NodeRecord;
import io.borough.verticles.shard.ShardFeatures;
import io.borough.verticles.shard.ShardHost;
import io.borough.verticles.shard.replica.PeerDirectory;
import io.borough.verticles.shard.replica.RaftConfig;
import io.borough.verticles.storage.RocksStores;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What a data node takes from its machine besides time: names, threads, files, ports and logs. A simulation gives it
 * another one than the {@link RealMachine}. Thread: any.
 */
public interface Machine {
  /** Returns what looks up the names in {@code host} and {@code base}. */
  HostResolver names();

  /** Runs a step of the start that blocks, and during which there may be no Vert.x. */
  <T> Future<T> run(Callable<T> step);

  /** Returns the step of the stop that releases locks or native memory, as the end of a process would. */
  Supplier<Future<?>> releasing(Runnable close);

  /** Opens the node's folder, and adds what is to be closed to the resources. Blocks. */
  NodeHome openHome(ResourceStack resources);

  /**
   * Opens the node's Vert.x and its carrier. Completes when messages can be sent and received.
   *
   * @param openMessenger opens a carrier and the node's messenger over it; the caller closes them
   * @param ringAddresses returns the addresses of the nodes in the known ring
   */
  Future<Connected> connect(NodeHome home, PortGuards guards, ResourceStack resources,
      BiFunction<Vertx, Carrier, Future<Void>> openMessenger, Supplier<List<String>> ringAddresses);

  /** Starts a watch that calls back while an event loop is blocked, until the resources close. */
  Watch watchLoops(Runnable whenBlocked, ResourceStack resources);

  /** Reads the processor time of the threads with these ids, for a listener of {@link Watch#onPoll}. */
  default ProcessorTimes processorTimes(Set<Long> threads) {
    return ProcessorTimes.read(threads);
  }

  /** Runs a probe on a new virtual thread, for a listener of {@link Watch#onPoll}. */
  default void probeVirtualThreads(Runnable probe) {
    probe.run();
  }

  /** Returns whether the other nodes have ports that this node can connect to. */
  default boolean hasPorts() {
    return false;
  }

  /** Returns the highest feature level that the node announces. */
  default int featureLevel() {
    return FeatureLevel.NEWEST;
  }

  /** Returns what creates the node's logs, whose peers are found by the membership and the routes. */
  Shards shards(NodeId self, Membership membership, RoutingTable routes);

  /** Returns the reader of the files that those logs keep for backups. */
  LogEntries keptLogs();

  /** Creates the verticle of the shards, once for each port that is tried. */
  @FunctionalInterface
  interface Shards {
    ShardHost create(RaftConfig config, Messenger messenger, RocksStores stores, PeerDirectory peers,
        RoutingTable routes, ShardFeatures.Setup features);
  }

  /**
   * An open network.
   *
   * @param ports those of the network as they are now, the others as they were before
   */
  record Connected(Vertx vertx, NodeRecord.Ports ports) {}

  /**
   * Notices blocked event loops.
   *
   * @param add watches the event loop of a context
   * @param blocked returns the name of the thread of a blocked event loop, or null when all respond
   * @param onPoll sets what the watch's own thread runs after each of its polls
   */
  record Watch(Consumer<Context> add, Supplier<String> blocked, Consumer<Runnable> onPoll) {}
}
