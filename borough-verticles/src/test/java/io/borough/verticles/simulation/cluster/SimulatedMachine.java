package io.borough.verticles.simulation.cluster;

import io.borough.impl.client.routing.RoutingTable;
import io.borough.impl.membership.Membership;
import io.borough.impl.node.ClientNode;
import io.borough.impl.node.ResourceStack;
import io.borough.impl.node.TransportChoice;
import io.borough.impl.topology.NodeId;
import io.borough.impl.transport.frame.Carrier;
import io.borough.options.BoroughOptions;
import io.borough.verticles.access.PortGuards;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.io.LogEntries;
import io.borough.verticles.net.HostAddress;
import io.borough.verticles.net.HostResolver;
import io.borough.verticles.node.Machine;
import io.borough.verticles.node.Machine.Connected;
import io.borough.verticles.node.NodeHome;
import io.borough.verticles.ring.DataFolder;
import io.borough.verticles.ring.Founders;
import io.borough.verticles.ring.NodeRecord;
import io.borough.verticles.shard.ShardHost;
import io.borough.verticles.simulation.log.SimulatedLogs;
import io.borough.verticles.simulation.loop.Life;
import io.borough.verticles.storage.RocksStores;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** What one life of a node runs on: real files, the carrier and the log in memory, and no port or thread. */
final class SimulatedMachine implements Machine, ClientNode.VertxSource {
  private final Life life;
  private final BoroughOptions options;
  private final Carrier carrier;
  private final SimulatedLogs logs;
  private final SimulatedTarget target;
  private final SimulatedCluster.Release release;
  private final Deque<Runnable> unreleased = new ArrayDeque<>();
  private RocksStores stores;
  private ShardHost host;

  SimulatedMachine(Life life, BoroughOptions options, Carrier carrier, SimulatedLogs logs, SimulatedTarget target,
      SimulatedCluster.Release release) {
    this.life = life;
    this.options = options;
    this.carrier = carrier;
    this.logs = logs;
    this.target = target;
    this.release = release;
  }

  RocksStores stores() {
    return stores;
  }

  ShardHost host() {
    return host;
  }

  /** Releases what the operating system takes from a process that has ended. */
  void releaseAll() {
    while (!unreleased.isEmpty()) {
      unreleased.pop().run();
    }
  }

  @Override
  public int featureLevel() {
    return release.featureLevel();
  }

  @Override
  public HostResolver names() {
    return name -> List.of(InetAddress.getLoopbackAddress());
  }

  @Override
  public <T> Future<T> run(Callable<T> step) {
    Promise<T> result = Promise.promise();
    life.workers().execute(() -> {
      try {
        result.complete(step.call());
      } catch (Exception e) {
        result.fail(e);
      }
    });
    return result.future();
  }

  @Override
  public Supplier<Future<?>> releasing(Runnable close) {
    unreleased.push(close);
    return () -> run(() -> {
      close.run();
      return unreleased.remove(close);
    });
  }

  @Override
  public NodeHome openHome(ResourceStack resources) {
    DataFolder folder =
        DataFolder.open(Path.of(options.getDataDir()), options.getClusterName(), life.ticker().environment());
    resources.add(releasing(folder::close));
    if (release.foundingLevel() != 0 && options.getBase().isEmpty() && !folder.node().hasCluster()) {
      Founders.begin(folder, release.foundingLevel(), life.ticker().environment());
    }
    InetAddress address = InetAddress.getLoopbackAddress();
    String to = options.getBackup().getTo();
    return new NodeHome(folder, new HostAddress(address, address, options.getHost()), null,
        TransportChoice.of(life.vertx(), options, resources),
        to.isEmpty() ? null : new BackupTarget(target.wrap(BackupStores.open("backup.to", to))));
  }

  @Override
  public Future<Connected> connect(NodeHome home, PortGuards guards, ResourceStack resources,
      BiFunction<Vertx, Carrier, Future<Void>> openMessenger, Supplier<List<String>> ringAddresses) {
    return openMessenger.apply(life.vertx(), carrier).map(new Connected(life.vertx(),
        new NodeRecord.Ports(options.getPort(), 0, options.getRaftPort(), options.getHttpPort())));
  }

  @Override
  public Watch watchLoops(Runnable whenBlocked, ResourceStack resources) {
    return new Watch(context -> { }, () -> null, listener -> { });
  }

  @Override
  public Shards shards(NodeId self, Membership membership, RoutingTable routes) {
    return (config, messenger, opened, peers, table, features) -> {
      stores = opened;
      // RocksDB's threads would decide which files a checkpoint has, and when a purge finds its old files deleted.
      List.of(stores.settings().fresh(), stores.settings().existing())
          .forEach(options -> options.setDisableAutoCompactions(true).setAvoidUnnecessaryBlockingIO(false));
      host = logs.verticle(life, config, messenger, opened, peers, table, features);
      return host;
    };
  }

  @Override
  public LogEntries keptLogs() {
    return SimulatedLogs::read;
  }

  @Override
  public Optional<Carrier> carrier() {
    return Optional.of(carrier);
  }

  @Override
  public Future<Vertx> open() {
    return Future.succeededFuture(life.vertx());
  }

  @Override
  public Future<Void> close() {
    return Future.succeededFuture();
  }

  @Override
  public boolean isOwn() {
    return false;
  }
}
