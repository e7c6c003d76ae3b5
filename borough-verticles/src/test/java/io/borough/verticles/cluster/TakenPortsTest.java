package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static io.borough.testing.Futures.failureCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.borough.Borough;
import io.borough.error.ErrorCode;
import io.borough.info.NodeInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.Transport;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.net.FreePorts;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A node without configured ports starts again, and other programs have taken the ports of its last start. */
@NodeTest
class TakenPortsTest {
  private static final Buffer KEY = Buffer.buffer("k");
  private static final Path EPHEMERAL_PORTS = Path.of("/proc/sys/net/ipv4/ip_local_port_range");

  @TempDir
  private Path folder;
  private final List<ServerSocket> strangers = new ArrayList<>();

  @AfterEach
  void freePorts() throws IOException {
    for (ServerSocket stranger : strangers) {
      stranger.close();
    }
  }

  private static List<Integer> portsOf(Borough node) {
    NodeInfo row = await(node.ring()).nodes().stream().filter(each -> each.nodeId().equals(node.nodeId()))
        .findFirst().orElseThrow();
    return Stream.of(row.port(), row.busPort(), row.raftPort(), row.httpPort()).filter(port -> port > 0).toList();
  }

  private void restartOnOtherPorts(Borough node) throws IOException {
    List<Integer> before = portsOf(node);
    await(node.stop());
    for (int port : before) {
      strangers.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
    }
    await(node.start());
    assertThat(portsOf(node)).hasSameSizeAs(before).doesNotContainAnyElementsOf(before);
  }

  @ParameterizedTest
  @EnumSource(names = {"BUS", "SOCKETS"})
  void aNodeOnOtherPortsKnowsTheNodesThatJoinLater(Transport transport) throws IOException {
    try (LocalCluster cluster = new LocalCluster(folder.resolve("cluster"))) {
      Borough first = cluster.add(cluster.options(0).setTransport(transport).setShards(1).setHttpPort(0));
      await(first.partition("p").put(KEY, Buffer.buffer("v")));
      restartOnOtherPorts(first);

      Borough second = cluster.add(cluster.options(1).setTransport(transport).setShards(1));
      cluster.awaitSettled();
      assertThat(await(second.partition("p").get(KEY))).hasToString("v");
    }
  }

  @Test
  void theFirstTimerOfTheApplicationOutlivesAFailedBind() {
    Vertx vertx = Vertx.vertx();
    try {
      long timer = vertx.setPeriodic(1_000, tick -> { });
      int port = new FreePorts(InetAddress.getLoopbackAddress()).choose("port", 0, 0);
      Borough node = Borough.create(vertx, new BoroughOptions().setDataDir(folder.toString())
          .setTransport(Transport.SOCKETS).setPort(port).setRaftPort(port)); // the sockets bind it before Raft does
      assertThat(failureCode(node.start())).isEqualTo(ErrorCode.ADDRESS_IN_USE);
      assertThat(vertx.cancelTimer(timer)).as("the timer was still set").isTrue();
    } finally {
      await(vertx.close());
    }
  }

  /** Vert.x would let both servers listen, and give each of them every other connection. */
  @Test
  void theGatewayDoesNotShareItsFormerPortWithAServerOfTheApplication() {
    Vertx vertx = Vertx.vertx();
    try {
      Borough node =
          Borough.create(vertx, new BoroughOptions().setDataDir(folder.toString()).setShards(1).setHttpPort(0));
      await(node.start());
      int former = await(node.ring()).nodes().get(0).httpPort();
      await(node.stop());
      await(vertx.createHttpServer().requestHandler(request -> request.response().end()).listen(former, "127.0.0.1"));

      await(node.start());
      assertThat(portsOf(node)).doesNotContain(former);
      await(node.stop());
    } finally {
      await(vertx.close());
    }
  }

  @Test
  void aNodeChoosesNoPortThatTheSystemGivesToOutgoingConnections() throws IOException {
    assumeTrue(Files.exists(EPHEMERAL_PORTS));
    int firstEphemeral = Integer.parseInt(Files.readAllLines(EPHEMERAL_PORTS).get(0).split("\\s+")[0]);
    assumeTrue(firstEphemeral >= 32_768, "the default of Linux");
    try (LocalCluster cluster = new LocalCluster(folder.resolve("cluster")).onDefaultTransport()) {
      Borough node = cluster.add(cluster.options(0).setShards(1).setHttpPort(0));
      assertThat(portsOf(node)).hasSize(4).allMatch(port -> port < firstEphemeral);
    }
  }
}
