package io.borough.verticles.node;

import io.borough.impl.async.Ticker;
import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.membership.Membership;
import io.borough.impl.message.MembershipMessages.NodeAnnouncement;
import io.borough.impl.node.ResourceStack;
import io.borough.impl.topology.NodeId;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.transport.frame.Carrier;
import io.borough.options.BoroughOptions;
import io.borough.verticles.access.PortGuards;
import io.borough.verticles.io.LogEntries;
import io.borough.verticles.logging.LibraryLogs;
import io.borough.verticles.net.DedicatedThread;
import io.borough.verticles.net.HostResolver;
import io.borough.verticles.node.Machine.Connected;
import io.borough.verticles.raft.RaftVerticle;
import io.borough.verticles.raft.log.KeptLog;
import io.borough.verticles.raft.peer.PeerAddressRegistry;
import io.netty.buffer.ByteBufAllocator;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The machine that this process runs on.
 *
 * @param given the application's Vert.x, or null for one of the node's own
 */
public record RealMachine(BoroughOptions options, Vertx given, HostResolver names, Ticker ticker) implements Machine {
  @Override
  public <T> Future<T> run(Callable<T> step) {
    return DedicatedThread.run("start", step);
  }

  @Override
  public Supplier<Future<?>> releasing(Runnable close) {
    return () -> DedicatedThread.run("close", Executors.callable(close));
  }

  @Override
  public NodeHome openHome(ResourceStack resources) {
    LibraryLogs.RATIS.quiet();
    if (given == null) {
      LibraryLogs.NETTY.quiet();
    }
    // Netty's first buffer loads the flight recorder's metadata, which would block an event loop of a busy machine.
    ByteBufAllocator.DEFAULT.directBuffer(1).release();
    return NodeHome.open(options, given, this, resources);
  }

  @Override
  public Future<Connected> connect(NodeHome home, PortGuards guards, ResourceStack resources,
      BiFunction<Vertx, Carrier, Future<Void>> openMessenger, Supplier<List<String>> ringAddresses) {
    return new NodeNetwork(options, given, names, home, guards, resources, openMessenger, ringAddresses, ticker).open();
  }

  @Override
  public Watch watchLoops(Runnable whenBlocked, ResourceStack resources) {
    EventLoopWatchdog watchdog = new EventLoopWatchdog(2 * options.getRaft().getElectionTimeoutMs(), whenBlocked);
    resources.add(() -> {
      watchdog.close();
      return Future.succeededFuture();
    });
    return new Watch(watchdog::watch, watchdog::blocked, watchdog::onPoll);
  }

  @Override
  public void probeVirtualThreads(Runnable probe) {
    Thread.startVirtualThread(probe);
  }

  @Override
  public boolean hasPorts() {
    return true;
  }

  @Override
  public Shards shards(NodeId self, Membership membership, RoutingTable routes) {
    PeerAddressUpdater.begin(self, membership, routes);
    return RaftVerticle::new;
  }

  @Override
  public LogEntries keptLogs() {
    return KeptLog::read;
  }

  /**
   * Keeps the Raft addresses of the peers up to date. A live node's address is the one that it announces; the address
   * of a node that is not live is the one in the ring, whose host may be a name that has another IP address later.
   *
   * <p>A node does not set its own address: the nodes of one JVM share the table, and this one may be a clone.
   *
   * <p>Thread: any.
   */
  private static final class PeerAddressUpdater {
    private final NodeId self;
    private final Membership membership;

    private PeerAddressUpdater(NodeId self, Membership membership) {
      this.self = self;
      this.membership = membership;
    }

    /** Begins to follow the ring and the membership. Changes of the membership arrive on the current context. */
    static void begin(NodeId self, Membership membership, RoutingTable routes) {
      PeerAddressUpdater updater = new PeerAddressUpdater(self, membership);
      routes.onRing(updater::update);
      membership.onChange(changed -> updater.updateAll());
      updater.updateAll();
    }

    private void updateAll() {
      for (NodeAnnouncement announcement : membership.all()) {
        if (announcement.data() && membership.isOurs(announcement) && !announcement.node().nodeId().equals(self)) {
          RingNode node = announcement.node();
          PeerAddressRegistry.put(node.peerId(), node.host(), announcement.ip(), node.raftPort());
        }
      }
    }

    private void update(Ring ring) {
      for (RingNode node : ring.nodes()) {
        if (membership.byNodeId(node.nodeId()) == null && !node.nodeId().equals(self)) {
          PeerAddressRegistry.put(node.peerId(), node.host(), node.raftPort());
        }
      }
    }
  }
}
