package io.borough.verticles.net;

import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.topology.HostAndPort;
import io.borough.options.BoroughOptions;
import io.borough.verticles.logging.EscapingLogger;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * The addresses of a node's host, from the options {@code host} and {@code advertisedHost}.
 *
 * @param bound what every port binds; {@code 0.0.0.0} or {@code ::} for every address of this machine
 * @param ip the address that other nodes connect to as long as this node runs; never one of those two
 * @param advertised the name or IP address that the ring keeps, by which the node is found after a restart
 */
public record HostAddress(InetAddress bound, InetAddress ip, String advertised) {
  private static final Logger LOG = EscapingLogger.of(HostAddress.class);

  /** Other machines before loopback, then IPv4 before IPv6. */
  private static final Comparator<InetAddress> PREFERENCE =
      Comparator.comparing(InetAddress::isLoopbackAddress).thenComparing(address -> !(address instanceof Inet4Address));

  /**
   * Finds the addresses of a node's host. Blocks on DNS.
   *
   * <p>An advertised name is looked up only when {@code host} stands for every address of this machine. Otherwise other
   * nodes connect to the bound address: when a container starts, DNS may know its name not yet, or still by the address
   * of the container before it.
   *
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}; the message names the option
   */
  public static HostAddress of(BoroughOptions options, HostResolver names) {
    String host = options.getHost();
    String advertised = options.getAdvertisedHost();
    InetAddress bound = bound(host, names);
    if (advertised.isEmpty()) {
      if (bound.isAnyLocalAddress()) {
        throw refused("host", host + " stands for every address of this machine; name the one that other nodes reach"
            + " it by in advertisedHost");
      }
      return new HostAddress(bound, bound, textOf(bound));
    }
    String name = new HostAndPort(advertised, HostAndPort.NO_PORT).host();
    if (!bound.isAnyLocalAddress() && !isAddress(name)) {
      return new HostAddress(bound, bound, name);
    }
    List<InetAddress> found = find("advertisedHost", advertised, names);
    Optional<InetAddress> here = found.stream().filter(HostAddress::canBeBound).min(PREFERENCE);
    return new HostAddress(bound, here.orElseGet(() -> found.stream().min(PREFERENCE).orElseThrow()), name);
  }

  /** Returns the address of this machine that a host stands for. Blocks on DNS. */
  static InetAddress bound(String host, HostResolver names) {
    List<InetAddress> found = find("host", host, names);
    InetAddress address = found.stream().filter(HostAddress::canBeBound).min(PREFERENCE)
        .orElseThrow(() -> notHere(host, found));
    if (address.isLoopbackAddress() && !isAddress(host) && !host.equalsIgnoreCase("localhost")) {
      LOG.warn("host: {} resolves to {} on this machine, which other machines cannot reach; see /etc/hosts", host,
          textOf(address));
    }
    return address;
  }

  private static List<InetAddress> find(String option, String host, HostResolver names) {
    List<InetAddress> found;
    try {
      found = names.find(host);
    } catch (UnknownHostException e) {
      throw refused(option, host + " is not known", e);
    }
    List<InetAddress> usable = found.stream().filter(address -> !address.isLinkLocalAddress())
        .filter(address -> !option.equals("advertisedHost") || !address.isAnyLocalAddress()).toList();
    if (usable.isEmpty()) {
      throw refused(option, host + " is no address that other machines can connect to");
    }
    return usable;
  }

  private static BoroughException notHere(String host, List<InetAddress> candidates) {
    String addresses = candidates.stream().map(HostAddress::textOf).collect(Collectors.joining(", "));
    return refused("host", host + (isAddress(host) ? "" : " (" + addresses + ")")
        + " is not an address of this machine");
  }

  private static BoroughException refused(String option, String why) {
    return refused(option, why, null);
  }

  private static BoroughException refused(String option, String why, Exception cause) {
    return ErrorCode.INVALID_OPTION.failure(option + ": " + why, cause);
  }

  private static boolean canBeBound(InetAddress address) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(address, 0), 1);
      return true;
    } catch (IOException e) {
      return false; // any failure means that the address cannot be bound
    }
  }

  private static boolean isAddress(String host) {
    return new HostAndPort(host, HostAndPort.NO_PORT).isAddress();
  }

  /** Returns an address as {@code base} and messages name it, an IPv6 address in its shortest form. */
  public static String textOf(InetAddress address) {
    return new HostAndPort(address, HostAndPort.NO_PORT).host();
  }

  /** Returns the text of {@link #bound}. */
  public String boundText() {
    return textOf(bound);
  }

  /** Returns the text of {@link #ip}. */
  public String ipText() {
    return textOf(ip);
  }
}
