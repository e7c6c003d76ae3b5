package io.borough.verticles.bus;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.impl.async.Backoff;
import io.borough.impl.async.CallerContext;
import io.borough.impl.error.Failures;
import io.borough.impl.transport.bus.OverHazelcast;
import io.borough.verticles.logging.EscapingLogger;
import io.vertx.core.Completable;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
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
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/**
 * A Hazelcast cluster manager that joins again when its Hazelcast was ended by somebody else.
 *
 * <p>Every member can end all others: {@code Cluster.shutdown()} needs no authentication. Without this class the node
 * would run on and reach nobody, and nobody would reach it, until its process is started again. The new Hazelcast has
 * the same Vert.x node id, address and consumers, so that nothing else in the node notices more than a cut network.
 *
 * <p>Thread: any. A Hazelcast is made on a dedicated thread.
 *
 * @see "docs/internals/decisions/0008-hazelcasts-part.md"
 */
final class RejoiningClusterManager implements ClusterManager, OverHazelcast {
  private static final Logger LOG = EscapingLogger.of(RejoiningClusterManager.class);
  private static final Backoff REJOIN_BACKOFF = new Backoff(500, 10_000);
  private static final long INFO_PAUSE_MS = 100;
  private static final int INFO_TRIES = 20;

  private final Config config;
  private final Set<Consumer> consumers = ConcurrentHashMap.newKeySet(); // those of this Vert.x
  private volatile HazelcastClusterManager now;
  private volatile boolean joined; // false while there is no Hazelcast that runs
  private boolean left; // guarded by this
  private Vertx vertx; // this and the next four are set before the first join
  private Context connecting; // on an event loop of the node
  private DeferredRemovals registrationListener;
  private NodeListener nodeListener;
  private volatile NodeInfo nodeInfo;
  private volatile Instant certificateExpiry = Instant.MAX;
  private volatile Runnable afterJoin = () -> {};
  private volatile Runnable beforeLeave = () -> {};

  private record Consumer(String address, RegistrationInfo registration) {}

  RejoiningClusterManager(Config config) {
    this.config = config;
    this.now = new HazelcastClusterManager(config);
  }

  /** Returns the manager of the present Hazelcast, which another one replaces after that has ended. */
  @Override
  public HazelcastClusterManager current() {
    return now;
  }

  @Override
  public Instant certificateExpiry() {
    return certificateExpiry;
  }

  void certificateExpiry(Instant expiry) {
    certificateExpiry = expiry;
  }

  /** Sets what runs when the first Hazelcast has joined, before Vert.x starts its event bus. */
  void afterJoin(Runnable step) {
    afterJoin = step;
  }

  /** Sets what runs when Vert.x closes, before Hazelcast ends. */
  void beforeLeave(Runnable step) {
    beforeLeave = step;
  }

  /** Ends the present Hazelcast for good and without waiting for other members. Blocks. */
  void terminate() {
    synchronized (this) {
      left = true;
    }
    HazelcastClusterManager last = now;
    synchronized (last) { // in the manager's order of locks: it learns of the end under its own and Hazelcast's
      HazelcastInstance instance = last.getHazelcastInstance();
      if (instance != null && instance.getLifecycleService().isRunning()) {
        instance.getLifecycleService().terminate();
      }
    }
  }

  @Override
  public void init(Vertx vertx) {
    this.vertx = vertx;
    connecting = CallerContext.ofNode(vertx);
    connecting.exceptionHandler(this::uncaught);
    QuietReset.mark(connecting);
    now.init(vertx);
  }

  /**
   * Takes what is thrown on the context of the bus's outgoing connections. When a write to a node that has ended fails,
   * Vert.x 5.1 passes the failure to the sender, and then throws as if it had done so twice.
   */
  private void uncaught(Throwable thrown) {
    Handler<Throwable> application = vertx.exceptionHandler();
    if (thrown instanceof IllegalStateException && "Promise already completed".equals(thrown.getMessage())) {
      LOG.debug("A message to another node was not written");
    } else if (application != null) {
      application.handle(thrown);
    } else {
      LOG.error("A connection of the event bus has failed unexpectedly", thrown);
    }
  }

