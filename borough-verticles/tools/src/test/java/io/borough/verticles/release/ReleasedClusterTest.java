package io.borough.verticles.release;

import static io.borough.testing.Futures.await;
import static io.borough.verticles.release.ThreeNodes.NODES;
import static io.borough.verticles.release.ThreeNodes.PARTITIONS;
import static io.borough.verticles.release.ThreeNodes.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Entry;
import io.borough.impl.topology.FeatureLevel;
import io.borough.options.BoroughOptions;
import io.borough.options.Consistency;
import io.borough.options.ReadOptions;
import io.borough.options.Transport;
import io.borough.testing.Futures;
import io.borough.testing.NodeTest;
import io.borough.verticles.io.DurableFiles;
import io.borough.verticles.net.FreePorts;
import io.borough.verticles.raft.LogWorkers;
import io.borough.verticles.raft.offline.StoppedGroup;
import io.borough.verticles.ring.RingFiles;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Nodes of this build start from the folders of {@link ThreeNodes}, whose logs end at different entries. */
@NodeTest
class ReleasedClusterTest {
  private static final Buffer KEY = bytes("new");

  @TempDir
  private Path folder;

  private final Map<String, Integer> ports = new LinkedHashMap<>();
  private final List<Borough> running = new ArrayList<>();

  static {
    LogWorkers.closeSoon();
  }

  static List<Release> releases() throws IOException {
    return Release.all().stream().filter(release -> release.has(ThreeNodes.FOLDER)).toList();
  }

  static Stream<Arguments> deadNodes() throws IOException {
    return releases().stream().flatMap(release -> NODES.stream().map(dead -> Arguments.of(release, dead)));
  }

  @AfterEach
  void stopNodes() {
    await(Future.join(running.stream().map(Borough::stop).toList()));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void allThreeStartTogether(Release release) throws IOException {
    unpack(release);
    List<Long> lengths = new ArrayList<>();
    for (String node : NODES) {
      lengths.add(lengthOfLogs(node));
    }
    assertThat(lengths).as("the entries in the logs of %s", NODES).isSorted().doesNotHaveDuplicates();

    start(NODES);

    assertWholeAndWritable(release);
    assertReplicasAgree();
  }

  @ParameterizedTest(name = "{0} without {1}")
  @MethodSource("deadNodes")
  void twoServeWithoutTheThirdWhichCatchesUpLater(Release release, String dead) throws IOException {
    unpack(release);

    start(NODES.stream().filter(node -> !node.equals(dead)).toList());
    assertWholeAndWritable(release);

    start(List.of(dead));
    assertReplicasAgree();
  }

  /** The system shard has the ring too. */
  @ParameterizedTest
  @MethodSource("releases")
  void twoServeThatHaveLostTheirCopiesOfTheRing(Release release) throws IOException {
    unpack(release);
    List<String> nodes = NODES.subList(0, 2);
    for (String node : nodes) {
      Files.delete(folder.resolve(node).resolve("ring.bin"));
    }

    start(nodes);

    assertWholeAndWritable(release);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aNodeThatHasCrashedRightAfterMarkingItsFolderStartsAgain(Release release) throws IOException {
    unpack(release);
    RingFiles.markLifted(folder.resolve("ahead"), ThreeNodes.CLUSTER_NAME);

    start(List.of("behind", "ahead"));

    assertWholeAndWritable(release);
  }

  private void unpack(Release release) throws IOException {
    for (String node : NODES) {
      Zips.unpack(release.file(ThreeNodes.FOLDER).resolve(node + ".zip"), folder.resolve(node));
      ports.put(node, new FreePorts("127.0.0.1").choose("port", 0, 0));
    }
  }

  /** Returns the sum of the last indexes of a stopped node's logs. */
  private long lengthOfLogs(String node) throws IOException {
    long sum = 0;
    for (Path group : DurableFiles.list(folder.resolve(node).resolve("shards"))) {
      if (Files.isDirectory(group.resolve("current"))) {
        long[] last = {0};
        new StoppedGroup(group).log(problem -> { }, (term, index, commands) -> last[0] = index);
        sum += last[0];
      }
    }
    return sum;
  }

  private void start(List<String> nodes) throws IOException {
    List<String> base = ports.values().stream().map(port -> "127.0.0.1:" + port).toList();
    List<Borough> added = nodes.stream().map(node -> {
      BoroughOptions options = ThreeNodes.options(folder.resolve(node).toString(), ports.get(node), base);
      return Borough.create(options.setTransport(Transport.SOCKETS));
    }).toList();
    running.addAll(added);
    await(Future.join(added.stream().map(Borough::start).toList()));
    for (String node : nodes) {
      assertThat(new JsonObject(Files.readString(folder.resolve(node).resolve("node.json"))).getInteger("format"))
          .as("the format of %s, which earlier releases refuse", node).isEqualTo(3);
    }
  }

  private void assertWholeAndWritable(Release release) throws IOException {
    Facts recorded = Facts.read(release.file(ThreeNodes.FOLDER).resolve("data.txt"));
    running.forEach(node -> recorded.assertAmong(ThreeNodes.read(node)));
    assertThat(await(running.getFirst().ring()).featureLevel()).isGreaterThanOrEqualTo(FeatureLevel.OLDEST);
    for (String name : PARTITIONS) {
      Entry last = await(running.getFirst().partition(name).getEntry(bytes("3/4")));
      assertThat(await(running.getLast().partition(name).compareAndPut(last.key(), KEY, last.revision())))
          .isGreaterThan(last.revision());
      await(running.getFirst().partition(name).put(KEY, KEY, Duration.ofDays(1))); // which level 0 does not have
    }
  }

  /** A write that was never acknowledged may have taken effect, but then on every replica. */
  private void assertReplicasAgree() {
    List<Buffer> keys = Stream.concat(Stream.of(KEY, bytes(ThreeNodes.UNACKNOWLEDGED)),
        IntStream.range(0, 20).mapToObj(i -> bytes(i / 5 + "/" + i % 5))).toList();
    for (String name : PARTITIONS) {
      List<String> agreed = entries(running.getFirst(), name, keys, Consistency.LINEARIZABLE);
      assertThat(agreed.getFirst()).startsWith("new ");
      running.forEach(node -> Awaitility.await().atMost(Futures.PATIENCE).untilAsserted(() ->
          assertThat(entries(node, name, keys, Consistency.LOCAL)).isEqualTo(agreed)));
    }
  }

  private static List<String> entries(Borough node, String partition, List<Buffer> keys, Consistency consistency) {
    ReadOptions options = new ReadOptions().setConsistency(consistency);
    return keys.stream().map(key -> await(node.partition(partition).getEntry(key, options)))
        .map(entry -> entry == null ? "none" : entry.value() + " at " + entry.revision()).toList();
  }
}
