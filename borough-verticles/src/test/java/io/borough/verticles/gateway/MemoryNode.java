package io.borough.verticles.gateway;

import io.borough.Entry;
import io.borough.Partition;
import io.borough.Payload;
import io.borough.Principal;
import io.borough.Timer;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Ticker;
import io.borough.impl.client.ClusterClient;
import io.borough.impl.memory.ByteBudget;
import io.borough.impl.service.ActorCalls.DeclaredState;
import io.borough.impl.view.Views;
import io.borough.info.NodeInfo;
import io.borough.info.NodeState;
import io.borough.info.RingInfo;
import io.borough.info.ShardInfo;
import io.borough.options.Consistency;
import io.borough.options.RequestOptions;
import io.borough.verticles.gateway.route.GatewayNode;
import io.borough.verticles.metrics.HttpLoad;
import io.borough.verticles.metrics.MetricSource;
import io.borough.verticles.status.ClusterSurvey;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A node whose partitions are maps, and which does as a test tells it. Fields are set before a request is sent. */
public final class MemoryNode implements GatewayNode {
  private final Map<String, NavigableMap<byte[], Entry>> partitions = new ConcurrentHashMap<>();
  private final AtomicLong revision = new AtomicLong();
  final NavigableMap<String, Timer> timers = new ConcurrentSkipListMap<>(); // of all partitions
  final Map<String, String> blobs = new ConcurrentHashMap<>(); // of all partitions, by their keys
  final AtomicInteger calls = new AtomicInteger(); // requests, and operations that have come to the gate
  private final ByteBudget budget;
  private final Ticker ticker;

  /** What every operation waits for; whoever completes it, the operation goes on where it began. */
  volatile Future<Void> gate = Future.succeededFuture();
  volatile Function<Payload, Future<Payload>> handler = request -> Future.succeededFuture(Payload.of(null));
  volatile Throwable scanFailure;
  volatile int scanFailsAfter;
  volatile MemoryScan lastScan;
  volatile Consistency lastConsistency;
  volatile long lastTimeoutMs;
  volatile String lastRequestId;
  volatile boolean lastWasRead;
  volatile int writes;
  volatile Principal lastPrincipal;
  volatile boolean ready = true;
  volatile boolean onBus = true;
  volatile String blockedLoop;
  volatile Future<Void> quorum = Future.succeededFuture();

  public MemoryNode() {
    this(ByteBudget.ofHeap(), Ticker.SYSTEM);
  }

  MemoryNode(ByteBudget budget, Ticker ticker) {
    this.budget = budget;
    this.ticker = ticker;
  }

  @Override
  public boolean onBus() {
    return onBus;
  }

  @Override
  public String blockedLoop() {
    return blockedLoop;
  }

  @Override
  public ByteBudget budget() {
    return budget;
  }

  NavigableMap<byte[], Entry> entries(String partition) {
    return partitions.computeIfAbsent(partition, name -> new ConcurrentSkipListMap<>(Arrays::compareUnsigned));
  }

  long next() {
    return revision.incrementAndGet();
  }

  Future<Void> gate() {
    Promise<Void> open = ((ContextInternal) Vertx.currentContext()).promise();
    gate.onComplete(open);
    calls.incrementAndGet();
    return open.future();
  }

  /** The names of the partitions that anybody asked for. */
  Map<String, Integer> sizes() {
    return partitions.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().size(), (a, b) -> a, TreeMap::new));
  }

  @Override
  public Partition partition(String name, long timeoutMs) {
    lastTimeoutMs = timeoutMs;
    return new MemoryPartition(this, name);
  }

  @Override
  public Future<List<String>> partitions(String prefix, String after, int limit, long timeoutMs) {
    return Future.succeededFuture(partitions.keySet().stream().sorted().filter(name -> name.startsWith(prefix))
        .filter(name -> after == null || name.compareTo(after) > 0).limit(limit).toList());
  }

  Future<List<Entry>> entries(String partition, List<Buffer> keys) {
    return gate().map(open -> keys.stream().map(key -> entries(partition).get(key.getBytes()))
        .collect(Collectors.toList()));
  }

  @Override
  public boolean isShared(String partition, String method) {
    return method.equals("shared");
  }

  @Override
  public Future<Payload> request(String partition, Payload request, RequestOptions options) {
    lastTimeoutMs = options.getTimeoutMs();
    lastRequestId = options.getRequestId();
    lastWasRead = options.isRead();
    lastPrincipal = options.getPrincipal();
    calls.incrementAndGet();
    return handler.apply(request);
  }

  @Override
  public String clusterId() {
    return "cluster-1";
  }

  @Override
  public Future<RingInfo> ring() {
    if (!ready) {
      return Future.failedFuture(ErrorCode.NO_RING.failure("not learned yet"));
    }
    return Future.succeededFuture(new RingInfo("borough", "cluster-1", 7, 2, 1,
        List.of(new NodeInfo("node-1", "127.0.0.1", 1, 2, 3, 4, NodeState.UP, "", 1, 2),
            new NodeInfo("node 2/", "127.0.0.1", 5, 6, 7, 8, NodeState.DOWN, "z", 2, 1)),
        List.of(new ShardInfo(0, 1, "node-1", List.of("node-1"), null),
            new ShardInfo(1, 2, null, List.of("node-1", "node 2/"), null))));
  }

  @Override
  public String nodeId() {
    return "node-1";
  }

  @Override
  public Ticker ticker() {
    return ticker;
  }

  @Override
  public boolean ready() {
    return ready;
  }

  @Override
  public Future<Void> quorum() {
    return quorum;
  }

  @Override
  public Future<Void> caughtUp() {
    return Future.succeededFuture();
  }

  @Override
  public boolean stopping() {
    return false;
  }

  @Override
  public String otherCluster() {
    return null;
  }

  @Override
  public boolean hasTurns(String partition) {
    return false;
  }

  @Override
  public int shards() {
    return 1;
  }

  @Override
  public MetricSource metrics() {
    return none -> { };
  }

  @Override
  public MeterRegistry applicationRegistry() {
    return null;
  }

  @Override
  public HttpLoad httpLoad() {
    return new HttpLoad(failure -> { });
  }

  @Override
  public ClusterClient cluster() {
    throw unsupported();
  }

  @Override
  public Views views() {
    throw unsupported();
  }

  @Override
  public ClusterSurvey survey() {
    throw unsupported();
  }

  @Override
  public DeclaredState declaredState(String names, boolean byPrefix, String name, boolean isTable) {
    throw unsupported();
  }

  @Override
  public Future<Void> leave(String nodeId) {
    return Future.failedFuture(unsupported());
  }

  @Override
  public Future<JsonObject> service(String partition) {
    return Future.failedFuture(unsupported());
  }

  @Override
  public Future<Buffer> openApi(String partition) {
    return Future.failedFuture(unsupported());
  }

  private static BoroughException unsupported() {
    return ErrorCode.UNSUPPORTED.failure("this node has only partitions in memory");
  }
}