  @Override
  public void join(Completable<Void> done) {
    Promise<Void> first = Promise.promise();
    now.join(first);
    first.future().onSuccess(ready -> {
      joined = true;
      watch(now.getHazelcastInstance());
      afterJoin.run();
    }).onComplete(done);
  }

  private void watch(HazelcastInstance instance) {
    instance.getLifecycleService().addLifecycleListener(event -> {
      if (event.getState() == LifecycleState.SHUTDOWN && instance == now.getHazelcastInstance()) {
        ended();
      }
    });
    if (!instance.getLifecycleService().isRunning()) { // ended before the listener was there
      ended();
    }
  }

  private void ended() {
    synchronized (this) {
      if (left || !joined) {
        return;
      }
      joined = false;
    }
    LOG.error("The node's event bus was ended by another member. The node is not ready, and joins again");
    Thread thread = new Thread(this::rejoin, "borough-rejoin");
    thread.setDaemon(true);
    thread.start();
  }

  /** Makes another Hazelcast until one has joined or the node is stopped. */
  private void rejoin() {
    for (int retries = 0; !hasLeft(); retries++) {
      try {
        Thread.sleep(REJOIN_BACKOFF.delayMs(retries));
        replace(Hazelcast.newHazelcastInstance(config)); // whose attributes name the same Vert.x node
        return;
      } catch (InterruptedException e) {
        return;
      } catch (Exception e) { // Hazelcast's, also when the port is not free yet
        LOG.warn("The node could not join its event bus again: {}", Failures.messageOf(e));
      }
    }
  }

  private synchronized boolean hasLeft() {
    return left;
  }

  private void replace(HazelcastInstance instance) throws Exception {
    boolean replaced = false;
    try {
      replaced = use(instance);
    } finally {
      if (!replaced) {
        instance.getLifecycleService().terminate();
      }
    }
  }

  /** Returns false when the node has been stopped meanwhile. */
  private boolean use(HazelcastInstance instance) throws Exception {
    HazelcastClusterManager next = new HazelcastClusterManager(instance);
    next.init(vertx);
    next.registrationListener(registrationListener);
    next.nodeListener(nodeListener);
    await(next::join);
    await(done -> next.setNodeInfo(nodeInfo, done));
    synchronized (this) {
      if (left) {
        return false;
      }
      now = next;
      joined = true;
    }
    watch(instance);
    registrationListener.registrationsLost(); // Vert.x ignores it; RegistrationRepair renews the routes
    for (Consumer each : List.copyOf(consumers)) {
      publish(each, (added, failure) -> {
        if (failure != null) {
          LOG.warn("The consumer of {} is not published again: {}", each.address(), Failures.messageOf(failure));
        }
      });
    }
    LOG.warn("The node has joined its event bus again");
    return true;
  }

  private interface Step {
    void run(Completable<Void> done);
  }

  private static void await(Step step) throws Exception {
    Promise<Void> done = Promise.promise();
    step.run(done);
    done.future().toCompletionStage().toCompletableFuture().get();
  }

  @Override
  public void leave(Completable<Void> done) {
    beforeLeave.run();
    synchronized (this) {
      left = true;
    }
    HazelcastClusterManager last = now;
    Promise<Void> closed = Promise.promise();
    last.leave(closed);
    closed.future()
        .recover(failure -> joined ? Future.failedFuture(failure) : Future.succeededFuture()) // it had ended already
        .eventually(() -> vertx.executeBlocking(() -> {
          HazelcastInstance instance = last.getHazelcastInstance();
          if (instance != null) { // null when the first one could not be made
            instance.getLifecycleService().shutdown(); // a manager ends only what it has made itself
          }
          return null;
        })).onComplete(done);
  }

  @Override
  public boolean isActive() {
    return now.isActive();
  }

  @Override
  public String getNodeId() {
    return now.getNodeId();
  }

  @Override
  public List<String> getNodes() {
    return now.getNodes();
  }

