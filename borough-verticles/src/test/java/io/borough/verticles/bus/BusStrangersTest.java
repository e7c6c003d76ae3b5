package io.borough.verticles.bus;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.cluster.Member;
import com.hazelcast.config.SerializationConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.internal.nio.ClassLoaderUtil;
import com.hazelcast.map.IMap;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.DataSerializable;
import com.hazelcast.nio.serialization.genericrecord.GenericRecord;
import io.borough.options.BoroughOptions;
import io.borough.options.SecurityOptions;
import io.borough.testing.Certificates;
import io.borough.testing.LongTest;
import io.borough.testing.NodeTest;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.EventBusOptions;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import io.vertx.spi.cluster.hazelcast.impl.ConversionUtils;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a process learns that joins Hazelcast, which asks nobody who they are, without a certificate of the cluster. */
@NodeTest
class BusStrangersTest {
  private static final String CLUSTER = "strangers";
  private static final String ADDRESS = "secrets";
  private static final AtomicInteger TASKS = new AtomicInteger();

  @TempDir
  private static Path folder;

  private static SecurityOptions trusted;
  private static SecurityOptions untrusted;
  private static OwnVertx node;
  private static Vertx sender;
  private static Vertx plain;

  @BeforeAll
  static void open() throws Exception {
    trusted = Certificates.selfSigned(folder, "cluster");
    untrusted = Certificates.selfSigned(folder, "stranger");
    node = new OwnVertx(new BoroughOptions().setClusterName(CLUSTER).setSecurity(trusted));
    sender = await(node.open());
    plain = Vertx.vertx();
  }

  @AfterAll
  static void close() {
    await(plain.close());
    await(node.close());
  }

