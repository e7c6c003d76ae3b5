package io.borough.verticles;

import static io.borough.testing.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.borough.Borough;
import io.borough.ChangeCursor;
import io.borough.ChangeOptions;
import io.borough.ScanOptions;
import io.borough.View;
import io.borough.ViewFunction;
import io.borough.ViewPage;
import io.borough.ViewRow;
import io.borough.ViewTotals;
import io.borough.impl.async.NodeClock;
import io.borough.info.ErasureInfo;
import io.borough.info.ViewInfo;
import io.borough.options.BoroughOptions;
import io.borough.options.Role;
import io.borough.testing.NodeTest;
import io.borough.testing.RunningTime;
import io.borough.verticles.kit.FeedRecorder;
import io.borough.verticles.kit.LocalCluster;
import io.borough.verticles.kit.RandomMarkers;
import io.borough.verticles.kit.history.Tallies;
import io.borough.verticles.kit.history.ViewWorkload;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an erasure does to feeds and to views in each state, on one node with small batches. */
@NodeTest
class ErasedViewsTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String ADA = "customer/1";
  private static final String BOB = "customer/2";
  private static final ViewFunction BY_VALUE = (partition, entry) -> List.of(new ViewRow(entry.value(), entry.key()));

  @TempDir
  private Path folder;

  private final RandomMarkers markers = new RandomMarkers();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private final AtomicInteger held = new AtomicInteger();
  private final AtomicLong skippedNanos = new AtomicLong();
  private LocalCluster cluster;
  private Borough node;

  @BeforeEach
  void start() {
    cluster = new LocalCluster(folder).withShards(3).withRequestTimeoutMs(4 * LIMIT.toMillis()); // for the fast time
    BoroughOptions options = cluster.options(0).setMaxValueBytes(64 << 10).setMaxBatchBytes(128 << 10);
    options.getFeed().setHistoryBytes(64 << 20);
    options.getRaft().setReclaimMs(100);
    node = NodeProvider.dataNode(null, options, () -> RunningTime.nanos() + skippedNanos.get(), NodeClock.SYSTEM);
    cluster.nodes().add(node);
    await(node.start());
  }

  @AfterEach
  void stop() {
    released.complete(null);
    cluster.close();
  }

  @Test
  void aFeedFromAnEarlierCursorHasOnlyTheDropAlsoAfterRestarts() {
    ChangeCursor before;
    try (FeedRecorder feed = FeedRecorder.started(node.changes("customer/", new ChangeOptions()))) {
      before = feed.feed().cursor();
    }
    String neighbour = IntStream.iterate(2, i -> i + 1).mapToObj(i -> "customer/" + i)
        .filter(name -> shardOf(name) == shardOf(ADA)).findFirst().orElseThrow();
    put(ADA, markers.of("key"), markers.of("value"));
    put(neighbour, "k", "kept");
    assertThat(markers.in(folder, ".*\\.feed")).containsOnlyKeys(markers.names());
    await(node.admin().startErasure(ADA));
    long last = put(ADA, "k", "anew");
    Runnable read = () -> {
      try (FeedRecorder feed = new FeedRecorder(node.changes("customer/", new ChangeOptions().setAfter(before)))) {
        assertThat(feed.untilWrite(ADA, last).changes()).map(change -> change.kind() + " " + change.value())
            .containsExactly("PUT kept", "DROPPED null", "PUT anew");
      }
    };

    read.run();
    restart();
    read.run();
    eventually(() -> assertThat(erasure().isComplete()).isTrue());
    restart();
    read.run();
    assertThat(markers.in(folder)).isEmpty();
  }

  @Test
  void viewsThatAreCurrentStuckSlowUnkeptOrRemovedLoseTheRowsAndTheirBytes() {
    put(BOB, "k", "kept");
    put(ADA, "name", markers.of("replaced"));
    Borough leaving = cluster.add(cluster.options(1).setRole(Role.CLIENT).setMaxValueBytes(64 << 10)
        .setMaxBatchBytes(128 << 10));
    View current = node.view("current", 1, "customer/*", BY_VALUE);
    View stuck = node.view("stuck", 1, "customer/*", Tallies.of(failingAt("bad")));
    View skipping = node.view("skipping", 1, "customer/*", failingAt("").skippingUnreadable());
    View slow = node.view("slow", 1, "customer/*", waitingAt("late"));
    View removed = node.view("removed", 1, "customer/*", BY_VALUE);
    leaving.view("unkept", 1, "customer/*", BY_VALUE);
    leaving.view("unkept-stuck", 1, "customer/*", failingAt("late"));
    List<View> withRows = List.of(current, stuck, slow, node.view("unkept"), node.view("unkept-stuck"));
    withRows.forEach(view -> await(view.awaitCurrent(LIMIT)));
    put(ADA, "name", markers.of("value"));
    await(Future.all(IntStream.range(0, 500).mapToObj(i -> // the removal of their rows takes several batches
        node.partition(ADA).put(Buffer.buffer(i + markers.of("key")), Buffer.buffer("v"))).toList()));
    withRows.forEach(view -> await(view.awaitCurrent(LIMIT)));
    await(removed.awaitCurrent(LIMIT).compose(built -> removed.remove()));
    put(BOB, "bad", "kept");
    await(skipping.awaitCurrent(LIMIT));
    eventually(() -> assertThat(await(stuck.info()).state()).isEqualTo(ViewInfo.State.STUCK));
    put(ADA, "late", markers.of("late"));
    eventually(() -> {
      assertThat(held).hasPositiveValue();
      assertThat(await(skipping.info()).lastSkipped().message()).contains(markers.of("late"));
      assertThat(await(node.view("unkept-stuck").info()).failure()).asString().contains(markers.of("late"));
    });
    await(leaving.stop());
    assertThat(markers.in(folder)).containsOnlyKeys(markers.names());

    awaitInFastTime(node.admin().erase(ADA));

    withRows.forEach(view -> assertThat(sourcesOf(view)).as(view.name()).containsOnly(BOB));
    assertThat(await(skipping.info()).skipped()).isEqualTo(2);
    assertThat(await(stuck.dated(same -> same.groups(List.of(), new ScanOptions(), null))).value().groups())
        .map(ViewTotals::count).containsExactly(1L);
    released.complete(null);
    await(node.partition(BOB).delete(Buffer.buffer("bad")));
    put(ADA, "name", "anew");
    for (View view : List.of(current, stuck, slow)) {
      await(view.awaitCurrent(LIMIT));
      assertThat(sourcesOf(view)).as(view.name()).containsExactly(ADA, BOB);
    }
    assertThat(markers.in(folder)).isEmpty();
  }

  @Test
  void aBuildDelaysTheErasureWhileTheServedRowsGo() {
    put(BOB, "k", "kept");
    put(ADA, "late", markers.of("value"));
    await(node.view("built", 1, "customer/*", Tallies.of(BY_VALUE)).awaitCurrent(LIMIT));
    View view = node.view("built", 2, "customer/*", waitingAt("late"));
    eventually(() -> assertThat(held).hasPositiveValue());

    await(node.admin().startErasure(ADA));
    eventually(() -> assertThat(erasure().remaining()).anyMatch(left -> left.endsWith("built is being built")));
    assertThat(sourcesOf(view)).containsExactly(BOB);
    assertThat(await(Tallies.compare(node, "built"))).isTrue();
    released.complete(null);
    eventually(() -> assertThat(erasure().isComplete()).isTrue());

    await(view.awaitCurrent(LIMIT));
    assertThat(sourcesOf(view)).containsExactly(BOB);
    assertThat(markers.in(folder)).isEmpty();
  }

  /** Returns a function whose failure quotes the value, as that of a parser does. */
  private static ViewFunction failingAt(String keyPrefix) {
    return (partition, entry) -> {
      if (entry.key().toString().startsWith(keyPrefix)) {
        throw new IllegalStateException("cannot read " + entry.value());
      }
      return BY_VALUE.rows(partition, entry);
    };
  }

  private ViewFunction waitingAt(String key) {
    return (partition, entry) -> {
      if (entry.key().toString().equals(key)) {
        held.incrementAndGet();
        released.join();
      }
      return BY_VALUE.rows(partition, entry);
    };
  }

  /** An erasure waits five seconds for each round of views that lag, so the node's ticker runs four times as fast. */
  private void awaitInFastTime(Future<?> future) {
    Awaitility.await().pollInterval(Duration.ofMillis(50)).atMost(LIMIT).until(() -> {
      skippedNanos.addAndGet(Duration.ofMillis(150).toNanos());
      return future.isComplete();
    });
    await(future);
  }

  private void restart() {
    await(node.stop());
    await(node.start());
  }

  private ErasureInfo erasure() {
    return await(node.admin().erasures(ADA)).get(0);
  }

  private int shardOf(String partition) {
    return await(node.partition(partition).info()).shard();
  }

  private long put(String partition, String key, String value) {
    return await(node.partition(partition).put(Buffer.buffer(key), Buffer.buffer(value)));
  }

  private static List<String> sourcesOf(View view) {
    return await(view.dated(same -> ViewWorkload.list(same, new ScanOptions()))).value().stream()
        .map(ViewPage.Row::partition).toList();
  }

  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await().pollInSameThread().atMost(LIMIT).untilAsserted(assertion);
  }
}
