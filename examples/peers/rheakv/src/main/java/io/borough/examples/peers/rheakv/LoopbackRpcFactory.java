package io.borough.examples.peers.rheakv;

import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.BoltRaftRpcFactory;
import com.alipay.sofa.jraft.rpc.impl.BoltRpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.SPI;
import java.util.Optional;

/** Keeps RheaKV on the loopback address. SOFAJRaft's own factory ignores a server's host, and listens everywhere. */
@SPI(priority = 1)
public final class LoopbackRpcFactory extends BoltRaftRpcFactory {
  private static final boolean MANAGES_CONNECTIONS = true; // as in SOFAJRaft's factory

  /** Called by SOFAJRaft, which takes the factory with the highest priority. */
  public LoopbackRpcFactory() {}

  @Override
  public RpcServer createRpcServer(Endpoint address, ConfigHelper<RpcServer> settings) {
    RpcServer server = new BoltRpcServer(
        new com.alipay.remoting.rpc.RpcServer("127.0.0.1", address.getPort(), MANAGES_CONNECTIONS));
    Optional.ofNullable(settings).ifPresent(given -> given.config(server));
    return server;
  }
}
