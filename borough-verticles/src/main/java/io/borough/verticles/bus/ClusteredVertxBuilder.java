package io.borough.verticles.bus;

import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.transport.bus.SharedConsumers;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.verticles.access.PortGuards;
import io.borough.verticles.net.HostResolver;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxBuilder;
import io.vertx.core.VertxOptions;
import io.vertx.core.spi.VertxMetricsFactory;
import io.vertx.core.spi.VertxTracerFactory;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.transport.Transport;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * The builder that {@link io.borough.ClusteredVertx} returns. Only {@link #buildClustered} needs Hazelcast.
 *
 * <p>Thread: one at a time.
 */
public final class ClusteredVertxBuilder implements VertxBuilder {
  private final Supplier<BoroughOptions> options;
  private VertxOptions vertxOptions = new VertxOptions(); // not copied: the launcher changes them after it gave them
  private VertxMetricsFactory metrics;
  private VertxTracerFactory tracer;

  /**
   * Creates a builder.
   *
   * @param options returns validated options that nobody changes
   */
  public ClusteredVertxBuilder(Supplier<BoroughOptions> options) {
    this.options = options;
  }

  @Override
  public VertxBuilder with(VertxOptions given) {
    vertxOptions = Objects.requireNonNull(given, "options");
    return this;
  }

  @Override
  public VertxBuilder withMetrics(VertxMetricsFactory factory) {
    metrics = factory;
    return this;
  }

  @Override
  public VertxBuilder withTracer(VertxTracerFactory factory) {
    tracer = factory;
    return this;
  }

  @Override
  public VertxBuilder withTransport(Transport transport) {
    throw ownPart("transport, which guards the event bus");
  }

  @Override
  public VertxBuilder withClusterManager(ClusterManager manager) {
    throw ownPart("cluster manager");
  }

  private static RuntimeException ownPart(String part) {
    return ErrorCode.UNSUPPORTED.failure("ClusteredVertx has its own " + part + ". For another, use Vertx.builder()");
  }

  @Override
  public Vertx build() {
    return plainBuilder().with(vertxOptions).build();
  }

  private VertxBuilder plainBuilder() {
    return Vertx.builder().withMetrics(metrics).withTracer(tracer);
  }

  /** Waits on a thread that is no daemon, so that the process outlives a {@code main} that only adds a handler. */
  @Override
  public Future<Vertx> buildClustered() {
    Future<Vertx> joining = Future.succeededFuture().compose(now -> join());
    Promise<Vertx> built = Promise.promise();
    Thread.ofPlatform().name("borough-join").daemon(false).start(() -> {
      joining.otherwiseEmpty().await();
      built.handle(joining);
    });
    return built.future();
  }

  private Future<Vertx> join() {
    BoroughOptions member = new BoroughOptions(options.get()).setRole(Role.CLIENT); // it may show either certificate
    if (member.getTransport() == io.borough.options.Transport.SOCKETS) {
      throw ErrorCode.INVALID_OPTION.failure("transport: with SOCKETS, port and base name the sockets of the nodes, so"
          + " Hazelcast cannot have them. Leave transport out to connect the nodes by the event bus, or give"
          + " ClusteredVertx a copy of the options with the transport BUS, and a port and base of its own");
    }
    if (vertxOptions.isHAEnabled()) {
      throw ErrorCode.INVALID_OPTION.failure("VertxOptions.haEnabled: Hazelcast would carry the verticles'"
          + " configurations in the clear, and let any member name a class to deploy. Use a singleton or the"
          + " BoroughClusterManager of io.borough:borough-cluster");
    }
    HazelcastLibrary.require();
    ClusteredStart.Template template = new ClusteredStart.Template(plainBuilder(), vertxOptions, false);
    return new ClusteredStart(member, HostResolver.OF_MACHINE, new PortGuards(Ticker.SYSTEM), template)
        .open(0, 0, member.getBase()).map(opened -> {
          opened.manager().beforeLeave(SharedConsumers.of(opened.vertx()).keepHealed()); // also without a node
          return opened.vertx();
        });
  }
}
