package io.borough.verticles.node;

import io.borough.impl.node.ResourceStack;
import io.borough.impl.security.NodeCertificates;
import io.borough.impl.topology.NodeId;
import io.borough.options.BoroughOptions;
import io.borough.verticles.access.AccessControl;
import io.borough.verticles.net.DedicatedThread;
import io.borough.verticles.net.FreePorts;
import io.borough.verticles.net.HostAddress;
import io.borough.verticles.net.HostResolver;
import io.borough.verticles.raft.server.RatisVersion;
import io.borough.verticles.ring.DataFolder;
import io.borough.verticles.storage.rocks.RocksLibrary;
import io.netty.util.internal.PlatformDependent;
import io.vertx.core.Future;
import java.nio.file.Path;

/**
 * What a node has on its machine before it talks to others: the result of the first step of its start.
 *
 * @param certificates null without
 */
record NodeHome(DataFolder folder, HostAddress host, NodeCertificates certificates) {
  /**
   * Checks the machine and the options, and then opens the data folder, so that a start with a wrong option leaves no
   * files. Blocks.
   *
   * @param ownsVertx whether the node makes its Vert.x, and therefore binds the ports of its transport
   * @param resources get what is to be closed when the node stops
   */
  static NodeHome open(BoroughOptions options, boolean ownsVertx, HostResolver names, ResourceStack resources) {
    RatisVersion.check();
    MachineCheck.check(options.getStorage());
    NodeCertificates certificates = openCertificates(options, resources);
    AccessControl.check(options.getSecurity());
    RocksLibrary.prepare();
    HostAddress host = HostAddress.of(options, names);
    NodeCertificates.requireFor(host.bound(), options.getSecurity());
    if (options.getHttpPort() >= 0) {
      AccessControl.requireFor(host.bound(), options.getSecurity());
    }
    Path path = Path.of(options.getDataDir());
    boolean isNew = !DataFolder.isKnown(path); // opening a known folder first shows whether another process uses it
    if (isNew) {
      MachineCheck.checkShards(options, PlatformDependent.maxDirectMemory());
      checkPorts(options, ownsVertx, host);
    }
    DataFolder folder = DataFolder.open(path, options.getClusterName());
    resources.add(() -> DedicatedThread.run("close", () -> {
      folder.close();
      return null;
    }));
    if (!isNew) {
      checkPorts(options, ownsVertx, host);
    }
    return new NodeHome(folder, host, certificates);
  }

  private static NodeCertificates openCertificates(BoroughOptions options, ResourceStack resources) {
    NodeCertificates certificates = NodeCertificates.open(options);
    if (certificates != null) {
      resources.add(() -> {
        certificates.close();
        return Future.succeededFuture();
      });
    }
    return certificates;
  }

  private static void checkPorts(BoroughOptions options, boolean ownsVertx, HostAddress host) {
    FreePorts free = new FreePorts(host.bound()); // fails before the slower parts start
    if (ownsVertx) {
      free.check("port", options.getPort());
      free.check("busPort", options.getBusPort());
    }
    free.check("raftPort", options.getRaftPort());
    free.check("httpPort", options.getHttpPort());
  }

  NodeId nodeId() {
    return folder.node().nodeId();
  }
}
