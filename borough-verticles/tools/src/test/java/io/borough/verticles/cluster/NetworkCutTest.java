package io.borough.verticles.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.borough.info.ShardInfo;
import io.borough.options.Transport;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.GatewayProbe;
import io.borough.verticles.kit.Network;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What gateways answer while one node's ports, or the whole node, are cut off from the others, and after the cut heals.
 * Prints when each gateway failed. {@code -Dborough.cutMs=60000} makes longer cuts, and
 * {@code -Dborough.cuts=all,bus+Raft} only these. With {@code -Dborough.transport=SOCKETS} the nodes have sockets of
 * their own on the cluster's port, and no bus.
 */
@ProcessTest
@LongTest
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class NetworkCutTest {
  private static final long CUT_MS = Long.getLong("borough.cutMs", 12_000);
  private static final Transport TRANSPORT = Transport.valueOf(System.getProperty("borough.transport", "BUS"));
  private static final int CLUSTER = 15_701;
  private static final int BUS = 15_702;
  private static final int RAFT = 15_703;
  private static final Map<String, Integer> PORTS = Map.of("cluster", CLUSTER, "bus", BUS, "Raft", RAFT);
  private static final int NODES = 3;

  @TempDir
  private static Path folder;

  private static Network network;
  private static ForkedCluster cluster;

  @BeforeAll
  static void start() {
    network = Network.of(NODES).orElse(null);
    Assumptions.assumeTrue(network != null, "network namespaces cannot be made here");
    cluster = new ForkedCluster(folder, "--transport", TRANSPORT.name());
    cluster.start(IntStream.range(0, NODES).mapToObj(i -> cluster.make("--insecure", "--host", network.address(i),
        "--port", "" + CLUSTER, "--bus-port", "" + BUS, "--raft-port", "" + RAFT)
        .startedBy(network.command(i))).toList());
  }

  @AfterAll
  static void stop() {
    if (network != null) {
      cluster.close();
      network.close();
    }
  }

  private static List<String> cuts() {
    String every = TRANSPORT == Transport.SOCKETS ? "all,cluster,Raft"
        : "all,bus,cluster,Raft,bus+cluster,bus+Raft,cluster+Raft";
    return List.of(System.getProperty("borough.cuts", every).split(","));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("cuts")
  void allGatewaysServeSoonAfterACutHealsAndNoReplicaIsMoved(String cut) throws Exception {
    int victim = cluster.nodes().indexOf(cluster.leaderOf(1));
    Map<Integer, Set<String>> replicas = replicas();
    try (GatewayProbe probe = new GatewayProbe(cluster.nodes())) {
      probe.awaitServed(NODES);
      long cutNanos = System.nanoTime();
      network.isolate(victim, cut.equals("all") ? new int[0]
          : List.of(cut.split("\\+")).stream().mapToInt(PORTS::get).toArray());
      probe.awaitServed(NODES - 1);
      long remaining = TimeUnit.MILLISECONDS.toNanos(CUT_MS) - (System.nanoTime() - cutNanos);
      LockSupport.parkNanos(remaining); // the length of the cut is part of the case
      List<List<String>> duringMs = probe.outages(cutNanos);
      long healNanos = System.nanoTime();
      network.heal();
      probe.awaitServed(NODES);
      List<List<String>> afterMs = probe.outages(healNanos);
      System.out.printf("%s of node %d cut for %d ms: gateways failed at %s ms, and after healing at %s ms%n",
          cut, victim, (healNanos - cutNanos) / 1_000_000, duringMs, afterMs);
    }
    assertThat(replicas()).isEqualTo(replicas);
  }

  /** Returns the nodes that hold each shard. */
  private static Map<Integer, Set<String>> replicas() {
    Map<Integer, Set<String>> replicas = new TreeMap<>();
    for (ShardInfo shard : cluster.node(0).api().ring().shards()) {
      replicas.put(shard.shard(), Set.copyOf(shard.replicas()));
    }
    return replicas;
  }
}
