package io.borough.verticles.bus;

import io.borough.impl.topology.HostAndPort;
import io.borough.verticles.net.HostAddress;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;

/**
 * A port of a node.
 *
 * @param bound the address and port that the node binds
 * @param reached the address and port that other nodes connect to; differs from the bound one behind NAT, and when
 *     every address of the machine is bound
 */
record BusEndpoint(InetSocketAddress bound, InetSocketAddress reached) {
  /** Returns the endpoint of a port that others connect to as it is bound. */
  static BusEndpoint of(String ip, int port) {
    InetSocketAddress address = new InetSocketAddress(NetUtil.createInetAddressFromIpAddressString(ip), port);
    return new BusEndpoint(address, address);
  }

  /**
   * Returns the endpoint of a port of a host.
   *
   * @param advertisedPort the port that others connect to; 0 for the bound one
   */
  static BusEndpoint of(HostAddress host, int port, int advertisedPort) {
    return new BusEndpoint(new InetSocketAddress(host.bound(), port),
        new InetSocketAddress(host.ip(), advertisedPort == 0 ? port : advertisedPort));
  }

  /** Returns the address and port that other nodes connect to, as {@code base} names them. */
  String reachedText() {
    return new HostAndPort(reached.getAddress(), reached.getPort()).toString();
  }

  /** Returns the address that is bound, as text. */
  String boundHost() {
    return HostAddress.textOf(bound.getAddress());
  }

  /** Returns the address that other nodes connect to, as text. */
  String reachedHost() {
    return HostAddress.textOf(reached.getAddress());
  }
}