  /** Whoever registers at an address is sent its messages: the sender must ask for the receiver's certificate first. */
  @Test
  void aStrangerWithACertificateOfItsOwnGetsNoByteOfAMessage() {
    AtomicInteger refusals = new AtomicInteger();
    AtomicLong bytes = new AtomicLong();
    NetServer tap = plain
        .createNetServer(new NetServerOptions().setSsl(true).setKeyCertOptions(certificate(untrusted)))
        .exceptionHandler(failure -> refusals.incrementAndGet())
        .connectHandler(socket -> socket.handler(buffer -> bytes.addAndGet(buffer.length())));
    await(tap.listen(0, "127.0.0.1"));
    Vertx stranger = await(join("127.0.0.1:" + node.port(), tap.actualPort()));
    try {
      await(stranger.eventBus().consumer(ADDRESS, message -> { }).completion());
      Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> {
        sender.eventBus().send(ADDRESS, Buffer.buffer("a value of a partition"));
        return refusals.get() > 0 || bytes.get() > 0;
      });
      assertThat(bytes).hasValue(0);
    } finally {
      await(stranger.close());
    }
  }

  /** A task of a member runs in whichever other member it names. */
  @Test
  void aMemberRunsNoTaskOfAStrangers() {
    asStranger((hazelcast, other) -> assertThatThrownBy(() -> hazelcast.getExecutorService("tasks")
        .submitToMember(new Task(), other).get(30, TimeUnit.SECONDS)).hasStackTraceContaining("is not allowed"));
    assertThat(TASKS).hasValue(0);
  }

  /** Hazelcast's filter does not cover this format. */
  @Test
  void aMemberCreatesNoObjectOfAForeignClassInHazelcastsOwnFormat() {
    asStranger((hazelcast, other) -> assertThatThrownBy(() -> hazelcast.getExecutorService("tasks")
        .submitToMember(new DataTask(), other).get(30, TimeUnit.SECONDS)).hasStackTraceContaining("is not allowed"));
    assertThat(TASKS).hasValue(0);
  }

  /** Any class that is not serializable travels in the compact format. */
  @Test
  void aMemberCreatesNoObjectOfAForeignClassInTheCompactFormat() {
    asStranger((hazelcast, other) -> hazelcast.getMap("values").put("key", new Plain(7)));
    assertThat(hazelcastOfNode().getMap("values").get("key")).isInstanceOf(GenericRecord.class);
  }

  /** The holder creates an object of whichever class it names, by a loader of its own. */
  @Test
  void aMemberDoesNotReadTheValuesOfVertxsSharedMaps() {
    asStranger((hazelcast, other) ->
        hazelcast.getMap("held").put("key", new ConversionUtils().<Object>convertParam(new JsonObject())));
    IMap<String, Object> values = hazelcastOfNode().getMap("held");
    assertThatThrownBy(() -> values.get("key")).hasStackTraceContaining("is not allowed");
  }

  @Test
  void ofTheJdkOnlyValuesAreLoaded() throws ClassNotFoundException {
    ClassLoader loader = hazelcastOfNode().getConfig().getClassLoader();
    assertThat(ClassLoaderUtil.loadClass(loader, "java.util.UUID")).isEqualTo(UUID.class);
    assertThatThrownBy(() -> ClassLoaderUtil.loadClass(loader, "java.util.Timer")).hasMessageContaining("not allowed");
  }

  @Test
  void aClientOfHazelcastIsNotServed() {
    ClientConfig client = new ClientConfig().setClusterName(CLUSTER).setProperty("hazelcast.logging.type", "none");
    client.getNetworkConfig().addAddress("127.0.0.1:" + node.port()).getAutoDetectionConfig().setEnabled(false);
    client.getConnectionStrategyConfig().getConnectionRetryConfig().setClusterConnectTimeoutMillis(0);
    assertThatThrownBy(() -> HazelcastClient.newHazelcastClient(client).shutdown())
        .hasMessageContaining("Unable to connect to any cluster");
  }

  private static HazelcastInstance hazelcastOfNode() {
    return ((RejoiningClusterManager) ((VertxInternal) sender).clusterManager()).current().getHazelcastInstance();
  }

  /** Runs a step on a member that restricts no class, and gives it the node's member. */
  private static void asStranger(BiConsumer<HazelcastInstance, Member> step) {
    HazelcastInstance hazelcast = Hazelcast.newHazelcastInstance(
        manager().getConfig().setSerializationConfig(new SerializationConfig()).setClassLoader(null));
    try {
      step.accept(hazelcast,
          hazelcast.getCluster().getMembers().stream().filter(each -> !each.localMember()).findFirst().orElseThrow());
    } finally {
      hazelcast.shutdown();
    }
  }

  /** A member may shut down all others. A node that did not join again would run on and be reached by nobody. */
  @Test
  @LongTest
  void aNodeWhoseBusWasEndedByAStrangerSaysSoAndJoinsAgain() {
    await(sender.eventBus().<String>consumer("echo", message -> message.reply(message.body())).completion());
    RejoiningClusterManager own = (RejoiningClusterManager) ((VertxInternal) sender).clusterManager();
    HazelcastClusterManager ended = own.current();
    HazelcastClusterManager manager = manager();
    Vertx stranger = await(Vertx.builder().withClusterManager(manager).buildClustered());
    try {
      Awaitility.await().atMost(60, TimeUnit.SECONDS).ignoreExceptions().until(() -> { // refused while it has work
        manager.getHazelcastInstance().getCluster().shutdown();
        return true;
      });
      assertThat(BusAddresses.isMember(stranger)).as("an application's Vert.x, which does not join again").isFalse();
    } finally {
      stranger.close();
    }
    Awaitility.await().atMost(60, TimeUnit.SECONDS)
        .until(() -> own.current() != ended && BusAddresses.isMember(sender));

    OwnVertx other = new OwnVertx(new BoroughOptions().setClusterName(CLUSTER).setSecurity(trusted));
    Vertx caller = await(other.open(0, 0, List.of("127.0.0.1:" + node.port())));
    try {
      Awaitility.await().atMost(60, TimeUnit.SECONDS).ignoreExceptions().until(() ->
          await(caller.eventBus().<String>request("echo", "heard")).body().equals("heard"));
    } finally {
      await(other.close());
    }
  }

  private static HazelcastClusterManager manager() {
    List<String> members = List.of("127.0.0.1:" + node.port());
    return new HazelcastClusterManager(HazelcastSettings.manager(
        CLUSTER, BusEndpoint.of("127.0.0.1", new FreePorts("127.0.0.1").choose("port", 0, 0)), () -> members)
        .current().getConfig());
  }

  /** Counts its runs, in this JVM. */
  private static final class Task implements Callable<Integer>, Serializable {
    private static final long serialVersionUID = 1L;

    @Override
    public Integer call() {
      return TASKS.incrementAndGet();
    }
  }

  /** Counts its runs too. */
  private static final class DataTask implements Callable<Integer>, DataSerializable {
    @Override
    public Integer call() {
      return TASKS.incrementAndGet();
    }

    @Override
    public void writeData(ObjectDataOutput out) {}

    @Override
    public void readData(ObjectDataInput in) {}
  }

  private record Plain(int number) {}

  /** What is encrypted is looked through once it is decrypted. */
  @Test
  void anEncryptedConnectionThatAnnouncesAHugeMessageIsClosedToo() {
    NetClientOptions options = new NetClientOptions().setSsl(true).setHostnameVerificationAlgorithm("")
        .setKeyCertOptions(certificate(trusted))
        .setTrustOptions(new PemTrustOptions().addCertPath(trusted.getTrustPath()));
    NetClient client = plain.createNetClient(options); // Vert.x closes a client that is collected as garbage
    NetSocket socket = await(client.connect(node.busPort(), "127.0.0.1"));
    Promise<Void> closed = Promise.promise();
    socket.closeHandler(closed::complete);
    socket.write(Buffer.buffer().appendInt(Integer.MAX_VALUE));

    await(closed.future());
    await(client.close());
  }

  /** A member of the bus that has others send what is for it to another port. */
  private static Future<Vertx> join(String peer, int publicPort) {
    FreePorts ports = new FreePorts("127.0.0.1");
    EventBusOptions bus = new EventBusOptions().setHost("127.0.0.1").setPort(0)
        .setClusterPublicHost("127.0.0.1").setClusterPublicPort(publicPort)
        .setSsl(true).setTrustAll(true).setKeyCertOptions(certificate(untrusted));
    return Vertx.builder()
        .with(new VertxOptions().setEventBusOptions(bus))
        .withClusterManager(HazelcastSettings.manager(
            CLUSTER, BusEndpoint.of("127.0.0.1", ports.choose("port", 0, 0)), () -> List.of(peer)))
        .buildClustered();
  }

  private static PemKeyCertOptions certificate(SecurityOptions security) {
    return new PemKeyCertOptions().setCertPath(security.getCertPath()).setKeyPath(security.getKeyPath());
  }
}
