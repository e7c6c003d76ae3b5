package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.Change;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Partition;
import io.borough.impl.topology.FeatureLevel;
import io.borough.info.TaskLimits;
import io.borough.options.BoroughOptions;
import io.borough.testing.ListStream;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import io.borough.verticles.cli.Run;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.PreviousBuild;
import io.borough.verticles.kit.SteadyLoad;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collector;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes of the previous build are replaced by nodes of this one, one after the other, while the cluster serves. */
@ProcessTest
@LongTest
class RollingUpgradeTest {
  private static final int SERVED = 300; // operations between two steps
  private static final String KEYS_OF_13 = String.join(" ",
      "fe8da5754ba27dd843c6158a41411f9b97c1568ae00036b23070ac9c60de72be",
      "10588b7bfe53e6376d8205228e3714efc3c38bbb6d69705a8e5f4ddfb7bfef43",
      "68032cb002af576e7057f419f830a28898bb4560e025213d77e991df4632bdaf");
  private static final String KEYS_BY_NAME = String.join(" ",
      "e5b5b6aa3afac474a83986052fc5c7dfc588da746b8f36c54f387611460be842",
      "9c39e9ba7b2692513b00a38a6920379d20a00c9627f7f2230e09a5663cf81ba7",
      "e26ae537666c179ec40d661cb87faf2b20f5efaa5a9b28e2da0121e7c7d4540d");
  private static final UnaryOperator<ForkedNode> THIS_BUILD = node -> node.running(null).withMain(Errands.Node.class);

  @TempDir
  private Path folder;

  @TempDir
  private Path backups;

  /** The restore replays the log that the upgrade has backed up, and gives the released client a pause to see. */
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void theNewestReleaseServesBesideThisBuild() throws IOException, URISyntaxException {
    serveSideBySideUntilTheLevelRises();
    try (ForkedCluster restored = new ForkedCluster(folder.resolve("restored")).onSockets()) {
      ForkedNode node = restored.make();
      Run restore = Run.of("restore", "--from=" + backups, "--data=" + node.data(), "--copies=1");
      assertThat(restore.exitCode()).as(restore.err()).isZero();
      awaitNewestLevel(restored.start(List.of(node)).nodes());
      assertThat(outputOf(PreviousBuild.RELEASE, ReleasedOperator.class, node.address()))
          .contains("resting true", "child 4");
    }
  }

