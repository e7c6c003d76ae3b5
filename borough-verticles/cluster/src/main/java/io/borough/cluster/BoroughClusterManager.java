package io.borough.cluster;

import io.borough.Borough;
import io.borough.cluster.impl.CallWarnings;
import io.borough.cluster.impl.PartitionNames;
import io.borough.cluster.impl.members.BlockingMap;
import io.borough.cluster.impl.members.Member;
import io.borough.cluster.impl.members.MemberList;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.info.RingInfo;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.AsyncMap;
import io.vertx.core.shareddata.Counter;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.NodeListener;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.core.spi.cluster.RegistrationListener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the clustered event bus and the {@code sharedData()} of a Vert.x on Borough.
 *
 * <pre>{@code
 * Vertx.builder().withClusterManager(new BoroughClusterManager(borough, "shop")).buildClustered();
 * }</pre>
 *
 * <p>Vert.x joins before it can run anything, and undeploys all verticles before it leaves. So the node or client runs
 * on another Vert.x: start it first, and stop it after the clustered Vert.x has closed. Otherwise the build fails with
 * {@code NOT_STARTED} or {@code STOPPED}. Messages do not pass through Borough.
 *
 * <p>A manager serves one Vert.x, once. Apart from {@link #sharedData()} its methods are for Vert.x. Thread: any.
 */
public final class BoroughClusterManager implements ClusterManager {
  private final Borough borough;
  private final SharedDataOptions options;
  private final String nodeId = UUID.randomUUID().toString();
  private final MemberList memberList = new MemberList();
  private final CallWarnings warnings = new CallWarnings();
  private final AtomicReference<Future<Void>> left = new AtomicReference<>();
  private volatile RegistrationListener registrationListener = new RegistrationListener() {};
  private volatile Context context;
  private volatile BoroughSharedData sharedData;
  private volatile boolean active;
  private volatile NodeInfo nodeInfo;
  private volatile String host;
  private Member member; // belongs to the context

  /**
   * Creates a manager with the default options; does no I/O.
   *
   * @param borough a node or client, which the caller starts and stops
   * @param name of the Vert.x cluster, which is the {@linkplain SharedDataOptions#setNamespace namespace} of its data
   */
  public BoroughClusterManager(Borough borough, String name) {
    this(borough, name, new SharedDataOptions());
  }

  /**
   * Creates a manager; does no I/O.
   *
   * @param borough a node or client, which the caller starts and stops
   * @param name of the Vert.x cluster, which is the {@linkplain SharedDataOptions#setNamespace namespace} of its data
   * @param options copied. The lease is also the time for which a silent member stays in the cluster
   * @throws io.borough.error.RejectedException {@code INVALID_ARGUMENT} for a null; {@code INVALID_OPTION} when the
   *     name is malformed, or the options have set another namespace
   */
  public BoroughClusterManager(Borough borough, String name, SharedDataOptions options) {
    if (borough == null || options == null) {
      throw ErrorCode.INVALID_ARGUMENT.failure((borough == null ? "borough" : "options") + " must not be null");
    }
    this.borough = borough;
    this.options = new SharedDataOptions(options).setNamespace(name);
    String namespace = options.getNamespace();
    if (!namespace.equals(name) && !namespace.equals(SharedDataOptions.DEFAULT_NAMESPACE)) {
      throw ErrorCode.INVALID_OPTION.failure("namespace is " + namespace + ", but the cluster's name is " + name);
    }
  }

  /**
   * Returns what stands behind {@link Vertx#sharedData()}, with its fenced locks and singletons. It is closed when the
   * Vert.x leaves the cluster.
   *
   * @return the same object at every call
   * @throws BoroughException {@code NOT_STARTED} before a Vert.x is built with this manager
   */
  public BoroughSharedData sharedData() {
    if (sharedData == null) {
      throw ErrorCode.NOT_STARTED.failure("no Vert.x was built with this cluster manager yet");
    }
    return sharedData;
  }

  @Override
  public synchronized void init(Vertx vertx) {
    if (context != null) {
      throw ErrorCode.INVALID_ARGUMENT.failure("this cluster manager has served a Vert.x; create one for each");
    }
    context = vertx.getOrCreateContext();
    sharedData = BoroughSharedData.create(vertx, borough, options);
  }

  @Override
  public void join(Completable<@Nullable Void> promise) {
    onContext(promise, () -> borough.ring().recover(this::explain).compose(this::findHost).compose(found -> {
      String partition = new PartitionNames(options.getNamespace()).of("members");
      member = new Member(context, borough.partition(partition), nodeId, options.getLease(),
          registrationListener, members -> memberList.update(context, members));
      return member.join();
    }).andThen(joined -> active = joined.succeeded()));
  }

  @Override
  public void leave(Completable<@Nullable Void> promise) {
    Promise<Void> leaving = Promise.promise();
    if (left.compareAndSet(null, leaving.future())) {
      memberList.listener(null);
      // a failover that has begun needs the maps, and singletons may use the event bus while they stop
      onContext(leaving, () -> memberList.drained(context).compose(none -> sharedData.close()).eventually(() -> {
        active = false;
        return member == null ? Future.succeededFuture() : member.leave();
      }));
    }
    left.get().onComplete(promise);
  }

  @Override
  public boolean isActive() {
    return active;
  }

  @Override
  public String getNodeId() {
    return nodeId;
  }

  @Override
  public List<String> getNodes() {
    return memberList.members();
  }

  @Override
  public void nodeListener(NodeListener listener) {
    memberList.listener(listener);
  }

  /** {@return the host of the Borough node, or of a client's first node, if it is this machine; otherwise null} */
  @Override
  public @Nullable String clusterHost() {
    return host;
  }

  @Override
  public void setNodeInfo(NodeInfo info, Completable<@Nullable Void> promise) {
    nodeInfo = info;
    asMember(promise, () -> member.describe(info));
  }

  @Override
  public NodeInfo getNodeInfo() {
    return nodeInfo;
  }

  @Override
  public void getNodeInfo(String node, Completable<NodeInfo> promise) {
    asMember(promise, () -> member.nodeInfo(node));
  }

  @Override
  public void registrationListener(RegistrationListener listener) {
    registrationListener = listener;
  }

  @Override
  public void addRegistration(String address, RegistrationInfo registration, Completable<@Nullable Void> promise) {
    asMember(logging(promise, "The registration of a consumer of ", address),
        () -> member.register(address, registration));
  }

  @Override
  public void removeRegistration(String address, RegistrationInfo registration, Completable<@Nullable Void> promise) {
    onContext(promise, () -> active ? member.unregister(address, registration) : Future.succeededFuture());
  }

  @Override
  public void getRegistrations(String address, Completable<List<RegistrationInfo>> promise) {
    asMember(logging(promise, "The look-up of the consumers of ", address),
        () -> Future.future(answer -> member.lookUp(address, answer)));
  }

  @Override
  public <K, V> void getAsyncMap(String name, Completable<AsyncMap<K, V>> promise) {
    sharedData().<K, V>getAsyncMap(name).onComplete(promise);
  }

  @Override
  public <K, V> Map<K, V> getSyncMap(String name) {
    BoroughSharedData shared = sharedData();
    return new BlockingMap<>(context, () -> shared.getAsyncMap(name));
  }

  @Override
  public void getLockWithTimeout(String name, long timeout, Completable<Lock> promise) {
    sharedData().getLockWithTimeout(name, timeout).onComplete(promise);
  }

  @Override
  public void getCounter(String name, Completable<Counter> promise) {
    sharedData().getCounter(name).onComplete(promise);
  }

  private Future<RingInfo> explain(Throwable failure) {
    return Future.failedFuture(
        failure instanceof BoroughException e && (e.code() == ErrorCode.NOT_STARTED || e.code() == ErrorCode.STOPPED)
            ? e.code().failure("the Borough of cluster manager " + options.getNamespace() + " does not run: start it "
                + "on a Vert.x of its own before the clustered Vert.x is built", e)
            : failure);
  }

  /** Vert.x would listen on any one interface, also beside a Borough that keeps to loopback. */
  private Future<String> findHost(RingInfo ring) {
    String candidate = ring.nodes().stream().filter(node -> node.nodeId().equals(borough.nodeId())).findAny()
        .orElse(ring.nodes().get(0)).host();
    return context.executeBlocking(() -> isLocal(candidate) ? candidate : null, false).onSuccess(found -> host = found);
  }

  private static boolean isLocal(String host) {
    try {
      InetAddress address = InetAddress.getByName(host);
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (IOException e) {
      return false;
    }
  }

  /** Vert.x logs neither a consumer that it could not register, nor a message that it could not route. */
  private <T> Completable<T> logging(Completable<T> promise, String subject, String address) {
    return (result, failure) -> {
      if (failure != null && active) {
        warnings.warn(subject + address, failure);
      }
      promise.complete(result, failure);
    };
  }

  private <T> void asMember(Completable<T> promise, Supplier<Future<T>> call) {
    onContext(promise, () -> active ? call.get()
        : Future.failedFuture(ErrorCode.STOPPED.failure("this Vert.x is no member of " + options.getNamespace())));
  }

  private <T> void onContext(Completable<T> promise, Supplier<Future<T>> call) {
    try {
      context.runOnContext(begun -> Future.succeededFuture().compose(none -> call.get()).onComplete(promise));
    } catch (RejectedExecutionException e) {
      promise.fail(ErrorCode.STOPPED.failure("this Vert.x is closed", e));
    }
  }
}
