package io.borough.verticles.bench;

import io.borough.Borough;
import io.borough.Payload;
import io.borough.impl.node.ClientNode.VertxSource;
import io.borough.impl.node.OwnPlainVertx;
import io.borough.impl.transport.socket.SocketConfig;
import io.borough.info.RingInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.options.Role;
import io.borough.options.Transport;
import io.borough.verticles.bus.OwnVertx;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Node processes on this machine, used by a CLIENT node in this process. */
final class EmbeddedTarget implements BenchTarget {
  private static final long SETTLE_SECONDS = 180;
  private static final long SETTLE_PAUSE_MS = 100;
  private static final long SPARE_MS = 30_000; // for the reply to a loop of gets

  private final BenchCluster cluster;
  private final VertxSource network;
  private final Borough borough;
  private final Context context;
  private final Workload workload;
  private final String transport;
  private final EventBusOperations operations;
  private final ServiceOperations services;

  /**
   * Connects to the nodes and waits until all replicas are placed; a failure leaves nothing open.
   *
   * @param common the transport and the certificates of the nodes
   */
  EmbeddedTarget(BenchCluster cluster, Workload workload, BoroughOptions common) {
    this.cluster = cluster;
    this.workload = workload;
    boolean sockets = SocketConfig.isWanted(common, true);
    BoroughOptions options = new BoroughOptions().setRole(Role.CLIENT).setBase(cluster.addresses())
        .setSecurity(common.getSecurity()).setTransport(sockets ? Transport.SOCKETS : Transport.BUS);
    transport = options.getTransport().name().toLowerCase(Locale.ROOT) + (options.getSecurity().getCertPath().isEmpty()
        ? "" : " with certificates");
    network = sockets ? new OwnPlainVertx() : new OwnVertx(options);
    try {
      Vertx vertx = network.open().await();
      borough = Borough.create(vertx, options);
      context = vertx.getOrCreateContext();
      borough.start().await();
      operations = new EventBusOperations(borough, workload);
      services = new ServiceOperations(borough, context, workload, cluster.gateways());
      awaitSettled(vertx);
    } catch (RuntimeException e) {
      close(network);
      cluster.close();
      throw e;
    }
  }

  private void awaitSettled(Vertx vertx) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLE_SECONDS);
    while (!isSettled()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException("after " + SETTLE_SECONDS + " s shards still lack replicas or a leader");
      }
      vertx.timer(SETTLE_PAUSE_MS).await();
    }
  }

  private boolean isSettled() {
    RingInfo ring = borough.ring().await();
    return ring.nodes().size() == cluster.size() && ring.isSettled();
  }

  @Override
  public LoadGenerator.Step step(Operation operation) {
    return operation.callsService() ? services.of(operation) : operations.of(operation);
  }

  @Override
  public Future<?> write(int entry, int count) {
    return operations.batch(entry, count);
  }

  @Override
  public Future<Measurement> localGets(int inFlight, double seconds, int minOperations) {
    long timeoutMs = minOperations > 0 ? RequestOptions.MAX_TIMEOUT_MS : (long) (seconds * 1_000) + SPARE_MS;
    return borough.request(workload.partition(0),
            Payload.of(BenchVerticle.gets(workload, 0, inFlight, seconds, minOperations)),
            new RequestOptions().setTimeoutMs(timeoutMs))
        .map(reply -> Measurement.decode(reply.body()));
  }

  @Override
  public JsonObject withView(Operation operation, Supplier<JsonObject> measure) {
    return BenchView.around(borough, context.owner(), operation, measure);
  }

  @Override
  public Borough client() {
    return borough;
  }

  @Override
  public List<Long> survivingHeapBytes() {
    return cluster.survivingHeapBytes();
  }

  @Override
  public Supplier<Counts> beginCounts() {
    return cluster.beginCounts();
  }

  @Override
  public Context context() {
    return context;
  }

  @Override
  public ProcessUsage usage() {
    return cluster.usage();
  }

  @Override
  public int nodes() {
    return cluster.size();
  }

  @Override
  public JsonObject describe() {
    return new JsonObject()
        .put("nodes", cluster.size())
        .put("transport", transport)
        .put("shards", borough.ring().await().shards().stream().filter(each -> each.shard() > 0).count())
        .put("startSeconds", cluster.startSeconds())
        .put("firstPutSeconds", cluster.firstPutSeconds());
  }

  @Override
  public void close() {
    borough.stop().await();
    close(network);
    cluster.close();
  }

  private static void close(VertxSource network) {
    network.close().await();
  }
}
