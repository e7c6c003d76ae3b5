package io.borough.verticles.node;

import io.borough.error.ErrorCode;
import io.borough.impl.node.ResourceStack;
import io.borough.impl.node.TransportChoice;
import io.borough.impl.node.UnusedOptions;
import io.borough.impl.security.CertificateLimits;
import io.borough.impl.security.NodeCertificates;
import io.borough.impl.topology.NodeId;
import io.borough.impl.transport.bus.BusProtection;
import io.borough.options.BoroughOptions;
import io.borough.verticles.access.AccessControl;
import io.borough.verticles.access.CertificateLines;
import io.borough.verticles.backup.store.BackupStores;
import io.borough.verticles.backup.store.BackupTarget;
import io.borough.verticles.bus.BusAddresses;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.net.DedicatedThread;
import io.borough.verticles.net.FreePorts;
import io.borough.verticles.net.HostAddress;
import io.borough.verticles.raft.server.RatisVersion;
import io.borough.verticles.ring.DataFolder;
import io.borough.verticles.storage.rocks.RocksLibrary;
import io.netty.util.internal.PlatformDependent;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * What a node has on its machine before it talks to others: the result of the first step of its start.
 *
 * @param certificates null without
 * @param backups null without the option {@code backup.to}
 */
public record NodeHome(DataFolder folder, HostAddress host, NodeCertificates certificates, TransportChoice transport,
    BackupTarget backups) {
  private static final Logger LOG = EscapingLogger.of(NodeHome.class);
  private static final long TARGET_CHECK_SECONDS = 10;

  /**
   * Checks the machine and the options, and then opens the data folder, so that a start with a wrong option leaves no
   * files. Blocks.
   *
   * @param given the application's Vert.x, or null for one of the node's own
   * @param resources get what is to be closed when the node stops
   */
  static NodeHome open(BoroughOptions options, Vertx given, Machine machine, ResourceStack resources) {
    RatisVersion.check();
    MachineCheck.check(options.getStorage());
    CertificateLimits limits = CertificateLines.of(options.getSecurity());
    NodeCertificates certificates = openCertificates(options, limits, resources);
    AccessControl.check(options.getSecurity());
    RocksLibrary.prepare();
    HostAddress host = HostAddress.of(options, machine.names());
    NodeCertificates.requireFor(host.bound(), options.getSecurity());
    if (options.getHttpPort() >= 0) {
      AccessControl.requireFor(host.bound(), options.getSecurity());
    }
    Path path = Path.of(options.getDataDir());
    BackupTarget backups = openBackups(options.getBackup().getTo(), path, machine, resources);
    boolean isNew = !DataFolder.isKnown(path); // opening a known folder first shows whether another process uses it
    TransportChoice transport = TransportChoice.of(given, options, resources);
    if (given != null && !transport.isSockets()) {
      BusProtection.require(given, options.getSecurity());
      CertificateLines.requireOn(given, limits);
    }
    warnOfUnused(options, given, transport);
    Consumer<DataFolder> checkBase = known -> {
      if (transport.isSockets() && given != null && given.isClustered()) {
        SocketBaseCheck.check(options, given, machine.names().ofNodesLike(host.ip()), known);
      }
    };
    if (isNew) {
      MachineCheck.checkShards(options, PlatformDependent.maxDirectMemory());
      checkPorts(options, given == null, transport, host);
      checkBase.accept(null);
    }
    DataFolder folder = DataFolder.open(path, options.getClusterName());
    resources.add(machine.releasing(folder::close));
    if (!isNew) {
      checkPorts(options, given == null, transport, host);
      checkBase.accept(folder);
    }
    return new NodeHome(folder, host, certificates, transport, backups);
  }

  /** Checks the option alone: a node starts and serves while its target cannot be reached. */
  private static BackupTarget openBackups(String to, Path data, Machine machine, ResourceStack resources) {
    if (to.isEmpty()) {
      return null;
    }
    BackupTarget target = new BackupTarget(BackupStores.open("backup.to", to));
    resources.add(machine.releasing(target::close));
    if (isWithinData(to, data)) {
      throw ErrorCode.INVALID_OPTION.failure("backup.to: " + target + " is within the data folder, and would be lost"
          + " with it");
    }
    return target;
  }

  /** Returns false for a target whose mount hangs. The folder of the replicas may be a link of its own. */
  private static boolean isWithinData(String to, Path data) {
    return DedicatedThread.run("backup-target",
            () -> BackupStores.isWithin(to, data) || BackupStores.isWithin(to, data.resolve("shards")))
        .toCompletionStage().toCompletableFuture().completeOnTimeout(false, TARGET_CHECK_SECONDS, TimeUnit.SECONDS)
        .join();
  }

  /** Warns of the options that the transport cannot use. They are ports and addresses, and open nothing. */
  private static void warnOfUnused(BoroughOptions options, Vertx given, TransportChoice transport) {
    String unused = null;
    if (transport.isSockets()) {
      unused = UnusedOptions.onSockets(options);
    } else if (given != null && !given.isClustered()) {
      unused = UnusedOptions.onLocalBus(options);
    } else if (given != null) {
      BusAddresses bus = BusAddresses.of(given);
      unused = UnusedOptions.onClusteredBus(options, bus.port(), bus.busPort());
    }
    if (unused != null) {
      LOG.warn("{}", unused);
    }
  }

  private static NodeCertificates openCertificates(BoroughOptions options, CertificateLimits limits,
      ResourceStack resources) {
    NodeCertificates certificates = NodeCertificates.open(options, limits);
    if (certificates != null) {
      resources.add(() -> {
        certificates.close();
        return Future.succeededFuture();
      });
    }
    return certificates;
  }

  private static void checkPorts(BoroughOptions options, boolean ownsVertx, TransportChoice transport,
      HostAddress host) {
    FreePorts free = new FreePorts(host.bound()); // fails before the slower parts start
    if (ownsVertx || transport.isSockets()) {
      free.check("port", transport.port());
    }
    if (ownsVertx) {
      free.check("busPort", options.getBusPort());
    }
    free.check("raftPort", options.getRaftPort());
    free.check("httpPort", options.getHttpPort());
  }

  NodeId nodeId() {
    return folder.node().nodeId();
  }
}
