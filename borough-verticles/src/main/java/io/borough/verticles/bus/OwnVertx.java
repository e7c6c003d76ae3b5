package io.borough.verticles.bus;

import com.hazelcast.core.HazelcastException;
import com.hazelcast.spi.exception.RetryableHazelcastException;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.Failures;
import io.borough.impl.async.Ticker;
import io.borough.impl.node.ClientNode.VertxSource;
import io.borough.impl.security.NodeCertificates;
import io.borough.options.BoroughOptions;
import io.borough.verticles.access.PortGuards;
import io.borough.verticles.logging.LibraryLogs;
import io.borough.verticles.net.DedicatedThread;
import io.borough.verticles.net.FreePorts;
import io.borough.verticles.net.HostAddress;
import io.borough.verticles.net.HostResolver;
import io.borough.verticles.net.PortReservation;
import io.borough.verticles.net.SeedAddresses;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.BindException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A clustered Vert.x that a node opens when it starts and closes when it stops.
 *
 * <p>Thread: any. {@code open} must not be called while another call is in progress.
 */
public final class OwnVertx implements VertxSource {
  private static final int ATTEMPTS = 3;
  private static final long GRACEFUL_CLOSE_SECONDS = HazelcastVertx.HAND_OVER_SECONDS + 2;
  private static final long FORCED_CLOSE_SECONDS = 15;

  private final BoroughOptions options;
  private final HostResolver names;
  private final PortGuards guards;
  private volatile Opened opened;

  /** An open Vert.x and its ports. */
  private record Opened(Vertx vertx, RejoiningClusterManager manager, Ports ports) {}

  /** The address of this node and the ports that a start has chosen. */
  private record Ports(HostAddress host, BusEndpoint hazelcast, BusEndpoint bus) {}

  /** Creates a closed Vert.x that resolves host names as this machine does. */
  public OwnVertx(BoroughOptions options) {
    this(options, HostResolver.OF_MACHINE, new PortGuards(Ticker.SYSTEM));
  }

  /**
   * Creates a closed Vert.x.
   *
   * @param guards those of the ports that it will bind
   */
  public OwnVertx(BoroughOptions options, HostResolver names, PortGuards guards) {
    this.options = options;
    this.names = names;
    this.guards = guards;
  }

  @Override
  public Future<Vertx> open() {
    return open(0, 0, options.getBase());
  }

  /**
   * Opens the Vert.x.
   *
   * <p>Fails with {@code ADDRESS_IN_USE}, with {@code INVALID_OPTION}, with {@code UNSUPPORTED} when the other nodes
   * refuse this node, or with {@code UNAVAILABLE}. After a failure nothing is open.
   *
   * @param portBefore the port of the last start, used again when the options choose none; 0 for none
   * @param busPortBefore the same for the event bus
   * @param peers host:port of the nodes to join; names are resolved each time Hazelcast searches for nodes
   */
  public Future<Vertx> open(int portBefore, int busPortBefore, List<String> peers) {
    return open(portBefore, busPortBefore, peers, ATTEMPTS);
  }

  private Future<Vertx> open(int portBefore, int busPortBefore, List<String> peers, int attempts) {
    return DedicatedThread.run("ports", () -> prepare(portBefore, busPortBefore))
        .compose(ports -> start(ports, peers, portBefore).recover(failure -> {
          if (attempts == 1 || !maySucceedLater(failure)) {
            return Future.failedFuture(failure);
          }
          boolean portsAreTaken = Failures.of(failure).code() == ErrorCode.ADDRESS_IN_USE;
          return portsAreTaken
              ? open(0, 0, peers, attempts - 1)
              : open(portBefore, busPortBefore, peers, attempts - 1);
        }));
  }

  private Ports prepare(int portBefore, int busPortBefore) {
    LibraryLogs.NETTY.quiet();
    LibraryLogs.HAZELCAST.quiet();
    return choosePorts(portBefore, busPortBefore);
  }

  private Ports choosePorts(int portBefore, int busPortBefore) {
    HostAddress host = HostAddress.of(options, names);
    NodeCertificates.requireFor(host.bound(), options.getSecurity());
    NodeCertificates.check(options); // a client would otherwise wait for a cluster that refuses it
    FreePorts free = new FreePorts(host.bound());
    int port = free.choose("port", options.getPort(), portBefore);
    int busPort = free.choose("busPort", options.getBusPort(), busPortBefore);
    return new Ports(host, BusEndpoint.of(host, port, options.getAdvertisedPort()),
        BusEndpoint.of(host, busPort, options.getAdvertisedBusPort()));
  }

