package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.info.NodeInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.HttpApi;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.NetClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node behind forwarded ports, as in a container whose ports are published under other numbers. */
@NodeTest
class AdvertisedPortsTest {
  private static final String HOST = "127.0.0.1";

  @TempDir
  private Path folder;
  private final Vertx vertx = Vertx.vertx();
  private final NetClient client = vertx.createNetClient();
  private final Set<Integer> unused = ConcurrentHashMap.newKeySet(); // bound ports that nothing was forwarded to

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  /** Gives {@code bind} a free port, and returns another one that leads to it. */
  private int forwarded(IntConsumer bind) {
    int bound = new FreePorts(HOST).choose("port", 0, 0);
    bind.accept(bound);
    unused.add(bound);
    return await(vertx.createNetServer().connectHandler(outer -> {
      outer.pause();
      client.connect(bound, HOST).onFailure(cause -> outer.close()).onSuccess(inner -> {
        unused.remove(bound);
        outer.pipeTo(inner);
        inner.pipeTo(outer);
      });
    }).listen(0, HOST)).actualPort();
  }

  @ParameterizedTest
  @EnumSource(names = {"BUS", "SOCKETS"})
  void theRingHasTheAdvertisedPortsAndOthersComeThroughThem(Transport transport) {
    try (LocalCluster cluster = new LocalCluster(folder.resolve("cluster"))) {
      BoroughOptions options = cluster.options(0).setTransport(transport).setShards(2);
      options.setAdvertisedPort(forwarded(options::setPort))
          .setAdvertisedBusPort(transport == Transport.BUS ? forwarded(options::setBusPort) : 0)
          .setAdvertisedRaftPort(forwarded(options::setRaftPort))
          .setAdvertisedHttpPort(forwarded(options::setHttpPort));
      Borough behind = cluster.add(options);
      Borough other = cluster.add(cluster.options(1).setTransport(transport).setShards(2));
      cluster.awaitSettled();

      NodeInfo row = await(other.ring()).nodes().stream().filter(node -> node.nodeId().equals(behind.nodeId()))
          .findFirst().orElseThrow();
      assertThat(List.of(row.port(), row.busPort(), row.raftPort(), row.httpPort())).containsExactly(
          options.getAdvertisedPort(), options.getAdvertisedBusPort(), options.getAdvertisedRaftPort(),
          options.getAdvertisedHttpPort());
      await(other.partition("p").put(Buffer.buffer("k"), Buffer.buffer("v")));
      assertThat(new HttpApi("http://" + HOST + ":" + row.httpPort()).get("p", "k").body()).isEqualTo("v");
      Awaitility.await().atMost(Duration.ofSeconds(40)) // Raft's port is called once the other node leads a shard
          .untilAsserted(() -> assertThat(unused).as("of %s", options.toJson()).isEmpty());
    }
  }
}
