package io.borough.verticles.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Resolves host names. Blocks on DNS. */
@FunctionalInterface
public interface HostResolver {
  /** Resolves names as this machine does; the JVM caches results ({@code networkaddress.cache.ttl}). */
  HostResolver OF_MACHINE = name -> List.of(InetAddress.getAllByName(name));

  /**
   * Returns every address of a host.
   *
   * @param name a name, or an address as text
   * @throws UnknownHostException when the host has no address now
   */
  List<InetAddress> find(String name) throws UnknownHostException;

  /**
   * Returns a resolver of other nodes' names: of a name that has IPv4 and IPv6 addresses it finds only those of one
   * version, because each node has one address that the others know.
   *
   * @param own the address of this node, whose version is preferred
   */
  default HostResolver ofNodesLike(InetAddress own) {
    return name -> {
      List<InetAddress> found = find(name);
      List<InetAddress> same = found.stream().filter(address -> address.getClass() == own.getClass()).toList();
      return same.isEmpty() ? found : same;
    };
  }
}