  private Future<Vertx> start(Ports ports, List<String> peers, int portBefore) {
    List<String> members = new ArrayList<>(peers);
    boolean restarts = ports.hazelcast.bound().getPort() == portBefore;
    if (restarts) { // the others have this address in their rings
      members.add(ports.hazelcast.reachedText());
    }
    HostResolver namesOfPeers = names.ofNodesLike(ports.host.ip());
    RejoiningClusterManager manager = HazelcastVertx.manager(options.getClusterName(), ports.hazelcast, restarts,
        () -> SeedAddresses.of(members, namesOfPeers).found());
    // The bus binds its port only after the join, which takes seconds. A member that fails then disturbs other joins.
    PortReservation busPort = new PortReservation(ports.bus.bound());
    manager.afterJoin(busPort::close);
    return Future.succeededFuture()
        .compose(ready -> // a step of its own, since start may throw
            HazelcastVertx.start(manager, ports.bus, options, guards))
        .andThen(started -> busPort.close())
        .onSuccess(vertx -> opened = new Opened(vertx, manager, ports))
        .recover(cause -> terminate(manager)
            .transform(ended -> Future.failedFuture(startFailure(cause, peers))));
  }

  /**
   * Returns the failure of a start. Nothing was written, so it is never an unknown outcome.
   *
   * @param peers the nodes to join
   */
  static BoroughException startFailure(Throwable cause, List<String> peers) {
    if (cause instanceof BoroughException failure) {
      return failure;
    }
    Throwable root = cause;
    while (root.getCause() != null && root.getCause() != root) {
      root = root.getCause();
    }
    if (root instanceof BindException) {
      return ErrorCode.ADDRESS_IN_USE.failure("port or busPort: " + Failures.messageOf(cause), cause);
    }
    if (cause instanceof IllegalStateException && "Node failed to start!".equals(cause.getMessage())) {
      return ErrorCode.UNSUPPORTED.failure("the members at " + peers + " refuse this one, which has Hazelcast "
          + HazelcastLibrary.version() + ". They have another minor version of Hazelcast, as Borough 14 and earlier"
          + " releases do, or another configuration; Hazelcast's log says which. To upgrade a cluster on the event"
          + " bus, stop all of its nodes, clients and other members, and then start them with the new version", cause);
    }
    String why = Failures.messageOf(root);
    return ErrorCode.UNAVAILABLE.failure("the node's Vert.x did not start: "
        + (Failures.messageOf(cause).contains(why) ? "" : Failures.messageOf(cause) + ": ") + why, cause);
  }

  /**
   * Returns whether a further try may succeed: with other ports, or because the failure was of a moment in which the
   * members of the cluster do not know each other yet, as when two join at the same time, or one ends during a join.
   */
  static boolean maySucceedLater(Throwable failure) {
    if (Failures.of(failure).code() == ErrorCode.ADDRESS_IN_USE) {
      return true;
    }
    Throwable cause = failure;
    while (cause != null && !isOfChangingMembers(cause)) {
      cause = cause.getCause();
    }
    return cause != null;
  }

  private static boolean isOfChangingMembers(Throwable cause) {
    return cause instanceof RetryableHazelcastException
        || cause instanceof HazelcastException && Failures.messageOf(cause).contains("topology was not stable");
  }

  /** Returns the port that Hazelcast binds; the Vert.x must be open. */
  public int port() {
    return opened.ports().hazelcast.bound().getPort();
  }

  /** Returns the port that the event bus binds; the Vert.x must be open. */
  public int busPort() {
    return opened.ports().bus.bound().getPort();
  }

  @Override
  public boolean isOwn() {
    return true;
  }

  @Override
  public Future<Void> close() {
    Opened closing = opened;
    opened = null;
    if (closing == null) {
      return Future.succeededFuture();
    }
    return DedicatedThread.run("close", () -> { // not on a Vert.x thread: those end before the future completes
      CompletableFuture<Void> closed = closing.vertx().close().toCompletionStage().toCompletableFuture();
      try {
        closed.get(GRACEFUL_CLOSE_SECONDS, TimeUnit.SECONDS);
      } catch (TimeoutException e) { // Hazelcast waits for members that leave at the same time
        terminate(closing.manager());
        closed.get(FORCED_CLOSE_SECONDS, TimeUnit.SECONDS);
      }
      return null;
    });
  }

  private static Future<Void> terminate(RejoiningClusterManager manager) {
    return DedicatedThread.run("terminate", () -> {
      manager.terminate();
      return null;
    });
  }
}
