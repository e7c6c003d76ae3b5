package io.borough.verticles.cluster;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.borough.Borough;
import io.borough.Change;
import io.borough.ChangeOptions;
import io.borough.ChangeStream;
import io.borough.Cron;
import io.borough.Partition;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewRow;
import io.borough.error.ErrorCode;
import io.borough.error.RejectedException;
import io.borough.impl.topology.FeatureLevel;
import io.borough.info.TaskLimits;
import io.borough.options.BoroughOptions;
import io.borough.options.RequestOptions;
import io.borough.testing.BufferSink;
import io.borough.testing.Futures;
import io.borough.testing.ListStream;
import io.borough.testing.LongTest;
import io.borough.testing.ProcessTest;
import io.borough.testing.Seeds;
import io.borough.verticles.cli.Run;
import io.borough.verticles.kit.ForkedCluster;
import io.borough.verticles.kit.ForkedNode;
import io.borough.verticles.kit.PreviousBuild;
import io.borough.verticles.kit.SteadyLoad;
import io.borough.verticles.kit.history.Tallies;
import io.borough.workflows.Workflows;
import io.vertx.core.Future;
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
import java.util.Map;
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
  private static final int TILLS = 30; // some lie in every shard
  private static final UnaryOperator<ForkedNode> THIS_BUILD = node -> node.running(null).withMain(Errands.Node.class);

  @TempDir
  private Path folder;

  @TempDir
  private Path backups;

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void theNewestReleaseServesBesideThisBuild() throws IOException, URISyntaxException {
    upgradeAndRestore(PreviousBuild.RELEASE);
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void theFirstReleaseOfLevel13ServesBesideThisBuild() throws IOException, URISyntaxException {
    upgradeAndRestore(PreviousBuild.LEVEL_13);
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void theReleaseOfLevel12ServesBesideThisBuild() throws IOException, URISyntaxException {
    upgradeAndRestore(PreviousBuild.LEVEL_12);
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void theReleaseOfLevel11ServesBesideThisBuild() throws IOException, URISyntaxException {
    upgradeAndRestore(PreviousBuild.LEVEL_11);
  }

  /** The restore replays the log that the upgrade has backed up, and gives the released client a pause to see. */
  private void upgradeAndRestore(PreviousBuild build) throws IOException, URISyntaxException {
    nodesOfTwoBuildsServeSideBySideUntilTheLevelRises(build);
    try (ForkedCluster restored = new ForkedCluster(folder.resolve("restored")).onSockets()) {
      ForkedNode node = restored.make();
      Run restore = Run.of("restore", "--from=" + backups, "--data=" + node.data(), "--copies=1");
      assertThat(restore.exitCode()).as(restore.err()).isZero();
      awaitNewestLevel(restored.start(List.of(node)).nodes());
      assertThat(outputOf(build, ReleasedOperator.class, node.address()))
          .contains("resting true", "child 4");
    }
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aClusterOfLevel13KeepsTheKeysOfNamedStepsAfterItsUpgradeAndARestore() throws URISyntaxException {
    try (ForkedCluster cluster = new ForkedCluster(folder, "--backup-to", backups.toString()).onSockets()) {
      ForkedNode node =
          cluster.make().running(withTestClasses(PreviousBuild.RELEASE_13_1)).withMain(KeyedOrder.Actor.class);
      cluster.start(List.of(node));
      Borough client = cluster.client(new BoroughOptions().setRequestTimeoutMs(60_000));
      await(client.admin().backup());
      assertKeysOfLevel13(client);

      assertThat(node.stop()).isZero();
      node.running(null).launch().awaitReady();
      awaitNewestLevel(List.of(node));
      List.of(KeyedOrder.RUN, KeyedOrder.CHILD).forEach(run -> await(client.partition(run).drop()));
      assertKeysOfLevel13(client);
    }
    try (ForkedCluster restored = new ForkedCluster(folder.resolve("restored")).onSockets()) {
      ForkedNode node = restored.make().withMain(KeyedOrder.Actor.class);
      Run restore = Run.of("restore", "--from=" + backups, "--data=" + node.data(), "--copies=1");
      assertThat(restore.exitCode()).as(restore.err()).isZero();
      awaitNewestLevel(restored.start(List.of(node)).nodes());
      Borough client = restored.client(new BoroughOptions().setRequestTimeoutMs(60_000));
      await(client.admin().resume());
      assertKeysOfLevel13(client);
    }
  }

  private static void assertKeysOfLevel13(Borough client) {
    await(client.service(KeyedOrder.Till.class, "till/starter").startOrder());
    Awaitility.await().atMost(Futures.PATIENCE).ignoreExceptions()
        .until(() -> await(client.service(KeyedOrder.class, KeyedOrder.RUN).status()).state().hasEnded());
    assertThat(await(Workflows.result(client, KeyedOrder.class, KeyedOrder.RUN)).split(" ")).containsExactly(
        "fe8da5754ba27dd843c6158a41411f9b97c1568ae00036b23070ac9c60de72be",
        "10588b7bfe53e6376d8205228e3714efc3c38bbb6d69705a8e5f4ddfb7bfef43",
        "68032cb002af576e7057f419f830a28898bb4560e025213d77e991df4632bdaf");
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void anImportKeepsAnExpiryWhenItsLeaderIsOfLevel11() throws URISyntaxException {
    Instant expires = Instant.parse("2100-01-01T00:00:00Z");
    Buffer export = Buffer.buffer("""
        {"type":"header","format":"borough-export","version":1,"partition":"p","omittedMessages":0,"omittedTasks":0}
        {"type":"entry","key":"key","value":"value","expires":"%s"}
        {"type":"end","count":1}
        """.formatted(expires));
    try (ForkedCluster cluster = new ForkedCluster(folder).onSockets()) {
      cluster.start(List.of(cluster.make().running(withTestClasses(PreviousBuild.LEVEL_11))));
      Partition partition = cluster.client(new BoroughOptions()).partition("p");
      await(partition.importFrom(new ListStream<>(List.of(export), null)));
      assertThat(await(partition.getEntry(Buffer.buffer("key"))).expiresAt()).isEqualTo(expires);
    }
  }

  /** The blob is so long that pages are fetched ahead. */
  @ParameterizedTest
  @EnumSource(names = {"RELEASE", "LEVEL_13", "LEVEL_12"})
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aLeaderOfAReleaseServesBlobsAndTheirRanges(PreviousBuild build) {
    Buffer key = Buffer.buffer("film");
    Buffer film = Buffer.buffer();
    IntStream.range(0, 1_000_000).forEach(film::appendInt);
    try (ForkedCluster cluster = new ForkedCluster(folder).onSockets()) {
      cluster.start(List.of(cluster.make().running(build.classPath())));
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
  @ParameterizedTest
  @EnumSource(names = {"LEVEL_10", "LEVEL_8"})
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void nodesOfTwoBuildsServeSideBySideUntilTheLevelRises(PreviousBuild build) throws URISyntaxException {
    String classPath = withTestClasses(build);
    boolean hasMessages = build != PreviousBuild.LEVEL_8;
    boolean hasLog = hasMessages && build != PreviousBuild.LEVEL_10;
    Class<?> main = build == PreviousBuild.LEVEL_10 ? Errands.ReleasedNode.class : Errands.Node.class;
    UnaryOperator<ForkedNode> previous = node -> node.running(classPath).withMain(hasMessages ? main : null);
    String[] target = hasMessages ? new String[] {"--backup-to", backups.toString()} : new String[0];
    try (ForkedCluster cluster = new ForkedCluster(folder, FeatureCalls.flags(target)).onSockets()) {
      if (hasLog) {
        cluster.with("backup", JsonObject.of("logEveryMs", 10_000));
      }
      List<ForkedNode> nodes = start(cluster, previous);
      int level = nodes.get(0).api().ring().featureLevel();
      Borough client = cluster.client(new BoroughOptions());
      FeatureCalls calls = new FeatureCalls(cluster, client);
      try (SteadyLoad load = SteadyLoad.ofEntries(client).add("turn", calls::nextTurn)) {
        BiConsumer<Integer, UnaryOperator<ForkedNode>> step = (index, version) -> {
          restart(cluster, index, version, load);
          calls.useEveryFeature();
          if (hasMessages) {
            calls.backUp();
          }
        };
        load.awaitServed(SERVED);
        calls.useEveryFeature();
        List.of(0, 1).forEach(upgraded -> step.accept(upgraded, THIS_BUILD));
        List.of(0, 1).forEach(restored -> step.accept(restored, previous));
        List.of(2, 1).forEach(upgraded -> step.accept(upgraded, THIS_BUILD));
        assertThat(nodes.get(2).api().ring().featureLevel()).as("beside a node of the previous build").isEqualTo(level);
        if (!hasMessages) {
          assertErrandsAreUnsupported(cluster, client, nodes.get(0));
          assertFeedsAreUnsupported(client);
        }
        if (level < FeatureLevel.LEVEL_12) {
          assertThat(Futures.failureCode(client.admin().pauseTasks("errand"))).isEqualTo(ErrorCode.UNSUPPORTED);
        }
        Instant logged = hasLog ? calls.backUpLog() : null;
        step.accept(0, THIS_BUILD);
        awaitNewestLevel(nodes);
        Instant risen = Instant.now();
        assertAFeedFollows(client);
        Awaitility.await().atMost(60, TimeUnit.SECONDS).ignoreExceptions() // the client learns of the level later
            .untilAsserted(() -> await(client.admin().pauseTasks("errand")));
        if (level < FeatureLevel.NEWEST) {
          refuseToReturn(nodes.get(1), previous);
        } else { // the release reads all that this build writes, so the way back stays open
          List.of(previous, THIS_BUILD).forEach(version -> restart(cluster, 1, version, load));
        }
        cluster.awaitSettled();
        assertThat(await(client.admin().taskLimits())).filteredOn(TaskLimits::paused).map(TaskLimits::name)
            .containsExactly("errand");
        await(client.admin().resetTaskLimits("errand"));
        calls.useEveryFeature();
        if (hasLog) {
          calls.backUpLog();
          assertThat(await(client.admin().backupSpans())).as("the log from %s to %s", logged, risen)
              .anyMatch(span -> !span.from().isAfter(logged) && span.to().isAfter(risen));
        }
        assertServedWithoutDamage(load, nodes);
      }
    }
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void theLogIsBackedUpOnceTheLevelRises() {
    UnaryOperator<ForkedNode> logging = node -> node.running(null).given(Map.of("BOROUGH_BACKUP_LOG_EVERY", "1s"));
    try (ForkedCluster cluster = new ForkedCluster(folder, "--backup-to", backups.toString()).onSockets()) {
      List<ForkedNode> nodes = start(cluster, node -> node.running(PreviousBuild.LEVEL_10.classPath()));
      Borough client = cluster.client(new BoroughOptions());
      try (SteadyLoad load = SteadyLoad.ofEntries(client)) {
        for (int upgraded = 0; upgraded < nodes.size(); upgraded++) {
          await(client.admin().backup());
          assertThat(Futures.failure(client.admin().backupLog())).hasMessageContaining("needs feature level 11");
          restart(cluster, upgraded, logging, load);
        }
        awaitNewestLevel(nodes);
        new FeatureCalls(cluster, client).backUpLog();
        assertServedWithoutDamage(load, nodes);
      }
    }
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void aTimerByCronNeedsTheNewLevelAndAReleasedClientDoesNotLoseIt() throws IOException, URISyntaxException {
    String release = withTestClasses(PreviousBuild.LEVEL_10);
    Cron leapDay = Cron.parse("0 0 29 2 *", "UTC");
    try (ForkedCluster cluster = new ForkedCluster(folder)) {
      List<ForkedNode> nodes = start(cluster.onSockets(), node -> node.running(release));
      Partition partition = cluster.client(new BoroughOptions().setRequestTimeoutMs(60_000)).partition("p");
      for (ForkedNode node : nodes) {
        assertThat(Futures.failureCode(partition.setCron("leap", leapDay, null))).isEqualTo(ErrorCode.UNSUPPORTED);
        relaunch(node);
        cluster.awaitSettled();
      }
      awaitNewestLevel(nodes);
      await(partition.setCron("leap", leapDay, null));

      String export = backups.resolve("p").toString();
      assertThat(outputOf(PreviousBuild.LEVEL_10, ReleasedTimerClient.class, nodes.get(0).address(), "p", export))
          .contains("leap at " + await(partition.timers(null, 1)).get(0).due() + " every null", "cannot export");
    }
  }

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void totalsNeedLevel12AndAReleasedClientReadsTheirViewButDoesNotKeepIt() throws IOException, URISyntaxException {
    try (ForkedCluster cluster = new ForkedCluster(folder).onSockets()) {
      ForkedNode node = cluster.make().running(PreviousBuild.LEVEL_11.classPath());
      cluster.start(List.of(node));
      Borough client = cluster.client(new BoroughOptions().setRequestTimeoutMs(60_000));
      View view = client.view("sums", 1, "sums/*",
          Tallies.of((partition, entry) -> List.of(new ViewRow(entry.key(), entry.value()))));
      await(client.partition("sums/1").put(Buffer.buffer("k"), Buffer.buffer("four")));
      assertThat(Futures.failureCode(view.totals(List.of()))).isEqualTo(ErrorCode.UNSUPPORTED);

      relaunch(node);
      Awaitility.await().atMost(60, TimeUnit.SECONDS).ignoreExceptions() // the client learns of the level later
          .until(() -> await(view.totals(List.of())).sum("bytes") == 4);

      assertThat(outputOf(PreviousBuild.LEVEL_11, ReleasedViewClient.class, node.address(), "sums"))
          .contains("1 rows in 1 views");
      assertThat(await(view.info()).version()).isOne();
    }
  }

  /** Level 10 knows no versions, so nothing may migrate beside it. It has remembered no schema either. */
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void whatTheReleaseHasStoredIsGuardedAndMigratedOnceTheLevelRises() throws URISyntaxException {
    String release = withTestClasses(PreviousBuild.LEVEL_10);
    String reshaped = "--actor=till/*=" + Till.Reshaped.class.getName();
    String version = "--actor-version=till/*=1";
    try (ForkedCluster cluster = new ForkedCluster(folder, "--actor", "till/*=" + Till.Plain.class.getName())) {
      List<ForkedNode> nodes = start(cluster.onSockets(), node -> node.running(release));
      Borough client = cluster.client(new BoroughOptions().setRequestTimeoutMs(60_000));
      assertThat(addToTills(client, 1, 60_000)).map(Futures::await).containsOnly(1L);

      relaunch(nodes.get(1), reshaped, version);
      cluster.awaitSettled();
      await(Future.join(addToTills(client, 0, 3_000)).otherwiseEmpty()); // the new node lets its callers wait
      List.of(1, 2, 0).forEach(upgraded -> relaunch(nodes.get(upgraded)));
      assertThat(addToTills(client, 1, 60_000)).map(Futures::await).as("tills that have not migrated").containsOnly(2L);

      Awaitility.await().atMost(60, TimeUnit.SECONDS).untilAsserted(() -> assertThat(
          await(client.partition(".schema/").list(new ScanOptions()))).map(entry -> entry.key().toString())
          .anyMatch(key -> key.contains("till/*")));
      assertThat(nodes.get(1).stop()).isZero();
      assertThat(nodes.get(1).launch(reshaped).await()).as("another form without a version").isEqualTo(1);
      assertThat(nodes.get(1).errors()).contains("till/*", "the value sum", "setVersion");

      List.of(1, 2, 0).forEach(upgraded -> relaunch(nodes.get(upgraded), reshaped, version));
      assertThat(await(client.admin().migrate("till/*")).versions()).isEqualTo(Map.of(1, (long) TILLS));
      assertThat(addToTills(client, 1, 60_000)).map(Futures::await).containsOnly(3L);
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
  @EnumSource(names = {"RELEASE", "LEVEL_10", "LEVEL_8"})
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

  /** The earlier build leaves the files of the history alone, so that they end before the store on the way back. */
  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void anEarlierBuildOpensAndVerifiesAFolderWithAHistory() throws IOException, InterruptedException {
    String previous = PreviousBuild.LEVEL_8.classPath();
    try (ForkedCluster cluster = new ForkedCluster(folder).onSockets()) {
      List<ForkedNode> nodes = start(cluster, node -> node.running(previous));
      ForkedNode node = nodes.get(2);
      Map<String, String> history = Map.of("BOROUGH_FEED_HISTORY_BYTES", "16MiB");
      assertThat(node.stop()).isZero();
      node.running(null).given(history).launch().awaitReady();
      putOnEveryReplica(node, "1");
      Awaitility.await().atMost(60, TimeUnit.SECONDS).untilAsserted(() -> assertThat(
          node.api().send("GET", "/metrics", null).body().lines().filter(line -> line.startsWith("borough_feed_")))
          .anyMatch(line -> line.matches("borough_feed_history_bytes [1-9].*")));
      assertThat(node.stop()).isZero();

      Process verify = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-cp",
          previous, "io.borough.verticles.cli.BoroughCommand", "verify", "--data", node.data().toString())
          .redirectErrorStream(true).start();
      String report = new String(verify.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(verify.waitFor()).as(report).isZero();
      node.running(previous).given(Map.of()).launch().awaitReady();
      putOnEveryReplica(node, "2");
      assertThat(node.stop()).isZero();

      node.running(null).given(history).launch().awaitReady();
      putOnEveryReplica(node, "3");
      assertThat(node.errors()).contains("the history of changes does not reach the store");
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

  private static List<Future<Long>> addToTills(Borough client, long cents, long timeoutMs) {
    RequestOptions options = new RequestOptions().setTimeoutMs(timeoutMs);
    return IntStream.range(0, TILLS).mapToObj(i -> client.service(Till.class, "till/" + i, options).add(cents))
        .toList();
  }

  /** Starts a node anew with this build. A further flag for a pattern replaces the cluster's. */
  private static void relaunch(ForkedNode node, String... flags) {
    node.stop();
    node.running(null).launch(flags).awaitReady();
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

  /** Asks a partition that a node of this build leads, since the other build lacks these methods. */
  private static void assertErrandsAreUnsupported(ForkedCluster cluster, Borough client, ForkedNode previous) {
    Partition partition = IntStream.range(0, 100).mapToObj(number -> client.partition("errands/" + number))
        .filter(each -> cluster.leaderOf(await(each.info()).shard()) != previous).findFirst().orElseThrow();
    for (String kind : Errands.KINDS) {
      assertThatThrownBy(() -> await(errands(client, partition).begin(kind)), kind).as(kind).isInstanceOfSatisfying(
          RejectedException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNSUPPORTED));
    }
    assertThat(List.of(partition.exportTo(new BufferSink()), partition.importFrom(new ListStream<>(List.of(), null))))
        .map(Futures::failureCode).containsOnly(ErrorCode.UNSUPPORTED);
    assertThat(await(partition.list(new ScanOptions()))).isEmpty();
    assertThat(await(partition.timers(null, 1))).isEmpty();
  }

  private static void assertFeedsAreUnsupported(Borough client) {
    assertThat(List.of(client.changes("p", new ChangeOptions()).started(),
        client.partition("p0").changes(new ChangeOptions().setSnapshot(true)).started()))
        .map(Futures::failureCode).containsOnly(ErrorCode.UNSUPPORTED);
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

  private static Errands errands(Borough client, Partition partition) {
    return client.service(Errands.class, partition.name(), new RequestOptions().setTimeoutMs(30_000));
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
