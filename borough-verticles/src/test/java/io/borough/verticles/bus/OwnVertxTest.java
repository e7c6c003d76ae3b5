package io.borough.verticles.bus;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.internal.partition.InternalPartitionService;
import io.borough.error.BoroughException;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.async.Ticker;
import io.borough.impl.node.OwnPlainVertx;
import io.borough.options.BoroughOptions;
import io.borough.options.SecurityOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.access.PortGuards;
import io.borough.verticles.net.FreePorts;
import io.borough.verticles.net.HostResolver;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.spi.cluster.NodeInfo;
import io.vertx.core.spi.cluster.RegistrationInfo;
import io.vertx.spi.cluster.hazelcast.impl.HazelcastNodeInfo;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** How a node's own Vert.x opens, and why it does not. */
@NodeTest
class OwnVertxTest {
  private static final String HOST = "127.0.0.1";

  @Test
  void aNodeThatTheMembersRefuseSaysSo() {
    int port = new FreePorts(HOST).choose("port", 0, 0);
    Config config = HazelcastSettings.manager("opens", BusEndpoint.of(HOST, port), List::of).current().getConfig();
    config.setProperty("hazelcast.partition.count", "31");
    HazelcastInstance older = Hazelcast.newHazelcastInstance(config);
    try {
      String address = HOST + ":" + port;
      OwnVertx own = new OwnVertx(new BoroughOptions().setClusterName("opens"));
      assertThatThrownBy(() -> await(own.open(0, 0, List.of(address))))
          .isInstanceOfSatisfying(BoroughException.class, failure -> assertThat(failure.code())
              .isEqualTo(ErrorCode.UNSUPPORTED))
          .hasMessageContaining(address).hasMessageContaining("another configuration");
    } finally {
      older.shutdown();
    }
  }

  /** The kernel of a hanging process accepts connections. A writing thread that spins for one never selects. */
  @Test
  @SuppressWarnings("try") // the member can join only when the listener is closed
  void noThreadSpinsBesideAMemberThatHangs() throws IOException {
    OwnVertx own = new OwnVertx(new BoroughOptions().setClusterName("hang"));
    try (ServerSocket hanging = new ServerSocket(0, 8, InetAddress.getByName(HOST))) {
      hanging.setSoTimeout(60_000);
      Future<Vertx> opening = own.open(0, 0, List.of(HOST + ":" + hanging.getLocalPort()));
      try (Socket unanswered = hanging.accept()) {
        assertThat(unanswered.getInputStream().readNBytes(3)).asString().isEqualTo("HZC");

        Awaitility.await().atMost(30, TimeUnit.SECONDS).during(1, TimeUnit.SECONDS).untilAsserted(() ->
            assertThat(Thread.getAllStackTraces().entrySet())
                .filteredOn(thread -> thread.getKey().getName().contains(".IO.thread-out-")).isNotEmpty()
                .allMatch(thread -> Arrays.toString(thread.getValue()).contains("doSelect")));
      } finally {
        hanging.close();
        await(opening.transform(opened -> own.close()));
      }
    }
  }

  /** No unknown outcome: a node that has not started has written nothing. */
  @Test
  void aCertificateThatIsNotThereIsNamed() {
    OwnVertx own = new OwnVertx(new BoroughOptions().setSecurity(new SecurityOptions()
        .setCertPath("/no/such.crt").setKeyPath("/no/such.key").setTrustPath("/no/such.ca")));
    assertThatThrownBy(() -> await(own.open()))
        .isInstanceOf(RejectedException.class).hasMessageStartingWith("security.certPath: /no/such.crt");
  }

  /** Otherwise two threads wait for each other's lock, and the node's stop never ends. */
  @Test
  void theInstanceIsTerminatedOnlyOnceTheManagerDoesNotShutItDown() throws Exception {
    RejoiningClusterManager manager = HazelcastSettings.manager("opens",
        BusEndpoint.of(HOST, new FreePorts(HOST).choose("port", 0, 0)), List::of);
    Vertx vertx = await(build(manager, 0));
    Thread terminating = new Thread(manager::terminate);
    Thread leaving = new Thread(() -> {
      synchronized (manager.current()) { // as the manager does while it leaves
        terminating.start();
        Awaitility.await().until(() -> waitsFor(manager.current(), terminating));
        manager.current().getHazelcastInstance().getLifecycleService().shutdown();
      }
    });
    leaving.setDaemon(true);
    terminating.setDaemon(true);
    leaving.start();
    leaving.join(30_000);
    terminating.join(30_000);
    assertThat(leaving.isAlive()).isFalse();
    assertThat(terminating.isAlive()).isFalse();
    await(vertx.close());
  }

