package io.borough.verticles.node;

import io.borough.error.ErrorCode;
import io.borough.impl.topology.HostAndPort;
import io.borough.impl.topology.Ring;
import io.borough.impl.topology.RingNode;
import io.borough.impl.topology.ShardId;
import io.borough.info.NodeState;
import io.borough.options.BoroughOptions;
import io.borough.verticles.bus.BusAddresses;
import io.borough.verticles.logging.EscapingLogger;
import io.borough.verticles.net.HostResolver;
import io.borough.verticles.net.SeedAddresses;
import io.borough.verticles.ring.DataFolder;
import io.vertx.core.Vertx;
import java.util.List;
import org.slf4j.Logger;

/**
 * Checks {@code base} of a node that uses sockets on the application's clustered Vert.x. On the event bus that option
 * is empty or names Hazelcast's addresses, and on sockets neither finds a node.
 *
 * <p>A start fails when it cannot succeed or could found a second cluster; otherwise the node warns. Blocks on DNS.
 */
final class SocketBaseCheck {
  private static final Logger LOG = EscapingLogger.of(SocketBaseCheck.class);
  private static final String REMEDY =
      "With the transport SOCKETS, give each node a port of its own, and name those ports in base";

  private final BoroughOptions options;
  private final HostResolver names;
  private final List<String> members;

  private SocketBaseCheck(BoroughOptions options, Vertx vertx, HostResolver names) {
    this.options = options;
    this.names = names;
    this.members = resolved(BusAddresses.ofHazelcast(vertx).stream()
        .filter(address -> HostAndPort.parse(address) != null).toList()); // base cannot name an IPv6 scope
  }

  /**
   * Checks a node.
   *
   * @param folder null for a new one
   * @throws io.borough.error.RejectedException {@code INVALID_OPTION}
   */
  static void check(BoroughOptions options, Vertx vertx, HostResolver names, DataFolder folder) {
    boolean hasCluster = folder != null && folder.node().hasCluster();
    new SocketBaseCheck(options, vertx, names).check(hasCluster, hasCluster ? folder.ring() : null);
  }

  private void check(boolean hasCluster, Ring ring) {
    List<String> base = resolved(options.getBase());
    List<String> wrong = base.stream().filter(members::contains).toList();
    boolean unknown = options.getPort() == 0; // other nodes can find one that has a port
    if (wrong.size() == base.size() && unknown && (hasCluster ? isCutOff(ring) : needsBase())) {
      throw ErrorCode.INVALID_OPTION.failure("base: this node knows only the addresses of Hazelcast's members "
          + members + ", where no node takes sockets. " + REMEDY);
    } else if (!wrong.isEmpty()) {
      LOG.warn("base: names Hazelcast's {}, where no node takes sockets. {}", wrong, REMEDY);
    } else if (base.isEmpty() && !hasCluster) {
      throw ErrorCode.INVALID_OPTION.failure("base: is empty, so each node on this clustered Vert.x would found a"
          + " cluster, and they would serve the same addresses of the event bus with different data. " + REMEDY
          + ". A single node names its own");
    }
  }

  /** Returns whether a node without a cluster can only join. With an advertised port, any address may be its own. */
  private boolean needsBase() {
    return !options.getBase().isEmpty() && options.getAdvertisedPort() == 0;
  }

  /** Returns whether the node needs others, which it does not find by its ring. */
  private boolean isCutOff(Ring ring) {
    return ring != null && ring.shard(ShardId.SYSTEM).replicas().size() > 1
        && members.containsAll(resolved(
            ring.nodes().stream().filter(node -> node.state() != NodeState.LEFT).map(RingNode::address).toList()));
  }

  private List<String> resolved(List<String> addresses) {
    return SeedAddresses.of(addresses, names).all();
  }
}
