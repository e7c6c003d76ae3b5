package io.borough.verticles.bus;

import com.hazelcast.core.HazelcastException;
import com.hazelcast.spi.exception.RetryableHazelcastException;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.error.Failures;
import io.borough.impl.security.CertificateLimits;
import io.borough.impl.security.NodeCertificates;
import io.borough.options.BoroughOptions;
import io.borough.verticles.access.CertificateLines;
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
import io.vertx.core.VertxBuilder;
import io.vertx.core.VertxOptions;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.tracing.TracingOptions;
import java.net.BindException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Starts a clustered Vert.x from Borough's options, for a node or for an application.
 *
 * <p>Thread: any. {@code open} must not be called while another call is in progress.
 */
final class ClusteredStart {
  private static final int ATTEMPTS = 3;

  private final BoroughOptions options;
  private final HostResolver names;
  private final PortGuards guards;
  private final Template template;

  /**
   * What the Vert.x has besides Borough's settings.
   *
   * @param options are not changed
   * @param isOwn whether the Vert.x is a node's own, whose handlers get {@link SeparateEventLoops}
   */
  record Template(VertxBuilder builder, VertxOptions options, boolean isOwn) {}

  /** An open Vert.x and its ports. */
  record Opened(Vertx vertx, RejoiningClusterManager manager, Ports ports) {}

  /** The address of this member and the ports that a start has chosen, and the expiry of its certificate. */
  record Ports(HostAddress host, BusEndpoint hazelcast, BusEndpoint bus, Instant certificateExpiry) {}

  /**
   * Prepares a start.
   *
   * @param guards those of the ports that the Vert.x will bind
   */
  ClusteredStart(BoroughOptions options, HostResolver names, PortGuards guards, Template template) {
    this.options = options;
    this.names = names;
    this.guards = guards;
    this.template = template;
  }

  /**
   * Opens the Vert.x. Completes when Hazelcast has joined the reachable peers, or is the only member.
   *
   * <p>Fails with {@code ADDRESS_IN_USE}, with {@code INVALID_OPTION}, with {@code UNSUPPORTED} when the other members
   * refuse this one, or with {@code UNAVAILABLE}. After a failure nothing is open.
   *
   * @param portBefore the port of the last start, used again when the options choose none; 0 for none
   * @param busPortBefore the same for the event bus
   * @param peers host:port of the members to join; names are resolved each time Hazelcast searches for members
   */
  Future<Opened> open(int portBefore, int busPortBefore, List<String> peers) {
    return open(portBefore, busPortBefore, peers, ATTEMPTS);
  }

  private Future<Opened> open(int portBefore, int busPortBefore, List<String> peers, int attempts) {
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
    if (options.getPort() != 0 && options.getPort() == options.getBusPort()) {
      throw ErrorCode.INVALID_OPTION.failure("busPort: " + options.getBusPort() + " is also port, and Hazelcast and"
          + " the event bus need a port each");
    }
    HostAddress host = HostAddress.of(options, names);
    NodeCertificates.requireFor(host.bound(), options.getSecurity());
    Instant expiry = NodeCertificates.check(options); // a client would otherwise wait for a cluster that refuses it
    FreePorts free = new FreePorts(host.bound());
    int port = free.choose("port", options.getPort(), portBefore);
    int busPort = free.choose("busPort", options.getBusPort(), busPortBefore);
    return new Ports(host, BusEndpoint.of(host, port, options.getAdvertisedPort()),
        BusEndpoint.of(host, busPort, options.getAdvertisedBusPort()), expiry);
  }

  private Future<Opened> start(Ports ports, List<String> peers, int portBefore) {
    List<String> members = new ArrayList<>(peers);
    boolean isKnown = ports.hazelcast.bound().getPort() == portBefore;
    if (isKnown) { // the others have this address in their rings
      members.add(ports.hazelcast.reachedText());
    }
    boolean restarts = isKnown || !template.isOwn && options.getPort() != 0; // an application keeps no record of it
    HostResolver namesOfPeers = names.ofNodesLike(ports.host.ip());
    RejoiningClusterManager manager = HazelcastSettings.manager(options.getClusterName(), ports.hazelcast, restarts,
        () -> SeedAddresses.of(members, namesOfPeers).found());
    manager.certificateExpiry(ports.certificateExpiry);
    // The bus binds its port only after the join, which takes seconds. A member that fails then disturbs other joins.
    PortReservation busPort = new PortReservation(ports.bus.bound());
    manager.afterJoin(busPort::close);
    return Future.succeededFuture()
        .compose(ready -> build(manager, ports.bus)) // a step of its own, since it may throw
        .andThen(started -> busPort.close())
        .map(vertx -> new Opened(vertx, manager, ports))
        .recover(cause -> terminate(manager).transform(ended -> Future.failedFuture(startFailure(cause, peers))));
  }

  /** Builds the Vert.x of a cluster manager. Blocks on the disk. Fails when another process has taken a port. */
  Future<Vertx> build(ClusterManager manager, BusEndpoint bus) {
    VertxOptions vertxOptions = new VertxOptions(template.options)
        .setMetricsOptions(template.options.getMetricsOptions()) // the copy has lost the fields of its subclass
        .setEventBusOptions(BusSettings.of(template.options.getEventBusOptions(), bus, options.getSecurity()));
    if (options.isTracing() && vertxOptions.getTracingOptions() == null) {
      vertxOptions.setTracingOptions(new TracingOptions());
    }
    CertificateLimits limits = CertificateLines.of(options.getSecurity());
    return template.builder.with(vertxOptions)
        .withTransport(new BusTransport(bus.bound().getPort(), options.getClusterName(),
            options.getSecurity().getNodeNames(), limits, guards, template.isOwn))
        .withClusterManager(manager)
        .buildClustered()
        .onSuccess(vertx -> CertificateLines.follow(limits, vertx))
        .onSuccess(vertx -> vertx.eventBus().serializableChecker(name -> false)); // it could allocate any size
  }

  /**
   * Returns the failure of a start. Nothing was written, so it is never an unknown outcome.
   *
   * @param peers the members to join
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
      return ErrorCode.UNSUPPORTED.failure("the members at " + peers + " do not admit this one, which has Hazelcast "
          + HazelcastLibrary.version() + ". They have another minor version of Hazelcast, as Borough 14 and earlier"
          + " releases do, or another configuration, or the join has timed out; Hazelcast's log says which. To upgrade"
          + " a cluster with Hazelcast, stop all of its nodes, clients and other members, and then start them with the"
          + " new version", cause);
    }
    String why = Failures.messageOf(root);
    return ErrorCode.UNAVAILABLE.failure("the clustered Vert.x did not start: "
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

  /** Ends a Hazelcast without waiting for other members. */
  static Future<Void> terminate(RejoiningClusterManager manager) {
    return DedicatedThread.run("terminate", () -> {
      manager.terminate();
      return null;
    });
  }
}
