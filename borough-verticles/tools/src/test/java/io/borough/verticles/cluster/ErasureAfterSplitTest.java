package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.error.UnavailableException;
import io.borough.impl.topology.PartitionHash;
import io.borough.info.ErasureInfo;
import io.borough.options.BoroughOptions;
import io.borough.testing.NodeTest;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.PatientCalls;
import io.borough.verticles.kit.RandomMarkers;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files that the simulation lacks: the parent's Raft log, and the snapshots of both halves. */
@NodeTest
class ErasureAfterSplitTest {
  private static final Buffer KEY = Buffer.buffer("k");

  private final RandomMarkers markers = new RandomMarkers();

  private static String inHalf(int half) {
    return Stream.iterate(0, i -> i + 1).map(i -> "customer/" + i).filter(name -> PartitionHash.of(name) >>> 63 == half)
        .findFirst().orElseThrow();
  }

  @Test
  void noFileHasAMarkerAfterASplitAndAnErasureInEachHalf(@TempDir Path folder) {
    ConditionFactory patiently = Awaitility.await().atMost(Duration.ofSeconds(90));
    try (LocalCluster cluster = new LocalCluster(folder).withShards(1)) {
      for (int i = 0; i < 3; i++) {
        BoroughOptions options = cluster.options(i);
        options.getRaft().setReclaimMs(100);
        options.getFeed().setHistoryBytes(64 << 20);
        cluster.add(options);
      }
      cluster.awaitSettled();
      Borough node = PatientCalls.of(cluster.node(0));
      List<String> names = List.of(inHalf(1), inHalf(0));
      for (String name : names) {
        await(node.partition(name).put(KEY, Buffer.buffer(markers.of(name + " value"))));
        await(node.partition(name).put(Buffer.buffer(markers.of(name + " key")), KEY, Duration.ofDays(1)));
      }
      patiently.ignoreException(UnavailableException.class).until(() -> await(node.admin().split(1)), Objects::nonNull);

      for (String name : names) {
        assertThat(markers.in(folder)).containsKeys(name + " value", name + " key");
        await(node.admin().startErasure(name));
        patiently.until(() -> await(node.admin().erasures(name)).get(0), ErasureInfo::isComplete);
        assertThat(markers.in(folder)).doesNotContainKeys(name + " value", name + " key");
      }
    }
  }
}
