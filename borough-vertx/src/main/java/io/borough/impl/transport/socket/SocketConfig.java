package io.borough.impl.transport.socket;

import io.borough.impl.security.NodeCertificates;
import io.borough.impl.topology.HostAndPort;
import io.borough.options.BoroughOptions;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServerOptions;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * What a {@link SocketCarrier} binds and connects to.
 *
 * @param clusterName nodes of other names are refused
 * @param isNode whether this node holds data; otherwise it is a client
 * @param host the address to bind
 * @param port the port to bind; 0 for any free port, -1 for none: then no node connects to this one
 * @param advertised where other nodes reach this one; its port is 0 for the port that is bound
 * @param peers returns host:port of the nodes to connect to, of which this node may be one; called once a second on a
 *     worker, so it may block
 * @param awaited returns host:port of those peers that are known to run; the carrier counts them as missing until they
 *     are connected. Must not block
 * @param certificates for TLS, in which both ends authenticate; null for plain TCP without authentication
 */
public record SocketConfig(String clusterName, boolean isNode, String host, int port, HostAndPort advertised,
    Supplier<? extends Collection<String>> peers, Supplier<List<String>> awaited, NodeCertificates certificates) {
  /** The port of a node that binds none. */
  public static final int NO_PORT = -1;

  /** Names the version of {@link SocketHello} while TLS begins, so that other programs are refused by then. */
  static final String PROTOCOL = "borough/" + SocketHello.VERSION;

  private static final Set<String> TLS = Set.of("TLSv1.3");

  /** Makes the settings of a node that awaits no peer. */
  public SocketConfig(String clusterName, boolean isNode, String host, int port, HostAndPort advertised,
      Supplier<? extends Collection<String>> peers, NodeCertificates certificates) {
    this(clusterName, isNode, host, port, advertised, peers, List::of, certificates);
  }

  /** Returns host:port at which other nodes reach this one. */
  String address(int boundPort) {
    return (advertised.port() == 0 ? new HostAndPort(advertised.host(), boundPort) : advertised).toString();
  }

  /**
   * Returns whether a node uses sockets of its own rather than the event bus, unless the application gives it a
   * Vert.x that is not clustered.
   *
   * @param hasOwnVertx whether the node makes its own Vert.x
   */
  public static boolean isWanted(BoroughOptions options, boolean hasOwnVertx) {
    return switch (options.getTransport()) {
      case BUS -> false;
      case SOCKETS -> true;
      case AUTO -> hasOwnVertx && !options.getSecurity().getCertPath().isEmpty();
    };
  }

  NetServerOptions serverOptions() {
    NetServerOptions server = new NetServerOptions().setHost(host).setPort(port);
    if (certificates != null) {
      server.setSsl(true)
          .setClientAuth(ClientAuth.REQUIRED)
          .setKeyCertOptions(certificates.keyCertOptions())
          .setTrustOptions(certificates.trustOptions(false))
          .setEnabledSecureTransportProtocols(TLS)
          .setUseAlpn(true);
      server.getSslOptions().setApplicationLayerProtocols(List.of(PROTOCOL));
    }
    return server;
  }

  /** Returns the options of connections to nodes. Who a node is says its certificate, not the address of its host. */
  NetClientOptions clientOptions() {
    NetClientOptions client = new NetClientOptions();
    if (certificates != null) {
      client.setSsl(true)
          .setHostnameVerificationAlgorithm("")
          .setKeyCertOptions(certificates.keyCertOptions())
          .setTrustOptions(certificates.trustOptions(true))
          .setEnabledSecureTransportProtocols(TLS)
          .setUseAlpn(true)
          .setApplicationLayerProtocols(List.of(PROTOCOL));
    }
    return client;
  }
}