  /** The order has no {@code keysByName()}, so both releases give it the keys of level 13. */
  @ParameterizedTest
  @EnumSource(names = {"RELEASE", "RELEASE_13_1"})
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void theRiseBeginsABackupAndGivesKeysByNameAndARestoreFromBeforeItNamesItsKeys(PreviousBuild build)
      throws IOException, URISyntaxException {
    String before;
    try (ForkedCluster cluster = new ForkedCluster(folder, "--backup-to", backups.toString()).onSockets()) {
      ForkedNode node = cluster.make().running(withTestClasses(build)).withMain(KeyedOrder.Actor.class);
      cluster.start(List.of(node));
      assertThat(outputOf(build, KeyedOrderClient.class, node.address())).contains(KEYS_OF_13);

      assertThat(node.stop()).isZero();
      node.running(null).launch().awaitReady();
      awaitNewestLevel(List.of(node));
      Borough client = cluster.client(new BoroughOptions().setRequestTimeoutMs(60_000));
      Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> await(client.admin().backups()).size() == 2);
      before = await(client.admin().backups()).getFirst().id();
      List.of(KeyedOrder.RUN, KeyedOrder.CHILD).forEach(run -> await(client.partition(run).drop()));
      assertThat(KeyedOrderClient.keys(client)).isEqualTo(KEYS_BY_NAME);
    }
    try (ForkedCluster restored = new ForkedCluster(folder.resolve("restored")).onSockets()) {
      ForkedNode node = restored.make().withMain(KeyedOrder.Actor.class);
      Run restore = Run.of("restore", "--from=" + backups, "--backup=" + before, "--data=" + node.data(), "--copies=1");
      assertThat(restore.exitCode()).as(restore.err()).isZero();
      assertThat(restore.err()).contains(build == PreviousBuild.RELEASE ? "keysByName()" : "the keys of level 13");
      awaitNewestLevel(restored.start(List.of(node)).nodes());
      Borough client = restored.client(new BoroughOptions().setRequestTimeoutMs(60_000));
      await(client.admin().resume());
      assertThat(KeyedOrderClient.keys(client)).isEqualTo(build == PreviousBuild.RELEASE ? KEYS_BY_NAME : KEYS_OF_13);
    }
  }

  /** The blob is so long that pages are fetched ahead. */
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aLeaderOfTheReleaseServesBlobsAndTheirRanges() {
    Buffer key = Buffer.buffer("film");
    Buffer film = Buffer.buffer();
    IntStream.range(0, 1_000_000).forEach(film::appendInt);
    try (ForkedCluster cluster = new ForkedCluster(folder).onSockets()) {
      cluster.start(List.of(cluster.make().running(PreviousBuild.RELEASE.classPath())));
      Partition partition = cluster.client(new BoroughOptions()).partition("p");
      await(partition.putBlob(key, new ListStream<>(List.of(film), null)));

      assertThat(await(partition.blobInfo(key)).length()).isEqualTo(film.length());
      for (int offset : new int[] {0, 1, 70_000, 200_001, film.length() - 1}) {
        for (int length : new int[] {0, 1, 70_000, film.length()}) {
          Buffer read = await(partition.getBlob(key, offset, length)
              .compose(blob -> blob.collect(Collector.of(Buffer::buffer, Buffer::appendBuffer, Buffer::appendBuffer))));
          assertThat(read.equals(film.slice(offset, Math.min(film.length(), offset + length))))
              .as("%d from %d", length, offset).isTrue();
        }
      }
    }
  }

  /** The file is so long that a window of this build grows, which the release's end of the stream must bear. */
  @ParameterizedTest(name = "the node is of the release: {0}")
  @ValueSource(booleans = {true, false})
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void bulkDataCrossesBetweenTheReleaseAndThisBuild(boolean isNodeReleased) throws IOException, URISyntaxException {
    byte[] bytes = new byte[100_000_001];
    new Random(Seeds.forTest()).nextBytes(bytes);
    Path sent = Files.write(backups.resolve("sent"), bytes);
    List<Path> copies = List.of(backups.resolve("echo"), backups.resolve("blob"));
    String release = withTestClasses(PreviousBuild.RELEASE);
    try (ForkedCluster cluster = new ForkedCluster(folder, "--handler", EchoHandler.class.getName())) {
      ForkedNode node = cluster.onSockets().make();
      cluster.start(List.of(node.running(isNodeReleased ? release : null)));

      assertThat(outputOf(isNodeReleased ? System.getProperty("java.class.path") : release, BulkEchoClient.class,
          node.address(), "SOCKETS", sent.toString(), copies.get(0).toString(), copies.get(1).toString()))
          .contains("copied twice");
    }
    for (Path copy : copies) {
      assertThat(Files.mismatch(sent, copy)).as("the first wrong byte of %s", copy).isEqualTo(-1);
    }
  }

  /** As long as one node reads no newer formats, every node can go back to the previous release. Then none can. */
  private void serveSideBySideUntilTheLevelRises() throws URISyntaxException {
    String classPath = withTestClasses(PreviousBuild.RELEASE);
    UnaryOperator<ForkedNode> previous = node -> node.running(classPath).withMain(Errands.Node.class);
    try (ForkedCluster cluster = new ForkedCluster(folder, FeatureCalls.flags("--backup-to", backups.toString()))) {
      cluster.onSockets().with("backup", JsonObject.of("logEveryMs", 10_000));
      List<ForkedNode> nodes = start(cluster, previous);
      int level = nodes.get(0).api().ring().featureLevel();
      Borough client = cluster.client(new BoroughOptions());
      FeatureCalls calls = new FeatureCalls(cluster, client);
      try (SteadyLoad load = SteadyLoad.ofEntries(client).add("turn", calls::nextTurn)) {
        BiConsumer<Integer, UnaryOperator<ForkedNode>> step = (index, version) -> {
          restart(cluster, index, version, load);
          calls.useEveryFeature();
          calls.backUp();
        };
        load.awaitServed(SERVED);
        calls.useEveryFeature();
        List.of(0, 1).forEach(upgraded -> step.accept(upgraded, THIS_BUILD));
        List.of(0, 1).forEach(restored -> step.accept(restored, previous));
        List.of(2, 1).forEach(upgraded -> step.accept(upgraded, THIS_BUILD));
        assertThat(nodes.get(2).api().ring().featureLevel()).as("beside a node of the previous build").isEqualTo(level);
        Instant logged = calls.backUpLog();
        step.accept(0, THIS_BUILD);
        awaitNewestLevel(nodes);
        Instant risen = Instant.now();
        assertAFeedFollows(client);
        Awaitility.await().atMost(60, TimeUnit.SECONDS).ignoreExceptions() // the client learns of the level later
            .untilAsserted(() -> await(client.admin().pauseTasks("errand")));
        refuseToReturn(nodes.get(1), previous);
        cluster.awaitSettled();
        assertThat(await(client.admin().taskLimits())).filteredOn(TaskLimits::paused).map(TaskLimits::name)
            .containsExactly("errand");
        await(client.admin().resetTaskLimits("errand"));
        calls.useEveryFeature();
        calls.backUpLog();
        assertThat(await(client.admin().backupSpans())).as("the log from %s to %s", logged, risen)
            .anyMatch(span -> !span.from().isAfter(logged) && span.to().isAfter(risen));
        assertServedWithoutDamage(load, nodes);
      }
    }
  }

  /** Hazelcast's members of different minor versions do not join. */
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void onTheEventBusANewNodeSaysThatAllMustStopAndThenAllDataIsThere() {
    try (ForkedCluster cluster = new ForkedCluster(folder)) {
      List<ForkedNode> nodes = start(cluster, node -> node.running(PreviousBuild.RELEASE.classPath()));
      putOnEveryReplica(nodes.getFirst(), "1");
      assertThat(nodes.getLast().stop()).isZero();

      assertThat(nodes.getLast().running(null).launch().await()).isEqualTo(1);
      assertThat(nodes.getLast().errors()).contains("Borough 14", "stop all of its nodes");

      putOnEveryReplica(nodes.getLast().running(PreviousBuild.RELEASE.classPath()).launch().awaitReady(), "2");
      nodes.forEach(ForkedNode::stop);
      nodes.forEach(node -> node.running(null).launch());
      nodes.forEach(ForkedNode::awaitReady);
      cluster.awaitSettled();
      assertThat(nodes).map(node -> node.api().get("p", "k").body()).containsOnly("2");
    }
  }

  /** The folder stays in place, unlike the recorded folders of {@code ReleasedNodeTest}. */
  @ParameterizedTest
  @EnumSource(names = {"RELEASE", "RELEASE_13_1"})
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void theFolderOfAnEarlierBuildOpensAndTakesTheNewFormats(PreviousBuild build) {
    try (ForkedCluster cluster = new ForkedCluster(folder)) {
      ForkedNode node = cluster.launch(cluster.make().running(build.classPath())).awaitReady();
      assertThat(node.api().put("p", "stored", "1").status()).isEqualTo(204);
      node.stop();
      assertThat(node.launch().awaitReady().api().put("p", "logged", "2").status()).isEqualTo(204);
      node.kill();
      node.running(null).launch().awaitReady();
      assertThat(Stream.of("stored", "logged").map(key -> node.api().get("p", key).body())).containsExactly("1", "2");
      Awaitility.await().until(() -> node.api().send("PUT", "/partitions/p/entries/k?ttlMs=9000", "").status() == 204);
    }
  }

  /** A cluster below level 14 needs one stop of all nodes, and then has no way back. */
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void thisBuildAndRelease131RefuseEachOther() throws IOException, URISyntaxException {
    String old = PreviousBuild.RELEASE_13_1.classPath();
    try (ForkedCluster cluster = new ForkedCluster(folder).onSockets()) {
      List<ForkedNode> nodes = start(cluster, node -> node.running(old));
      ForkedNode first = nodes.getFirst();
      ForkedNode missed = nodes.getLast();
      String missedId = missed.nodeId();
      putOnEveryReplica(first, "1");
      assertThat(missed.stop()).isZero();
      assertThat(missed.running(null).launch().await()).as("a start beside old nodes").isEqualTo(1);
      assertThat(missed.errors()).contains("has feature level 13", "stop all nodes");
      putOnEveryReplica(missed.running(old).launch().awaitReady(), "2");

      ForkedNode.killAll(nodes);
      nodes.subList(0, 2).forEach(node -> node.running(null).launch());
      nodes.subList(0, 2).forEach(ForkedNode::awaitReady);
      assertThat(missed.launch().await()).as("a start of an old node").isEqualTo(1);
      assertThat(missed.errors()).contains("FORMAT_TOO_NEW", "node " + missedId, "reads levels up to 13");
      assertThat(outputOf(PreviousBuild.RELEASE_13_1, ReleasedOperator.class, first.address()))
          .doesNotContain("child 4");
      assertThat(first.errors()).containsPattern("The release of client-.* is too old: it announces feature level 13");

      missed.running(null).launch().awaitReady();
      assertThat(nodes).map(node -> node.api().get("p", "k").body()).containsOnly("2");
      nodes.forEach(ForkedNode::stop);
      for (PreviousBuild build : List.of(PreviousBuild.RELEASE_13_1, PreviousBuild.RELEASE)) {
        ForkedNode node = build == PreviousBuild.RELEASE ? first : missed;
        assertThat(node.running(build.classPath()).launch().await()).as("a return to %s", build).isEqualTo(1);
        assertThat(node.errors()).contains("has format 3, written by a newer version");
      }
    }
  }

  private static String withTestClasses(PreviousBuild build) throws URISyntaxException {
    Path actors = Path.of(CountingActor.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    return build.classPath() + File.pathSeparator + actors;
  }

  /** Runs a program on the jars of an earlier build. */
  private static String outputOf(PreviousBuild build, Class<?> main, String... arguments)
      throws IOException, URISyntaxException {
    return outputOf(withTestClasses(build), main, arguments);
  }

  private static String outputOf(String classPath, Class<?> main, String... arguments) throws IOException {
    Stream<String> java = Stream.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
        classPath, main.getName());
    Process program =
        new ProcessBuilder(Stream.concat(java, Stream.of(arguments)).toList()).redirectErrorStream(true).start();
    return new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private static void putOnEveryReplica(ForkedNode node, String value) {
    Awaitility.await().atMost(60, TimeUnit.SECONDS).until(() -> node.api().put("p", "k", value).status() == 204);
    Awaitility.await().atMost(60, TimeUnit.SECONDS).untilAsserted(() ->
        assertThat(new JsonObject(node.api().send("GET", "/partitions/p", null).body()).getJsonArray("replicas"))
            .map(replica -> ((JsonObject) replica).getInteger("lag")).containsExactly(0, 0, 0));
  }

  private static List<ForkedNode> start(ForkedCluster cluster, UnaryOperator<ForkedNode> version) {
    List<ForkedNode> nodes = Stream.generate(() -> version.apply(cluster.make())).limit(3).toList();
    cluster.start(nodes);
    return nodes;
  }

  /** The steady load writes the partition. The client learns of the level a moment after the nodes. */
  private static void assertAFeedFollows(Borough client) {
    Awaitility.await().until(() -> await(client.ring()).featureLevel() == FeatureLevel.NEWEST);
    List<Change.Kind> kinds = new CopyOnWriteArrayList<>();
    ChangeStream feed = client.partition("p0").changes(new ChangeOptions().setSnapshot(true))
        .handler(change -> kinds.add(change.kind()));
    await(feed.started());
    Awaitility.await().atMost(60, TimeUnit.SECONDS).untilAsserted(() -> assertThat(kinds)
        .startsWith(Change.Kind.SNAPSHOT_BEGIN, Change.Kind.PUT, Change.Kind.SNAPSHOT_END, Change.Kind.PUT));
    await(feed.close());
  }

  private static void awaitNewestLevel(List<ForkedNode> nodes) {
    Awaitility.await().atMost(30, TimeUnit.SECONDS)
        .until(() -> nodes.stream().allMatch(node -> node.api().ring().featureLevel() == FeatureLevel.NEWEST));
  }

  private static void assertServedWithoutDamage(SteadyLoad load, List<ForkedNode> nodes) {
    load.awaitServed(SERVED);
    assertThat(load.failures()).as("of %d served", load.served()).isEmpty();
    nodes.forEach(node -> assertThat(node.errors())
        .doesNotContain("this replica stops", "a replica differs", "CORRUPT_DATA"));
  }

  private static void refuseToReturn(ForkedNode node, UnaryOperator<ForkedNode> previous) {
    assertThat(node.stop()).isZero();
    assertThat(previous.apply(node).launch().await()).as("a return to the previous build").isEqualTo(1);
    assertThat(node.errors()).containsAnyOf("written by a newer version",
        "the cluster has feature level " + FeatureLevel.NEWEST);
    THIS_BUILD.apply(node).launch().awaitReady();
  }

  private static void restart(ForkedCluster cluster, int index, UnaryOperator<ForkedNode> version, SteadyLoad load) {
    ForkedNode node = cluster.node(index);
    assertThat(node.stop()).isZero();
    load.awaitServed(SERVED);
    version.apply(node).launch().awaitReady();
    cluster.awaitSettled();
    load.awaitServed(SERVED);
  }
}
