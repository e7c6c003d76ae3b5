package io.borough.impl.node;

import io.borough.impl.log.EscapingLog;
import io.borough.impl.topology.HostAndPort;
import io.borough.impl.transport.socket.SocketConfig;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.options.SecurityOptions;
import io.borough.options.Transport;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Shareable;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Whether one start of a node uses sockets or the event bus.
 *
 * <p>On an application's Vert.x that is not clustered, {@link Transport#AUTO} means sockets. The nodes of one cluster
 * name on such a Vert.x are <em>siblings</em>, unless their transport is {@link Transport#SOCKETS}. Siblings use the
 * same transport and find each other without {@code base}, as nodes on an event bus do. Thread: any.
 */
public final class TransportChoice {
  private static final EscapingLog LOG = new EscapingLog(TransportChoice.class);

  private final BoroughOptions options;
  private final Choices choices; // null for a node that can have no siblings
  private final boolean sockets;
  private final int port;
  private volatile String address; // null until the node listens

  /** The choices of the running nodes on one Vert.x that can have siblings. */
  private static final class Choices implements Shareable {
    private final List<TransportChoice> running = new ArrayList<>(); // guarded by this
    /** For each cluster name, the options of the data node that was created last. */
    private final Map<String, SecurityOptions> created = new ConcurrentHashMap<>();

    synchronized TransportChoice add(BoroughOptions options) {
      List<TransportChoice> siblings = named(options.getClusterName());
      boolean sockets = siblings.isEmpty() ? options.getTransport() == Transport.AUTO : siblings.get(0).sockets;
      if (sockets && options.getTransport() == Transport.BUS) {
        LOG.warn("transport: BUS is not used, because the other nodes of cluster " + options.getClusterName()
            + " on this Vert.x use sockets, as this one then does. Give all of them the same transport");
      }
      TransportChoice choice = new TransportChoice(options, this, sockets, sockets ? freePort(options) : 0);
      running.add(choice);
      return choice;
    }

    /** Nodes that are made from the same options have the same port, whose connections Vert.x would deal out. */
    private int freePort(BoroughOptions options) {
      if (options.getRole() == Role.CLIENT || options.getPort() == 0) {
        return 0;
      }
      if (running.stream().noneMatch(other ->
          other.port == options.getPort() && other.options.getHost().equals(options.getHost()))) {
        return options.getPort();
      }
      LOG.warn("port: " + options.getPort() + " belongs to another node on this Vert.x, so this one takes a free port");
      return 0;
    }

    synchronized List<TransportChoice> named(String clusterName) {
      return running.stream().filter(each -> each.options.getClusterName().equals(clusterName)).toList();
    }

    synchronized Future<Void> remove(TransportChoice choice) {
      running.remove(choice);
      return Future.succeededFuture();
    }
  }

  private TransportChoice(BoroughOptions options, Choices choices, boolean sockets, int port) {
    this.options = options;
    this.choices = choices;
    this.sockets = sockets;
    this.port = port;
  }

  /** Notes that a data node was created, so that a client which starts before it can use its certificate. */
  static void created(Vertx given, BoroughOptions options) {
    if (options.getTransport() != Transport.SOCKETS) {
      PerVertx.get(given, Choices.class, Choices::new).created.put(options.getClusterName(), options.getSecurity());
    }
  }

  /**
   * Chooses the transport of a node that starts.
   *
   * @param given the application's Vert.x, or null for one of the node's own
   * @param resources remove the node from its siblings when it stops
   */
  public static TransportChoice of(Vertx given, BoroughOptions options, ResourceStack resources) {
    if (given == null || given.isClustered() || options.getTransport() == Transport.SOCKETS) {
      return new TransportChoice(options, null, SocketConfig.isWanted(options, given == null), options.getPort());
    }
    Choices choices = PerVertx.get(given, Choices.class, Choices::new);
    TransportChoice choice = choices.add(options);
    resources.add(() -> choices.remove(choice));
    return choice;
  }

  /** Returns whether the node uses sockets. */
  public boolean isSockets() {
    return sockets;
  }

  /** Returns the port that the node binds for its sockets or its own Hazelcast; 0 for any. */
  public int port() {
    return port;
  }

  /** Tells the siblings where this node accepts connections. */
  public void listensAt(InetAddress bound, int boundPort) {
    address = new HostAndPort(bound.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound, boundPort)
        .toString();
  }

  /** Returns host:port of the siblings that accept connections now. */
  public List<String> siblingAddresses() {
    return siblings().stream().map(sibling -> sibling.address).filter(Objects::nonNull).toList();
  }

  /** Returns a client's security options: its own or, when it has no certificate, those of a data node beside it. */
  SecurityOptions clientSecurity() {
    SecurityOptions own = options.getSecurity();
    if (choices == null || !own.getCertPath().isEmpty()) {
      return own;
    }
    return siblings().stream().filter(sibling -> sibling.options.getRole() != Role.CLIENT)
        .map(sibling -> sibling.options.getSecurity()).findFirst()
        .or(() -> Optional.ofNullable(choices.created.get(options.getClusterName())))
        .filter(security -> !security.getCertPath().isEmpty()).orElse(own);
  }

  private List<TransportChoice> siblings() {
    return choices == null ? List.of()
        : choices.named(options.getClusterName()).stream().filter(each -> each != this).toList();
  }
}
