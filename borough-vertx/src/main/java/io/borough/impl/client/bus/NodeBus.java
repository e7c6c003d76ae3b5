package io.borough.impl.client.bus;

import io.borough.PartitionSender;
import io.borough.impl.async.CallerContext;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.memory.MemoryPlan;
import io.borough.impl.spi.BusTypes;
import io.borough.impl.transport.bus.MessageInternals;
import io.borough.impl.transport.bus.SharedConsumers;
import io.borough.options.BusOptions;
import io.borough.options.RequestOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/** The addresses and senders of a node or a client, from one start to its stop. Thread: any. */
public final class NodeBus {
  private final BusHost host;
  private final ByteBudget.Account sends;
  private final SendFailures failures = new SendFailures();
  private final Map<Endpoint, Runnable> endpoints = new LinkedHashMap<>(); // with what each releases; guarded by this
  private final List<Runnable> releases;
  private boolean closed; // guarded by this

  public NodeBus(BusHost host) {
    this.host = host;
    this.sends = host.budget().account(MemoryPlan.BUS_SENDS_SHARE);
    String ofCluster = new ClusterDialect(host).address();
    this.releases = List.of(useCodecs(host.vertx()),
        SharedConsumers.of(host.vertx()).keepOrder(address -> isOfCluster(address, ofCluster)));
  }

  private static Runnable useCodecs(Vertx vertx) {
    return BusTypes.use(MessageInternals.defaultCodecs(vertx.eventBus()));
  }

  private boolean isOfCluster(String address, String ofCluster) {
    String id = host.membership().clusterId();
    return address.equals(ofCluster) || address.length() == ofCluster.length() + 1 + id.length()
        && address.startsWith(ofCluster) && address.endsWith(id);
  }

  /** Serves {@code borough.<clusterName>}, and the address with the cluster's id as soon as that is known. */
  public synchronized Future<?> serveCluster() {
    ClusterDialect dialect = new ClusterDialect(host);
    Endpoint endpoint = new Endpoint(host.vertx(), host, dialect, new BusOptions(), sends, failures);
    endpoints.put(endpoint, () -> { });
    AtomicBoolean hasId = new AtomicBoolean();
    Supplier<Future<Void>> listenById = () -> host.membership().clusterId().isEmpty() || hasId.getAndSet(true)
        ? Future.succeededFuture() : endpoint.listen(dialect.address() + "." + host.membership().clusterId());
    host.membership().onChange(changed -> listenById.get());
    return CallerContext.returning(Future.all(listenById.get(), endpoint.listen(dialect.address())));
  }

  /**
   * Returns a new endpoint for a pattern, or null when the node has stopped.
   *
   * @param given the Vert.x on whose bus it serves; null for the node's
   */
  synchronized Endpoint expose(Vertx given, String pattern, BusOptions options) {
    if (closed) {
      return null;
    }
    Vertx vertx = given == null ? host.vertx() : given;
    Dialect dialect = new ExposedDialect(host, vertx.eventBus(), pattern, options);
    Endpoint endpoint = new Endpoint(vertx, host, dialect, options, sends, failures);
    endpoints.put(endpoint, useCodecs(vertx));
    return endpoint;
  }

  /** Closes an endpoint gracefully. */
  Future<Void> retire(Endpoint endpoint) {
    return endpoint.flush().transform(flushed -> finish(endpoint));
  }

  /** Does what {@link io.borough.Borough#sender(String, RequestOptions)} says. */
  public <T> PartitionSender<T> sender(String partition, RequestOptions options) {
    return new OrderedSender<>(host, partition, options);
  }

  /** The first step of a graceful stop: waits for the sends that have arrived. The addresses still serve. */
  public Future<Void> flush() {
    return onAll(Endpoint::flush, Endpoint.FLUSH_ROUNDS * Endpoint.FLUSH_MS);
  }

  /** The last step of a graceful stop: waits for the open messages, and closes the addresses. */
  public Future<Void> finish() {
    return onAll(this::finish, 3 * Endpoint.FINISH_MS);
  }

  private Future<Void> finish(Endpoint endpoint) {
    return endpoint.finish().andThen(finished -> forget(endpoint));
  }

  /** Closes the addresses at once, and fails their open messages. */
  public Future<Void> closeAddresses() {
    synchronized (this) {
      closed = true;
    }
    return onAll(this::close, Endpoint.FINISH_MS);
  }

  /** Closes the addresses, and leaves the bus as the node has found it. */
  public Future<Void> close() {
    releases.forEach(Runnable::run);
    return closeAddresses();
  }

  private Future<Void> close(Endpoint endpoint) {
    forget(endpoint);
    return endpoint.close();
  }

  /** Never fails. The limit holds also when the event loop of the addresses is blocked. */
  private Future<Void> onAll(Function<Endpoint, Future<Void>> step, long limitMs) {
    List<Endpoint> all;
    synchronized (this) {
      all = List.copyOf(endpoints.keySet());
    }
    return all.isEmpty() ? Future.succeededFuture() : host.ticker().environment()
        .timeout(Future.join(all.stream().map(step).toList()).<Void>mapEmpty(), limitMs).otherwiseEmpty();
  }

  private synchronized void forget(Endpoint endpoint) {
    Runnable release = endpoints.remove(endpoint);
    if (release != null) {
      release.run();
    }
  }

  /** Returns how many sends were dropped, were refused or have failed. */
  public long failedSends() {
    return failures.count();
  }

  /** Returns the bytes of the sends that wait or are open. */
  public long sendBytes() {
    return sends.reserved();
  }
}