  @Override
  public void registrationListener(RegistrationListener listener) {
    registrationListener = new DeferredRemovals(listener, this::getNodeId);
    now.registrationListener(registrationListener);
  }

  @Override
  public void nodeListener(NodeListener listener) {
    nodeListener = listener;
    now.nodeListener(listener);
  }

  @Override
  public void setNodeInfo(NodeInfo info, Completable<Void> done) {
    nodeInfo = info;
    LostCalls.repeat(vertx.getOrCreateContext(), attempt -> now.setNodeInfo(info, attempt), () -> !hasLeft(), done);
  }

  @Override
  public NodeInfo getNodeInfo() {
    return nodeInfo;
  }

  /**
   * Makes the event bus connect to other nodes on an event loop of this node. It connects on the context of the first
   * sender, and that may be a handler, which would later delay the node's own messages.
   *
   * <p>Waits a little for the address of a new member, which this node can see later than the member itself. Vert.x
   * would drop the message, so that the first reply to a new member could be lost.
   */
  @Override
  public void getNodeInfo(String nodeId, Completable<NodeInfo> found) {
    connecting.runOnContext(ready -> findNodeInfo(nodeId, found, INFO_TRIES));
  }

  private void findNodeInfo(String nodeId, Completable<NodeInfo> found, int tries) {
    now.getNodeInfo(nodeId, (info, failure) -> {
      if (failure != null && tries > 1 && isMember(nodeId)) {
        vertx.setTimer(INFO_PAUSE_MS, timer -> findNodeInfo(nodeId, found, tries - 1));
      } else {
        found.complete(info, failure);
      }
    });
  }

  private boolean isMember(String nodeId) {
    try {
      return now.getNodes().contains(nodeId);
    } catch (RuntimeException e) { // this Hazelcast has ended, and knows nobody
      LOG.debug("The members are not known", e);
      return false;
    }
  }

  @Override
  public void addRegistration(String address, RegistrationInfo registration, Completable<Void> done) {
    Consumer consumer = new Consumer(address, registration);
    consumers.add(consumer);
    publish(consumer, done);
  }

  private void publish(Consumer consumer, Completable<Void> done) {
    LostCalls.repeat(vertx.getOrCreateContext(),
        attempt -> now.addRegistration(consumer.address(), consumer.registration(), attempt),
        () -> !hasLeft() && consumers.contains(consumer), done);
  }

  @Override
  public void removeRegistration(String address, RegistrationInfo registration, Completable<Void> done) {
    Consumer consumer = new Consumer(address, registration);
    consumers.remove(consumer);
    LostCalls.repeat(vertx.getOrCreateContext(), attempt -> now.removeRegistration(address, registration, attempt),
        () -> !hasLeft() && !consumers.contains(consumer), done);
  }

  @Override
  public void getRegistrations(String address, Completable<List<RegistrationInfo>> found) {
    LostCalls.repeat(vertx.getOrCreateContext(), attempt -> now.getRegistrations(address, attempt), () -> !hasLeft(),
        registrationListener.lookUp(address, found));
  }

  @Override
  public <K, V> void getAsyncMap(String name, Completable<AsyncMap<K, V>> found) {
    found.fail(noSharedData());
  }

  @Override
  public <K, V> Map<K, V> getSyncMap(String name) {
    return now.getSyncMap(name);
  }

  @Override
  public void getLockWithTimeout(String name, long timeout, Completable<Lock> found) {
    found.fail(noSharedData());
  }

  @Override
  public void getCounter(String name, Completable<Counter> found) {
    found.fail(noSharedData());
  }

  /** Hazelcast would send the values in the clear to any member, and load the classes that they name. */
  private static BoroughException noSharedData() {
    return ErrorCode.UNSUPPORTED.failure("vertx.sharedData() has no cluster-wide maps, counters or locks on a Vert.x"
        + " that Borough builds, because Hazelcast neither protects them nor keeps them right in a network partition."
        + " Use BoroughSharedData of io.borough:borough-cluster, or the methods with Local in their names");
  }
}