  /** A Hazelcast that ends before it has handed its partitions over logs stack traces, and seems to have crashed. */
  @Test
  void aClosingVertxWaitsForASlowHandOverOfHazelcastsPartitions() {
    int port = new FreePorts(HOST).choose("port", 0, 0);
    HazelcastInstance master = Hazelcast.newHazelcastInstance(
        HazelcastSettings.manager("slow", BusEndpoint.of(HOST, port), List::of).current().getConfig());
    InternalPartitionService partitions = ((HazelcastInstanceProxy) master).getOriginal().node.getPartitionService();
    OwnVertx own = new OwnVertx(new BoroughOptions().setClusterName("slow").setHost(HOST));
    try {
      await(own.open(0, 0, List.of(HOST + ":" + port)));
      partitions.pauseMigration();
      Future<Void> closed = own.close();
      Awaitility.await().during(4, TimeUnit.SECONDS).until(() -> !closed.isComplete());

      partitions.resumeMigration();
      await(closed);
    } finally {
      await(own.close());
      master.getLifecycleService().terminate();
    }
  }

  /** Vert.x would drop a message to the member, such as the reply to its first request. */
  @Test
  void theAddressOfANewMemberIsAwaited() {
    RejoiningClusterManager manager = HazelcastSettings.manager("opens",
        BusEndpoint.of(HOST, new FreePorts(HOST).choose("port", 0, 0)), List::of);
    Vertx vertx = await(build(manager, 0));
    String nodeId = manager.getNodeId();
    Map<String, Object> infos = manager.current().getHazelcastInstance().getMap("__vertx.nodeInfo");
    Object info = infos.remove(nodeId);
    Promise<NodeInfo> found = Promise.promise();
    manager.getNodeInfo(nodeId, found);
    Promise<NodeInfo> stranger = Promise.promise();
    manager.getNodeInfo("nobody", stranger);
    Awaitility.await().until(() -> stranger.future().isComplete());
    assertThat(stranger.future().failed()).isTrue();
    assertThat(found.future().isComplete()).isFalse();
    infos.put(nodeId, info);
    assertThat(await(found.future())).isEqualTo(manager.getNodeInfo());
    await(vertx.close());
  }

  /** Vert.x throws "Promise already completed" for each such message, after it has failed the sender. */
  @Test
  void aMessageToANodeThatEndsFailsOnlyItsSender() throws Exception {
    RejoiningClusterManager manager = HazelcastSettings.manager("opens",
        BusEndpoint.of(HOST, new FreePorts(HOST).choose("port", 0, 0)), List::of);
    Vertx vertx = await(build(manager, 0));
    List<Throwable> uncaught = new CopyOnWriteArrayList<>();
    vertx.exceptionHandler(uncaught::add);
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
      other.setSoTimeout(30_000);
      manager.current().getHazelcastInstance().getMap("__vertx.nodeInfo")
          .put("other", new HazelcastNodeInfo(new NodeInfo(HOST, other.getLocalPort(), null)));
      Promise<Void> registered = Promise.promise();
      manager.addRegistration("far", new RegistrationInfo("other", 0, false), registered);
      await(registered.future());

      Future<Void> written = vertx.eventBus().sender("far").write(new byte[32 << 20]); // more than TCP's buffers
      try (Socket accepted = other.accept()) {
        assertThat(accepted.getInputStream().read()).isNotNegative();
      }

      Awaitility.await().atMost(30, TimeUnit.SECONDS).until(written::failed);
      Promise<NodeInfo> later = Promise.promise();
      manager.getNodeInfo("other", later); // runs on the connection's event loop, after the failed write
      await(later.future());
      assertThat(uncaught).isEmpty();
    } finally {
      await(vertx.close());
    }
  }

  /** Builds the Vert.x of a manager, without the choice of ports and the retries of a start. */
  static Future<Vertx> build(RejoiningClusterManager manager, int busPort) {
    return new ClusteredStart(new BoroughOptions(), HostResolver.OF_MACHINE, new PortGuards(Ticker.SYSTEM),
        new ClusteredStart.Template(Vertx.builder(), OwnPlainVertx.options(), true))
        .build(manager, BusEndpoint.of(HOST, busPort));
  }

  private static boolean waitsFor(Object monitor, Thread thread) {
    ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId());
    return info != null && info.getThreadState() == Thread.State.BLOCKED
        && info.getLockInfo().getIdentityHashCode() == System.identityHashCode(monitor);
  }
}
